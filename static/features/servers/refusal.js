// Diagnoses why a websocket to the page's own server failed to open. Browsers hide the reason, so
// this module repeats the request as plain HTTP.

const TIMEOUT_MILLIS = 3000;

/**
 * refusal returns the reason as a clause for an error message, or "" if it is unknown.
 * @param {string | URL} socket the websocket URL
 * @returns {Promise<string>}
 */
export async function refusal(socket) {
	const url = new URL(socket);
	url.protocol = url.protocol.replace("ws", "http");
	if (url.origin !== location.origin) return "";
	// Use POST because browsers then send the Origin header, as for a websocket. It has no side
	// effects.
	const options = { method: "POST", signal: AbortSignal.timeout(TIMEOUT_MILLIS) };
	const response = await fetch(url, options).catch(() => null);
	const body = await response?.json().catch(() => null);
	if (!response || !body?.outcome) return ""; // the response is not from a Raftarium server
	if (response.status === 403) return "the server does not know this page as its own, so the proxy must "
		+ `pass on the header Host, or the server needs --allow-origin ${location.origin}`;
	return response.status === 405 ? "no websocket comes through, so the proxy must pass on the headers "
		+ "Upgrade and Connection" : "";
}
