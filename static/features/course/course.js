// The controller of the course (/?course). It tracks the current step and handles the user's
// actions.
//
// Each prerecorded run already contains the commands that its steps ask for. When the user issues
// the expected command, playback simply continues. Any other command is sent to the simulation and
// starts a new branch, called a detour, from which the user can return to the step.

import { isolated } from "../../commands/actions.js";
import { isCommand } from "../../commands/commands.js";
import { mannered, toQuery } from "../../addresses/uri.js";
import { ask, board, find, page as untypedPage, toast } from "../../page/page.js";
import { complete } from "../../panels/progress.js";
import { fetched, summon } from "../../start/on-demand.js";
import { api, built } from "../../start/ready.js";
import { drawable } from "../../stage/canvas.js";
import { shareLink } from "../../page/share-link.js";
import { spoken } from "../../text/html.js";
import { branched, StagePicture, sendOrThrow } from "./stage-picture.js";
import { StillPicture } from "./still-picture.js";
import { chapterKey, END, EXAM, findStep, loadCourse } from "./steps.js";

/** @typedef {import("./steps.js").Step} Step */

const page = /** @type {any} */ (untypedPage);

const STORAGE_KEY = "raftarium.course";

/** Keyboard shortcuts allowed in the course, in addition to commands to the cluster. */
const SHORTCUTS = ["select", "menu", "dismiss", "isolate"];

/**
 * Course is the course's controller. It is stored in page.calm, which selects the simplified
 * layout.
 */
export class Course {
	/** @type {"loading" | "paused" | "playing" | "detour" | "exam"} */ phase = "loading";
	/** @type {Map<string, number>} the user's answers, by step ID */ answers = new Map();
	/** @type {StagePicture | StillPicture} */ #picture;

	/** @param {import("./steps.js").Data} data @param {number} index the first step to show */
	constructor(data, index) {
		this.data = data;
		this.index = index;
		this.#picture = new StagePicture(data);
	}

	get step() { return this.data.steps[this.index]; }

	/** animated is false if static pictures replace the WebGL canvas. */
	get animated() { return this.#picture instanceof StagePicture; }

	/** canReplay reports whether the previous step has an animation that can be played again. */
	get canReplay() { return this.animated && this.data.steps[this.index - 1]?.seconds > 0; }

	/**
	 * open shows the first step once the canvas is running. It returns true, so that the page does
	 * not open its default simulation.
	 */
	async open() {
		await this.go(this.index);
		// Runs with a Raft rule switched off are simulated by a second WebAssembly module
		// (wasm/kit), so prefetch that module.
		fetch((await built).kit.url, { priority: "low" }).then(r => r.blob()).catch(() => {});
		return true;
	}

	/** useStills switches to static pictures, for browsers without WebGL 2. */
	useStills() {
		document.documentElement.dataset.stills = "";
		this.#picture = new StillPicture(find("#theatre"));
		this.#toastOnError(this.go(this.index));
	}

	/**
	 * go shows the step at index, updating the caption only after the picture is ready. It returns
	 * false if a later call superseded it.
	 * @param {number} index
	 */
	async go(index) {
		const step = this.data.steps[index];
		this.#setPhase("loading");
		page.dare = null;
		const exam = step.id === EXAM && this.animated;
		try {
			if (exam) await this.#startExam();
			else if (!await this.#picture.show(step)) return false;
		} catch (error) {
			this.#setPhase("paused"); // lets the user retry
			throw error;
		}
		this.index = index;
		this.#setPhase(exam ? "exam" : "paused");
		this.#saveProgress();
		return true;
	}

	/**
	 * next plays the current step and advances to the next one. If the step is already playing, it
	 * advances immediately.
	 */
	async next() {
		if (this.phase === "loading") return;
		if (this.phase === "exam" && page.dare?.playing) return;
		if (this.phase === "detour") return void await this.go(this.index);
		if (this.step.id === END) return this.#share();
		if (this.phase === "paused" && this.step.seconds > 0) {
			this.#setPhase("playing");
			if (!await this.#picture.play(this.step)) return;
		}
		await this.go(this.index + 1);
	}

	/**
	 * answer records the user's answer to the step's question, and plays the step to show the
	 * result.
	 * @param {number} choice
	 */
	async answer(choice) {
		if (this.phase !== "paused") return;
		this.answers.set(this.step.id, choice);
		await this.next();
	}

	/** back returns to the start of a step that is playing, or else to the previous step. */
	async back() {
		const index = this.phase === "playing" ? this.index : Math.max(0, this.index - 1);
		await this.go(this.data.steps[index].id === EXAM ? index - 1 : index);
	}

	/** replay plays the previous step again. */
	async replay() {
		if (this.canReplay && await this.go(this.index - 1)) await this.next();
	}

	/** explore opens the current moment in the full view, with a link back to this step. */
	async explore() {
		const link = await sendOrThrow({ type: "share" });
		location.assign(mannered(`${toQuery(link)}&return=${this.step.id}`, location.search));
	}

	/**
	 * takes handles an intent that is specific to the course. It returns false if the page should
	 * handle the intent as usual.
	 * @param {any} intent
	 */
	takes({ type, act, of, node }) {
		const { action } = this.step;
		if (type === "courseStep") {
			this.#toastOnError(this[/** @type {"go" | "next" | "answer" | "back"} */ (act)](of));
		} else if (this.phase === "paused" && action?.taps.includes(node) && ["menu", action.type].includes(type)) {
			this.#toastOnError(this.next());
		} else if (type === "menu") {
			this.#tap(node);
		} else {
			return false;
		}
		return true;
	}

	/** allowsShortcut reports whether a shortcut key works in the course. @param {{type: string}} intent */
	allowsShortcut({ type }) { return isCommand(type) || SHORTCUTS.includes(type); }

	/**
	 * observe is called with every view update. It detects when the user has deviated from the
	 * step's prerecorded run (a detour).
	 * @param {any} view
	 */
	observe(view) {
		// Close the details of a selected message, because they would pause playback.
		if (view.message) ask({ type: "escape" });
		if (["loading", "exam"].includes(this.phase) || !branched(view)) return;
		if (hasCut(view, this.step.action?.groups)) {
			this.#toastOnError(this.go(this.index).then(shown => (shown ? this.next() : undefined)));
		} else if (this.phase !== "detour" && this.#picture instanceof StagePicture) {
			this.#setPhase("detour");
			this.#toastOnError(this.#picture.runFreely(this.step));
		}
	}

	// Handles a tap on a server that the step did not ask for, by applying the step's type of fault
	// to that server or undoing it.
	/** @param {number} node */
	#tap(node) {
		if (["loading", "exam"].includes(this.phase)) return;
		const { view } = board;
		const ids = view.nodes.map((/** @type {any} */ n) => n.id);
		const type = this.step.action?.type;
		if (!view.nodes[ids.indexOf(node)].alive) ask({ type: "restart", node });
		else if (type === "campaign") ask({ type, node });
		else if (type !== "partition") ask({ type: "kill", node });
		else if (isolated(view, node)) ask({ type: "healAll" });
		else ask({ type, groups: [[node], ids.filter((/** @type {number} */ id) => id !== node)] });
	}

	async #startExam() {
		this.#picture.stop();
		const { accepted, why } = await (await fetched("dare/dare", false)).begin("");
		if (!accepted) throw new Error(why);
		ask({ type: "layout", layout: "auto" });
		ask({ type: "filter", hidden: ["values", "captions", "client"] });
		ask({ type: "spotlight", spotlight: "" });
	}

	#share() {
		const text = spoken.text("I learned how Raft works in 10 minutes, by breaking it:");
		return shareLink(text, "?course=1");
	}

