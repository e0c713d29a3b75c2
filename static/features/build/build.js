// The mode of "Build your own Raft" (/?build). It opens the level that the address names, runs
// its tests on request, and presents their results.

import { addEntry, setAddress } from "../../addresses/history.js";
import { ask, board } from "../../page/page.js";
import { api } from "../../start/ready.js";
import { reducedMotion } from "../course/stage-picture.js";
import { sectionsOf } from "../editor/lines.js";
import { RunPresenter } from "../lab/run-presenter.js";
import { topLine } from "./example-lines.js";
import { LabWorker } from "./lab-worker.js";
import { LevelEditing } from "./level-editing.js";
import { addressedLevel, addressOf, FINAL, findLevel, WATCH } from "./levels.js";
import { readLink } from "./links.js";
import { SavedWork } from "./saved-work.js";
import { isUntouched, withoutInstructions } from "./sections.js";
import { download } from "./transfer.js";

/** @typedef {import("./levels.js").Level} Level */
/**
 * Result is the latest update of the lab, or one of the page's own states: "ready" before a level's
 * first test, "held" instead if the last test never ended, and "watching" for a run of our finished Raft.
 * @typedef {import("./lab-worker.js").Update | {state: "ready"} | {state: "held"}
 *   | import("./lab-worker.js").Shown & {state: "watching"}} Result
 */

const root = document.documentElement;

const WATCHING_SPEED = 1 / 20; // a heartbeat every two seconds
const WATCHING_START_MICROS = 290_000; // just before the first election timer can fire
const PHONE = "(max-width: 559px), (max-height: 499px) and (pointer: coarse)";
const UNKNOWN_LEVEL = "This address names no level, so another one was opened.";

/** @param {Result} result */
const isUnfinished = result => ["loading", "running"].includes(result.state);

/**
 * withoutUnshrunkRun reports a failing run as progress until it has been shrunk, so that its story is
 * not replaced while the visitor reads it.
 * @param {import("./lab-worker.js").Update} update @returns {import("./lab-worker.js").Update}
 */
const withoutUnshrunkRun = update => (update.state === "failed" && !update.shrunk
	? { state: "running", phase: "shrinking", done: update.done, total: update.total } : update);

export class Build extends RunPresenter {
	work = new SavedWork();
	/** whether our finished Raft is shown; the level is then the last test */ watching = false;
	/** @type {Result} */ result = { state: "ready" };
	/** the code that the result belongs to */ testedCode = "";
	/** counts the levels that were opened */ visits = 0;
	#worker = new LabWorker();
	#testing = false; // this page has started a test since the level was opened
	/** counts the tests and plays that were started */ requests = 0;
	#untouched = false; // the tested code has the starter's section, which the visitor has yet to edit
	#unfoldedEarlier = false; // the section of an earlier level is open in place of this level's

	/**
	 * @param {Level[]} levels
	 * @param {import("./code-editor.js").CodeEditor} editor
	 * @param {{importFile: (file: File) => unknown}} workMenu
	 */
	constructor(levels, editor, workMenu) {
		super("levels", "build");
		this.levels = levels;
		this.level = levels[0];
		this.editor = editor;
		this.workMenu = workMenu;
		this.editing = new LevelEditing(this);
	}

	/** stale reports whether the code has changed since the result. */
	get stale() { return !["ready", "held", "loading"].includes(this.result.state) && this.testedCode !== this.editor.value; }

	/** @returns {Level | undefined} */
	get nextLevel() { return this.levels[this.levels.indexOf(this.level) + 1]; }

	/** earlierLevel is the level to whose code the lab attributes the failure, if it is an earlier one. */
	get earlierLevel() {
		return this.result.state === "failed" ? findLevel(this.levels, this.result.earlierLevel ?? "") : undefined;
	}

	/** example is the failing example, if the result is one. */
	get example() { return this.result.state === "failed" ? this.result.verdict.example : undefined; }

