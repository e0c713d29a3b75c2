// Which lessons and course chapters the visitor has completed. The list is kept in localStorage.

const KEY = "raftarium.completed";

/** @type {Set<string>} also holds this visit's progress where the browser stores nothing */
const names = new Set();

function load() {
	try {
		for (const name of (localStorage.getItem(KEY) ?? "").split(" ")) if (name) names.add(name);
	} catch {
		// Storage is blocked, so progress lasts for this visit only.
	}
}

load();

/** completed reports whether the visitor has finished a lesson or chapter. @param {string} name */
export const completed = name => names.has(name);

/** complete records that the visitor has finished a lesson or chapter. @param {string} name */
export function complete(name) {
	if (names.has(name)) return;
	load(); // another tab may have added some
	names.add(name);
	try {
		localStorage.setItem(KEY, [...names].join(" "));
	} catch {
		// As in load.
	}
}