	#saveProgress() {
		const { id, chapter } = this.step;
		history.replaceState(history.state, "", mannered(`?course=${id}`, location.search));
		if (this.data.steps[this.index + 1]?.chapter !== chapter) complete(chapterKey(chapter));
		if (id === END) complete("course"); // shows a check mark in the full view's menu
		try {
			localStorage.setItem(STORAGE_KEY, id);
		} catch {
			// Storage is blocked, so the step is remembered only in the URL.
		}
	}

	/** @param {Course["phase"]} phase */
	#setPhase(phase) {
		this.phase = phase;
		board.refresh();
	}

	/** @param {Promise<unknown>} promise */
	#toastOnError(promise) { promise.catch(error => toast.say(error.message, 12000)); }
}

/**
 * hasCut reports whether all servers are up and the network is partitioned exactly into groups.
 * This lets the user draw the partition that a step asks for, instead of pressing its button.
 * @param {any} view
 * @param {number[][]} [groups]
 */
function hasCut({ nodes, links }, groups) {
	if (!groups || nodes.some((/** @type {any} */ n) => !n.alive)) return false;
	const [inside, outside] = groups;
	const cuts = links.filter((/** @type {any} */ l) => l.cut);
	return cuts.length === 2 * inside.length * outside.length
		&& cuts.every((/** @type {any} */ l) => inside.includes(l.from) !== inside.includes(l.to));
}

function rememberedStep() {
	try {
		return localStorage.getItem(STORAGE_KEY) ?? "";
	} catch {
		return "";
	}
}

/** start opens the course at the step named in the URL, or else where the user left off. */
export async function start() {
	const data = await loadCourse();
	const asked = new URLSearchParams(location.search).get("course");
	const index = findStep(data.steps, asked || rememberedStep());
	if (asked && index < 0) toast.say("This address names no step of the course, so it starts at the beginning.", 12000);
	const course = page.calm = new Course(data, Math.max(0, index));
	await Promise.all([fetched("course/course-header"), fetched("course/course-card")]);
	const header = await summon("course/course-header", document.body, board);
	document.body.prepend(header);
	find("#theatre").after(await summon("course/course-card", document.body, board));
	const key = (/** @type {string} */ act) => ({ type: "courseStep", act });
	page.keys = { " ": key("next"), arrowright: key("next"), arrowleft: key("back") };
	// Stop screen readers from announcing the cluster summary. The caption already describes the
	// cluster, and uses only terms that the course has defined.
	find("#summary").ariaLive = "off";
	api.on("view", () => course.observe(board.view));
	api.ready.catch(() => drawable() || course.useStills());
}
