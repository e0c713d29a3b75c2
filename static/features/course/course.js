// The controller of the course (/?course). It tracks the current step and handles the user's
// actions.
//
// Each prerecorded run already contains the commands that its steps ask for. When the user issues
// the expected command, playback simply continues. Any other command is sent to the simulation and
// starts a new branch, called a detour, from which the user can return to the step. In a step with
// a goal, such commands are the point, and goal-play.js handles them.

import { isCommand } from "../../commands/commands.js";
import { mannered, toQuery } from "../../addresses/uri.js";
import { Mode } from "../../page/mode.js";
import { ask, board, find, modes, tell, toast } from "../../page/page.js";
import { carryOut } from "../../page/page-intents.js";
import { complete } from "../../panels/progress.js";
import { fetchPart } from "../../start/parts.js";
import { built } from "../../start/ready.js";
import { shareLink } from "../../page/share-link.js";
import { spoken } from "../../text/html.js";
import { BesidePictures } from "./beside-pictures.js";
import { contentOf } from "./course-content.js";
import { buildAddress } from "./course-links.js";
import { experiment, hasCut } from "./detour.js";
import { nextIndex, pass, previousIndex } from "./exam.js";
import { behindFreezeFrame } from "./freeze-frame.js";
import { GoalPlay } from "./goal-play.js";
import { MajorityPick } from "./majority-pick.js";
import { branched, reducedMotion, StagePicture, sendOrThrow } from "./stage-picture.js";
import { addressedStep, cameFrom, showAddress } from "./step-address.js";
import { StillPicture } from "./still-picture.js";
import { chapterKey, END, findStep } from "./steps.js";

/** @typedef {import("./steps.js").Step} Step */

/** The panels that the course adds to the card, which it shares with the lessons. */
const PANELS = ["chapter-menu", "goal-tools"];

/** Keyboard shortcuts allowed in the course, in addition to commands to the cluster. */
const SHORTCUTS = ["select", "menu", "dismiss", "isolate"];

/** @param {string} act */
const stepKey = act => ({ type: "courseStep", act });
const STEP_KEYS = { " ": stepKey("next"), arrowright: stepKey("next"), arrowleft: stepKey("back") };

/** During a goal, pressing a server's number key applies the selected move to that server. */
const SERVER_KEYS = Object.fromEntries([1, 2, 3, 4, 5, 6, 7, 8, 9].map(node => [node, { type: "menu", node }]));

/** Course is the course's mode. */
export class Course extends Mode {
	/** @type {string[]} each step hides what it does not need */ hidden = [];
	announcesSummary = false; // the summary uses terms that the course has not defined yet
	/** @type {"loading" | "paused" | "playing" | "detour"} */ phase = "loading";
	/** @type {Map<string, number>} the user's answers, by step ID */ answers = new Map();
	/** @type {GoalPlay | MajorityPick | null} the user's try at the step's goal */ play = null;
	/** @type {import("./goal-play.js").Result | null} set if a goal's outcome is the user's own */
	ownOutcome = null;
	/** @type {StagePicture | StillPicture} */ #picture;
	#calls = 0; // counts calls of go, to detect superseded ones
	#beside = new BesidePictures(find("#theatre"));

	/** @param {import("./steps.js").Data} data @param {number} index the first step to show */
	constructor(data, index) {
		super("course", "course");
		this.data = data;
		this.index = index;
		this.#picture = new StagePicture(data);
	}

	enter() {
		const card = find("course-card");
		card.prepend(document.createElement("chapter-menu"));
		card.find(".buttons").before(document.createElement("goal-tools"));
		for (const tag of PANELS) board.add(find(tag));
	}

