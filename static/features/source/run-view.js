// The base of the source view and of the code editor: it follows the run on the stage, steps through
// the executed lines, and shows the server's variables. Its data comes from a Program (follower.js).
// The view dispatches "navigate" before it moves the stage.
//
// All text from the program is escaped, and is never translated.

import { Panel } from "../../panels/panel.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { effectsOf, limited, valuesMarkup, verbatim } from "./effects.js";
import { Follower } from "./follower.js";
import { lineText } from "./syntax.js";
import { variablesMarkup } from "./variables.js";

/** @typedef {import("./effects.js").NameOf} NameOf */
/**
 * Moment is the line that a view shows.
 * @typedef {object} Moment
 * @property {import("./follower.js").Execution} execution
 * @property {number} index the current line, in execution.lines
 * @property {number} [line] the current source line, if not the statement's first
 * @property {string} text that line's file
 * @property {number} wrong the index of a wrong decision, or -1
 * @property {number} [wrongLine] the source line to mark for it, if not the statement's first
 * @property {NameOf} nameOf
 */

const TOO_FAST = "Pause or slow down to follow the lines.";
const MAX_SPOKEN_EFFECTS = 4;

/** @type {[key: string, icon: string, label: string, find: "next" | "previous", effectOnly: boolean][]} */
const STEPS = [
	["Shift+ArrowUp", "toStart", "Previous line that changes or sends something (Shift ↑)", "previous", true],
	["ArrowUp", "back", "Previous line (↑)", "previous", false],
	["ArrowDown", "on", "Next line (↓)", "next", false],
	["Shift+ArrowDown", "toNow", "Next line that changes or sends something (Shift ↓)", "next", true],
];

/** The controls that choose a server and step through its lines. */
export const CONTROLS = html`<span class="pick"><select aria-label="Server" translate="no"></select></span>
	<div role="group" aria-label="Step through the lines">${STEPS.map(([key, sign, label], i) =>
		html`<button type="button" class="button only-icon" data-step="${i}" title="${label}"
			aria-label="${label}" aria-keyshortcuts="${key}">${icon(sign)}</button>`)}</div>`;

/** The variables, and the live region that announces the current line. */
export const FOOTER = html`<details><summary>Variables after this line</summary><dl></dl></details>
	<p class="unseen current" aria-live="polite" translate="no"></p>`;

/**
 * RunView is abstract. A subclass's markup has CONTROLS, FOOTER, a .note and a .listing.
 * @abstract
 */
export class RunView extends Panel {
	/** @type {Follower | null} null if there is no program */ follower = null;
	/** why there is no program */ unavailable = "";
	/** @type {Set<string>} */ #expanded = new Set();
	/** @type {unknown[]} what was last drawn */ #drawn = [];
	#announced = 0;
	#reveal = false;

	/** showMoment marks the lines of a moment, or removes the marks. @type {(moment: Moment | null) => void} */
	showMoment() {}

	/** revealCurrent scrolls to the current line. */
	revealCurrent() {}

	/** focusLines lets the arrow keys step through the lines. */
	focusLines() {}

	/** open is whether the view is shown. By default it always is. */
	get open() { return true; }

	set open(_) {}

