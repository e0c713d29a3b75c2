// `raftarium lab` and `raftarium attach --allow-control` print an address whose fragment holds a secret.

import { setAddress } from "./history.js";
import { keepToken } from "./uri.js";

/**
 * takeFragmentToken moves a secret from the address to the tab's storage, as the token for the page's own
 * server. It then survives a reload, but does not appear in copied links or on a shared screen.
 * @param {string} name its name in the fragment, as in #NAME=SECRET
 * @returns {boolean} whether the address had such a secret
 */
export function takeFragmentToken(name) {
	const token = new RegExp(`^#${name}=(\\w+)`).exec(location.hash)?.[1];
	if (!token) return false;
	keepToken(location.href, token);
	setAddress(location.pathname + location.search);
	return true;
}
