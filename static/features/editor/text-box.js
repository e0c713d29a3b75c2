// The contract between <code-editor> and the text box inside it, and the choice of that text box:
// CodeMirror (scripts/internal/codemirror) if this build has it, and otherwise PlainBox.

import { styled } from "../../start/on-demand.js";
import { partFailed } from "../../start/parts.js";
import { programs } from "../../start/programs.js";
import { element } from "../../text/html.js";
import { PlainBox } from "./plain-box.js";

/** @typedef {import("./lines.js").Section} Section */

/**
 * Note is something to show at a line.
 * @typedef {object} Note
 * @property {number} line from 1
 * @property {Record<string, string>} attributes of the line's row
 * @property {string} key is equal for notes whose elements are equal, and empty if there is no element
 * @property {() => HTMLElement} render returns a new element
 */

/**
 * @typedef {object} Annotations
 * @property {Note[]} marks their elements are chips beside the line
 * @property {Note & {column: number} | null} problem its element is a message at the line; column 0 is unknown
 * @property {boolean} steady the visitor is typing, so marks must not fold or unfold anything
 * @property {string} label the text box's accessible name
 * @property {string} hint its accessible description
 */

/**
 * Host is what a text box needs from the editor.
 * @typedef {object} Host
 * @property {(text: string) => boolean} accepts reports whether the visitor may change the text to this
 * @property {() => void} changed is called after the visitor has changed the text
 * @property {boolean} [plain] the text is not JavaScript
 * @property {(line: number) => void} [cursorMoved] is called when the visitor moves the cursor or types
 * @property {(text: string) => Section[]} sectionsOf
 * @property {typeof import("./suggestions.js").suggestionsAt} suggestionsAt
 * @property {typeof import("./lines.js").missingIndent} missingIndent
 * @property {(english: string) => string} translate
 */

/**
 * @typedef {object} TextBox
 * @property {() => string} text
 * @property {(text: string) => void} replace sets the text as one step that can be undone
 * @property {(text: string) => void} reset sets the text and clears the undo history
 * @property {(direction: "undo" | "redo") => void} step
 * @property {(readOnly: boolean) => void} setReadOnly
 * @property {(annotations: Annotations) => void} annotate
 * @property {(level: number | null) => void} foldExcept folds all sections but one, or none for null
 * @property {(line: number) => void} moveCursor
 * @property {(line: number, align: "start" | "center") => void} scrollTo does not center a line that is well within view
 * @property {() => boolean} hasCompletion reports whether the list of suggested names is open
 * @property {() => void} closeCompletion
 * @property {() => void} focus
 */

/** noteContent returns the key and the render function of a Note. @param {ReturnType<typeof import("../../text/html.js").html>} markup */
export const noteContent = markup => ({
	key: document.documentElement.lang + markup,
	render: () => /** @type {HTMLElement} */ (element(markup)),
});

/**
 * createTextBox creates the best available text box in an empty element. If CodeMirror cannot be
 * downloaded, the visitor gets the plain one.
 * @param {HTMLElement} parent @param {Host} host @returns {Promise<TextBox>}
 */
export async function createTextBox(parent, host) {
	const container = document.createElement("div");
	try {
		const { codeMirror } = await programs();
		if (codeMirror) {
			parent.append(container);
			const root = container.attachShadow({ mode: "open" });
			const [{ CodeMirrorBox }] = await Promise.all([import(codeMirror.url).catch(partFailed),
				styled("editor/codemirror", root)]);
			const listing = Object.assign(document.createElement("div"), { className: "listing editable" });
			return new CodeMirrorBox(root.appendChild(listing), host);
		}
	} catch (error) {
		console.info("raftarium: the editor is a plain text box, because CodeMirror could not be loaded:", error);
	}
	return new PlainBox(parent, host);
}
