// Chooses the names that completion offers at a position. It reads the text with regular expressions,
// because the code is rarely valid while it is being typed.

import { ENTRY, GLOBALS, HANDLERS, MEMBERS } from "./api-names.js";

/** @import { Fields, Member } from "./api-names.js" */
/** @typedef {{name: string, parameters?: string, description?: string}} Suggestion */

const COMMENT_OR_STRING = /\/\/.*|\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|'(?:[^'\\\n]|\\.)*'?/g;
const METHOD = /^[ \t]*(?!(?:if|for|while|switch|catch)\b)([\w$]+)[ \t]*\(([^()]*)\)\s*\{/gm;
const LOOKBEHIND = 200; // characters before the position that can decide what is offered

// Without the keywords, Enter after "else" would accept a variable with a similar name.
const WORDS = [...Object.keys(GLOBALS), ..."break const continue else false for if let new null of return this true undefined while"
	.split(" ")];

/** @param {Fields} [fields] @returns {Suggestion[]} */
const ofFields = (fields = {}) => Object.entries(fields).map(([name, description]) => ({ name, description }));

/** @param {Record<string, Member>} members @returns {Suggestion[]} */
const ofMembers = members => Object.entries(members).map(([name, { parameters, description }]) =>
	({ name, description, parameters: parameters && `(${Object.keys(parameters).join(", ")})` }));

/** @template T @param {Record<string, T>} table @param {string} name @returns {T | undefined} */
const lookUp = (table, name) => (Object.hasOwn(table, name) ? table[name] : undefined);

/** @param {Member | undefined} member @param {number} index */
const fieldsOfParameter = (member, index) => Object.values(member?.parameters ?? {})[index];

/** ownMembers returns the methods that the file defines and the properties that it assigns. @param {string} code */
function ownMembers(code) {
	/** @type {Map<string, Suggestion>} */
	const found = new Map();
	for (const [, name] of code.matchAll(/\bthis\.([\w$]+)\s*(?:\?\?|\|\|)?=(?!=)/g)) found.set(name, { name });
	for (const [, name] of code.matchAll(/^ {0,2}([\w$]+) *=(?![=>])/gm)) found.set(name, { name }); // class fields
	for (const [, name, parameters] of code.matchAll(METHOD)) found.set(name, { name, parameters: `(${parameters})` });
	return [...found.values()].filter(({ name }) => !lookUp(MEMBERS, name) && !lookUp(HANDLERS, name) && name !== "constructor");
}

/**
 * fieldsOfVariable returns the fields of a method's parameter. A method of the visitor's own gets the
 * fields of the variable that another method passes to it.
 * @param {string} code @param {number} at a position in the method @param {string} variable
 * @returns {Fields | undefined}
 */
function fieldsOfVariable(code, at, variable, depth = 0) {
	const [, method = "", parameters = ""] = [...code.slice(0, at).matchAll(METHOD)].at(-1) ?? [];
	const position = parameters.split(",").findIndex(name => name.trim() === variable);
	if (position < 0 || depth > 2) return undefined;
	if (lookUp(HANDLERS, method)) return fieldsOfParameter(HANDLERS[method], position);
	const call = [...code.matchAll(/\bthis\.([\w$]+)\(([^()]*)\)/g)].find(match => match[1] === method);
	const argument = call?.[2].split(",")[position]?.trim();
	return call && argument ? fieldsOfVariable(code, call.index, argument, depth + 1) : undefined;
}

/** openBrace returns the position of the innermost bracket that is still open if it is "{", or -1. @param {string} code */
function openBrace(code) {
	for (let i = code.length - 1, depth = 0; i >= 0; i--) {
		if (")]}".includes(code[i])) depth++;
		else if ("([{".includes(code[i]) && depth-- === 0) return code[i] === "{" ? i : -1;
	}
	return -1;
}

/**
 * inBraces returns the handlers that a class lacks, or the fields that a message lacks. It returns
 * null at any other position.
 * @param {string} code @param {number} at
 */
function inBraces(code, at) {
	const brace = openBrace(code.slice(0, at)), inside = code.slice(brace, at);
	if (brace < 0) return null;
	const opener = code.slice(Math.max(0, brace - LOOKBEHIND), brace);
	if (/\bextends\s+Server\s*$/.test(opener)) {
		const defined = [...code.matchAll(METHOD)].map(match => match[1]);
		return ofMembers(HANDLERS).filter(({ name }) => !defined.includes(name));
	}
	if (!/[{,]$/.test(inside.trimEnd())) return null;
	const call = /\bthis\.(\w+)\([^,]*,\s*$/.exec(opener.slice(opener.lastIndexOf("this.send")))?.[1];
	const method = [...code.slice(0, at).matchAll(METHOD)].at(-1)?.[1] ?? "";
	const fields = call ? fieldsOfParameter(lookUp(MEMBERS, call), 1)
		: /\breturn\s*$/.test(opener) && lookUp(HANDLERS, method)?.returns;
	return fields ? ofFields(fields).filter(({ name }) => !new RegExp(`[{,]\\s*${name}\\b`).test(inside)) : null;
}

/**
 * suggestionsAt returns the names that can start at a position in the visitor's file.
 * @param {string} text @param {number} at @returns {Suggestion[]}
 */
export function suggestionsAt(text, at) {
	const code = text.replace(COMMENT_OR_STRING, found => found.replace(/./g, " "));
	const before = code.slice(Math.max(0, at - LOOKBEHIND), at);
	if (!/(?<!\.)\.$/.test(before)) return inBraces(code, at) ?? WORDS.map(name => ({ name }));
	if (/\b(?:entry|(?:log|entries)(?:\[[^\]]*\]|\.at\([^)]*\)))\??\.$/.test(before)) return ofFields(ENTRY);
	const object = /(?:^|[^\w$.]|\.\.\.)([\w$]+)\??\.$/.exec(before)?.[1];
	if (!object) return [];
	if (object === "this") return [...ofMembers(MEMBERS), ...ownMembers(code)];
	return lookUp(GLOBALS, object) ? ofMembers(GLOBALS[object]) : ofFields(fieldsOfVariable(code, at, object));
}
