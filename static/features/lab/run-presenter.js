// Shows a run of the lab in the simplified layout (styles/frame.css), plays its verdict's story, and
// switches to the full view on request. The lab's page and the levels (features/build) extend it.

import { isLabRun } from "../../addresses/uri.js";
import { closeTools } from "../../commands/escape.js";
import { isCommand } from "../../commands/commands.js";
import { args } from "../../commands/intents.js";
import { Mode } from "../../page/mode.js";
import { ask, board, modes, page, send, stageBox, tell, toast } from "../../page/page.js";
import { StoryPlayer } from "./story-player.js";

/**
 * @typedef {object} Run
 * @property {string} [uri] the source that the stage opens; without it, only the card is shown
 * @property {import("./lab-link.js").Verdict} [verdict]
 * @property {import("../source/follower.js").Program | null} [program]
 * @property {string} [noSource] why there is no program
 */

/** Keyboard shortcuts allowed while a verdict is shown, in addition to commands to the cluster. */
const SHORTCUTS = ["select", "menu", "walk", "messageCard", "dismiss", "theme", "toggleSequence"];

/** @param {string} act */
const key = act => ({ type: "lab", act });
const KEYS = { " ": key("play"), arrowleft: key("back"), arrowright: key("forward") };

/**
 * The checks for which truncated entries are highlighted. For other violations, a recent truncation
 * may have been correct.
 */
const ABOUT_LOST_ENTRIES = ["committedStays", "restartsTrue", "snapshotsTrue"];
const MAX_MARKED = 16; // the picture shows at most this many entries per log

/**
 * deletedEntries returns spotlight tokens that highlight the entries that the server wrongly
 * truncated.
 * @param {import("./lab-link.js").Verdict} verdict @param {View} view
 */
function deletedEntries({ check, server, atMicros }, view) {
	const cut = view.log.rows.find(row => row.id === server)?.cuts[0];
	if (!ABOUT_LOST_ENTRIES.includes(check) || view.time.at < atMicros || !cut) return "";
	return Array.from({ length: Math.min(cut.to - cut.from + 1, MAX_MARKED) },
		(_, i) => `lost:S${server}:e${cut.from + i}`).join(" ");
}

/**
 * RunPresenter is the page's first mode, and is current while its card is shown. Explore then has a bar
 * that leads back. The "lab" intent calls its methods by name.
 */
export class RunPresenter extends Mode {
	hidden = ["values", "client", "you"];
	layout = "rows";
	/** @type {Run} */ run = {};
	/** @type {StoryPlayer | null} */ story = null;
	/** @type {import("./lab-source.js").LabSource | null} set before the first run */ source = null;
	/** whether this.run is open on the canvas */ staged = false;
	#stageRuns = false;
	#calls = 0; // counts calls of presentRun, to detect superseded ones
	#spotlight = "";
	#acts = 0;  // the number of user commands (page.acts) when the run was opened

	get keys() { return KEYS; }

	/** @param {string} uri */
	owns(uri) { return isLabRun(uri); }

	enter() { closeTools(); }

	leave() {
		if (this.story?.phase === "playing") tell({ type: "hold" });
		this.story?.stop();
		if (this.story) tell({ type: "speed", auto: true });
		this.source?.enterFullView();
		this.#spotlight = "";
		stageBox.removeAttribute("data-outdated");
	}

	/**
	 * open is called once the canvas is running. It returns true, so that the page does not open
	 * its default simulation.
	 */
	open() {
		this.#stageRuns = true;
		if (this.run.uri) this.presentRun(this.run);
		return true;
	}

	/**
	 * presentRun returns to the card and opens a run, which discards the user's changes to the previous one.
	 * @param {Run} run
	 */
	async presentRun(run) {
		const call = ++this.#calls;
		this.run = run;
		this.story?.stop();
		this.story = run.verdict ? new StoryPlayer(run.verdict) : null;
		this.staged = false;
		stageBox.toggleAttribute("data-outdated", true);
		this.source?.prepare(run.program ?? null, run.noSource);
		modes.switchTo(this);
		board.refresh();
		if (!run.uri || !this.#stageRuns) return;
		const intent = { type: "open", uri: run.uri };
		const { accepted, why } = await send(intent.type, args(intent));
		if (call !== this.#calls) return;
		if (!accepted) return toast.say(why);
		this.staged = true;
		this.#acts = page.acts;
		this.source?.attach();
		this.observe();
		board.refresh();
		this.onStaged();
	}

	/** onStaged is called when a run has been opened on the canvas. */
	onStaged() {}

	/**
	 * fullView switches to the layout with all controls, keeping the run and the playback position.
	 */
	fullView() {
		if (page.mode !== this || !this.staged) return;
		modes.explore();
		stageBox.focus({ preventScroll: true });
	}

	/** @param {number} index */
	goTo(index) {
		if (!this.staged) return;
		this.story?.goTo(index);
		this.source?.forgetStep();
		this.observe();
	}

	/**
	 * Shows one of the story's source lines.
	 * @param {{step: number, line: number}} at an index into the story, and into that step's lines
   */
	showLine({ step, line }) {
		if (!this.staged || !this.story) return;
		this.story.stop();
		this.story.index = step;
		this.source?.showLine(this.story.steps[step], line);
	}

	back() { this.goTo((this.story?.index ?? 0) - 1); }
	forward() { this.goTo((this.story?.index ?? 0) + 1); }
	play() { return this.staged && this.story?.toggle(); }

	/** @param {import("../../page/mode.js").Intent} intent */
	takesAlways({ type, act, of }) {
		// The diagram ends at the playback position, which therefore has to be after the failure.
		if (type === "toggleSequence" && page.mode === this && this.staged && !board.view.sequence) {
			this.story?.goToEnd();
		}
		if (type !== "lab") return false;
		Promise.resolve(this[/** @type {"goTo"} */ (act)](of)).catch(error => toast.say(error.message));
		return true;
	}

	/**
	 * allowsShortcut reports whether a keyboard shortcut is enabled while the card is shown.
	 * @param {{type: string}} intent
	 */
	allowsShortcut({ type }) { return this.staged && (isCommand(type) || SHORTCUTS.includes(type)); }

	/**
	 * observe updates the highlighted entries and the source view. If the user has changed the run, it
	 * switches to the full view, because the verdict no longer applies.
	 */
	observe() {
		if (page.mode !== this) return;
		if (this.staged && !board.view.time.seeking) stageBox.removeAttribute("data-outdated");
		if (this.staged && this.story && page.acts > this.#acts) return this.fullView();
		if (this.staged && this.story) this.source?.observe(this.story);
		const verdict = this.story?.verdict;
		const spotlight = this.staged && verdict ? deletedEntries(verdict, board.view) : "";
		if (spotlight !== this.#spotlight) ask({ type: "spotlight", spotlight });
		this.#spotlight = spotlight;
	}
}
