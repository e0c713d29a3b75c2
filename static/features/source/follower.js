// Keeps the line that the source view shows in step with the stage. Selecting an event or a server
// or moving the time chooses a line, and stepping to a line moves the stage's time.

import { ask, board, stage } from "../../page/page.js";
import { api } from "../../start/ready.js";

/**
 * Program is all that the source view needs to know about the user's program. Query and Answer are
 * the JSON forms of the types in internal/lab/linelog.
 * @typedef {object} Program
 * @property {(file: string) => Promise<string>} text returns a source file
 * @property {(query: Query, branch: number) => Promise<Answer>} lines finds an executed line in a
 *   branch of the run on the stage; branch 0 is the original run
 */

/** @typedef {{server: number, execution: number, index: number, atMicros: number}} Position */
/**
 * @typedef {Partial<Position> & {find: string, event?: {node: number, boot: number, n: number},
 *   file?: string, line?: number, to?: number, name?: string, effectOnly?: boolean, known?: number}} Query
 */
/** @typedef {{position?: Position, execution?: Execution}} Answer */
/** @typedef {{name: string, length?: boolean, old?: string, new?: string}} Change */
/**
 * @typedef {{file?: string, line?: number, changes?: Change[], values?: {line: number, text: string}[],
 *   saved?: boolean, firesInMillis?: number}} Line
 */
/** @typedef {{peer?: number, type: string, index: number, other?: Position}} Message */
/** @typedef {{name: string, length?: boolean, value: string}} Variable */
/**
 * @typedef {{server: number, number: number, atMicros: number, lines: Line[], omitted?: number,
 *   received?: Message[], sent?: Message[], variables?: Variable[]}} Execution
 */

const MAX_FOLLOWED_SPEED = 0.25; // relative to real time; faster lines cannot be read
// To find a line that has not run yet, the run is advanced by spans that double between these limits.
const [FIRST_SPAN_MICROS, LAST_SPAN_MICROS] = [10_000, 6_000_000];
const MAX_QUEUED_STEPS = 3; // a held key must not queue more steps than can be shown

/** @type {Record<string, string>} what to say if a query finds no line */
const NOT_FOUND = { event: "No line of your program caused this event.",
	latest: "This server has not run any lines yet.", next: "There is no later line.",
	previous: "There is no earlier line.", assignment: "No recorded line set this variable." };

/** Follower holds the current line. It runs one query at a time, in the order of the requests. */
export class Follower {
	/** @type {Execution | null} */ execution = null;
	/** the current line, as an index in execution.lines */ index = 0;
	/** the source line that was asked for, which may be a later line of that statement, or 0 */ line = 0;
	/** the text of the current line's file */ text = "";
	/** the server that is followed */ server = 1;
	branch = 0;
	/** why the last request found no line */ note = "";
	/** whether the stage plays too fast to be followed */ tooFast = false;
	/** @type {Position | null} the line of a verdict's wrong decision, in branch 0 */ wrong = null;
	/** the source line to mark for it, which may be a later line of that statement */ wrongLine = 0;
	/** counts the moves that the user asked for, which screen readers announce */ moves = 0;
	/** the number of requests that are queued or running */ pending = 0;

	#program;
	#queue = Promise.resolve();
	#heldAt = -1; // the stage's time at which the current line was chosen on request, or -1
	#followed = ""; // identifies the moment that was last followed
	#chosen = -1;
	#selected = 0;

