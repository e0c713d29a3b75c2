// The browser's Back and Forward. Whatever was chosen here to be watched has an entry of its own in
// the history of the browser; what happens to it then has none.

import { loadAnew } from "./reload.js";

/**
 * What was watched, as the page leaves it.
 * @typedef {object} Place
 * @property {string} uri
 * @property {string} [link] the run with all that was done in it
 * @property {string} [name] of a scenario
 * @property {number} [at] where in it
 * @property {boolean} [playing]
 * @property {string} [dare] the level of the dare
 * @property {{name: string, left: number}} [left] the lesson that the run branched from, and when
 * @property {boolean} [lost] the run's commands do not fit into a link
 */

/** @type {Map<number, Place>} by the number of the entry, which its state holds */
const places = new Map();

/** @type {{entered: boolean} | null} what is being chosen */
let choice = null;

let shown = 0; // the entry that is shown

const entered = () => history.state?.entry;

/** turnTo lets the page's address ask for something else, in a new entry if that was chosen here.
 * @param {string} address */
export function turnTo(address) {
	const old = location.href;
	const { href } = new URL(address, old);
	// In a frame Back belongs to the page around it.
	if (!choice || choice.entered || href === old || window.parent !== window) {
		return history.replaceState(history.state, "", address);
	}
	choice.entered = true;
	shown = Date.now();
	history.pushState({ entry: shown }, "", address);
}

/**
 * chosen does something by which a person chooses what to watch.
 * @template T
 * @param {() => Place} place tells what is watched now
 * @param {() => Promise<T>} act
 * @returns {Promise<T>}
 */
export async function chosen(place, act) {
	places.set(shown, place());
	const mine = choice = { entered: false };
	try {
		return await act();
	} finally {
		if (choice === mine) choice = null;
	}
}

/**
 * watchBack shows again what was watched before when the browser goes back, or forward.
 * @param {() => Place} place tells what is watched now
 * @param {(place: Place) => void} show
 */
export function watchBack(place, show) {
	shown = entered() ?? Date.now();
	history.replaceState({ entry: shown }, "");
	addEventListener("popstate", () => {
		const to = entered();
		if (to === undefined) return history.replaceState({ entry: shown }, ""); // a part of the page
		if (to === shown) return;
		const from = shown;
		shown = to;
		choice = null;
		places.set(from, place());
		const known = places.get(to);
		if (known) show(known);
		else loadAnew(); // the page was loaded anew since then, and knows the address alone
	});
}
