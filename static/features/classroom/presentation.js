// The presentation mode: full screen, large type, and one key for each step. present-bar.js shows its
// captions.

import { setParameter } from "../../addresses/history.js";
import { openLayer } from "../../commands/escape.js";
import { Mode } from "../../page/mode.js";
import { board, modes, tellSize } from "../../page/page.js";
import { summon } from "../../start/on-demand.js";

const root = document.documentElement;

const NEXT = { type: "stepOn" }, BACK = { type: "stepBack" }, LEAVE = { type: "present" };

/** KEYS maps keys, including those of presentation remotes, to intents. A to E mark the class's answer. */
const KEYS = {
	" ": NEXT, enter: NEXT, arrowright: NEXT, arrowdown: NEXT, pagedown: NEXT,
	arrowleft: BACK, arrowup: BACK, pageup: BACK,
	f: LEAVE,
	r: { type: "courseStep", act: "replay" },
	...Object.fromEntries([..."abcde"].map((letter, index) => [letter, { type: "markAnswer", index }])),
};

const UNZOOMED_PIXELS = 860; // labels have their usual size in a window of this size
const MAX_ZOOM = 2.4;

class Presentation extends Mode {
	#bar;

	/** @param {HTMLElement & {mark: (index: number) => void}} bar */
	constructor(bar) {
		super("presentation", "present");
		this.#bar = bar;
	}

	get keys() { return KEYS; }

	/** @param {AbortSignal} signal */
	enter(signal) {
		openLayer("presentation", () => modes.enclose(null), () => modes.enclosing === this);
		this.#bar.hidden = false;
		/** @type {HTMLElement | null} */ (document.activeElement)?.blur();
		addEventListener("resize", () => this.#fit(), { signal });
		document.addEventListener("fullscreenchange", () => document.fullscreenElement || modes.enclose(null), { signal });
		this.#fit();
		// Browsers allow full screen only after a key press or a click.
		if (!navigator.userActivation?.isActive) return;
		root.requestFullscreen?.().then(() => (modes.enclosing ? undefined : document.exitFullscreen())).catch(() => {});
	}

	leave() {
		this.#bar.hidden = true;
		root.style.removeProperty("--large");
		if (document.fullscreenElement) document.exitFullscreen().catch(() => {});
		if (location.search === "?present") setParameter("explore", ""); // an empty query is the first screen
		setParameter("present", null); // otherwise a reload would start the presentation again
	}

	/** @param {import("../../page/mode.js").Intent} intent */
	takes({ type, index }) {
		if (type === "present") modes.enclose(null);
		else if (type === "markAnswer") this.#bar.mark(index);
		else return false;
		return true;
	}

	#fit() {
		const size = Math.min(innerWidth, 1.4 * innerHeight);
		this.zoom = Math.min(MAX_ZOOM, Math.max(1, size / UNZOOMED_PIXELS));
		root.style.setProperty("--large", String(this.zoom));
		tellSize();
		board.refresh();
	}
}

/** start presents the current mode, unless that has a layout of its own or is embedded. */
export async function start() {
	const bar = await summon("classroom/present-bar", document.body, board);
	if (!modes.enclosing && !modes.current.calm) modes.enclose(new Presentation(bar));
}
