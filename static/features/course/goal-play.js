// Lets the visitor pursue a goal on the simulated cluster. The coach (goal-coach.js) simulates each
// move to its end, and the stage then plays that run. A move that is made during playback starts
// from the end of the previous one, so no result depends on the visitor's timing.

import { board } from "../../page/page.js";
import { noteHint } from "./exam.js";
import { behindFreezeFrame, untilView } from "./freeze-frame.js";
import { advise, serve, simulate, startCoach } from "./goal-coach.js";
import { GoalQuestion } from "./goal-question.js";
import { moveOfActs, movesOf } from "./moves.js";
import { branched } from "./stage-picture.js";

const SLOW_MOTION = 30; // a message then takes 0.6 s
const MAX_SECONDS = 5;  // a longer move plays faster
const HINT_SECONDS = 2; // "Show me" plays each move long enough to read its hint

// An impossible goal offers its question after the first failed attempt, or after this many moves.
const MOVES_BEFORE_QUESTION = 3;

/**
 * @typedef {object} Result what the visitor's last move came to
 * @property {string[]} text sentences, each with its own translation
 * @property {string} spotlight
 * @property {boolean} [shown] "Show me" has made moves for the visitor
 */

/**
 * @typedef {object} Host what a goal needs from the course
 * @property {string} uri the step's recorded run
 * @property {import("./stage-picture.js").StagePicture} picture
 * @property {() => boolean} active returns false once the visitor leaves the goal
 * @property {() => Promise<void>} finish shows the goal's outcome
 */

/**
 * @typedef {object} Position
 * @property {string[]} history the moves that led here
 * @property {Position} [before]
 * @property {import("./goal-coach.js").Turn} [turn] the last move
 * @property {Promise<import("./goal-coach.js").Advice>} [advice]
 */

/** GoalPlay is the state of one try at a goal. */
export class GoalPlay {
	/** @type {string[]} the answer to the last move, or a hint */ status = [];
	/** @type {"" | "hint" | "failed" | "stuck"} the kind of status; "stuck" highlights Undo */ tone = "";
	/** @type {Position} */ #position = { history: [] };
	/** @type {Promise<unknown>} changes of the position run one after the other */ #queue = Promise.resolve();
	/** @type {Promise<unknown>} resolves when the last move has been played and answered */ #playback = Promise.resolve();
	#actions = 0; // the visitor's actions that have not finished
	#showing = false;
	#step;
	#host;
	#task;

	/** @param {import("./steps.js").Step} step @param {Host} host */
	constructor(step, host) {
		this.#step = step;
		this.#host = host;
		this.goal = /** @type {import("./steps.js").Goal} */ (step.goal);
		this.#task = { ...this.goal, uri: host.uri, at: step.at };
		this.question = new GoalQuestion(this.goal);
		this.moves = movesOf(this.goal);
		this.selected = this.moves.findIndex(move => move.prompt);
	}

