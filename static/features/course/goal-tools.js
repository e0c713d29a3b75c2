// The part of the course's card that belongs to a goal: the answer to the last move, the moves, and
// the offers of help. A segmented control selects what a click on a server does. The other moves are
// ordinary buttons, which act at once.

import { anyCut } from "../../commands/actions.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html, icon, setAttr, setText, spoken } from "../../text/html.js";

/** @typedef {import("./course.js").Course} Course */
/** @typedef {NonNullable<Course["play"]>} Play */

class GoalTools extends Panel {
	/** @type {unknown} the try whose moves are shown */ #play = null;
	#status = "";

	build() {
		this.hidden = true; // until the first step has loaded
		fill(this, html`<p class="status" role="status"></p>
			<p class="prompt" id="goal-prompt" aria-live="polite"></p>
			<div class="moves" role="group" aria-label="Your moves"></div>
			<div class="help">
				<button type="button" data-act="hint">Hint</button>
				<button type="button" data-act="undo">Undo</button>
				<button type="button" data-act="showMe">Show me</button>
				<button type="button" data-act="keepTrying">Keep trying</button>
				<button type="button" data-act="skipGoal">Skip</button>
				<span class="keys"></span>
			</div>`);
	}

	/** @param {View} view @param {{mode: Course}} page */
	render(view, page) {
		const { phase, play, evidence } = page.mode;
		if (phase === "loading") return;
		this.hidden = play ? play.question.answered : evidence.length === 0;
		this.#showStatus(play?.status ?? evidence);
		setAttr(this, "data-running", Boolean(play?.running));
		setAttr(this, "data-attempts", play?.question.attempts);
		setAttr(this, "data-asking", Boolean(play?.question.open));
		setAttr(this, "data-tone", play?.tone || false);
		const playable = play && phase === "paused" && !play.question.open;
		setText(this.find(".prompt"), playable ? play.prompt : "");
		this.find(".moves").hidden = !playable || play.moves.length === 0;
		this.find(".help").hidden = !play || phase !== "paused";
		if (!play) return;
		this.#showMoves(play, view);
		this.#showHelp(play, view);
	}

	/** @param {string[]} sentences */
	#showStatus(sentences) {
		const text = sentences.map(spoken.text).join(document.documentElement.lang === "zh" ? "" : " ");
		if (text === this.#status) return;
		this.#status = text;
		this.find(".status").textContent = text;
	}

	/** @param {Play} play @param {View} view */
	#showMoves(play, view) {
		if (play !== this.#play) {
			this.#play = play;
			const buttons = play.moves.map((move, i) => html`<button type="button" class="${move.prompt ? "mode" : "button"}"
				data-act="move" data-of="${i}" data-move="${move.name}">${icon(move.icon)}<span></span></button>`);
			const modes = buttons.splice(0, play.moves.filter(move => move.prompt).length);
			fill(this.find(".moves"), html`<div class="modes" role="group" aria-labelledby="goal-prompt">${modes}</div>${buttons}`);
		}
		play.moves.forEach((move, i) => {
			const button = this.find(`[data-of="${i}"]`);
			setText(button.lastElementChild, move.label);
			setAttr(button, "aria-pressed", move.prompt && String(i === play.selected));
			setAttr(button, "aria-disabled", move.name === "heal" && !anyCut(view) && "true");
		});
	}

	// The card's main button is "Show me" in a possible goal, and at first "Skip" in an impossible one.
	/** @param {Play} play @param {View} view */
	#showHelp({ goal, moves, moved, prompt, question: { open, available } }, view) {
		const offered = { hint: !open, undo: !open && moves.length > 0, showMe: goal.impossible && !available,
			keepTrying: open, skipGoal: available };
		for (const [act, shown] of Object.entries(offered)) this.find(`[data-act=${act}]`).hidden = !shown;
		setAttr(this.find("[data-act=undo]"), "aria-disabled", !moved && "true");
		setText(this.find(".keys"), prompt && !goal.impossible ? `Keys: 1 to ${view.nodes.length}` : "");
	}
}

define("goal-tools", GoalTools);
