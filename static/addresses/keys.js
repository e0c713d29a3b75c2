// Stores the keys from the links that run, attach, tap and the lab print.
//
// The key of the last link that a tab has opened is in sessionStorage, and takes precedence in that tab. Every
// key is also in localStorage, for new tabs. There, each key is an item of its own. A viewer's key therefore
// never replaces the owner's, and dropping a refused key cannot remove one that another tab has just stored.

import { keepToken, placeOf, tokenFor } from "./uri.js";

/** The number of keys with one role that are kept for a server. Each start of attach has new ones. */
const MAX_KEYS_PER_ROLE = 3;

/** @type {Map<string, string>} the tab's keys by itemFor, in case the browser blocks storage */
const tabKeys = new Map();

/** @type {Set<string>} the items that were refused. They are not tried again, even if they cannot be removed. */
const refused = new Set();

/**
 * itemFor returns the name under which a tab stores its key for a server. The name includes whether the
 * server uses TLS, so that its key is never sent in plain text.
 * @param {string} address a ws, wss, http or https URL
 */
const itemFor = address => `raftarium.key ${/^(wss|https):/.test(address) ? "wss" : "ws"}://${placeOf(address)}`;

/** @param {string} key */
export const isOwnerKey = key => key.startsWith("owner");

/**
 * withStorage returns the result of use, or undefined if storage is blocked or full.
 * @template T @param {() => T} use
 */
function withStorage(use) {
	try {
		return use();
	} catch {
		return undefined;
	}
}

/** sharedKeys returns a server's keys in localStorage, newest first. @param {string} item */
function sharedKeys(item) {
	const storedAt = (/** @type {string} */ name) => Number(localStorage.getItem(name));
	const names = withStorage(() => Object.keys(localStorage).filter(name => name.startsWith(item + " "))) ?? [];
	return names.sort((a, b) => storedAt(b) - storedAt(a)).map(name => name.slice(item.length + 1));
}

/** keyFor returns the key to send to a server, or "". @param {string} address */
export function keyFor(address) {
	const item = itemFor(address), shared = sharedKeys(item);
	const own = tabKeys.get(item) ?? withStorage(() => sessionStorage.getItem(item));
	return [own, ...shared.filter(isOwnerKey), ...shared].find(key => key && !refused.has(`${item} ${key}`)) ?? "";
}

/** credentialFor returns the token that was entered in this tab, or else the key, or "". @param {string} address */
export const credentialFor = address => tokenFor(address) || keyFor(address);

/** keepKey stores a server's key. In this tab, it replaces a token. @param {string} address @param {string} key */
export function keepKey(address, key) {
	const item = itemFor(address);
	refused.delete(`${item} ${key}`);
	tabKeys.set(item, key);
	if (tokenFor(address)) keepToken(address, "");
	withStorage(() => sessionStorage.setItem(item, key));

	const earlier = sharedKeys(item).filter(other => other !== key && isOwnerKey(other) === isOwnerKey(key));
	withStorage(() => {
		for (const old of earlier.slice(MAX_KEYS_PER_ROLE - 1)) localStorage.removeItem(`${item} ${old}`);
		localStorage.setItem(`${item} ${key}`, String(Date.now()));
	});
}

/** dropKey removes a key that a server has refused. @param {string} address @param {string} key */
export function dropKey(address, key) {
	const item = itemFor(address);
	refused.add(`${item} ${key}`);
	withStorage(() => sessionStorage.getItem(item) === key && sessionStorage.removeItem(item));
	withStorage(() => localStorage.removeItem(`${item} ${key}`));
}
