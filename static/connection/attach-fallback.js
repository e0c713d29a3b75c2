// Fallback for a websocket that fails to open. If the page is served from localhost, its server can
// probe the address and attach to a foreign cluster there, such as etcd.

import { fetched } from "../start/on-demand.js";
import { nearness } from "./local-network.js";
import { ownServerIsDown } from "./own-server.js";

const UNKNOWN = { socket: "", why: "" };

/**
 * askLocalServer asks the page's own server to identify what is running at url.
 * @param {string} url the websocket URL that failed to open
 * @returns {Promise<{socket: string, why: string, probed?: boolean}> | null} a websocket URL to use instead, or the
 * reason why there is none; null if the page's server cannot help
 */
export function askLocalServer(url) {
	const page = globalThis.location;
	if (!page || nearness(page.hostname) < 2 || new URL(url).host === page.host) return null;
	return identify(url).catch(() => UNKNOWN);
}

/** @param {string} url */
async function identify(url) {
	// Browsers remember that an import has failed, so the module would stay missing after a restart.
	if (await ownServerIsDown()) return UNKNOWN;
	const module = await fetched("servers/identify", false);
	return module.identifyServer(url);
}
