// Stores what a visitor has entered for a cluster: a link with a key, a key or a token.

import { clusterOf, isKey, splitKey } from "../../addresses/key-links.js";
import { keepKey } from "../../addresses/keys.js";
import { keepToken, placeOf } from "../../addresses/uri.js";
import { opaque } from "../../text/opaque.js";

/** plain removes the invisible characters that pasted text may have around it. @param {string} text */
const plain = text => text.replace(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, "");

/** serverOf is like placeOf, but treats localhost and 127.0.0.1 as one host. @param {string} address */
const serverOf = address => placeOf(address).replace(/^localhost(?=[:/]|$)/, "127.0.0.1");

/**
 * keepEntered stores a credential for a cluster. It returns why it has not done so, or "".
 * @param {string} address the cluster's URL @param {string} entered
 */
export function keepEntered(address, entered) {
	const text = plain(entered);
	const { key, rest: link } = splitKey(isKey(text) ? "#key=" + text : text);
	if (!key && /^https?:\/\//.test(text)) return "This link has no key. A link with a key ends with “#key=…”.";
	if (!key) {
		keepToken(address, text);
		return "";
	}

	// The server at address would learn the key of another cluster.
	const linked = link ? clusterOf(link) : address;
	if (serverOf(linked) !== serverOf(address)) {
		return `This link is not for ${opaque(placeOf(address))}. If it leads to the same cluster, enter only what follows “#key=”.`;
	}
	keepKey(address, key);
	return "";
}
