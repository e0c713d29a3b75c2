// The dare: "Make this cluster lose a write". Five moves against the standard rules, with the
// checks as referee, then the same with one rule switched off. Moves are commands as everywhere
// else, and what came of them is shared as a link to the run.

import { isCommand } from "../../commands/commands.js";
import { args } from "../../commands/intents.js";
import { leaderOf } from "../../commands/actions.js";
import { toQuery } from "../../addresses/uri.js";
import { summon } from "../../start/on-demand.js";
import { spoken } from "../../text/html.js";
import { addressTo, ask, board, notice, page as plain, send, toast } from "../../page/page.js";
import { shareLink } from "../../page/share-link.js";
import { carryOut } from "../../page/page-intents.js";
import { BARRED, lost, moveAt, moveCount, MOVES, placeOf } from "./game.js";
import { levelOf, MOST, uriOf } from "./levels.js";

const page = /** @type {any} */ (plain);

const AFTER = 3e6; // microseconds that the cluster has after the last move
const PACE = 0.1;  // of real time: people can follow, and act
const PAGE = document.documentElement.dataset.site ? "show/dare.html" : ""; // chat programs read it
const BEFORE = 0.2e6; // what is seen of a shared run before the first move

const TAP = "To make a move, tap a server.";
const DISKS = "No rule can protect data that the disks have lost. Choose another move.";

/** @typedef {import("./levels.js").Level} Level */

/**
 * Dare is one game: page.dare, as long as its run is shown.
 * "play" is while there are moves, "wait" until the last one has had its effect; "held" and "won"
 * are its ends, and "shown" is the win of somebody else.
 */
export class Dare {
	/** @type {"play" | "wait" | "held" | "won" | "shown"} */ phase = "play";
	move = MOVES[0].move;
	moves = 0;  // that were done
	first = 0;  // the server that led when it began
	/** @type {{index: number, term: number} | null} */ place = null; // of the lost write
	/** @type {{uri: string, moves: number} | null} the win of a friend who sent this dare */
	challenge = null;
	#unanswered = 0; // moves that the cluster has not accepted or refused yet
	#before = page.acts;
	#end = 0;   // when the last move has had its effect
	#gone = 0;  // when the write was lost
	#chosen = false; // place was chosen at that moment, so that everybody sees the same write

	/** @param {Level} level @param {string} uri */
	constructor(level, uri) {
		this.level = level;
		this.uri = uri;
	}

	/** playing reports whether what somebody does is a move. */
	get playing() { return this.phase === "play" || this.phase === "wait"; }

