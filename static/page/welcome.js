// The mode of the welcome screen. It simplifies the cluster picture, handles taps on servers,
// and switches to the full view.

import { OPENING_MICROS, OPENING_URI } from "../addresses/opening.js";
import { fromPage, toQuery } from "../addresses/uri.js";
import { isCommand } from "../commands/commands.js";
import { api } from "../start/ready.js";
import { Mode } from "./mode.js";
import { addressTo, ask, board, modes, page, stageBox } from "./page.js";

const OPENING_SPEED = 1 / 350; // the write is then confirmed after about ten seconds

/**
 * Keyboard shortcuts that work without leaving the welcome screen, in addition to cluster commands.
 */
const STAGE_SHORTCUTS = ["select", "menu", "dismiss", "isolate", "toggle", "theme"];

class Welcome extends Mode {
	hidden = ["values", "client"];
	spotlight = "you"; // shows the visitor's card at once, so that the first write does not shift the layout
	#firstUri = "";

	constructor() { super("welcome", "welcome"); }

	open() {
		if (page.uri === OPENING_URI) playOpening();
		return false;
	}

	observe() {
		const { uri } = board.view.source, first = this.#firstUri ||= uri;
		// Another address means that the page's API has opened another source, except for a
		// live cluster: after losing its connection, the page tries the cluster's other servers.
		if (uri !== first && ![first, uri].every(u => /^wss?:/.test(u))) explore();
	}

	/** @param {import("./mode.js").Intent} intent */
	takes({ type, node }) {
		if (type === "menu") {
			const alive = board.view.nodes.some(n => n.id === node && n.alive);
			ask({ type: alive ? "kill" : "restart", node });
			return true;
		}
		if (type !== "fullView") return false;
		explore();
		rememberFullView();
		stageBox.focus({ preventScroll: true });
		return true;
	}

	/** allowsShortcut allows every shortcut, and opens the full view for those that need it.
	 * @param {{type: string}} intent */
	allowsShortcut({ type }) {
		if (!isCommand(type) && !STAGE_SHORTCUTS.includes(type)) explore();
		return true;
	}
}

/** start shows the welcome screen. */
export const start = () => modes.start(new Welcome());

// Plays the opening write slowly enough to read about it. The usual speed returns when the write is
// confirmed, or when the visitor acts.
function playOpening() {
	let started = false;
	const off = api.on("view", () => {
		const { time, source, story } = board.view;
		if (!started) {
			if (source.uri && source.uri !== OPENING_URI) return off(); // a reload has restored a later moment
			started = time.at >= OPENING_MICROS;
			if (started && time.auto) ask({ type: "speed", factor: OPENING_SPEED });
			if (started) ask({ type: "play" });
		} else if (page.acts > 0 || page.mode.name !== "welcome" || !story.example) {
			if (Math.abs(time.speed / OPENING_SPEED - 1) < 0.01) ask({ type: "speed", auto: true });
			if (!time.auto) off(); // otherwise the stage has not applied the slow speed yet
		}
	});
}

function explore() {
	modes.explore();
	if (page.uri !== fromPage(location.search)) addressTo(toQuery(page.uri));
}

// Makes the next visit start in the full view. start/before-paint.js reads the stored value.
function rememberFullView() {
	try {
		localStorage.setItem("raftarium.view", "full");
	} catch {
		// Storage is blocked, so the next visit starts on the welcome screen again.
	}
}
