// Detects the changes of the server's variables. The watched values form a tree, with a node for
// each array, map, set and object. A node's variables are formatted only if its parts have changed.
"use strict";
const values = require("./values.cjs");

const MAX_DEPTH = 5; // fields and indexes in the name of a variable
const MAX_NODES = 10_000;
// Only this many elements at the end of an array are checked for changes inside them. The
// replacement of an element is detected at any position.
const ACTIVE_ELEMENTS = 64;
/** Follows a name in the key of a variable that is a length. No name contains it. */
const LENGTH = "\n";

/** @typedef {import("./values.cjs").Contents} Contents */
/** @typedef {{name: string, length: boolean, old: string, new: string}} Change */

/** A value that has parts, as it was last read. */
class Node {
	/** @type {Contents | undefined} */
	contents;
	/** @type {Map<string, string>} */
	variables = new Map();
	/** @type {Map<string, Node>} */
	children = new Map();
	/** @type {Node[]} The children that are checked for changes. */
	active = [];

	/**
	 * @param {string} name @param {unknown[]} path The values from the root to this node.
	 * @param {(value: any) => Contents | undefined} read
	 */
	constructor(name, path, read) {
		this.name = name;
		this.path = path;
		this.value = path.at(-1);
		this.read = read;
	}
}

const watcher = {
	/** @type {Node[]} */
	roots: [],
	/** The number of parts that have been read, which measures the CPU time. */
	work: 0,
	add,
	remove,
	isWatched,
	changes,
};
let size = 0;
let hasNewRoots = false;
/** @type {Map<string, string>} The old values of the variables that have been read again. */
const before = new Map();
/** @type {Map<string, string>} Their new values. */
const after = new Map();

/** Watches a value. @param {string} name @param {unknown} value @param {Node["read"]} read */
function add(name, value, read = values.contents) {
	const root = new Node(name, [value], read);
	watcher.roots.push(root);
	hasNewRoots = true;
	size++;
	return root;
}

/** @param {Node} root */
function remove(root) {
	watcher.roots = watcher.roots.filter((node) => node !== root);
	hasNewRoots = true;
	drop(root);
}

/** @param {unknown} value */
function isWatched(value) {
	refreshAll();
	/** @param {Node} node @returns {boolean} */
	const holds = (node) => node.value === value || [...node.children.values()].some(holds);
	return watcher.roots.some(holds);
}

/** Returns the changes since the last call. */
function changes() {
	refreshAll();
	/** @type {Change[]} */
	const found = [];
	if (before.size + after.size === 0) return found;
	for (const key of new Set([...after.keys(), ...before.keys()])) {
		const [old, now] = [before.get(key) ?? "", after.get(key) ?? ""];
		const length = key.endsWith(LENGTH);
		const name = length ? key.slice(0, -1) : key;
		if (old !== now) found.push({ name, length, old, new: now });
	}
	before.clear();
	after.clear();
	return found;
}

function refreshAll() {
	watcher.roots.forEach(refresh);
	hasNewRoots = false;
}

/** @param {unknown[]} a @param {unknown[]} b */
const same = (a, b) => a.length === b.length && a.every((value, i) => Object.is(value, b[i]));

/** @param {Node} node */
function refresh(node) {
	const [old, now] = [node.contents, node.read(node.value)];
	watcher.work += 4 + (now?.keys.length ?? 0);
	const sameKeys = old && now && old.length === now.length && same(old.keys, now.keys);
	const unchanged = sameKeys && same(old.values, now.values);
	if (!unchanged || hasNewRoots) update(node, now);
	node.active.forEach(refresh);
}

/** @param {Node} node @param {Contents | undefined} contents */
function update(node, contents) {
	const { keys = [], values: parts = [], length = -1, indexed = false } = contents ?? {};
	node.contents = contents;
	watcher.work += 4 * keys.length;
	forget(node);
	// An object inside an array is a record, such as a log entry, and its length means nothing.
	if (length >= 0 && (indexed || !node.name.includes("["))) {
		node.variables.set(node.name + LENGTH, String(length));
	}
	const old = node.children;
	node.children = new Map();
	/** @type {Node[]} */
	const added = [];
	parts.forEach((value, i) => {
		const name = values.partName(node.name, keys[i], indexed);
		const [text, child] = [values.scalar(value), old.get(name)];
		if (!name || node.path.includes(value)) return;
		if (text) return void node.variables.set(name, text);
		if (watcher.roots.some((root) => root.value === value)) return;
		if (child && child.value === value) {
			node.children.set(name, child);
			old.delete(name);
		} else if (node.path.length < MAX_DEPTH) {
			added.push(new Node(name, [...node.path, value], values.contents));
		}
	});
	old.forEach(drop);
	node.variables.forEach((text, key) => after.set(key, text));
	for (const child of added) {
		const inner = size < MAX_NODES && values.contents(child.value);
		if (!inner) continue;
		size++;
		node.children.set(child.name, child);
		update(child, inner);
	}
	node.active = [...node.children.values()].slice(indexed ? -ACTIVE_ELEMENTS : 0);
}

/** @param {Node} node */
function forget(node) {
	node.variables.forEach((text, key) => after.delete(key) || before.set(key, text));
	node.variables.clear();
}

/** @param {Node} node */
function drop(node) {
	size--;
	forget(node);
	node.children.forEach(drop);
}

module.exports = watcher;
