// The token with which `raftarium lab` serves source code and variables. It arrives in the fragment of
// the address that the command prints.

import { keepToken, tokenFor } from "../../addresses/uri.js";

/** The token from the address. It is also held here, because the browser may block storage. */
let received = "";

/**
 * takeToken moves a token from the address to the tab's storage, so that it survives a reload but does
 * not appear in copied links or on a shared screen.
 * @returns {boolean} whether the address had a token
 */
export function takeToken() {
	const token = /^#token=(\w+)/.exec(location.hash)?.[1];
	if (!token) return false;
	received = token;
	keepToken(location.href, token);
	history.replaceState(history.state, "", location.pathname + location.search);
	return true;
}

/** @returns {string} the lab's token, or "" if this tab has none */
export const labToken = () => received || /^\w+$/.exec(tokenFor(location.href))?.[0] || "";
