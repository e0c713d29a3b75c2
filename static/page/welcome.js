// The mode of the welcome screen. It simplifies the cluster picture, handles taps on servers,
// and switches to the full view.

import { markWelcome, withHistoryEntry } from "../addresses/history.js";
import { OPENING_MICROS, OPENING_URI } from "../addresses/opening.js";
import { toQuery } from "../addresses/uri.js";
import { isCommand } from "../commands/commands.js";
import { repair } from "../commands/repair.js";
import { api } from "../start/ready.js";
import { Mode } from "./mode.js";
import { addressTo, ask, board, modes, page, stageBox, tell } from "./page.js";

/**
 * Keyboard shortcuts that work without leaving the welcome screen, in addition to cluster commands.
 */
const STAGE_SHORTCUTS = ["select", "menu", "dismiss", "isolate", "toggle", "theme"];

/** Shortcuts for the timeline, which the welcome screen does not have. They only resume playback. */
const TIME_SHORTCUTS = ["step", "runUntil", "toStart", "slower", "faster", "speed", "now"];

class Welcome extends Mode {
	// The spotlight shows the visitor's card at once, so that the first write does not shift the
	// layout. It also makes the stage play writes slowly enough to read about them.
	hidden = ["values", "client"];
	spotlight = "you";
	#firstUri = "";

	constructor() { super("welcome", "welcome"); }

	/** @param {AbortSignal} signal */
	enter(signal) {
		stageBox.addEventListener("pointerdown", resume, { signal });
		for (const panel of document.querySelectorAll("welcome-screen .buttons, node-layer, restart-buttons")) {
			panel.addEventListener("click", resume, { signal });
		}
	}

	/** @param {Server} server @param {View} view */
	clickAction(server, view) {
		return server.alive && view.source.caps.includes("kill") ? "kill" : repair(view, server)?.type ?? "";
	}

	open() {
		markWelcome();
		if (page.uri === OPENING_URI) playOpening();
		return false;
	}

	observe() { this.#firstUri ||= board.view.source.uri; }

	/** After losing its connection to a live cluster, the page tries the other servers. @param {string} uri */
	owns(uri) { return [OPENING_URI, this.#firstUri].includes(uri) || [this.#firstUri, uri].every(u => /^wss?:/.test(u)); }

	/** @param {import("./mode.js").Intent} intent */
	takes({ type, node }) {
		if (type === "menu") {
			const server = board.view.nodes.find(n => n.id === node), action = server && this.clickAction(server, board.view);
			if (action) ask({ type: action, node });
			return true;
		}
		if (type !== "fullView") return false;
		explore();
		rememberFullView();
		stageBox.focus({ preventScroll: true });
		return true;
	}

	/** allowsShortcut resumes playback, and opens the full view for the shortcuts that need it.
	 * It returns false for TIME_SHORTCUTS.
	 * @param {{type: string}} intent */
	allowsShortcut({ type }) {
		if (type !== "toggle") resume();
		if (TIME_SHORTCUTS.includes(type)) return false;
		if (!isCommand(type) && !STAGE_SHORTCUTS.includes(type)) explore();
		return true;
	}
}

/** start shows the welcome screen. */
export const start = () => modes.start(new Welcome());

/**
 * returnToWelcome shows the welcome screen for a simulation, in a page that has shown something else.
 * @param {import("./place.js").Place} place it has no link if the opening run is about to be opened
 */
export function returnToWelcome(place) {
	delete document.documentElement.dataset.live;
	markWelcome();
	modes.switchTo(new Welcome());
	if (!place.link) playOpening(page.uri);
}

/**
 * playOpening plays the welcome screen's run once it has reached its opening moment. A link opens paused.
 * @param {string} [previousUri] the source that is shown until the opening run arrives
 */
function playOpening(previousUri) {
	const off = api.on("view", () => {
		const { time, source } = board.view;
		if (source.uri === previousUri && previousUri !== OPENING_URI) return;
		if (source.uri && source.uri !== OPENING_URI) return off(); // a reload has restored a later moment
		if (time.at < OPENING_MICROS) return;
		off();
		ask({ type: "play" });
	});
}

function resume() {
	if (board.view.message) tell({ type: "card", open: false }); // a selected message stops the time
	tell({ type: "play" }); // always, because the view may not show the latest pause yet
}

// Explore gets a history entry of its own, so that Back returns to the welcome screen.
function explore() {
	withHistoryEntry(async () => {
		modes.explore();
		addressTo(toQuery(page.uri));
		return true;
	});
}

// Makes the next visit start in the full view. start/before-paint.js reads the stored value.
function rememberFullView() {
	try {
		localStorage.setItem("raftarium.view", "full");
	} catch {
		// Storage is blocked, so the next visit starts on the welcome screen again.
	}
}
