// The course (/?course): which step is shown, and what the visitor's actions do to it.
//
// Each run already contains the commands that its steps ask for. When the visitor gives the command
// that a step expects, the run simply plays on. Any other command goes to the cluster, which starts
// a branch: a detour, from which the visitor can return to the step.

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
import { branched, StagePicture, tell } from "./stage-picture.js";
import { StillPicture } from "./still-picture.js";
import { chapterKey, END, EXAM, findStep, loadCourse } from "./steps.js";

/** @typedef {import("./steps.js").Step} Step */

const page = /** @type {any} */ (untypedPage);

const STORAGE_KEY = "raftarium.course";

/** Shortcuts that work besides commands to the cluster. All others belong to the full view. */
const SHORTCUTS = ["select", "menu", "dismiss", "isolate"];

/** Course is page.calm while the course is open. */
export class Course {
	/** @type {"loading" | "paused" | "playing" | "detour" | "exam"} */ phase = "loading";
	/** @type {Map<string, number>} the visitor's answers, by step ID */ answers = new Map();
	/** @type {StagePicture | StillPicture} */ #picture;

	/** @param {import("./steps.js").Data} data @param {number} index of the first step to show */
	constructor(data, index) {
		this.data = data;
		this.index = index;
		this.#picture = new StagePicture(data);
	}

	get step() { return this.data.steps[this.index]; }

	/** animated is false while still pictures replace the stage. */
	get animated() { return this.#picture instanceof StagePicture; }

	/** canReplay reports whether the previous step played up to this one. */
	get canReplay() { return this.animated && this.data.steps[this.index - 1]?.seconds > 0; }

	/** open shows the first step once the stage is running. It returns true: a source is open. */
	async open() {
		await this.go(this.index);
		// Runs with a rule switched off are simulated by a second program (wasm/kit), so prefetch it.
		fetch((await built).kit.url, { priority: "low" }).then(r => r.blob()).catch(() => {});
		return true;
	}

	/** useStills continues without the stage. */
	useStills() {
		document.documentElement.dataset.stills = "";
		this.#picture = new StillPicture(find("#theatre"));
		this.#report(this.go(this.index));
	}

	/** go shows a step. The caption changes only when the picture has arrived.
	 * @param {number} index */
	async go(index) {
		const step = this.data.steps[index];
		this.#setPhase("loading");
		page.dare = null;
		const exam = step.id === EXAM && this.animated;
		try {
			if (exam) await this.#startExam();
			else if (!await this.#picture.show(step)) return false;
		} catch (error) {
			this.#setPhase("paused"); // so that the visitor can try again
			throw error;
		}
		this.index = index;
		this.#setPhase(exam ? "exam" : "paused");
		this.#remember();
		return true;
	}

	/** next does what the step's button says, or skips to the end of the step if it is playing. */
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

	/** answer records the visitor's prediction and lets the cluster show the result.
	 * @param {number} choice */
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

	/** explore opens the moment that is shown in the full view, with a link back to this step. */
	async explore() {
		const link = await tell({ type: "share" });
		location.assign(mannered(`${toQuery(link)}&return=${this.step.id}`, location.search));
	}

	/** takes handles an intent, and reports false if the page is to handle it as usual.
	 * @param {any} intent */
	takes({ type, act, of, node }) {
		const { action } = this.step;
		if (type === "courseStep") {
			this.#report(this[/** @type {"go" | "next" | "answer" | "back"} */ (act)](of));
		} else if (this.phase === "paused" && action?.taps.includes(node) && ["menu", action.type].includes(type)) {
			this.#report(this.next());
		} else if (type === "menu") {
			this.#tap(node);
		} else {
			return false;
		}
		return true;
	}

	/** allowsShortcut reports whether a shortcut key works in the course. @param {{type: string}} intent */
	allowsShortcut({ type }) { return isCommand(type) || SHORTCUTS.includes(type); }

	/** observe notices a detour, whichever way the visitor started it. @param {any} view */
	observe(view) {
		if (view.message) ask({ type: "escape" }); // a message's card would pause the stage
		if (["loading", "exam"].includes(this.phase) || !branched(view)) return;
		if (hasCut(view, this.step.action?.groups)) {
			this.#report(this.go(this.index).then(shown => (shown ? this.next() : undefined)));
		} else if (this.phase !== "detour" && this.#picture instanceof StagePicture) {
			this.#setPhase("detour");
			this.#report(this.#picture.runFreely(this.step));
		}
	}

	// A tap on a server that the step did not ask for does to it what the step is about.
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

	#remember() {
		const { id, chapter } = this.step;
		history.replaceState(history.state, "", mannered(`?course=${id}`, location.search));
		if (this.data.steps[this.index + 1]?.chapter !== chapter) complete(chapterKey(chapter));
		if (id === END) complete("course"); // the tick in the full view's menu
		try {
			localStorage.setItem(STORAGE_KEY, id);
		} catch {
			// Storage is blocked, so only the address holds the step.
		}
	}

	/** @param {Course["phase"]} phase */
	#setPhase(phase) {
		this.phase = phase;
		board.refresh();
	}

	/** @param {Promise<unknown>} promise */
	#report(promise) { promise.catch(error => toast.say(error.message, 12000)); }
}

/**
 * hasCut reports whether all servers are up, and the links that are cut are exactly those between
 * the groups. A visitor can draw the cut that a step asks for, instead of pressing its button.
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

/** start shows the course's text at the step that the address names, or where the visitor left off. */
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
	find("#summary").ariaLive = "off"; // the caption describes the cluster, in words that it has defined
	api.on("view", () => course.observe(board.view));
	api.ready.catch(() => drawable() || course.useStills());
}
