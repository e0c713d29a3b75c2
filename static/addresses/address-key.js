// Moves a key from the web UI's address to the browser's storage, when this module is loaded and whenever a
// link is pasted into the address bar. The key then appears neither in copied links nor on a shared screen.

import { setAddress } from "./history.js";
import { clusterOf, splitKey } from "./key-links.js";
import { keepKey } from "./keys.js";

/** takeKey returns the address of the server whose key was in the address, or "" if there was none. */
function takeKey() {
	const query = new URLSearchParams(location.search);
	const link = query.has("lab") ? location.href.replace("#token=", "#key=") : location.href;
	const { key, rest } = splitKey(link);
	if (!key) return "";

	setAddress(rest);
	const server = query.get("attach") ? clusterOf(rest) : rest;
	if (server) keepKey(server, key);
	return server;
}

takeKey();

// If a pasted link differs only in its fragment, the browser does not load the page again.
addEventListener("hashchange", () => {
	const server = takeKey();
	if (server) dispatchEvent(new CustomEvent("keychange", { detail: server }));
});
