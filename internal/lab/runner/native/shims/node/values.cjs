// Reads the program's values without running any of its code: getters, proxies and toString are
// never invoked. Objects of Node.js and of packages, such as timers and streams, are ignored.
"use strict";
const { types } = require("node:util");

const MAX_TEXT = 60; // characters of a string
const MAX_ELEMENTS = 4096; // of a longer array, only the length is recorded
const MAX_KEYS = 64; // of a larger map or set, only the size is recorded
// n1 and c1 are Maelstrom's node names, so they are keys of a map.
const FIELD_NAME = /^(?![nc]\d+$)[\p{L}_$#][\p{L}\d_$.#]*$/u;

/**
 * The parts of an array, map, set or object. A key is a field name, unless indexed is set. The
 * length is -1 for an instance of a class.
 * @typedef {{keys: unknown[], values: unknown[], length: number, indexed: boolean}} Contents
 */
/** @typedef {Record<string, (object: object) => unknown>} FieldReaders */

const { getOwnPropertyDescriptor, getPrototypeOf } = Object;
const functionText = Function.prototype.toString;

/** @type {WeakMap<object, FieldReaders>} The private fields of the user's classes, by prototype. */
const privateFields = new WeakMap();
/** @type {WeakMap<object, string>} The cache of classText. */
const classTexts = new WeakMap();

/** Returns an own property, unless it is a getter. @param {object} o @param {PropertyKey} key */
const field = (o, key) => getOwnPropertyDescriptor(o, key)?.value;

/** @param {Function} constructor @param {FieldReaders} readers */
function addClass(constructor, readers) {
	privateFields.set(field(constructor, "prototype"), readers);
}

/**
 * Returns the code of an object's class and its base classes, as far as they are the user's.
 * @param {unknown} value @returns {string}
 */
function classText(value) {
	if (typeof value !== "object" || !value || types.isProxy(value)) return "";
	const prototype = getPrototypeOf(value);
	if (!prototype || types.isProxy(prototype)) return "";
	let text = classTexts.get(prototype);
	if (text === undefined) {
		const constructor = field(prototype, "constructor");
		text = typeof constructor === "function" ? functionText.call(constructor) : "";
		text = text.includes("$raftarium") ? text + classText(prototype) : "";
		classTexts.set(prototype, text);
	}
	return text;
}

/** Returns the name of the class of one of the user's objects. @param {object} value */
function className(value) {
	const constructor = field(getPrototypeOf(value), "constructor");
	const name = types.isProxy(constructor) ? "" : field(constructor, "name");
	return typeof name === "string" ? name : "";
}

/** Formats a value as step.Change requires, or returns "". @param {unknown} value */
function scalar(value) {
	switch (typeof value) {
		case "string":
			return JSON.stringify(value.slice(0, MAX_TEXT) + (value.length > MAX_TEXT ? "…" : ""));
		case "symbol":
			return JSON.stringify(value.description?.slice(0, MAX_TEXT) ?? "");
		case "number":
			return Number.isFinite(value) ? String(value) : `"${value}"`;
		case "function":
			return "";
		default:
			return typeof value === "object" && value ? "" : String(value);
	}
}

/** Returns a part's name, given the name of the whole. It is "" if the key is an object. */
function partName(/** @type {string} */ name, /** @type {unknown} */ key, indexed = false) {
	if (!indexed && typeof key === "string") {
		if (FIELD_NAME.test(key)) return name ? `${name}.${key}` : key;
		if (/^\d{1,16}$/.test(key)) return `${name}[${key}]`;
	}
	return scalar(key) && `${name}[${scalar(key)}]`;
}

/** Reports whether an object has all of these properties. @param {unknown} value */
function hasFields(value, /** @type {string[]} */ ...names) {
	if (typeof value !== "object" || !value || types.isProxy(value)) return false;
	return names.every((name) => Object.hasOwn(value, name));
}

/** @param {object} value @returns {Contents | undefined} */
function objectContents(value) {
	const prototype = getPrototypeOf(value);
	const isPlain = prototype === null || prototype === Object.prototype;
	if (isPlain ? Object.hasOwn(value, Symbol.toStringTag) : !classText(value)) return undefined;
	if (hasFields(value, "dest", "body")) return undefined; // a message
	const names = Object.keys(value);
	/** @type {Contents} */
	const found = { keys: [], values: [], length: isPlain ? names.length : -1, indexed: false };
	for (const name of found.length > MAX_KEYS ? [] : names) {
		const property = getOwnPropertyDescriptor(value, name);
		if (!property || !("value" in property)) continue;
		found.keys.push(name);
		found.values.push(property.value);
	}
	for (let p = prototype; p && privateFields.has(p); p = getPrototypeOf(p)) {
		for (const [name, read] of Object.entries(privateFields.get(p) ?? {})) {
			try {
				found.values.push(read(value));
				found.keys.push(name);
			} catch {
				// The field has not been initialized yet.
			}
		}
	}
	return found;
}

/**
 * Returns the parts of a value, or undefined if the value is not part of the server's state.
 * @param {unknown} value @returns {Contents | undefined}
 */
function contents(value) {
	if (typeof value !== "object" || !value || types.isProxy(value)) return undefined;
	/** @type {Contents} */
	const found = { keys: [], values: [], length: 0, indexed: true };
	if (Array.isArray(value)) {
		found.length = value.length;
		for (let i = 0; i < found.length && found.length <= MAX_ELEMENTS; i++) {
			found.keys.push(i);
			found.values.push(field(value, i));
		}
	} else if (types.isMap(value) || types.isSet(value)) {
		const builtin = types.isMap(value) ? Map.prototype : Set.prototype;
		found.length = Reflect.get(builtin, "size", value);
		if (found.length > MAX_KEYS) return found;
		for (const [key, element] of Reflect.apply(builtin.entries, value, [])) {
			found.keys.push(key);
			found.values.push(builtin === Set.prototype || element);
		}
	} else {
		return objectContents(value);
	}
	return found;
}

module.exports = { addClass, classText, className, scalar, partName, hasFields, contents };
