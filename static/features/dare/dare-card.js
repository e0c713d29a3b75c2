// The card of the dare, a game in which the player injects faults to lose a write. It shows the
// move buttons, the status of the safety checks, and the final result.

import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { section, source, termColour } from "../../text/format.js";
import { define, Panel } from "../../panels/panel.js";
import { lost, moveCount, MOVES, entriesAt, survivalText } from "./game.js";
import { LEVELS, MAX_MOVES, nextOf } from "./levels.js";

/** @typedef {import("./dare.js").Dare} Dare */

const INTRO = "Choose a move, then tap a server. Elect forces a timeout. Repeating a move restarts or reconnects that server.";
const LOSS_RULE = "A write is lost once a server leads without it, or commits another entry in its place.";
const LAST_MOVE = "That was your last move. Watch what happens now.";

/**
 * The buttons shown in each phase. The last one is the primary button.
 * @type {Record<string, string[]>}
 */
const BUTTONS = { play: ["giveUp"], wait: [], held: ["again", "next"],
	won: ["replay", "next", "share"], shown: ["replay", "again"] };

class DareCard extends Panel {
	/** @type {Dare | null} */ #dare = null;

	build() {
		this.hidden = true;
		fill(this, html`<section aria-labelledby="dare-title">
			<header><h2 id="dare-title" tabindex="-1"></h2><span class="left"></span>
				<button type="button" class="close" aria-label="Leave the dare" title="Leave"
					>×</button></header>
			<p class="rule"><span></span> <a target="_blank" rel="noopener"></a></p>
			<p class="told" aria-live="polite"></p>
			<ul class="remains"></ul>
			<div class="moves" role="group" aria-label="Moves">${MOVES.map(m => html`
				<button type="button" class="button" data-move="${m.move}">${icon(m.icon)}${m.text}
				</button>`)}
				<button type="button" class="button heal">${icon("heal")}Reconnect</button></div>
			<footer><span class="referee"></span>
				<button type="button" class="button" data-act="giveUp">Give up</button>
				<button type="button" class="button" data-act="replay">Watch it again</button>
				<button type="button" class="button" data-act="again"></button>
				<button type="button" class="button" data-act="solution">Show their moves</button>
				<button type="button" class="button" data-act="next"></button>
				<button type="button" class="button" data-act="share">Send it to a friend</button>
			</footer></section>`);
		this.listen("click", "[data-move]", (/** @type {HTMLElement} */ b) =>
			this.#dare?.choose(b.dataset.move ?? ""));
		this.listen("click", ".heal", () => this.intent("healAll"));
		this.listen("click", ".close", () => this.#dare?.close());
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b) =>
			this.#do(b.dataset.act ?? ""));
		this.intent("clients"); // start the check of the clients' operation history
	}

	/** @param {string} act */
	#do(act) {
		const dare = this.#dare;
		if (!dare) return;
		if (act === "again") this.intent("dare", { level: dare.level.bug });
		else if (act === "next") this.intent("dare", { level: nextOf(dare.level).bug });
		else if (act === "share" || act === "replay" || act === "giveUp" || act === "solution") dare[act]();
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		const here = page.mode.name === "dare" && page.mode.owns(view.source.uri.split("#")[0]);
		const dare = here ? /** @type {Dare} */ (page.mode) : null;
		this.#dare = dare;
		const focused = this.contains(document.activeElement);
		this.hidden = !dare;
		if (!dare) return;
		dare.update(view);
		const { level, phase } = dare;
		setAttr(this, "data-phase", phase);
		setText(this.find("h2"), title(dare));
		const left = `${dare.left} of ${MAX_MOVES} moves left`;
		setText(this.find(".left"), phase === "play" ? left : "");
		this.find(".rule").hidden = !level.rule;
		setText(this.find(".rule span"), level.rule);
		setText(this.find(".rule a"), section(level.section));
		setAttr(this.find(".rule a"), "href", source(level.section));
		this.#showText(dare, view, page);
		this.find(".moves").hidden = phase !== "play";
		for (const b of this.querySelectorAll("[data-move]")) {
			setAttr(b, "aria-pressed", String(b.getAttribute("data-move") === dare.move));
		}
		this.#showButtons(dare);
		// If the focused button has disappeared, move the focus to another element in the card.
		if (focused && !this.hasVisibleFocus()) {
			const next = this.find(phase === "play" ? "[aria-pressed=true]" : ".filled") ?? this.find("h2");
			next.focus({ preventScroll: true });
		} else if (phase !== "wait" && document.activeElement === this.find("h2")) {
			this.find(".filled")?.focus({ preventScroll: true });
		}
	}

