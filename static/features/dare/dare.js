// The dare is a game: the player has five moves (faults) to make a simulated cluster lose an
// acknowledged write, as judged by the safety checks. The first level runs correct Raft; the others
// disable one rule. Moves are ordinary commands, so a win can be shared as a link to the run.
// Whoever opens that link sees the sender's moves only after making their own attempt.

import { isCommand } from "../../commands/commands.js";
import { args } from "../../commands/intents.js";
import { leaderOf } from "../../commands/actions.js";
import { toQuery } from "../../addresses/uri.js";
import { summon } from "../../start/on-demand.js";
import { spoken } from "../../text/html.js";
import { Mode } from "../../page/mode.js";
import { addressTo, ask, board, modes, page, send, tell, toast } from "../../page/page.js";
import { shareLink } from "../../page/share-link.js";
import { ALLOWED, FORBIDDEN, healsDrawnCut, lost, moveAt, moveCount, MOVES, placeOf } from "./game.js";
import { levelOf, MAX_MOVES, uriOf } from "./levels.js";

const SETTLE_MICROS = 3e6; // how long the cluster runs after the last move
const SPEED = 0.1;  // fraction of real time, slow enough for the player to react
// The page that a shared link points to on a static web host. It has the tags for link previews.
const PREVIEW_PAGE = document.documentElement.dataset.site ? "show/dare.html" : "";
const LEAD_IN_MICROS = 0.2e6; // a replay starts this long before the first move

const TAP_HINT = "To make a move, tap a server.";
const DRAWN_CUT_HINT = "That would heal a cut that you drew. To keep it, draw the new cut too.";
const DISK_HINT = "No rule can protect data that the disks have lost. Choose another move.";

/** @typedef {import("./levels.js").Level} Level */

/**
 * Dare is the mode of one game, and is current while its run is shown. The phase is "play"
 * while moves remain and "wait" while the last move takes effect. The game ends in "held" (no write
 * lost) or "won". "shown" replays another player's win.
 */
export class Dare extends Mode {
	/** @type {"play" | "wait" | "held" | "won" | "shown"} */ phase = "play";
	move = MOVES[0].move;
	moves = 0;  // number of moves made
	first = 0;  // ID of the leader at the start of the game
	/** @type {{index: number, term: number} | null} log position of the lost write */ place = null;
	/** @type {{uri: string, moves: number} | null} the winning run of the player who shared the game */
	challenge = null;
	#pendingMoves = 0; // moves sent but not yet accepted or rejected
	#actsAtStart = page.acts;
	#settledAt = 0;   // simulated time at which the "wait" phase ends
	#lostAt = 0;  // simulated time at which the write was lost
	// Set once this.place has been computed at the time #lostAt. The value is then final, so that
	// every replay shows the same lost write.
	#placeFixed = false;

	/** @param {Level} level @param {string} uri */
	constructor(level, uri) {
		super("dare");
		this.level = level;
		this.uri = uri;
	}

	leave() { tell({ type: "speed", auto: true }); }

	/** @param {string} uri */
	owns(uri) { return uri === this.uri; }

	get hasOwnActions() { return this.playing; }