	/** build is called by a subclass once its markup exists. */
	build() {
		/** @param {string} name @param {(value: string) => void} act */
		const onClick = (name, act) => this.addEventListener("click", e => {
			const target = /** @type {Element} */ (e.composedPath()[0]); // it may be in a shadow root
			const value = target.closest(`[${name}]`)?.getAttribute(name);
			if (value) act(value);
		});
		onClick("data-step", step => this.#step(STEPS[Number(step)]));
		onClick("data-position", position => this.goTo({ find: "exact", ...JSON.parse(position) }));
		onClick("data-variable", name => this.goTo({ find: "assignment", name }));
		onClick("data-expand", name => {
			this.#expanded.add(name);
			this.find("summary").focus();
			this.intent("refresh");
		});
		this.listen("change", "select", (/** @type {HTMLSelectElement} */ { selectedIndex }) => {
			this.follower?.followServer(selectedIndex + 1);
			this.intent("select", { node: selectedIndex + 1 });
		});
		document.addEventListener("keydown", e => this.#key(e), true);
	}

	/**
	 * attach shows the program whose run is on the stage, or the reason why there is none.
	 * @param {import("./follower.js").Program | null} program @param {string} [unavailable]
	 */
	attach(program, unavailable = "") {
		this.unavailable = unavailable;
		this.follower = program && new Follower(program);
		this.#announced = 0;
		this.intent("refresh");
	}

	/**
	 * follow shows a view of the stage. Without a follower, it shows the note instead.
	 * @param {View} view @param {Follower | null} follower @param {string} note
	 */
	follow(view, follower, note) {
		follower?.observe(view);
		setAttr(this, "data-stale", !follower?.execution || follower.tooFast);
		setAttr(this, "data-busy", Boolean(follower?.pending));
		if (follower) setText(this.find(".note"), follower.tooFast ? TOO_FAST : follower.note);
		else setText(this.find(".note"), note);
		setAttr(this.find(".note"), "aria-live", view.time.playing ? "off" : "polite");
		const select = this.find("select");
		[...pool(select, view.nodes.length, () => element(html`<option></option>`))]
			.forEach((option, i) => setAttr(option, "label", view.nodes[i].name));
		if (follower && !follower.pending) select.selectedIndex = follower.server - 1;
		const state = [follower?.execution, follower?.index, follower?.line, follower?.wrong, this.#expanded.size,
			document.documentElement.lang];
		/** @type {NameOf} */
		const nameOf = id => view.nodes[id - 1]?.name ?? "?";
		if (state.some((part, i) => part !== this.#drawn[i])) this.#draw(follower, nameOf);
		this.#drawn = state;
		if (follower && follower.moves !== this.#announced) this.#announce(follower, nameOf);
	}

	settle() {
		if (this.#reveal) this.revealCurrent();
		this.#reveal = false;
	}

	/** goTo goes to a line, starting from the current one. @param {import("./follower.js").Query} query */
	goTo(query) {
		this.dispatchEvent(new Event("navigate"));
		this.follower?.show({ ...this.follower.position, ...query }, { movesStage: true });
		this.focusLines(); // the clicked element is about to be replaced
	}

	/** @param {Follower | null} follower @param {NameOf} nameOf */
	#draw(follower, nameOf) {
		if (!follower?.execution) {
			this.showMoment(null);
			this.find("dl").replaceChildren();
			return;
		}
		const { execution, index, line, text, wrong, wrongLine, branch } = follower;
		const isWrong = branch === 0 && wrong?.server === execution.server && wrong.execution === execution.number;
		this.showMoment({ execution, index, line, text, wrong: isWrong ? wrong.index : -1, wrongLine, nameOf });
		fill(this.find("dl"), variablesMarkup(execution, index, this.#expanded));
		this.#reveal = true;
	}

	/**
	 * Tells screen readers the current line and its effects.
	 * @param {Follower} follower @param {NameOf} nameOf
	 */
	#announce({ execution, index, text, moves, note }, nameOf) {
		this.#announced = moves;
		this.#reveal = true;
		if (!execution || note) return;
		const { file = "", line = 0, values = [] } = execution.lines[index];
		const computed = valuesMarkup(values.map(value => value.text));
		const effects = limited(effectsOf(execution, index, nameOf), MAX_SPOKEN_EFFECTS);
		const place = `${nameOf(execution.server)}, ${file}:${line}: ${lineText(file, text, line)}`;
		this.find(".current").textContent = element(html`<p>${verbatim(place)}. ${computed}${effects}</p>`)?.textContent;
	}

	/** @param {typeof STEPS[number]} step */
	#step([, , , find, effectOnly]) {
		this.dispatchEvent(new Event("navigate"));
		this.follower?.step(find, effectOnly);
	}

	/** Handles the arrow keys, except where they scroll, edit or operate a control. @param {KeyboardEvent} e */
	#key(e) {
		const step = STEPS.find(([key]) => key === (e.shiftKey ? "Shift+" : "") + e.key);
		const at = /** @type {Element} */ (e.target);
		const ours = this.contains(at) ? !at.closest("select, details, .editable")
			: at.matches("body, #stage, .verdict-card button, lab-bar button, run-bar > *");
		if (!step || !ours || !this.follower || e.ctrlKey || e.metaKey || e.altKey) return;
		if (!this.find(".listing").offsetParent) return;
		e.preventDefault();
		if (at.closest(".effects, .context")) this.focusLines();
		this.#step(step);
	}
}