	// Updates the card's text. After a write is lost, it lists each server's entry at that log
	// index.
	/** @param {Dare} dare @param {View} view @param {Page} page */
	#showText(dare, view, page) {
		const lostWrite = dare.place && lost(view);
		const rows = dare.place && lostWrite ? entriesAt(view, dare.place) : [];
		const write = rows.find(r => r.kept)?.entry;
		setText(this.find(".told"), rows.length > 0 ? lossText(write, dare.place?.index) : statusText(dare, view));
		setText(this.find(".referee"), checkText(view, page.judged, rows));
		const items = pool(this.find(".remains"), rows.length, () => element(html`
			<li><b></b> <span class="entry"></span> <small></small></li>`));
		rows.forEach(({ name, entry, term, kept }, i) => {
			setAttr(items[i], "data-kept", kept || term ? String(kept) : null);
			setText(items[i].querySelector("b"), name);
			setAttr(items[i].querySelector(".entry"), "data-t", term ? termColour(term) : null);
			setText(items[i].querySelector(".entry"), entry || "nothing");

			let remark = "✗ has another entry";
			if (kept) remark = "still has it";
			else if (!term) remark = "does not have it";
			else if (entry === write) remark = "✗ has an older entry with the same value";
			setText(items[i].querySelector("small"), remark);
		});
	}

	/** @param {Dare} dare */
	#showButtons({ phase, level, challenge }) {
		const visible = challenge && phase === "held" ? ["solution", "again"] : BUTTONS[phase];
		for (const b of this.querySelectorAll("[data-act]")) {
			const act = /** @type {HTMLElement} */ (b).dataset.act ?? "";
			/** @type {HTMLElement} */ (b).hidden = !visible.includes(act);
			b.classList.toggle("filled", phase !== "play" && act === visible.at(-1));
		}
		setText(this.find("[data-act=again]"), phase === "shown" ? "Try it yourself" : "Try again");
		setText(this.find("[data-act=next]"), nextLabel(level));
	}
}

/** nextLabel returns the label of the button that opens the next level. @param {Dare["level"]} level */
function nextLabel(level) {
	if (!level.bug) return "Switch one rule off";
	return nextOf(level) === LEVELS[0] ? "Play with all rules" : "Another rule";
}

/** @param {Dare} dare */
function title({ phase, level, moves, challenge }) {
	if (phase === "won") return `You broke it in ${moveCount(moves)}`;
	if (phase === "shown" || (challenge && phase === "play")) {
		return `Somebody broke this cluster in ${moveCount(challenge?.moves ?? moves)}. Can you?`;
	}
	if (phase === "held") return level.bug ? "No write was lost this time" : "It kept every write";
	return "Make Raft lose a confirmed write";
}

/** @param {Dare} dare @param {View} view */
function statusText({ phase, level, first }, view) {
	if (phase === "held") return level.bug ? level.hint : survivalText(view, first);
	if (phase === "wait") return LAST_MOVE;
	return phase === "shown" ? "Watch what was done, then try it yourself." : INTRO;
}

/** @typedef {ReturnType<typeof entriesAt>} Rows */

/** replacers returns the servers that have another entry in place of the write. @param {Rows} rows */
const replacers = rows => rows.filter(r => !r.kept && r.term);

/**
 * lossText names the lost write, and gives the rule by which it is lost although some servers still have it.
 * @param {string} [write] @param {number} [index]
 */
const lossText = (write, index) => `${write ?? "A write"} was confirmed as entry ${index}. ${LOSS_RULE}`;

/**
 * @param {View} view
 * @param {any} judged the result of the client history check (features/why/clients.js)
 * @param {Rows} rows the servers' entries in the place of the lost write, if the card shows them
 */
function checkText(view, judged, rows) {
	if (lost(view)) {
		const names = replacers(rows).map(r => r.name).join(", ");
		return names ? `✗ A confirmed write is lost on ${names}.` : "✗ A confirmed write is lost.";
	}
	if (view.checks.broken.length > 0) {
		return "✗ A promise of Raft is broken, but no write is lost yet.";
	}
	const operations = judged?.uri === view.source.uri ? judged.operations : 0;
	return operations > 1 ? `✓ ${operations} requests answered, nothing lost` : "";
}

define("dare-card", DareCard);
