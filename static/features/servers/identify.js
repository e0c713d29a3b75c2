// Identifies what is running at an address whose websocket failed to open. Browsers hide the
// reason, so the local process that serves the page probes the address. That process can also
// attach to the cluster, unless the cluster needs credentials.

import { credentialFor, dropKey, isOwnerKey, keyFor } from "../../addresses/keys.js";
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
	const response = await postAsOwner(url);
	const body = await response?.json().catch(() => null);
	if (typeof body?.kind !== "string") return unknown;
	url.protocol = url.protocol.replace("http", "ws");
	url.searchParams.set("group", groupOf(socket));
	return body.kind && !body.why ? { socket: url.href, why: "" }
		: { socket: "", why: withCommand(body.why ?? "", body.command), probed: true };
}

/**
 * postAsOwner sends a request with the credential for the page's own server. It drops a key that this
 * server does not know, and tries again.
 * @param {URL} url
 * @returns {Promise<Response | null>}
 */
async function postAsOwner(url) {
	const credential = credentialFor(location.href);
	const response = await post(url, credential);
	const isKey = credential !== "" && credential === keyFor(location.href);
	if (response?.status !== 401 || !isKey) return response;

	if (isOwnerKey(credential)) {
		dropKey(location.href, credential);
		return postAsOwner(url);
	}

	// A valid viewer key gets the same status. It is known to be outdated only if the server needs no key.
	const withoutKey = await post(url, "");
	if (withoutKey?.ok) dropKey(location.href, credential);
	return withoutKey;
}

/** @param {URL} url @param {string} credential */
function post(url, credential) {
	/** @type {Record<string, string>} */
	const headers = credential ? { Authorization: `Bearer ${credential}` } : {};
	return fetch(url, { method: "POST", headers, signal: AbortSignal.timeout(TIMEOUT_MILLIS) }).catch(() => null);
}