	toPlace() {
		const { level, phase, move, moves, first, place, challenge } = this;
		const game = { phase: phase === "wait" ? "play" : phase, move, moves, first, place, challenge };
		return { mode: { type: "dare", level: level.bug, game, lostAt: this.#lostAt } };
	}

	/** continueGame applies a saved game, once its run is shown. @param {any} state from toPlace */
	continueGame({ game, lostAt }) {
		Object.assign(this, game, { uri: page.uri });
		this.#actsAtStart = page.acts - this.moves;
		this.#lostAt = lostAt;
		if (this.place) this.#show(this.place);
	}

	get shareParameters() { return this.phase === "won" ? `&dare=${this.moves}` : ""; }

	/** playing reports whether the game is still in progress. */
	get playing() { return this.phase === "play" || this.phase === "wait"; }

	/**
	 * update advances the game's phase according to the latest view.
	 * @param {View} view
	 */
	update(view) {
		if (this.phase === "shown" && !this.place && lost(view)) this.#pauseAtLoss(lost(view), view);
		if (!this.#placeFixed && this.#lostAt && view.time.at === this.#lostAt) {
			this.#placeFixed = true;
			this.#show(placeOf(view));
		}
		if (!this.playing) return;
		this.first ||= leaderOf(view)?.id ?? 0;
		this.moves = page.acts - this.#actsAtStart;
		const violation = lost(view);
		if (violation && this.moves <= MAX_MOVES) {
			this.phase = "won";
			return this.#pauseAtLoss(violation, view);
		}
		if (this.phase === "play" && this.moves >= MAX_MOVES) {
			this.phase = "wait";
			this.#settledAt = view.time.at + SETTLE_MICROS;
			ask({ type: "speed", factor: 1 });
			ask({ type: "playTo", time: this.#settledAt });
		}
		if (this.phase === "wait" && view.time.at >= this.#settledAt) this.phase = "held";
	}

	/**
	 * left is the number of remaining moves. Moves that the cluster has not yet accepted count as
	 * used.
	 */
	get left() { return Math.max(0, MAX_MOVES - (page.acts - this.#actsAtStart) - this.#pendingMoves); }

	/** choose selects the move that the next click on a server makes. @param {string} move */
	choose(move) {
		this.move = move;
		board.refresh();
	}

	/** giveUp ends the game without a win. */
	giveUp() {
		this.phase = "held";
		board.refresh();
	}

	/** close ends the game and leaves the simulation running. */
	close() {
		modes.explore();
		addressTo(toQuery(page.uri));
	}

	/** replay plays the run from the first move to the moment at which the write was lost. */
	replay() {
		const { lanes, time } = board.view;
		const faults = lanes.faults.map(([from]) => from);
		const first = Math.min(this.#lostAt, ...faults);
		ask({ type: "hold" });
		ask({ type: "seek", time: Math.max(time.start, first - LEAD_IN_MICROS) });
		ask({ type: "playTo", time: this.#lostAt });
	}

	/** solution replays the win of the player who shared this game. */
	solution() {
		if (this.challenge) showWin(this.challenge, this.challenge);
	}

	/**
	 * share sends a link to the same level. The link contains this win, which the recipient can
	 * reveal.
	 */
	share() {
		const address = send("share", args({ type: "share" })).then((/** @type {any} */ result) => {
			const { accepted, why, link } = result;
			if (!accepted) throw new Error(why);
			return `${PREVIEW_PAGE}${toQuery(link)}&dare=${this.moves}&challenge`;
		});
		const text = spoken.text(`I broke it in ${moveCount(this.moves)}. Can you?`);
		return shareLink(text, address).catch(error => toast.say(error.message));
	}

	// Pauses the run at the moment when the write was lost.
	/** @param {any} violation @param {View} view */
	#pauseAtLoss({ at }, view) {
		this.#lostAt = at;
		toast.hush(); // the result replaces the message about the last move
		ask({ type: "hold" });
		ask({ type: "seek", time: at });
		this.#show(placeOf(view));
	}

	/** @param {{index: number, term: number}} place */
	#show(place) {
		this.place = place;
		ask({ type: "log", from: Math.max(1, place.index - 3) });
		// The picture collapses old entries, except around a highlighted one.
		ask({ type: "spotlight", spotlight: place.index ? `e${place.index}` : "" });
	}

	/** @param {Server} server @param {View} view */
	clickAction(server, view) { return this.playing ? moveAt(this.move, server, view).type : "menu"; }

	/**
	 * takes handles intents during the game, turning a tap on a server into a move. It returns
	 * false if the page should handle the intent as usual.
	 * @param {any} detail
	 */
	takes(detail) {
		if (!this.playing || page.uri !== this.uri) return false;
		const { type, node } = detail;
		const server = board.view.nodes.find(n => n.id === node);
		if (type === "menu" && server) return this.#act(moveAt(this.move, server, board.view));
		if (type === "isolate" && server) return this.#act(moveAt("cut", server, board.view));
		if (type === "tool" && detail.tool !== "point") return this.#reject(TAP_HINT);
		if (!isCommand(type)) return false;
		if (ALLOWED.includes(type)) return this.#act(detail);
		return this.#reject(FORBIDDEN.includes(type) ? DISK_HINT : TAP_HINT);
	}

	/** @param {any} command */
	#act(command) {
		if (!this.#canMove()) return true;
		if (healsDrawnCut(command, board.view)) return this.#reject(DRAWN_CUT_HINT);
		this.#pendingMoves++;
		board.refresh();
		ask(command).finally(() => this.#pendingMoves--);
		return true;
	}

	#canMove() {
		if (this.left === 0) {
			return !this.#reject(`Those were your ${MAX_MOVES} moves. Watch what happens.`);
		}
		return board.view.time.live || !this.#reject("This is the past. Press End to go back to now.");
	}

	/** @param {string} text */
	#reject(text) {
		toast.say(text);
		return true;
	}
}

const card = () => summon("dare/dare-card", document.body, board);

/**
 * open makes a game current, and reports whether its simulation was opened.
 * @param {Dare} dare @param {AbortSignal} [signal]
 */
async function open(dare, signal) {
	await card();
	if (signal?.aborted) return false;
	const before = page.mode;
	modes.switchTo(dare);
	const opened = await ask({ type: "open", uri: dare.uri });
	if (page.mode !== dare) return false; // something else was opened meanwhile
	if (opened) ask({ type: "speed", factor: SPEED });
	else modes.switchTo(before);
	return opened;
}

/** resume restores a game. @param {any} state @param {import("../../page/place.js").Restoration} restoration */
export async function resume(state, { signal, openRun }) {
	await card();
	signal.throwIfAborted();
	const dare = new Dare(levelOf(state.level), "");
	modes.switchTo(dare);
	if (!await openRun()) return false;
	dare.continueGame(state);
	return true;
}

/** begin starts a level. @param {string} name the level's bug; empty for the first level @param {AbortSignal} [signal] */
export async function begin(name, signal) {
	const level = levelOf(name);
	const dare = new Dare(level, uriOf(level));
	// When the player retries the same level, keep the shared win that they were challenged with.
	if (page.mode instanceof Dare && page.mode.level === level) dare.challenge = page.mode.challenge;
	const opened = await open(dare, signal);
	if (opened && !dare.challenge) addressTo("?dare" + (level.bug && "=" + level.bug));
	return opened;
}

/** @param {{uri: string, moves: number}} win @param {Dare["challenge"]} [challenge] */
function showWin(win, challenge = null) {
	const dare = new Dare(levelOf(win.uri), win.uri);
	return open(Object.assign(dare, { phase: "shown", moves: win.moves, challenge }));
}

/** openAddress starts the level, or replays the win, that the page's URL specifies. @param {string} uri its run */
export function openAddress(uri) {
	const query = new URLSearchParams(location.search), asked = query.get("dare") ?? "";
	if (!query.has("run")) return begin(asked);
	const win = { uri, moves: Math.max(1, Math.min(MAX_MOVES, Math.round(Number(asked)) || MAX_MOVES)) };
	if (!query.has("challenge")) return showWin(win);
	const level = levelOf(win.uri);
	return open(Object.assign(new Dare(level, uriOf(level)), { challenge: win }));
}
