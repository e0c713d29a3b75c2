// What the dare says and offers: the moves, the referee, and at the end what was lost or what saved
// it.

import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { section, source, termColour } from "../../text/format.js";
import { define, Panel } from "../../panels/panel.js";
import { lost, moveCount, MOVES, placeIn, remains, saviour } from "./game.js";
import { LEVELS, MOST, nextOf } from "./levels.js";

/** @typedef {import("./dare.js").Dare} Dare */

const INTRO = "Choose a move, then tap a server. Elect forces a timeout. Repeating a move restarts or reconnects that server.";
const LAST = "That was your last move. Watch what happens now.";

/** What each end offers; the last one is what to do next. @type {Record<string, string[]>} */
const OFFERS = { play: ["giveUp"], wait: [], held: ["again", "next"],
	won: ["replay", "next", "share"], shown: ["replay", "again"] };

/** The same as the course's final exam. @type {Record<string, string[]>} */
const EXAM_OFFERS = { play: ["giveUp"], wait: [], held: ["again", "finish", "next"],
	won: ["replay", "share", "finish"] };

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
				<button type="button" class="button" data-act="finish">Finish the course</button>
			</footer></section>`);
		this.listen("click", "[data-move]", (/** @type {HTMLElement} */ b) =>
			this.#dare?.choose(b.dataset.move ?? ""));
		this.listen("click", ".heal", () => this.intent("healAll"));
		this.listen("click", ".close", () => this.#dare?.leave());
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b) =>
			this.#do(b.dataset.act ?? ""));
		new ResizeObserver(() => this.intent("covered")).observe(this);
		this.intent("clients"); // somebody judges what they are told
	}

	/** @param {string} act */
	#do(act) {
		const dare = this.#dare;
		if (!dare) return;
		if (act === "again") this.intent("dare", { level: dare.level.bug });
		else if (act === "next") this.intent("dare", { level: nextOf(dare.level).bug });
		else if (act === "finish") this.intent("courseStep", { act: "next" });
		else if (act === "share" || act === "replay" || act === "giveUp" || act === "solution") dare[act]();
	}

	/** @param {any} view @param {any} page */
	render(view, page) {
		const here = page.dare?.uri === view.source.uri.split("#")[0];
		const dare = this.#dare = here ? page.dare : null;
		const focused = this.contains(document.activeElement) || this.hidden && page.calm;
		this.hidden = !dare;
		if (!dare) return;
		dare.look(view);
		const { level, phase } = dare;
		setAttr(this, "data-phase", phase);
		setText(this.find("h2"), title(dare));
		const left = `${dare.left} of ${MOST} moves left`;
		setText(this.find(".left"), phase === "play" ? left : "");
		this.find(".rule").hidden = !level.rule;
		setText(this.find(".rule span"), level.rule);
		setText(this.find(".rule a"), section(level.section));
		setAttr(this.find(".rule a"), "href", source(level.section));
		this.#tell(dare, view, page);
		this.find(".moves").hidden = phase !== "play";
		for (const b of this.querySelectorAll("[data-move]")) {
			setAttr(b, "aria-pressed", String(b.getAttribute("data-move") === dare.move));
		}
		this.#offer(dare, page.calm ? EXAM_OFFERS : OFFERS);
		// The focus must not fall to the body when the button that had it disappears.
		if (focused && !(this.contains(document.activeElement) && document.activeElement?.checkVisibility())) {
			const next = this.find(phase === "play" ? "[aria-pressed=true]" : ".filled") ?? this.find("h2");
			next.focus({ preventScroll: true });
		} else if (phase !== "wait" && document.activeElement === this.find("h2")) {
			this.find(".filled")?.focus({ preventScroll: true });
		}
	}

	// Once a write is lost, each server shows what it has in its place.
	/** @param {Dare} dare @param {any} view @param {any} page */
	#tell(dare, view, page) {
		const gone = dare.place && lost(view);
		const rows = dare.place && gone ? remains(view, dare.place) : [];
		const write = rows.find(r => r.kept)?.entry;
		setText(this.find(".told"), rows.length > 0 ? loss(rows, write, dare.place?.index) : told(dare, view));
		setText(this.find(".referee"), referee(view, page.judged, dare.place?.index));
		const items = pool(this.find(".remains"), rows.length, () => element(html`
			<li><b></b> <span class="entry"></span> <small></small></li>`));
		rows.forEach(({ name, entry, term, kept }, i) => {
			setAttr(items[i], "data-kept", String(kept));
			setText(items[i].querySelector("b"), name);
			setAttr(items[i].querySelector(".entry"), "data-t", term ? termColour(term) : null);
			setText(items[i].querySelector(".entry"), entry || "nothing");
			setText(items[i].querySelector("small"), kept ? "✓ has it"
				: entry === write ? "✗ has an older entry with the same value" : "✗ lost it");
		});
	}

	/** @param {Dare} dare @param {Record<string, string[]>} offers */
	#offer({ phase, level, challenge }, offers) {
		const offered = challenge && phase === "held" ? ["solution", "again"] : offers[phase];
		for (const b of this.querySelectorAll("[data-act]")) {
			const act = /** @type {HTMLElement} */ (b).dataset.act ?? "";
			/** @type {HTMLElement} */ (b).hidden = !offered.includes(act);
			b.classList.toggle("filled", phase !== "play" && act === offered.at(-1));
		}
		setText(this.find("[data-act=again]"), phase === "shown" ? "Try it yourself" : "Try again");
		setText(this.find("[data-act=next]"), !level.bug ? "Switch one rule off"
			: nextOf(level) === LEVELS[0] ? "Play with all rules" : "Another rule");
	}
}

/** @param {Dare} dare */
function title({ phase, level, moves, challenge }) {
	if (phase === "won") return `You broke it in ${moveCount(moves)}`;
	if (phase === "shown" || challenge && phase === "play") {
		return `Somebody broke this cluster in ${moveCount(challenge?.moves ?? moves)}. Can you?`;
	}
	if (phase === "held") return level.bug ? "No write was lost this time" : "It kept every write";
	return "Make Raft lose a confirmed write";
}

/** @param {Dare} dare @param {any} view */
function told({ phase, level, first }, view) {
	if (phase === "held") return level.bug ? level.hint : saviour(view, first);
	if (phase === "wait") return LAST;
	return phase === "shown" ? "Watch what was done, then try it yourself." : INTRO;
}

/** loss says which write is lost. Where no value differs, it says why the servers look alike.
 * @param {ReturnType<typeof remains>} rows @param {string} [write] @param {number} [index] */
function loss(rows, write, index) {
	const told = `${write ?? "A write"} was confirmed as entry ${index}. `;
	const others = rows.filter(r => !r.kept && r.term);
	if (!write || others.length === 0 || others.some(r => r.entry !== write)) {
		return told + "This is what the servers have in its place now:";
	}
	return `${told}${names(others)} lost that write. Another one is in its place, and `
		+ "happens to have the same value:";
}

/** @param {{name: string}[]} servers */
const names = servers => servers.map(s => s.name).join(", ");

/**
 * @param {any} view
 * @param {any} judged what features/why/clients.js says of the clients
 * @param {number} [shown] the index of the lost write that the card shows
 */
function referee(view, judged, shown) {
	const violation = lost(view);
	if (violation) {
		// The check reports the first loss that it finds; the card shows the one that is easiest to see.
		const { index } = placeIn(violation.text);
		return !shown || !index || index === shown ? "✗ A confirmed write is lost."
			: `✗ Confirmed writes are lost, among them entries ${Math.min(index, shown)} and ${Math.max(index, shown)}.`;
	}
	if (view.checks.broken.length > 0) {
		return "✗ A promise of Raft is broken, but no write is lost yet.";
	}
	const operations = judged?.uri === view.source.uri ? judged.operations : 0;
	return operations > 1 ? `✓ ${operations} requests answered, nothing lost` : "";
}

define("dare-card", DareCard);
