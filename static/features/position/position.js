// The mode of the analysis board. The visitor types logs, the planner answers, and the stage shows a
// real run that ends in those logs. Logs that cannot occur have no run, so the stage shows them still.

import { withHistoryEntry } from "../../addresses/history.js";
import { EXPLORE_URI } from "../../addresses/opening.js";
import { toQuery } from "../../addresses/uri.js";
import { FILTERS } from "../../commands/filters.js";
import { args } from "../../commands/intents.js";
import { inspectedQuery } from "../../page/inspecting.js";
import { Mode } from "../../page/mode.js";
import { addressTo, ask, board, choose, modes, page, send, tell, tellFilters, tellLayout, tellSize, toast }
	from "../../page/page.js";
import { strayed } from "../../panels/help/tour-progress.js";
import { summon } from "../../start/on-demand.js";
import { behindFreezeFrame, untilView } from "../course/freeze-frame.js";
import { TourStage } from "../scenarios/tour-stage.js";
import { addressOf, textOf } from "./address.js";
import { annotation, answersOf, entryKey, labelDirectives, mostCopiedUnsafe, QUESTIONS } from "./answers.js";
import { EXAMPLES } from "./examples.js";
import { analyse, linkAt, plan, serve, startPlanner } from "./planner.js";
import { answersSlide, storySlide } from "./slides.js";
import { endOf, moveInStory } from "./story-steps.js";

/** @typedef {import("./planner.js").Analysis} Analysis */
/** @typedef {import("./planner.js").Run} Run */
/** @typedef {{index: number, term: number}} Entry */
/**
 * Shown describes the source on the stage.
 * @typedef {object} Shown
 * @property {string} uri
 * @property {Analysis} analysis
 * @property {Run | null} run null if the logs are shown still
 * @property {Entry} [erases] the entry that the run goes on to erase
 * @property {boolean} watched whether the run was opened to play its captions, and has not returned to the answers
 */

/** The stage shows these logs if the address has none that can be read. */
const EMPTY_LOGS = "-/-/-";

/** The writes of a planned run only create its entries, so their values and receipts are left out. */
const HIDDEN = ["values", "client", "you"];

/** No message is in flight at the position, so dropped ones and the history's captions are left out too. */
const HIDDEN_AT_POSITION = [...HIDDEN, "captions", "labels", "votes", ...FILTERS.flatMap(filter => filter.classes)];

/** Logs without a run have no commit index. */
const HIDDEN_WITHOUT_RUN = [...HIDDEN_AT_POSITION, "commit"];

/** Beyond this length, a log no longer fits on the stage with one cell per entry. */
const MAX_CELLS = 20;

/** The approximate size in CSS pixels of one entry, and of the labels and the bar around the logs. */
const CELL = { width: 50, height: 68 }, MARGINS = { width: 440, height: 200 };

/**
 * Position is current while its source is shown. Its phase follows from the playback position:
 * "answers" at the position itself, "story" while a planned run plays, and "moved" after that run has
 * ended or the visitor has changed it.
 *
 * A position that is posed as a question is shown without its run, so that neither the stage nor an
 * export can reveal a hidden answer.
 */
export class Position extends Mode {
	/** @type {string | null} */ layout = "rows";
	/** @type {string[] | null} */ hidden = HIDDEN;
	/** what the visitor has typed */
	text = "";
	/** @type {Analysis | null} the answers about text; null if it has an error */
	analysis = null;
	/** why text is not a position */
	error = "";
	/** @type {Shown | null} */ #shown = null;
	#opening = ""; // the URI of the source that the stage is opening
	// Analyses and changes of the stage each happen one at a time, so that fast typing skips texts.
	#analysing = Promise.resolve();
	#queue = Promise.resolve();
	#revealed = 0; // the number of answers that a posed position shows
	#wasPosed; // in the previous render
	#finished = false; // whether the presenter has stepped through the whole history
	#entryKey = "";
	#annotation = "";
	#address = "";
	#pacing = new TourStage((type, detail) => tell({ type, ...detail }), () => {});