	leave() {
		this.#calls++;
		this.play = null;
		if (this.#picture instanceof StagePicture) this.#picture.stop();
		this.#toastOnError(this.#beside.show(null));
		for (const tag of PANELS) board.remove(find(tag));
		tell({ type: "speed", auto: true });
	}

	get keys() { return this.play ? { ...STEP_KEYS, ...SERVER_KEYS } : STEP_KEYS; }

	get step() { return this.data.steps[this.index]; }

	/** animated is false if static pictures replace the WebGL canvas. */
	get animated() { return this.#picture instanceof StagePicture; }

	/** content is what the card shows. */
	get content() { return contentOf(this); }

	/** evidence returns the sentences that describe what happened during the previous step's goal. */
	get evidence() {
		if (this.phase !== "paused") return [];
		return (this.ownOutcome?.text ?? this.step.evidence) || [];
	}

	/** canReplay reports whether there is a goal to start over, or an animation to play again. */
	get canReplay() { return Boolean(this.play) || (this.animated && this.data.steps[this.index - 1]?.seconds > 0); }

	/**
	 * open shows the first step once the canvas is running. It returns true, so that the page does
	 * not open its default simulation.
	 */
	async open() {
		await this.go(this.index, "replace");
		// Runs with a Raft rule switched off are simulated by a second WebAssembly module
		// (wasm/kit), so prefetch that module.
		fetchPart((await built).kit.url, { priority: "low" }).then(r => r.blob()).catch(() => {});
		return true;
	}

	async reopen() {
		modes.switchTo(this);
		await this.go(Math.max(0, findStep(this.data.steps, addressedStep())), "replace");
	}

	/** @param {string} uri */
	owns(uri) { return uri.startsWith("sim:"); }

	toPlace() {
		const { play } = this;
		return { unsaved: this.phase === "detour" || (play instanceof MajorityPick ? play.started : play?.moved) };
	}

	/** useStills switches to static pictures, for browsers without WebGL 2. */
	useStills() {
		document.documentElement.dataset.stills = "";
		this.#picture = new StillPicture(find("#theatre"));
		this.#toastOnError(this.go(this.index, "replace"));
	}

	/**
	 * go shows the step at index, changing the picture and the caption together. It returns
	 * false if a later call superseded it.
	 * @param {number} index
	 * @param {import("./step-address.js").HistoryMode} [mode]
	 */
	async go(index, mode = "push") {
		const step = this.data.steps[index], picture = this.#picture, call = ++this.#calls;
		const change = async () => {
			if (call !== this.#calls || !await picture.show(step)) return false;
			await this.#beside.show(step);
			if (call !== this.#calls) return false;
			this.answers.delete(step.id);
			this.#arrive(index, mode, null);
			this.#toastOnError(this.#startStep(step));
			return true;
		};
		this.#setPhase("loading");
		try {
			if (!(picture instanceof StagePicture) || picture.isAt(step)) return await change();
			picture.stop();
			return await behindFreezeFrame(change);
		} catch (error) {
			this.#setPhase("paused"); // lets the user retry
			throw error;
		}
	}

	/**
	 * next does what the card's main button says. Usually that is to play the current step and
	 * advance to the next one. If the step is already playing, it advances immediately.
	 */
	async next() {
		const { step, play } = this;
		if (this.phase === "loading") return;
		if (this.phase === "detour") return void await this.go(this.index);
		if (this.index + 1 === this.data.steps.length) return location.assign(buildAddress());
		if (!play || this.phase === "playing") return this.#advance();
		if (!step.goal?.impossible) return this.showMe();
		if (!play.question.available) return this.skipGoal();
		if (play instanceof GoalPlay) await play.settle();
		if (play === this.play && play.question.answered) return this.#finishGoal();
		play.question.open = true;
		board.refresh();
	}

	/** showMe plays a route to the step's goal, from the user's position if possible. */
	async showMe() {
		const { play } = this;
		if (this.phase !== "paused" || !play) return;
		this.#setPhase("playing");
		await play.showMe().catch(error => {
			this.#setPhase("paused"); // lets the user retry
			throw error;
		});
	}

	/** skipGoal shows the recorded outcome of the goal. */
	async skipGoal() { await this.go(this.index + 1); }

	/** keepTrying closes the question why the goal is impossible. */
	async keepTrying() {
		if (this.play) this.play.question.open = false;
		board.refresh();
	}

	/** hint recommends the next move. */
	async hint() { await this.play?.hint(); }

	/** undo takes back the last move. */
	async undo() { if (this.play instanceof GoalPlay) await this.play.undo(); }

	/** move chooses one of the goal's moves. @param {number} index */
	async move(index) { if (this.play instanceof GoalPlay) await this.play.choose(index); }

	/**
	 * answer records the user's answer, which the card marks at once. The question and its verdict
	 * stay until the user presses the main button.
	 * @param {number} choice
	 */
	async answer(choice) {
		if (this.play) {
			this.play.question.chosen ??= choice;
			return board.refresh();
		}
		if (this.phase !== "paused" || this.answers.has(this.step.id)) return;
		this.answers.set(this.step.id, choice);
		board.refresh();
	}

	/** back returns to the start of a step that is playing, or else to the previous step. */
	async back() {
		const index = this.phase === "playing" ? this.index : previousIndex(this);
		if (index !== this.index && cameFrom(this.data.steps[index].id)) history.back();
		else await this.go(index, "replace");
	}

	/** replay starts the step's goal over, or plays the previous step again. */
	async replay() {
		if (this.play) return void await this.go(this.index);
		const previous = this.data.steps[this.index - 1], answer = this.answers.get(previous?.id);
		if (!this.canReplay || !await this.go(this.index - 1, "keep")) return;
		if (answer !== undefined) this.answers.set(previous.id, answer);
		this.play = null;
		await this.#advance();
	}

	/** share offers a link to the course. */
	async share() {
		await shareLink(spoken.text("I learned how Raft works in 10 minutes, by breaking it:"), "?course=1");
	}

	/** explore opens the current moment in the full view, with a link back to this step. */
	async explore() {
		const link = await sendOrThrow({ type: "share" });
		location.assign(mannered(`${toQuery(link)}&return=${this.step.id}`, location.search));
	}

	/** @param {Server} server @param {View} view */
	clickAction(server, view) {
		if (this.phase === "loading" || (this.play && this.phase !== "paused")) return "";
		const type = this.play ? this.play.moves[this.play.selected]?.name : this.step.action?.type;
		if (!this.invitesClick(server)) return experiment(view, server.id, type).type;
		return type === "kill" && !server.alive ? "restart" : type ?? "";
	}

	/** @param {Server} server */
	invitesClick({ id }) { return Boolean(this.play || (this.phase === "paused" && this.step.action?.taps.includes(id))); }

	/**
	 * takes handles an intent that is specific to the course. It returns false if the page should
	 * handle the intent as usual.
	 * @param {any} intent
	 */
	takes({ type, act, of, node }) {
		const { action } = this.step;
		if (type === "courseStep") {
			this.#toastOnError(this[/** @type {"go" | "next" | "answer" | "back"} */ (act)](of));
		} else if (this.play && type === "menu") {
			if (this.phase === "paused") this.#toastOnError(this.play.tap(node));
		} else if (this.phase === "paused" && action?.taps.includes(node) && ["menu", action.type].includes(type)) {
			this.#toastOnError(this.next());
		} else if (type === "menu") {
			if (this.phase !== "loading") carryOut(experiment(board.view, node, action?.type));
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
	 * @param {View} view
	 */
	observe(view) {
		// Close the details of a selected message, because they would pause playback.
		if (view.message) ask({ type: "escape" });
		if (this.phase === "loading") return;
		if (this.play instanceof GoalPlay) return this.#toastOnError(this.play.observe(view));
		if (this.ownOutcome ? view.acts.length === 0 : !branched(view)) return;
		if (hasCut(view, this.step.action?.groups)) {
			this.#toastOnError(this.go(this.index).then(shown => (shown ? this.next() : undefined)));
		} else if (this.phase !== "detour" && this.#picture instanceof StagePicture) {
			if (this.step.ending && view.acts.length === 0) return;
			this.play = null;
			if (!this.step.ending) this.#setPhase("detour");
			this.#toastOnError(this.#beside.show(null));
			this.#toastOnError(this.#picture.runFreely(this.step));
		}
	}

	// Plays the current step, and shows the next one.
	async #advance() {
		if (this.phase === "paused" && this.step.seconds > 0) {
			this.#setPhase("playing");
			if (!await this.#picture.play(this.step)) return;
		}
		const index = nextIndex(this), { rewindTo } = this.data.steps[index];
		if (rewindTo) {
			this.#setPhase("loading");
			if (!await this.#picture.rewind(this.step, rewindTo)) return;
		}
		await this.go(index);
	}

	/** @param {Step} step */
	async #startStep(step) {
		const picture = this.#picture;
		if (!(picture instanceof StagePicture)) return;
		if (step.ending && !reducedMotion()) await picture.runFreely(step);
		if (!step.goal) return;
		/** @type {GoalPlay | MajorityPick} */
		const play = new (step.goal.condition ? GoalPlay : MajorityPick)(step, { picture, uri: this.data.runs[step.run].uri,
			active: () => this.play === play && this.phase !== "loading", finish: () => this.#finishGoal() });
		this.play = play;
		await play.start();
	}

	// Shows the goal's outcome over the user's own cluster. An outcome that has something to play
	// needs the recorded run instead.
	async #finishGoal() {
		const index = this.index + 1, outcome = this.data.steps[index], result = this.play?.result;
		if (!result || outcome.seconds > 0 || outcome.goal || !(this.#picture instanceof StagePicture)) {
			return void await this.go(index);
		}
		if (!result.shown) pass(this.step);
		this.#arrive(index, "push", result);
		await Promise.all([this.#picture.pause(outcome, result.spotlight), this.#beside.show(outcome)]);
	}

	/**
	 * @param {number} index
	 * @param {import("./step-address.js").HistoryMode} mode
	 * @param {Course["ownOutcome"]} ownOutcome
	 */
	#arrive(index, mode, ownOutcome) {
		Object.assign(this, { index, ownOutcome, play: null });
		this.#setPhase("paused");
		const { id, chapter } = this.step;
		showAddress(id, mode);
		if (this.data.steps[index + 1]?.chapter !== chapter) complete(chapterKey(chapter));
		if (id === END) complete("course"); // shows a check mark in the full view's menu
	}

	/** @param {Course["phase"]} phase */
	#setPhase(phase) {
		this.phase = phase;
		board.refresh();
	}

	/** @param {Promise<unknown>} promise */
	#toastOnError(promise) { promise.catch(error => toast.say(error.message, 12000)); }
}