	/** running is true until the visitor's last action has its answer. */
	get running() { return this.#actions > 0; }

	get moved() { return this.#position.history.length > 0; }

	/** prompt says how to use the selected move. */
	get prompt() { return this.moves[this.selected]?.prompt ?? ""; }

	/** @returns {Result | null} */
	get result() {
		const { turn } = this.#position;
		return turn ? { text: turn.text, spotlight: turn.spotlight, shown: this.#showing } : null;
	}

	/** start invites the visitor to tap a server, and prepares the first hint. */
	async start() {
		startCoach();
		await Promise.all([this.#pause(), this.#advice(this.#position)]);
	}

	/** choose selects a move, or makes it if it needs no server. @param {number} index */
	async choose(index) {
		const { name, prompt } = this.moves[index];
		if (!prompt) return this.#act(() => this.#move(name));
		if (index === this.selected) return;
		this.selected = index;
		const hinted = this.tone === "hint";
		if (this.tone !== "stuck") this.#say([]);
		board.refresh();
		if (hinted && !this.running) await this.#pause();
	}

	/** tap applies the selected move to a server. @param {number} node */
	async tap(node) {
		if (this.selected < 0) return this.#say(["Use the buttons to make a move."]);
		const move = `${this.moves[this.selected].name} S${node}`;
		await this.#act(() => this.#move(move));
	}

	/**
	 * observe is called with every view. Shortcut keys and lines across links send their commands
	 * directly to the stage, so they are repeated as a move, whose run replaces the stage's branch.
	 * @param {View} view
	 */
	async observe(view) {
		if (view.acts.length === 0) return;
		const move = moveOfActs(view);
		await this.#act(() => this.#move(move));
	}

	/** undo takes back the last move. */
	undo() { return this.#act(() => this.#undo()); }

	/** hint recommends the next move, selects its button and marks its server. */
	hint() {
		return this.#act(async () => {
			await this.#fastForward();
			const { route: [move], text } = await this.#advice(this.#position);
			if (!this.#host.active()) return;
			if (!move) return this.#offerUndo([], text);
			noteHint(this.#step);
			const server = this.#select(move);
			this.#say(text, "hint");
			await this.#host.picture.pause(this.#step, server && `tap:${server}`);
		});
	}

	/** showMe follows the hints to the end. It first takes back moves until there is a hint. */
	showMe() {
		return this.#act(async () => {
			await this.#fastForward();
			this.#showing = true;
			while (this.#host.active()) {
				const { route, text } = await this.#advice(this.#position);
				if (route.length === 0 && this.moved) {
					await this.#undo();
					continue;
				}
				this.#select(route[0]);
				await this.#move(route[0], text);
				await this.#playback;
				if (route.length === 1 && this.#host.active()) return this.#host.finish();
			}
		});
	}

	/** settle skips to the end of the move that is playing. */
	settle() { return this.#act(() => this.#fastForward()); }

	/** @param {() => Promise<unknown>} action runs after the earlier actions, but not after their playback */
	async #act(action) {
		this.#actions++;
		board.refresh();
		const done = this.#queue.then(() => this.#host.active() && action());
		this.#queue = done.catch(() => {});
		try {
			await done;
			await this.#playback;
		} catch (error) {
			this.#playback = Promise.resolve();
			if (this.#host.active()) throw error; // otherwise the next step has replaced the run
		} finally {
			this.#actions--;
			board.refresh();
		}
	}

	/** @param {string} move @param {string[]} hint is shown while the move plays */
	async #move(move, hint = []) {
		const before = this.#position;
		if (before.turn?.reached) return this.#fastForward();
		this.question.open = false;
		const turn = await simulate(this.#task, before.history, move);
		if (!turn.move) {
			await this.#fastForward();
			return this.#say(turn.text, this.tone === "stuck" ? "stuck" : "");
		}
		const position = { history: [...before.history, turn.move], before, turn };
		this.#position = position;
		this.#say(hint, hint.length > 0 ? "hint" : "");
		if (await this.#open(turn.from)) this.#playback = this.#play(position, turn);
	}

	/** @param {Position} position @param {import("./goal-coach.js").Turn} turn */
	async #play(position, turn) {
		const superseded = () => this.#position !== position || !this.#host.active();
		const simulated = (turn.until - turn.from) / 1e6;
		const seconds = Math.min(Math.max(simulated * SLOW_MOTION, this.#showing ? HINT_SECONDS : 0), MAX_SECONDS);
		// A gesture during "Show me" forks the run. Its branch is dropped by the next move.
		const ended = (/** @type {View} */ view) => view.time.at >= turn.until || (this.#showing && branched(view));
		const [earlier, advice] = await Promise.all([position.before?.advice, this.#advice(position),
			this.#host.picture.playTo(this.#step, turn.until, simulated / seconds),
			untilView(view => superseded() || ended(view))]);
		if (superseded()) return;
		if (this.#showing && branched(board.view) && !await this.#open(turn.until)) return;
		if (turn.reached) return this.#host.finish();
		if (this.#showing) return;
		if (this.goal.impossible) {
			this.question.available ||= position.history.length >= MOVES_BEFORE_QUESTION;
			if (turn.failed) this.question.countAttempt();
			this.#say(turn.text, turn.failed ? "failed" : "");
		} else if (advice.route.length === 0) {
			this.#offerUndo(turn.text, advice.text);
		} else if (earlier?.route.length && advice.route.length > earlier.route.length + 1) {
			this.#say([...turn.text, "You can go on, but Undo is quicker."], "stuck");
		} else {
			const closer = earlier && advice.route.length < (earlier.route.length || Infinity);
			this.#say(closer ? [...turn.text, "That brings you closer."] : turn.text);
		}
		await this.#pause();
	}

	async #undo() {
		if (!this.#position.before) return;
		const position = this.#position.before;
		this.#position = position;
		this.#say([]);
		if (!await this.#open(position.turn?.until)) return;
		const { route, text } = await this.#advice(position), answer = ["The last move is undone."];
		if (route.length === 0 && !this.goal.impossible) this.#offerUndo(answer, text);
		else this.#say(answer);
		await this.#pause();
	}

	async #fastForward() {
		const { turn } = this.#position;
		if (!this.#host.active()) return;
		if (branched(board.view)) await this.#open(turn?.until);
		else if (turn && board.view.time.at < turn.until) await this.#host.picture.playTo(this.#step, turn.until, 10);
		await this.#playback;
	}

	/** open puts the current position's run on the stage. It returns false if the goal was left. */
	async #open(time = this.#step.at) {
		const { turn } = this.#position, { picture, active } = this.#host;
		return active() && behindFreezeFrame(async () => active()
			&& await (turn ? picture.showRun(serve(turn, time), time) : picture.show(this.#step)) && active());
	}

	/** @param {Position} position @returns {Promise<import("./goal-coach.js").Advice>} */
	#advice(position) {
		const { before, history, turn } = position;
		if (turn?.reached) return Promise.resolve({ route: [], text: [] });
		position.advice ??= Promise.resolve(before?.advice)
			.then(earlier => {
				const route = earlier?.route ?? [];
				if (position === this.#position) return advise(this.#task, history, route);
				delete position.advice; // the visitor has moved on, so this search would only delay the next
				return { route, text: [] };
			})
			.catch(error => {
				delete position.advice; // lets the visitor retry
				throw error;
			});
		return position.advice;
	}

	/** select selects the button of a move, and returns the move's server or "". @param {string} move */
	#select(move) {
		const [verb, server] = move.split(" ");
		const index = this.moves.findIndex(m => m.prompt && [m.name, m.opposite].includes(verb));
		if (index < 0) return "";
		this.selected = index;
		return server;
	}

	/** @param {string[]} answer @param {string[]} changes since the start, the most important first */
	#offerUndo(answer, changes) {
		const facts = new Set([...answer.slice(0, 2), ...changes.slice(0, 1)]);
		this.#say([...facts, "We found no way to the goal. Try Undo."], "stuck");
	}

	/** @param {string[]} status @param {GoalPlay["tone"]} tone */
	#say(status, tone = "") {
		Object.assign(this, { status, tone });
		board.refresh();
	}

	async #pause() {
		if (!this.#host.active()) return;
		// Until the first move, mark the servers as tappable. Only the ring layout has space for that.
		const taps = this.selected >= 0 && this.#step.layout === "ring"
			? board.view.nodes.map(n => `tap:${n.name}`) : [];
		await this.#host.picture.pause(this.#step, this.#position.turn?.spotlight ?? [this.#step.spotlight, ...taps].join(" "));
	}
}
