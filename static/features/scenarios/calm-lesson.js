// Shows lessons and museum exhibits in the simplified layout of the course. A lesson's URL asks for
// this layout with the parameter "calm".

import { setQuery } from "../../addresses/history.js";
import { LOOKS, mannered, withScript } from "../../addresses/uri.js";
import { isCommand } from "../../commands/commands.js";
import { ask, board, find, modes, page, tellFilters } from "../../page/page.js";
import { shared } from "../../page/page-intents.js";
import { styled } from "../../start/on-demand.js";
import { element, html, icon } from "../../text/html.js";
import { Lesson, loadCard } from "./lesson.js";
import { hallOf } from "./lesson-notes.js";

/** Keyboard shortcuts that work in this layout, in addition to commands to the cluster. */
const SHORTCUTS = ["select", "menu", "dismiss", "isolate", "tourNext", "theme", "toggleSequence"];

/** @param {string} act */
const stepKey = act => ({ type: "courseStep", act });
const KEYS = { " ": stepKey("next"), arrowright: stepKey("next"), arrowleft: stepKey("back") };

/** The parts of the picture that only the full view's legend explains. */
const HIDDEN = ["sides"];

class CalmLesson extends Lesson {
	hidden = HIDDEN;
	announcesSummary = false;
	#navigation = navigation();

	constructor() { super("lesson"); }

	get keys() { return KEYS; }

	enter() { find("course-card").prepend(this.#navigation); }

	leave() {
		super.leave();
		this.#navigation.remove();
	}

	// Close the details of a selected message, because they would pause playback.
	observe() { if (board.view.message) ask({ type: "escape" }); }

	/** hide leaves further elements out of the picture. @param {string[]} hidden */
	hide(hidden) {
		this.hidden = [...HIDDEN, ...hidden];
		tellFilters();
	}

	/** @param {string} query */
	showAddress(query) { setQuery(query + (query.startsWith("?script") ? "" : "&calm")); }

	/** close returns to the list of lessons or exhibits. */
	close() { location.assign(mannered(hallOf(this.tour ?? {}).query, location.search, LOOKS)); }

	/** @param {Server} server */
	clickAction(server) { return server.alive ? "kill" : "restart"; }

	/** @param {import("../../page/mode.js").Intent} intent */
	takes(intent) {
		const { type, node } = intent;
		if (type === "menu") {
			const alive = board.view.nodes.some(n => n.id === node && n.alive);
			ask({ type: alive ? "kill" : "restart", node });
		} else if (type === "fullView") {
			openFullView();
		} else {
			return super.takes(intent);
		}
		return true;
	}

	/** allowsShortcut reports whether a shortcut key works here. @param {{type: string}} intent */
	allowsShortcut({ type }) { return isCommand(type) || SHORTCUTS.includes(type); }
}

// Opens the current moment in the full view. The browser's Back button returns to this step.
async function openFullView() {
	const { tour } = page.mode;
	const { query } = await shared();
	const target = tour?.museum ? query?.replace(/^\?scenario=/, "?museum=") : query?.replace(/^\?script/, "$&&explore");
	location.assign(withScript(mannered(target ?? location.search.replace(/&calm\b[^&]*/, ""), location.search)));
}

// Returns the first row of the card, with links to the list of lessons or exhibits and to Explore.
function navigation() {
	const { query, title } = hallOf({ museum: new URLSearchParams(location.search).has("museum") });
	const row = /** @type {Element} */ (element(html`<div class="part-nav">
		<a class="hall" href="${mannered(query, location.search, LOOKS)}">${icon("back")}<span>${title}</span></a>
		<button type="button" class="explore">Explore this moment</button></div>`));
	row.lastElementChild?.addEventListener("click", openFullView);
	return row;
}

/** start sets up the layout, before the page opens the lesson. */
export async function start() {
	await Promise.all([styled("scenarios/calm-lesson"), loadCard()]);
	modes.start(new CalmLesson());
}
