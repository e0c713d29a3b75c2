// Offers the names that the editor suggests, and the local variables.

import { autocompletion, closeCompletion, selectedCompletion } from "@codemirror/autocomplete";
import { localCompletionSource } from "@codemirror/lang-javascript";
import { syntaxTree } from "@codemirror/language";
import { Prec } from "@codemirror/state";
import { keymap } from "@codemirror/view";

/** @import { CompletionContext } from "@codemirror/autocomplete" */
/** @import { EditorView } from "@codemirror/view" */
/** @import { Host } from "../../../static/features/editor/text-box.js" */

const NOT_CODE = ["String", "TemplateString", "RegExp", "LineComment", "BlockComment"];

/** @param {CompletionContext} context @param {Host} host */
function suggested(context, host) {
	const { state, pos, explicit } = context;
	if (NOT_CODE.includes(syntaxTree(state).resolveInner(pos, -1).name)) return null;
	const from = context.matchBefore(/[\w$]*/)?.from ?? pos;
	if (from === pos && !explicit && state.sliceDoc(pos - 1, pos) !== ".") return null;
	const options = host.suggestionsAt(state.doc.toString(), from).map(({ name, parameters = "", description }) => ({
		label: name,
		displayLabel: name + parameters,
		detail: description && host.translate(description),
	}));
	return { from, options, validFor: /^[\w$]*$/ };
}

/**
 * closeIfTyped closes the list if the selected name has been typed in full, so that Enter starts a
 * new line. It leaves the key to the other bindings.
 * @param {EditorView} view
 */
function closeIfTyped(view) {
	const { state } = view, { head } = state.selection.main, label = selectedCompletion(state)?.label;
	if (label && state.sliceDoc(Math.max(0, head - label.length), head) === label) closeCompletion(view);
	return false;
}

/** completion returns the extension. @param {Host} host */
export const completion = host => [
	Prec.highest(keymap.of([{ key: "Enter", run: closeIfTyped }])),
	autocompletion({ override: [context => suggested(context, host), localCompletionSource], icons: false }),
];
