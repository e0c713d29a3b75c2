// What most visits do not need stands in features/, a folder for each, with its style sheets. It is
// fetched when it is first asked for.

import { partFailed, why } from "./parts.js";

const waiting = new Map();

/** fetched brings the module features/NAME.js and, if it is a panel, its style sheet, once. */
export function fetched(name, sheet = true) {
	if (!waiting.has(name)) {
		const both = Promise.all([import(`../features/${name}.js`).catch(partFailed), sheet && styled(name)])
			.catch(error => { throw new Error(why(), { cause: error }); });
		both.catch(() => waiting.delete(name)); // the next use tries again
		waiting.set(name, both);
		globalThis.raftariumLoading?.(both); // set only by the browser tests, which wait for it
	}
	return waiting.get(name).then(([module]) => module);
}

/**
 * summon returns the page's one panel of a feature: FOLDER/TAG. The first time it puts it at the end
 * of a parent and shows it to the board.
 */
export async function summon(name, parent, board) {
	await fetched(name);
	const tag = name.slice(name.indexOf("/") + 1);
	let panel = document.querySelector(tag);
	if (!panel) {
		panel = document.createElement(tag);
		parent.append(panel);
		board.add(panel);
	}
	return panel;
}

/** styled adds the style sheet features/NAME.css. @param {string} name @param {ParentNode} parent */
export function styled(name, parent = document.head) {
	return new Promise((done, failed) => {
		const link = document.createElement("link");
		link.rel = "stylesheet";
		link.href = new URL(`../features/${name}.css`, import.meta.url).href;
		link.onload = done;
		link.onerror = () => {
			link.remove();
			failed(new Error(`${name}.css could not be fetched`));
		};
		parent.append(link);
	}).catch(partFailed);
}