	/** @param {{layout?: string, blank?: boolean}} [saved] */
	constructor({ layout = "rows", blank } = {}) {
		super("position");
		const query = new URLSearchParams(location.search);
		this.layout = layout;
		/** whether a presentation hides the answers at first */
		this.blank = blank ?? query.has("blank");
		this.#wasPosed = this.posed;
	}

	enter() { document.documentElement.dataset.board = ""; } // for the header's navigation

	leave() {
		delete document.documentElement.dataset.board;
		tell({ type: "annotate", annotation: "" });
		this.#pacing.update(null, board.view);
	}

	/** @param {string} uri */
	owns(uri) { return uri === this.#opening || uri === this.#shown?.uri; }

	toPlace() {
		const { analysis, run, erases, watched } = this.#shown ?? {}, { text, layout, blank, candidate } = this;
		const mode = { type: "position", text, layout, blank, candidate, shown: run && { text: analysis?.text, erases, watched },
			chosenEntry: this.#entryKey, revealed: this.#revealed, finished: this.#finished };
		// Playback would not stop at the end of a story, so a story is restored paused.
		return this.phase === "moved" ? { mode } : { mode, playing: false };
	}

	/** restore returns false if the run cannot be opened. @param {any} state from toPlace @param {() => Promise<boolean>} openRun */
	async restore({ text, shown, candidate, chosenEntry = "", revealed = 0, finished = false }, openRun) {
		if (shown) {
			const analysis = await analyse(shown.text), run = await plan(analysis, shown.erases);
			if (!await openRun()) return false;
			this.#shown = { uri: page.uri, analysis, run, erases: shown.erases, watched: shown.watched };
		}
		await this.edit(text);
		[this.#entryKey, this.#revealed, this.#finished] = [chosenEntry, revealed, finished];
		if (candidate) choose(candidate);
		board.refresh();
		return true;
	}

	get sharedQuery() {
		const { phase, candidate } = this;
		if (phase === "moved" || !this.#shown) return "";
		if (this.posed) return this.questionQuery;
		if (phase === "story") return `${this.#query}&at=${board.view.time.at}${inspectedQuery()}`;
		const selected = this.#entryKey || (candidate && `S${candidate}`);
		return this.#query + (selected ? `&inspect=${selected}` : "");
	}

	get questionQuery() { return this.analysis && this.phase !== "moved" ? `?${addressOf(this.analysis)}&present&blank` : ""; }

	get printQuery() { return this.analysis && this.phase !== "moved" ? `?${addressOf(this.analysis)}&print` : ""; }

	/** posed reports whether the position is presented as a question. */
	get posed() { return modes.presenting && this.blank; }

	/** @returns {import("../../page/mode.js").Slide | null} */
	get slide() {
		if (this.phase === "moved") return null;
		if (!this.#shown || this.error) return { headings: [], text: this.error.split("\n")[0], legend: [] };
		const { analysis } = this.#shown;
		if (this.story) {
			return { ...storySlide(analysis, this.#steps, board.view.time.at), next: "Next", hasButton: true };
		}
		return { ...answersSlide(analysis, this.#answersShown), next: this.#nextLabel, hasButton: this.posed };
	}

	// A question has no text box, so this is how a screen reader gets its logs.
	get logTexts() {
		if (!this.#shown || this.#shown.run) return [];
		const { servers, terms } = this.#shown.analysis;
		return servers.map(({ log, unknown }) => (unknown ? "unknown log" : `log with the terms [${log.map(term => terms[term]).join(" ")}]`));
	}

	/** drawn is the analysis of the logs on the stage, which stay there while the text has an error. */
	get drawn() { return this.#shown?.analysis ?? null; }

	get #answersShown() { return this.posed ? this.#revealed : QUESTIONS.length; }

	get #hidesAnswer() { return this.analysis !== null && this.#answersShown < answersOf(this.analysis).length; }

	get #nextLabel() {
		if (this.#hidesAnswer) return "Show the answer";
		return this.analysis?.verdict === "possible" && !this.#finished ? "Watch how" : "";
	}

	/** steps returns the captions to play. If the run erases an entry, it omits the steps that build the logs. */
	get #steps() {
		const { run, erases } = this.#shown ?? {};
		return run?.steps.filter(step => !erases || step.at >= run.position) ?? [];
	}

	get shareParameters() { return this.layout === "rows" ? "&layout=rows" : ""; }

	/** @returns {"answers" | "story" | "moved"} */
	get phase() {
		const { view } = board, { run, erases, watched } = this.#shown ?? {};
		if (!run || this.#opening) return "answers";
		if (strayed(view, { left: erases ? run.end : run.position })) return "moved";
		return erases || (watched && modes.presenting) || view.time.at < run.position ? "story" : "answers";
	}

	/** story is the run whose captions apply, with the entry that it erases. */
	get story() { return this.phase === "story" ? this.#shown : null; }

	// After the start of a branch, the requests are the visitor's own.
	get setUpEnd() {
		const { run, erases } = this.#shown ?? {}, { branches } = board.view;
		if (!run) return 0;
		const forks = branches[0]?.on ? [] : branches.slice(1).map(branch => branch.at);
		return Math.min(erases ? run.end : run.position, ...forks);
	}

	/** candidate is the selected server, or 0. */
	get candidate() { return board.view.nodes.find(n => n.selected)?.id ?? 0; }

	/** entry is the chosen unsafe entry. By default it is the one that most servers have. */
	get entry() {
		if (!this.analysis) return undefined;
		return this.analysis.unsafe.find(e => entryKey(e) === this.#entryKey) ?? mostCopiedUnsafe(this.analysis);
	}

	get #query() {
		const { analysis, erases } = /** @type {Shown} */ (this.#shown);
		const watch = erases ? entryKey(erases) : "how";
		return `?${addressOf(analysis)}${this.phase === "story" ? "&watch=" + watch : ""}`;
	}

	clickAction() { return this.phase === "answers" ? "inspect" : "menu"; }

	/** @param {import("../../page/mode.js").Intent} intent */
	takes({ type, layout, node, key, byHeader, act }) {
		if (type === "layout" && layout !== "sequence") this.layout = layout;
		if (type === "fullView" && byHeader) {
			withHistoryEntry(async () => { // Back returns to the board
				await this.close();
				return true;
			});
			return true;
		}

		let move = type === "courseStep" && act;
		if (type === "stepOn") move = "next";
		if (type === "stepBack") move = "back";
		if (move && modes.presenting && this.phase !== "moved") {
			this.#enqueue(() => this.#step(move));
			return true;
		}
		if (this.phase !== "answers") return false;
		// A tap on a server or an entry shows its answer, instead of a menu or the hidden Inspect tab.
		if (type === "menu") choose(node);
		else if (type === "inspect" && /^S\d$/.test(key)) choose(Number(key[1]));
		else if (type === "inspect" && key.startsWith("e")) this.chooseEntry(key);
		else return false;
		return true;
	}

	/**
	 * step moves through a presentation: first the hidden answers, and then the captions of the history.
	 * Stepping past the first or the last caption returns to the answers.
	 * @param {import("./story-steps.js").Move} move
	 */
	async #step(move) {
		const { story } = this;
		if (story) {
			if (await moveInStory(this.#steps, move)) return;
			this.#finished = move === "next" && !story.erases;
			await this.#show(story.analysis);
		} else if (move === "back") {
			this.#revealed = Math.max(0, this.#revealed - 1);
			this.#finished = false;
		} else if (this.#hidesAnswer) {
			if (move === "next") this.#revealed++;
		} else if (move === "replay" || !this.#finished) await this.#watch();
		board.refresh();
	}

	/** chooseEntry selects the entry that the third answer is about. @param {string} key as in e3@2 */
	chooseEntry(key) {
		if (this.analysis?.verdict !== "possible" || this.#hidesAnswer) return;
		if (this.analysis.unsafe.some(e => entryKey(e) === key)) this.#entryKey = key;
		else if (parseInt(key.slice(1)) <= this.analysis.safe) toast.say("That entry is safe: no leader can ever erase it.");
		else toast.say("The board cannot tell whether that entry is safe.");
		board.refresh();
	}

	/** @param {View} view */
	render(view) {
		if (!this.#shown || this.#opening) return;
		if (this.posed !== this.#wasPosed) {
			this.#wasPosed = this.posed;
			if (this.phase === "answers") this.showAnswers();
		}
		if (this.phase === "answers") this.#shown.watched = false;
		this.#updateZoom(view);
		this.#pacing.update(this.story?.run ?? null, view);
		this.#updatePicture(view);
		const address = this.phase === "moved" ? toQuery(this.#shown.uri) : this.#query + (this.blank ? "&blank" : "");
		if (address !== this.#address) addressTo(this.#address = address);
	}

	// A question with few servers and entries is magnified, so that it fills the window.
	/** @param {View} view */
	#updateZoom({ nodes }) {
		const width = MARGINS.width + CELL.width * Math.max(0, ...nodes.map(n => n.lastIndex));
		const height = MARGINS.height + CELL.height * nodes.length;
		const fitting = Math.min(innerWidth / width, innerHeight / height) / modes.outermost.zoom;
		const zoom = this.posed && this.phase === "answers" ? Math.max(1, fitting) : 1;
		if (zoom === this.zoom) return;
		this.zoom = zoom;
		tellSize();
	}

	// Entries are labelled with their terms, until the visitor writes values of their own.
	/** @param {View} view */
	#updatePicture({ nodes, receipts }) {
		const { analysis, run } = /** @type {Shown} */ (this.#shown), { phase } = this;
		const ordinary = phase === "moved"
			&& (receipts.some(r => r.op !== "change" && r.op !== "transfer" && r.at >= (run?.position ?? 0)) || nodes.some(n => n.lastIndex > MAX_CELLS));

		let marks = "";
		if (!ordinary && this.layout === "rows") {
			const showsAnswers = phase === "answers" && analysis === this.analysis;
			marks = showsAnswers ? annotation(analysis, this.candidate, this.#answersShown) : "terms";
		}
		const text = phase === "moved" ? marks : `${marks}\n${labelDirectives(analysis)}`;
		if (text !== this.#annotation) {
			this.#annotation = text;
			tell({ type: "annotate", annotation: text });
		}

		const atPosition = run ? HIDDEN_AT_POSITION : HIDDEN_WITHOUT_RUN;
		const inPhase = phase === "answers" ? atPosition : HIDDEN;
		const hidden = ordinary ? null : inPhase;
		if (hidden === this.hidden) return;
		this.hidden = hidden;
		tellFilters();
	}

	/** edit analyses a text, and shows its logs. @param {string} text */
	async edit(text) {
		this.text = text;
		this.#entryKey = "";
		this.#revealed = 0;
		this.#finished = false;
		await (this.#analysing = this.#analysing.then(() => (text === this.text ? this.#analyse(text) : undefined)));
		await this.#enqueue(async () => {
			if (text !== this.text) return;
			const analysis = this.analysis ?? this.#shown?.analysis ?? await analyse(EMPTY_LOGS);
			const shown = this.#shown;
			if (analysis.query === shown?.analysis.query && analysis.verdict === shown.analysis.verdict
				&& analysis.servers.every(({ name }, i) => name === shown.analysis.servers[i].name)
				&& labelDirectives(analysis) === labelDirectives(shown.analysis)) {
				shown.analysis = analysis; // the same picture and the same captions
				this.render(board.view);
			} else await this.#show(analysis);
		});
	}

	/** @param {string} text */
	async #analyse(text) {
		try {
			Object.assign(this, { analysis: await analyse(text), error: "" });
		} catch (error) {
			Object.assign(this, { analysis: null, error: /** @type {Error} */ (error).message });
		}
		board.refresh();
	}

	/**
	 * watch plays the history of the position or, with an entry, the run that erases that entry.
	 * @param {Entry} [entry] @param {number} [pauseAt] shows that moment instead of playing
	 */
	watch(entry, pauseAt) { return this.#enqueue(() => this.#watch(entry, pauseAt)); }

	/** @param {Entry} [entry] @param {number} [pauseAt] */
	async #watch(entry, pauseAt) {
		if (this.analysis?.verdict !== "possible") return;
		const run = await this.#show(this.analysis, entry, ({ position }) => pauseAt ?? (entry ? position : 0));
		if (!run || pauseAt !== undefined) return;
		const end = entry ? run.end : run.position;
		await tell({ type: "playTo", time: modes.presenting ? endOf(this.#steps, 0) : end });
	}

	/** showAnswers returns to the position. */
	showAnswers() {
		this.layout = "rows";
		tellLayout();
		return this.#enqueue(() => this.#shown && this.#show(this.#shown.analysis));
	}

	/** play continues the run from the position, with an election if a candidate is given. */
	play(candidate = 0) {
		return this.#enqueue(async () => {
			if (candidate) await ask({ type: "campaign", node: candidate });
			else toast.say("No timer starts an election here. To start one, click a server.");
			await ask({ type: "play" });
		});
	}

	/** close leaves the board. Explore keeps its run, if it has one. */
	async close() {
		modes.explore();
		if (this.#shown?.run) addressTo(toQuery(this.#shown.uri));
		else await ask({ type: "open", uri: EXPLORE_URI });
	}

	/** @param {() => unknown} work */
	#enqueue(work) {
		this.#queue = this.#queue.then(async () => { if (page.mode === this) await work(); })
			.catch(error => toast.say(error.message));
		return this.#queue;
	}

	/**
	 * show opens the source for a position, paused, and returns its run.
	 * @param {Analysis} analysis @param {Entry} [erases]
	 * @param {(run: Run) => number} [timeIn] returns the time at which a story opens
	 */
	async #show(analysis, erases, timeIn) {
		const watched = timeIn !== undefined;
		const run = analysis.verdict === "possible" && (watched || !this.posed) ? await plan(analysis, erases) : null;
		if (page.mode !== this) return null;
		const uri = run ? linkAt(run, timeIn?.(run) ?? run.position) : `sim:?${analysis.givenQuery}&at=0`;
		this.#opening = uri;
		serve(uri);
		return behindFreezeFrame(async () => {
			const { accepted, why } = await send("open", args(/** @type {any} */ ({ type: "open", uri })));
			if (accepted) await untilView(({ time, source }) => !time.seeking || Boolean(source.error));
			this.#opening = "";
			if (page.mode !== this) return null;
			if (!accepted) throw new Error(why);
			this.#shown = { uri, analysis, run, erases, watched };
			this.render(board.view);
			return run;
		});
	}
}

/**
 * begin opens the board, unless the signal is aborted first.
 * @param {string} [text] the logs; by default the first example @param {AbortSignal} [signal]
 */
export async function begin(text = EXAMPLES[0].text, signal = undefined) {
	startPlanner();
	const mode = page.mode instanceof Position ? page.mode : new Position();
	const card = await summon("position/position-card", document.body, board);
	if (signal?.aborted) return null;
	const edited = mode === page.mode;
	modes.switchTo(mode);
	await mode.edit(text);
	if (edited) await mode.showAnswers();
	if (navigator.userActivation?.hasBeenActive && !mode.posed) card.focusTitle();
	return mode;
}

/** resume restores the board. @param {any} state @param {import("../../page/place.js").Restoration} restoration */
export async function resume(state, { signal, openRun }) {
	startPlanner();
	await summon("position/position-card", document.body, board);
	signal.throwIfAborted();
	const mode = new Position(state);
	modes.switchTo(mode);
	return mode.restore(state, openRun);
}

/** openAddress opens the position that the page's URL names. @param {AbortSignal} signal */
export async function openAddress(signal) {
	startPlanner();
	const query = new URLSearchParams(location.search), watch = query.get("watch");
	const at = query.has("at") ? Math.max(0, Math.round(Number(query.get("at"))) || 0) : undefined;
	const mode = await begin(await textOf(query), signal);
	if (!mode) return false;
	const entry = mode.analysis?.unsafe.find(e => entryKey(e) === watch);
	if ((entry || watch === "how") && !mode.posed) await mode.watch(entry, at);
	return true;
}