	/** look judges a view. @param {any} view */
	look(view) {
		if (this.phase === "shown" && !this.place && lost(view)) this.#stand(lost(view), view);
		if (!this.#chosen && this.#gone && view.time.at === this.#gone) {
			this.#chosen = true;
			this.#show(placeOf(view));
		}
		if (!this.playing) return;
		this.first ||= leaderOf(view)?.id ?? 0;
		this.moves = page.acts - this.#before;
		const broken = lost(view);
		if (broken && this.moves <= MOST) {
			this.phase = "won";
			return this.#stand(broken, view);
		}
		if (this.phase === "play" && this.moves >= MOST) {
			this.phase = "wait";
			this.#end = view.time.at + AFTER;
			ask({ type: "speed", factor: 1 });
			ask({ type: "playTo", time: this.#end });
		}
		if (this.phase === "wait" && view.time.at >= this.#end) this.phase = "held";
	}

	/** left is how many moves remain. A move counts at once, not when the cluster has accepted it. */
	get left() { return Math.max(0, MOST - (page.acts - this.#before) - this.#unanswered); }

	/** choose selects the move that the next click on a server makes. @param {string} move */
	choose(move) {
		this.move = move;
		board.refresh();
	}

	/** giveUp ends the game. */
	giveUp() {
		this.phase = "held";
		board.refresh();
	}

	/** leave ends the game; the cluster continues. */
	leave() {
		page.dare = null;
		ask({ type: "speed", auto: true });
		addressTo(toQuery(page.uri));
		board.refresh();
	}

	/** replay plays the run from the first move to the moment at which the write was lost. */
	replay() {
		const { lanes, time } = board.view;
		const faults = lanes.faults.map((/** @type {number[]} */ [from]) => from);
		const first = Math.min(this.#gone, ...faults);
		ask({ type: "hold" });
		ask({ type: "seek", time: Math.max(time.start, first - BEFORE) });
		ask({ type: "playTo", time: this.#gone });
	}

	/** solution shows how the friend who sent this dare won it. */
	solution() {
		if (this.challenge) showWin(this.challenge);
	}

	/** share sends a link to the same dare. It holds this win, which is shown only on request. */
	async share() {
		const { accepted, why, link } = await send("share", args({ type: "share" }));
		if (!accepted) return toast.say(why);
		const text = spoken.text(`I broke it in ${moveCount(this.moves)}. Can you?`);
		return shareLink(text, `${PAGE}${toQuery(link)}&dare=${this.moves}&challenge`);
	}

	// The run stops at the moment at which the write was lost.
	/** @param {any} broken @param {any} view */
	#stand({ at }, view) {
		this.#gone = at;
		ask({ type: "hold" });
		ask({ type: "seek", time: at });
		this.#show(placeOf(view));
	}

	/** @param {{index: number, term: number}} place */
	#show(place) {
		this.place = place;
		ask({ type: "log", from: Math.max(1, place.index - 3) });
	}

	/** takes reports whether an intent is the game's: a tap on a server is a move.
	 * @param {any} detail */
	takes(detail) {
		if (!this.playing || page.uri !== this.uri) return false;
		const { type, node } = detail;
		const server = board.view.nodes.find((/** @type {any} */ n) => n.id === node);
		if (type === "menu" && server) return this.#act(moveAt(this.move, server, board.view));
		if (type === "isolate" && server) return this.#act(moveAt("cut", server, board.view));
		if (type === "tool" && detail.tool !== "point") return this.#say(TAP);
		if (!isCommand(type)) return false;
		return BARRED.includes(type) ? this.#say(DISKS) : this.#act(detail);
	}

	/** @param {any} command */
	#act(command) {
		if (!this.#may()) return true;
		this.#unanswered++;
		board.refresh();
		ask(command).finally(() => this.#unanswered--);
		return true;
	}

	#may() {
		if (this.left === 0) {
			return !this.#say(`Those were your ${MOST} moves. Watch what happens.`);
		}
		return board.view.time.live || !this.#say("This is the past. Press End to go back to now.");
	}

	/** @param {string} text */
	#say(text) {
		toast.say(text);
		return true;
	}
}

const card = () => summon("dare/dare-card", document.body, board);

/**
 * open plays a game, in which the run of its address is shown.
 * @param {Dare} dare
 * @returns {Promise<{accepted: boolean, why?: string}>}
 */
async function open(dare) {
	const before = page.dare;
	await card();
	page.tour = null;
	page.dare = dare;
	const answer = await send("open", args(/** @type {any} */ ({ type: "open", uri: dare.uri })));
	if (page.dare !== dare) return answer; // somebody has chosen again
	if (!answer.accepted) {
		page.dare = before;
		toast.say(answer.why);
		return answer;
	}
	notice.hidden = true;
	carryOut({ type: "tool", tool: "point" }); // what was in the hand is of another run
	ask({ type: "speed", factor: PACE });
	board.refresh();
	return answer;
}

/** begin plays a level. @param {string} name of the bug in it; empty for the first one */
export async function begin(name) {
	const level = levelOf(name);
	const dare = new Dare(level, uriOf(level));
	if (page.dare?.level === level) dare.challenge = page.dare.challenge; // another try at the same dare
	const answer = await open(dare);
	if (answer.accepted && !dare.challenge) addressTo("?dare" + (level.bug && "=" + level.bug));
	return answer;
}

/** @param {{uri: string, moves: number}} win */
function showWin(win) {
	const dare = new Dare(levelOf(win.uri), win.uri);
	return open(Object.assign(dare, { phase: "shown", moves: win.moves, challenge: page.dare?.challenge }));
}

/** enter does what the page's address asks for: it begins a level, or shows how one was won. */
export function enter() {
	const query = new URLSearchParams(location.search), asked = query.get("dare") ?? "";
	if (!query.has("run")) return begin(asked);
	const win = { uri: page.uri, moves: Math.max(1, Math.min(MOST, Math.round(Number(asked)) || MOST)) };
	if (!query.has("challenge")) return showWin(win);
	const level = levelOf(win.uri);
	return open(Object.assign(new Dare(level, uriOf(level)), { challenge: win }));
}
