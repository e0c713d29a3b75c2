// Identifies what is running at an address whose websocket failed to open. Browsers hide the
// reason, so the local process that serves the page probes the address. That process can also
// attach to the cluster, unless the cluster needs credentials.

import { groupOf } from "../../addresses/uri.js";
import { withCommand } from "../../text/advice.js";

const TIMEOUT_MILLIS = 8000;

/**
 * identifyServer returns either a websocket URL that shows the cluster at that address, or the
 * reason why there is none. Both are empty if the probe is unavailable.
 * @param {string} socket the websocket URL that failed to open
 * @returns {Promise<{socket: string, why: string, probed?: boolean}>} probed is set if the probe ran; if why
 * is empty too, nothing responds at the address
 */
export async function identifyServer(socket) {
	const unknown = { socket: "", why: "" };
	if (!location.protocol.startsWith("http")) return unknown;
	const { protocol, host } = new URL(socket);
	const url = new URL("v1/attach", location.href);
	url.searchParams.set("address", (protocol === "wss:" ? "https://" : "http://") + host);
	const options = { method: "POST", signal: AbortSignal.timeout(TIMEOUT_MILLIS) };
	const response = await fetch(url, options).catch(() => null);
	const body = await response?.json().catch(() => null);
	if (typeof body?.kind !== "string") return unknown;
	url.protocol = url.protocol.replace("http", "ws");
	url.searchParams.set("group", groupOf(socket));
	return body.kind && !body.why ? { socket: url.href, why: "" }
		: { socket: "", why: withCommand(body.why ?? "", body.command), probed: true };
}
