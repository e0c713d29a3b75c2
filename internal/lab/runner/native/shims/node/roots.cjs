// Finds the values in which the program keeps the server's state. These are, with the names that
// their variables get:
//
//	currentTerm   a field of the server: the object whose class assigns a term and a vote
//	node.peers    a top-level variable of a file, or one that nested functions share
//	Node.id       a field of any other object that is the only instance of its class
//
// The last kind, and shared variables of functions, are looked for only while the server starts.
"use strict";
const values = require("./values.cjs");
const watcher = require("./watch.cjs");

const TERM = /this\.#?\w*term\s*=[^=]/i;
const VOTE = /this\.#?_*(\w*voted\w*|vote_?for|vote)\s*=[^=]/i;
const STARTUP_STEPS = 3; // how many steps may pass before the server answers init

let startupSteps = STARTUP_STEPS;
/** @type {ReturnType<typeof watcher.add> | undefined} */
let server;
/** @type {WeakSet<object>} The objects that have been the this of a function. */
const seen = new WeakSet();
/** @type {Map<object, object | undefined>} By prototype, the instance if there is only one. */
const instances = new Map();
/** @type {Map<string, string>} For each top-level name, the file or "this" that used it first. */
const owners = new Map();
/** @type {Map<string, ReturnType<typeof watcher.add> | undefined>} The roots by declaration. */
const declarations = new Map();

/**
 * Returns name, prefixed with its owner if another owner already uses it.
 * @param {string} owner @param {string} name
 */
function claim(owner, name) {
	if (!owners.has(name)) owners.set(name, owner);
	return owners.get(name) === owner ? name : `${owner}.${name}`;
}

/** @param {object} value */
function readServer(value) {
	const contents = values.contents(value);
	if (contents) contents.keys = contents.keys.map((key) => claim("this", String(key)));
	return contents;
}

/** Examines the this of a function, and reports whether it is a new root. @param {any} value */
function addObject(value) {
	if (typeof value !== "object" || !value || seen.has(value)) return false;
	seen.add(value);
	const text = values.classText(value);
	if (!text) return false;
	const prototype = Object.getPrototypeOf(value);
	const hasTermAndVote = TERM.test(text) && VOTE.test(text);
	if (server ? prototype === Object.getPrototypeOf(server.value) : hasTermAndVote) {
		if (server) watcher.remove(server); // the program has replaced its server
		server = watcher.add("", value, readServer);
		return true;
	}
	if (startupSteps > 0) instances.set(prototype, instances.has(prototype) ? undefined : value);
	return false;
}

/**
 * Reports whether value may be server state, as opposed to the message that is being handled.
 * @param {unknown} value
 */
function isState(value) {
	if (typeof value === "string") return !value.startsWith("{");
	return !["msg_id", "in_reply_to"].some((id) => values.hasFields(value, "type", id));
}

/**
 * Watches the variables of a declaration. If it runs again, they are not the server's state.
 * @param {string} file @param {number} line @param {Record<string, () => unknown>} readers
 * @param {boolean} isTopLevel
 */
function addVariables(file, line, readers, isTopLevel) {
	const key = `${file}:${line}:${Object.keys(readers)}`;
	if (declarations.has(key)) {
		const root = declarations.get(key);
		if (root) watcher.remove(root);
		declarations.set(key, undefined);
		return Boolean(root);
	}
	if (!isTopLevel && startupSteps === 0) return false;
	const stem = file.replace(/^.*\/|\.\w+$/g, "").replace(/^\d|\W/g, "_");
	const owner = isTopLevel ? stem : `${stem}_${line}`;
	const variables = Object.entries(readers)
		.filter(([name]) => name !== name.toUpperCase()) // not constants
		.filter(([, read]) => typeof read() !== "function" && !watcher.isWatched(read()))
		.map(([name, read]) => ({ name: claim(owner, name), read }));
	if (variables.length === 0) return false;
	const read = () => {
		const kept = variables.filter((variable) => isState(variable.read()));
		const keys = kept.map((variable) => variable.name);
		const parts = kept.map((variable) => variable.read());
		return { keys, values: parts, length: -1, indexed: false };
	};
	declarations.set(key, watcher.add("", variables, read));
	return true;
}

/** Adds the single instances that no root leads to. @param {boolean} hasWritten */
function endStep(hasWritten) {
	if (startupSteps === 0) return;
	startupSteps = hasWritten ? 0 : startupSteps - 1;
	for (const value of instances.values()) {
		const name = value && values.className(value);
		if (!name || owners.has(name) || watcher.isWatched(value)) continue;
		watcher.add(claim("new", name), value);
	}
}

module.exports = { addObject, addVariables, endStep };