	/** Whether the line of the wrong decision is in the section that is unfolded. */
	get #blamesOpenSection() {
		const steps = (this.result.state === "failed" && this.result.verdict.story) || [];
		return this.#isInOpenSection(steps.flatMap(step => step.lines ?? []).find(({ main }) => main)?.line ?? 0);
	}

	/** @param {number} line */
	#isInOpenSection(line) {
		const section = sectionsOf(this.testedCode).find(s => s.level === (this.earlierLevel ?? this.level).number);
		return !section || (section.first <= line && line <= section.last);
	}

	/** reopen opens the level, the link or the finished Raft that the address names. */
	async reopen() {
		const visit = ++this.visits, { levels, work } = this;
		let problem = "";
		const shared = await readLink(location).catch(error => { problem = error.message; });
		if (visit !== this.visits) return;
		const name = shared?.level ?? addressedLevel(), named = findLevel(levels, name);
		const isFirstVisitOnPhone = !name && !work.lastLevel && matchMedia(PHONE).matches;
		this.watching = !shared && (name === WATCH || isFirstVisitOnPhone);
		this.level = named ?? findLevel(levels, this.watching ? FINAL : work.lastLevel) ?? levels[0];
		if (name && !named && !this.watching) problem ||= UNKNOWN_LEVEL;
		// Back must return to this level, even after the visitor has worked on another.
		setAddress(addressOf(this.watching ? WATCH : this.level.id) + location.hash);
		if (!this.watching && !shared) work.lastLevel = this.level.id;
		this.#unfoldedEarlier = false;
		root.toggleAttribute("data-watching", this.watching);
		this.editing.open(this.watching ? this.level.solution : shared?.code);
		if (problem) this.editing.say({ text: problem });
		this.#stopTests();
		this.#begin({ state: this.watching || shared ? "loading" : "ready" });
		this.editor.ready.then(() => visit === this.visits && this.#startLevel(shared));
	}

	/** go opens a level with its saved code, or WATCH. @param {string} id */
	go(id) {
		this.showAddress(id);
		return this.reopen();
	}

	/** showAddress adds a history entry for a level, unless it is the current one. @param {string} id */
	showAddress(id) {
		if (id !== addressedLevel() || location.hash) addEntry(addressOf(id));
	}

	/**
	 * runTests tests the code in the editor: first on the examples, and then in a cluster. An unedited
	 * section skips the examples, so that its failure is animated. So does a link with a seed.
	 * @param {{seed?: string, skipExamples?: boolean}} [options] seed is the run to try first
	 */
	runTests({ seed, skipExamples = Boolean(seed) || isUntouched(this.editor.value, this.level) } = {}) {
		if (this.watching) return;
		const code = this.#begin({ state: "running", done: 0, total: 0 });
		this.#testing = true;
		this.work.beginRun();
		this.#worker.test({ code, level: this.level.id, seed, skipExamples }, reported => {
			const update = withoutUnshrunkRun(reported);
			// The level is passed only if the skipped examples pass too.
			if (update.state === "passed" && skipExamples) return this.runTests({ skipExamples: false });
			// Code that has stopped the lab counts as hung, unless the lab could not even be loaded.
			if (update.state === "stopped" ? update.neverRan : !isUnfinished(update)) this.work.endRun();
			if (update.state === "passed") this.editing.own?.pass(code);
			if (["failed", "invalid", "inconclusive"].includes(update.state)) this.editing.own?.fail();
			this.#show(update);
		});
	}

	/** unload is called when the page is closed or reloaded. A test that this interrupts does not count as hung. */
	unload() { if (this.#testing && isUnfinished(this.result)) this.work.endRun(); }

	/** present returns to the card, and opens the run of the latest result. */
	present() {
		const { result } = this;
		if (!("uri" in result) && this.staged) ask({ type: "hold" });
		// The editor stays at the level's section until it has been edited, and after a pass.
		this.editor.pinned = result.state === "passed" || (this.#untouched && !this.#blamesOpenSection);
		root.toggleAttribute("data-source", true);
		return this.presentRun("uri" in result ? result : {});
	}

	/** open is called once the stage runs. For the visitor's own code, the page is ready without a cluster. */
	open() {
		if (this.editing.own) api.readyWithoutCluster();
		return super.open();
	}

	onStaged() {
		if (this.story) return;
		if (this.watching) ask({ type: "seek", time: WATCHING_START_MICROS });
		ask(this.watching ? { type: "speed", factor: WATCHING_SPEED } : { type: "speed", auto: true });
		ask({ type: reducedMotion() ? "hold" : "play" });
	}

	/** play starts or pauses the story, or a run that has none. */
	play() {
		return this.story || !this.staged ? super.play() : ask({ type: board.view.time.playing ? "hold" : "play" });
	}

	/** @param {{step: number, line: number}} at */
	showLine(at) {
		this.showPane("code");
		super.showLine(at);
	}

	/** goToLine moves the cursor to a line. @param {number} line */
	goToLine(line) {
		this.showPane("code");
		this.editor.reveal(line);
		this.editor.focus();
	}

	/** showSection moves the cursor to the section of a level. @param {number} number */
	showSection(number) {
		this.showPane("code");
		this.editor.focusLevel(number);
		this.editor.focus();
	}

	/** showPane chooses what a screen shows that has no room for both. @param {"code" | "result"} pane */
	showPane(pane) {
		root.dataset.pane = pane;
		board.refresh();
	}

	/** toggleCode shows or hides the editor in the full view. */
	toggleCode() {
		root.toggleAttribute("data-source");
		board.refresh();
	}

	download() { download(withoutInstructions(this.editor.value, this.levels)); }

	/** edit calls a method of LevelEditing. @param {"useSolution" | "askToRestart" | "dismiss"} method */
	edit(method) { this.editing[method](); }

	/** takes imports a file that is dropped on a level. @param {any} intent */
	takes({ type, wish, file }) {
		if (type !== "file" || wish !== "open") return false;
		this.workMenu.importFile(file);
		return true;
	}

	/** In Explore, the editor replaces the source view. @param {import("../../page/mode.js").Intent} intent */
	takesAlways(intent) {
		return super.takesAlways(intent.type === "source" ? { type: "lab", act: "toggleCode" } : intent);
	}

	/**
	 * startLevel runs our finished Raft or the code of a link. The visitor's own code runs only on request.
	 * @param {{seed?: string} | null | void} shared
	 */
	#startLevel(shared) {
		if (this.watching) return this.#watch();
		if (this.#testing) return; // the visitor started a test before the editor had loaded
		const { level, editor: { value } } = this;
		if (this.visits === 1 && this.work.hungLastTime && value !== level.starter) return this.#show({ state: "held" });
		return shared ? this.runTests({ seed: shared.seed }) : this.#worker.preload();
	}

	/** stopTests cancels the test of the level that was open before. It does not count as hung. */
	#stopTests() {
		this.#worker.cancel();
		if (this.#testing) this.work.endRun();
		this.#testing = false;
	}

	async #watch() {
		const code = this.#begin({ state: "loading" }), request = this.requests;
		/** @param {Result} result */
		const show = result => { if (request === this.requests) this.#show(result); };
		await this.#worker.play({ code, level: FINAL }, show)
			.then(run => show({ state: "watching", ...run }), error => show(error.update));
	}

	/** begin discards the result, and returns the code to run. @param {Result} result */
	#begin(result) {
		this.requests++;
		this.#untouched = this.editing.own !== null && isUntouched(this.editor.value, this.level);
		this.result = result;
		this.editor.closeCompletion();
		this.editor.showProblem(null);
		this.editor.showExample(null);
		this.showPane(result.state === "ready" ? "code" : "result");
		this.present();
		this.testedCode = this.editor.value;
		return this.testedCode;
	}

	/** @param {Result} result */
	#show(result) {
		const hadRun = "uri" in this.result, hadExample = Boolean(this.example);
		this.result = result;
		if ("text" in result && "line" in result && !this.stale) this.editor.showProblem(result);
		if (result.state === "failed") this.#unfoldBlamedSection();
		if (result.state === "held") this.showPane("result");
		if ("uri" in result || hadRun) this.present();
		if (this.example && (!hadExample || this.earlierLevel)) this.#showExampleLines(this.example);
		board.refresh();
	}

	/** @param {import("./example-picture.js").Example} example */
	#showExampleLines(example) {
		const { number } = this.earlierLevel ?? this.level, top = topLine(example, this.testedCode, number);
		this.editor.pinned = this.#isInOpenSection(top);
		this.editor.showExample({ calls: example.calls ?? [], text: this.testedCode }, this.stale ? 0 : top);
	}

	#unfoldBlamedSection() {
		const { earlierLevel } = this;
		if (this.stale || (!earlierLevel && !this.#unfoldedEarlier)) return;
		this.editor.focusLevel((earlierLevel ?? this.level).number || null);
		this.#unfoldedEarlier = Boolean(earlierLevel);
	}
}
