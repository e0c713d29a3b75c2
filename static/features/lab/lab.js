// The page of `raftarium lab` (/?lab). It shows a verdict or a status in the calm layout, and the
// same run in the full view on request. A run without a verdict opens in the full view.

import { mannered } from "../../addresses/uri.js";
import { isCommand } from "../../commands/commands.js";
import { tellLayout } from "../../page/page-intents.js";
import { ask, board, find, page as untypedPage, stageBox, tellSize } from "../../page/page.js";
import { classesOf } from "../../panels/tools/class-chips.js";
import { fetched, summon } from "../../start/on-demand.js";
import { api } from "../../start/ready.js";
import { LabLink, runUri } from "./lab-link.js";
import { StoryPlayer } from "./story-player.js";

/** @typedef {import("./lab-link.js").Show} Show */

const page = /** @type {any} */ (untypedPage);
const root = document.documentElement;

/** HIDDEN is what the stage leaves out beside a verdict. */
const HIDDEN = ["values", "client"];

/** Shortcuts that work besides commands to the cluster. All others belong to the full view. */
const SHORTCUTS = ["select", "menu", "dismiss", "theme"];

/** @param {string} act */
const key = act => ({ type: "lab", act });
const KEYS = { " ": key("play"), arrowleft: key("back"), arrowright: key("forward") };

/** With other verdicts, a recent truncation may have been correct. */
const ABOUT_LOST_ENTRIES = ["committedStays", "restartsTrue", "snapshotsTrue"];
const MAX_MARKED = 16; // the stage shows no more columns of a log

/** deletedEntries returns the stage's spotlight for the entries that the wrong decision has removed.
 * @param {import("./lab-link.js").Verdict} verdict @param {any} view */
function deletedEntries({ check, server, atMicros }, view) {
	const cut = view.log.rows.find((/** @type {any} */ row) => row.id === server)?.cuts[0];
	if (!ABOUT_LOST_ENTRIES.includes(check) || view.time.at < atMicros || !cut) return "";
	return Array.from({ length: Math.min(cut.to - cut.from + 1, MAX_MARKED) },
		(_, i) => `lost:S${server}:e${cut.from + i}`).join(" ");
}

/** Lab is page.lab, and also page.calm while the card is shown. The intent "lab" calls its methods. */
export class Lab {
	link = new LabLink();
	/** @type {Show} */ show = { title: "", status: "" };
	/** @type {StoryPlayer | null} */ story = null;
	/** whether the stage shows the run of this.show */ staged = false;
	#stageRuns = false;
	#calls = 0; // of present
	#spotlight = "";
	#acts = 0;  // page.acts when the run was opened

	/** open is called once the stage is running. It returns true, so that no simulation is opened. */
	open() {
		this.#stageRuns = true;
		if (this.show.run) this.present();
		return true;
	}

	/** @param {Show} show */
	receive(show) {
		const sameRun = show.run !== undefined && show.run === this.show.run; // after a reconnection
		this.show = show;
		if (sameRun) board.refresh();
		else this.present();
	}

	/** present shows the lab's latest result from the start, and discards what the user did in it. */
	async present() {
		const call = ++this.#calls, { show } = this;
		this.story?.stop();
		this.story = show.verdict ? new StoryPlayer(show.verdict) : null;
		this.staged = false;
		this.#enterCalm();
		if (!show.run || !this.#stageRuns) return;
		ask({ type: "layout", layout: "rows" });
		ask({ type: "filter", hidden: HIDDEN });
		const opened = await ask({ type: "open", uri: runUri(show) });
		if (!opened || call !== this.#calls) return;
		this.staged = true;
		this.#acts = page.acts;
		this.observe();
		board.refresh();
		if (!show.verdict) this.fullView();
	}

	/** fullView shows all controls, at the same moment of the same run. */
	fullView() {
		if (page.calm !== this || !this.staged) return;
		if (this.story?.phase === "playing") ask({ type: "hold" });
		this.story?.stop();
		page.calm = null;
		page.keys = {};
		delete root.dataset.bare;
		ask({ type: "filter", hidden: classesOf(page.hidden) });
		if (this.story) ask({ type: "speed", auto: true });
		this.observe();
		tellLayout();
		tellSize();
		board.refresh();
		stageBox.focus({ preventScroll: true });
	}

	/** @param {number} index */
	goTo(index) { if (this.staged) this.story?.goTo(index); }
	back() { this.goTo((this.story?.index ?? 0) - 1); }
	forward() { this.goTo((this.story?.index ?? 0) + 1); }
	play() { return this.staged && this.story?.toggle(); }
	again() { this.link.runAgain(); }

	/** takes leaves every intent to the page. */
	takes() { return false; }

	/** allowsShortcut reports whether a shortcut key works beside the card. @param {{type: string}} intent */
	allowsShortcut({ type }) { return this.staged && (isCommand(type) || SHORTCUTS.includes(type)); }

	/** observe leaves the verdict when the user changes the run, which the story then no longer describes. */
	observe() {
		if (page.acts > this.#acts) this.fullView();
		const { verdict } = this.show;
		const spotlight = page.calm === this && this.staged && verdict ? deletedEntries(verdict, board.view) : "";
		if (spotlight !== this.#spotlight) ask({ type: "spotlight", spotlight });
		this.#spotlight = spotlight;
	}

	#enterCalm() {
		if (page.calm !== this) history.replaceState(history.state, "", mannered("?lab", location.search));
		page.calm = this;
		page.keys = KEYS;
		root.dataset.bare = "lab";
		board.refresh();
	}
}

/** start shows the card, and connects to the lab. */
export async function start() {
	const lab = page.lab = page.calm = new Lab();
	await Promise.all([fetched("lab/lab-card"), fetched("lab/lab-header"), fetched("lab/story-diagram")]);
	document.body.prepend(await summon("lab/lab-header", document.body, board));
	const diagram = await summon("lab/story-diagram", document.body, board);
	find("#theatre").after(diagram, await summon("lab/lab-card", document.body, board));
	find("page-header .settings").prepend(await summon("lab/lab-bar", document.body, board));
	api.on("view", () => lab.observe());
	lab.link.connect(show => lab.receive(show), () => board.refresh());
}
