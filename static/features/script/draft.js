// Where the editor keeps its text. At /?script that is the visitor's draft, in localStorage. A text that
// came from a link, a lesson, a file or an example stays in the address, and never replaces the draft.

import { setAddress } from "../../addresses/history.js";
import { fetchPart } from "../../start/parts.js";
import { hasScript, scriptIn } from "./link.js";
import { editAddress } from "./open.js";

const KEY = "raftarium.script";

/** @typedef {{lessons: Record<string, string>, examples: string[], syntax: string, limits: string}} Texts */

/** loadTexts fetches dist/scripts.json. @returns {Promise<Texts>} */
export async function loadTexts() {
	const response = await fetchPart(new URL("../../dist/scripts.json", import.meta.url));
	if (!response.ok) throw new Error(`reading the examples: ${response.status}`);
	return response.json();
}

/** storedDraft returns the draft, or null if there is none. */
export function storedDraft() {
	try {
		return localStorage.getItem(KEY);
	} catch {
		return null; // storage is blocked
	}
}

const namedLesson = () => new URLSearchParams(location.search).get("script") ?? "";

/** isDraft reports whether the editor shows the draft. */
export const isDraft = () => !namedLesson();

/** openingText returns the text that the address asks for. @param {Texts} texts */
export async function openingText({ lessons, examples }) {
	if (isDraft()) return storedDraft() ?? examples[0];
	if (hasScript(location.hash)) return scriptIn(location.hash);
	if (!Object.hasOwn(lessons, namedLesson())) throw new Error("The address names no script.");
	return lessons[namedLesson()];
}

let pending = 0;

/** keep saves the text, so that it survives a reload. @param {string} text */
export function keep(text) {
	try {
		if (isDraft()) return localStorage.setItem(KEY, text);
	} catch { /* Storage is blocked or full, so the address keeps the text. */ }
	// Safari allows only a few changes of the address per second.
	clearTimeout(pending);
	pending = setTimeout(async () => setAddress(await editAddress(text)), 250);
}
