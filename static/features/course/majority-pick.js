// Lets the visitor try to pick two majorities that share no server. It provides the fields of
// GoalPlay that the card reads.

import { board } from "../../page/page.js";
import { GoalQuestion } from "./goal-question.js";

/** @param {number[]} ids */
const names = ids => ids.toSorted((a, b) => a - b).map(id => `S${id}`);

/** MajorityPick keeps the first majority, and lets the visitor try several second ones. */
export class MajorityPick {
	/** @type {string[]} */ status = [];
	tone = "";
	moved = false;
	running = false;
	selected = -1;
	/** @type {import("./moves.js").Move[]} */ moves = [];
	/** @type {import("./goal-play.js").Result | null} the last attempt */ result = null;
	/** @type {number[]} */ #first = [];
	/** @type {number[]} */ #second = [];
	#size = board.view.group.majority;
	#step;
	#host;

	/** @param {import("./steps.js").Step} step @param {import("./goal-play.js").Host} host */
	constructor(step, host) {
		this.#step = step;
		this.#host = host;
		this.goal = /** @type {import("./steps.js").Goal} */ (step.goal);
		this.question = new GoalQuestion(this.goal);
	}

	/** started reports whether the visitor has chosen a server. */
	get started() { return this.#first.length > 0; }

	get prompt() {
		return this.#first.length < this.#size
			? `First majority: ${this.#first.length} of ${this.#size} servers chosen.`
			: `Second majority: ${this.#second.length} of ${this.#size} servers chosen.`;
	}

	start() { return this.#show(""); }

	async hint() {
		Object.assign(this, { status: [this.goal.hint], tone: "hint" });
		board.refresh();
	}

	/** showMe goes to the outcome, which has an example of two majorities. */
	showMe() { return this.#host.finish(); }

	/** tap adds a server to the majority that is being picked, or removes it. @param {number} node */
	async tap(node) {
		if (!board.view.nodes.some(n => n.id === node)) return;
		if (this.#second.length === this.#size) this.#second = [];
		this.question.open = false;
		const set = this.#first.length < this.#size ? this.#first : this.#second;
		if (set.includes(node)) set.splice(set.indexOf(node), 1);
		else set.push(node);
		const spotlight = [this.#first, this.#second].filter(ids => ids.length > 0)
			.map(ids => "set:" + names(ids).join(",")).join(" ");
		const shared = names(this.#second.filter(id => this.#first.includes(id)));
		Object.assign(this, { status: [], tone: "" });
		if (this.#second.length === this.#size) {
			this.result = { text: [`In both majorities: ${shared.join(", ")}.`], spotlight };
			Object.assign(this, { status: this.result.text, tone: "failed" });
			this.question.countAttempt();
		}
		board.refresh();
		await this.#show(spotlight);
	}

	/** @param {string} spotlight */
	#show(spotlight) {
		const taps = this.#first.length > 0 ? [] : board.view.nodes.map(n => `tap:${n.name}`);
		return this.#host.picture.pause(this.#step, [spotlight, ...taps].join(" "));
	}
}