	/** @param {Program} program */
	constructor(program) { this.#program = program; }

	/** @returns {Position | null} */
	get position() {
		const e = this.execution;
		return e && { server: e.server, execution: e.number, index: this.index, atMicros: e.atMicros };
	}

	/** observe follows the stage's branch, selection and time. @param {View} view */
	observe({ branches, events, nodes, time }) {
		const branch = Math.max(0, branches.findIndex((/** @type {any} */ b) => b.on));
		if (branch !== this.branch) {
			[this.branch, this.execution, this.#heldAt, this.#chosen] = [branch, null, -1, -1];
		}
		const selected = nodes.find((/** @type {any} */ n) => n.selected)?.id ?? 0;
		if (events.chosen >= 0 && events.chosen !== this.#chosen) this.#showEvent(events.chosen);
		else if (selected && selected !== this.#selected) this.followServer(selected);
		[this.#chosen, this.#selected] = [events.chosen, selected];
		const held = events.chosen >= 0 || time.at === this.#heldAt;
		this.tooFast = !held && time.playing && time.speed > MAX_FOLLOWED_SPEED;
		const moment = [branch, this.server, time.at, time.events].join();
		if (held || this.tooFast || time.seeking || this.pending > 0 || moment === this.#followed) return;
		[this.#followed, this.#heldAt] = [moment, -1];
		const known = time.playing && this.execution?.server === this.server ? this.execution.number : 0;
		this.#enqueue(() => this.#load({ find: "latest", server: this.server, atMicros: time.at, known,
			effectOnly: true }));
	}

	/** followServer shows the lines of another server. @param {number} server */
	followServer(server) {
		this.#enqueue(async () => {
			if (server !== this.server) [this.server, this.#heldAt] = [server, -1];
		});
	}

	/**
	 * show goes to a line, and stays there until the playback time changes. If `wrong` is set, the
   * line is highlighted as a verdict's wrong decision. If `movesStage` is set, the playback moves
   * to the time of the line.
   * @param {Query} query @param {{wrong?: boolean, movesStage?: boolean}} [options]
	 */
	show(query, { wrong = false, movesStage = false } = {}) {
		this.#enqueue(async () => {
			const { atMicros = 0 } = query;
			const { at, edge, playing } = board.view.time;
			if (atMicros > edge && (movesStage || !playing)) { // the line has yet to run
				await seek(atMicros);
				if (!movesStage) await seek(at);
			}
			if (await this.#load(query) && wrong) [this.wrong, this.wrongLine] = [this.position, this.line];
			await this.#settle(movesStage);
		});
	}

	/**
	 * step goes to the next or previous line of the server, and moves the stage to its time.
	 * @param {"next" | "previous"} find @param {boolean} effectOnly skips lines without an effect
	 */
	step(find, effectOnly) {
		if (this.pending > MAX_QUEUED_STEPS) return;
		this.#enqueue(async () => {
			const { position, server } = this;
			const query = position ? { find, effectOnly, ...position, known: position.execution }
				: { find: find === "next" ? find : "latest", server, atMicros: board.view.time.at };
			await ask({ type: "hold" });
			let found = await this.#load(query);
			for (let span = FIRST_SPAN_MICROS; !found && find === "next" && span < LAST_SPAN_MICROS; span *= 2) {
				if (!await seek(board.view.time.edge + span)) break;
				found = await this.#load(query);
			}
			await this.#settle(true);
		});
	}

	/** @param {number} ordinal the event's position in the stage's timeline */
	#showEvent(ordinal) {
		const [node, boot, n, atMicros, server] = stage.ask("event", ordinal) ?? [];
		this.show({ find: "event", event: { node, boot, n }, atMicros, server });
	}

	/** Runs a query and makes its result the current line. @param {Query} query */
	async #load(query) {
		const { branch } = this;
		const { position, execution = this.execution } = await this.#program.lines(query, branch);
		const text = position && execution ? await this.#program.text(execution.lines[position.index].file ?? "") : "";
		if (branch !== this.branch) return false;
		if (position) {
			[this.execution, this.index, this.server, this.text] = [execution, position.index, position.server, text];
			this.line = query.line ?? 0;
		} else if (query.find === "latest" || query.find === "event") {
			this.execution = null;
		}
		this.note = position ? "" : NOT_FOUND[query.find] ?? "This line was not found in the run.";
		return Boolean(position);
	}

	/** Ends a move that the user asked for. @param {boolean} movesStage */
	async #settle(movesStage) {
		if (movesStage && this.execution) {
			if (this.#selected && this.#selected !== this.server) ask({ type: "select", node: this.server });
			await seek(this.execution.atMicros);
		}
		[this.#heldAt, this.#followed] = [board.view.time.at, ""];
		this.moves++;
	}

	/** @param {() => Promise<unknown>} task */
	#enqueue(task) {
		this.pending++;
		this.#queue = this.#queue.then(task).catch(error => { this.note = error.message; }).then(() => {
			this.pending--;
			board.refresh();
		});
	}
}

/**
 * seek pauses the stage at a time, and reports whether the stage got there.
 * @param {number} time @returns {Promise<boolean>}
 */
async function seek(time) {
	if (!board.view.time.playing && board.view.time.at === time) return true;
	ask({ type: "hold" });
	if (!await ask({ type: "seek", time })) return false;
	while (board.view.time.seeking) {
		await new Promise(resolve => {
			const off = api.on("view", () => resolve(off()));
		});
	}
	return board.view.time.at === time;
}
