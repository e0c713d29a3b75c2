// The Sequence layout: a sequence diagram of the run, in a scrolling panel over the stage. The stage's
// program draws it (viz/internal/sequencepanel). This panel asks for pictures, scrolls and selects.

import { openLayer } from "../../commands/escape.js";
import { verdict } from "../../panels/events/check-list.js";
import { define, Panel } from "../../panels/panel.js";
import { empty } from "../../panels/view.js";
import { showInspect } from "../../page/inspecting.js";
import { chooseDetails, wantsDetails } from "../../page/layout.js";
import { board, page, stage, stageBox, tell } from "../../page/page.js";
import { element, fill, html, pool, setAttr, setText } from "../../text/html.js";
import { RowCursor } from "./row-cursor.js";
import { RowRange } from "./row-range.js";
import { eventsOf, Sheet } from "./sheet.js";

/** @typedef {import("./sheet.js").Picture} Picture */

// During playback, the pause after a picture is at least this long, and this many times its cost.
const MIN_PAUSE_MILLIS = 100;
const PAUSE_FACTOR = 8;
const MAX_PAUSE_MILLIS = 1000; // on a busy computer, "now" would otherwise be seconds behind the other panels

const MIN_OPENED_ROWS = 4; // of an opened fold that must be in view
const MAX_OPEN_FOLDS = 100; // their ordinals must fit into the string argument of stage.ask

const RANGE_KEYS = ["ArrowUp", "ArrowDown", "PageUp", "PageDown"]; // with Shift, they select rows

class SequenceView extends Panel {
	#view = empty;
	#sheet = /** @type {Sheet} */ (/** @type {unknown} */ (null)); // set by build
	#cursor = /** @type {RowCursor} */ (/** @type {unknown} */ (null));
	#range = /** @type {RowRange} */ (/** @type {unknown} */ (null));
	#isOpening = false; // the layout has been chosen, and the first rows are not shown yet
	#showsOpening = false; // the panel was opened while paused, and has not followed playback since
	#until = 0; // the ordinal at which the rows end while the visitor reads; 0 follows the playback position
	/** @type {number[]} the ends of the later pages, with the next one last */ #laterPages = [];
	/** @type {string[]} the ranges of the opened folds */ #unfolded = [];
	#notBefore = 0; // the earliest time for the next picture during playback
	#timer = 0;
	#acts = 0; // the number of the visitor's commands (page.acts) at the last render
	#judging = false; // the clients' history is being checked

	build() {
		this.hidden = true;
		fill(this, html`<div class="edges"><div class="scroller">
				<div class="heads" aria-hidden="true" translate="no"></div>
				<button type="button" class="earlier" hidden>Show earlier rows</button>
				<div class="sheet"><ol tabindex="0" role="listbox" aria-describedby="sequence-keys"
					aria-multiselectable="true" aria-label="Sequence diagram"></ol></div>
				<button type="button" class="later" hidden>Show later rows</button></div></div>
			<footer><div class="controls">
				<span class="now">now</span>
				<button type="button" class="to-now" hidden>Back to now</button>
				<button type="button" class="refold" hidden>Fold again</button>
				<button type="button" class="clients" hidden><i aria-hidden="true"></i> <span></span></button>
				<span class="ring" title="not observed, or outside the diagram"><i></i>
					<span class="long">not observed, or outside the diagram</span><span class="short">end not shown</span></span>
				<span class="index" title="The number on an entry is its log index."><i aria-hidden="true">1</i> <span>log index</span></span>
				<span class="scale">In order, not to scale</span>
				<label class="details"><input type="checkbox"> Details</label>
				<button type="button" class="close" hidden>Close</button></div>
				<ul class="notices" translate="no"></ul></footer>
			<p id="sequence-keys" hidden>Up and Down move between rows, Left and Right within a row. Enter inspects, and Shift Enter jumps there. Shift with Up or Down selects rows.</p>
			<p class="unseen" aria-live="polite"></p>`);
		this.#sheet = new Sheet(this.find(".scroller"));
		this.#cursor = new RowCursor(this.#sheet, item => this.#announce(item));
		this.#range = new RowRange(this.#sheet);
		this.#listenToRows();
		this.find(".details input").toggleAttribute("checked", wantsDetails());
		this.listen("change", ".details input", (/** @type {HTMLInputElement} */ box) => this.#setDetails(box.checked));
		this.listen("click", ".earlier", () => this.#showEarlier());
		this.listen("click", ".later", () => this.#showLater());
		this.listen("click", ".to-now", () => this.#backToNow());
		this.listen("click", ".refold", () => this.#setUnfolded([]));
		this.listen("click", ".clients", () => this.intent("showTab", { name: "Checks" }));
		this.listen("click", ".close", () => this.intent("toggleSequence"));
		this.listen("click", "[data-server]", (/** @type {SVGElement} */ head) =>
			this.intent(page.tool === "write" ? "write" : "menu", { node: Number(head.dataset.server), keyboard: false }));
		this.find(".scroller").addEventListener("scroll", () => this.#scrolled());
		new ResizeObserver(() => this.hidden || this.#draw()).observe(this.find(".scroller"));
		// Other panels return the focus to the stage, which is covered.
		stageBox.addEventListener("focus", () => this.hidden || this.#takeFocus());
	}

	#listenToRows() {
		this.listen("click", ".sheet", (/** @type {Element} */ _, /** @type {PointerEvent} */ e) => this.#clicked(e));
		this.listen("dblclick", ".item", (/** @type {SVGElement} */ item, /** @type {MouseEvent} */ e) => {
			if (!e.shiftKey) this.#jumpTo(item);
		});
		this.#sheet.list.addEventListener("keydown", e => {
			if (!e.ctrlKey && !e.metaKey && !e.altKey && this.#takesKey(e)) e.preventDefault();
		});
	}

	/** @param {PointerEvent} e */
	#clicked(e) {
		if (e.detail > 1 && !e.shiftKey) return;
		const item = /** @type {SVGElement | null} */ (/** @type {Element} */ (e.target).closest(".item, .fold"));
		const previous = this.#cursor.row, row = item ? Number(item.dataset.row) : this.#sheet.rowAt(e.clientY);
		this.#cursor.point(row);
		this.#sheet.list.focus({ preventScroll: true });
		if (e.shiftKey) return this.#selectRows(previous);
		if (item) return this.#activate(item, e.pointerType === "touch");
		this.#range.clear();
		if (this.#view.inspect) this.intent("dismissSelection");
	}

	/** takesKey handles a key, and reports whether it has. @param {KeyboardEvent} e */
	#takesKey({ key, shiftKey }) {
		const { item, row } = this.#cursor;
		if (key === "Enter" && item) {
			if (shiftKey) this.#jumpTo(item);
			else this.#activate(item);
			return true;
		}
		if (shiftKey && !RANGE_KEYS.includes(key)) return false;
		if (!this.#cursor.move(key)) return false;
		if (shiftKey) this.#selectRows(row);
		this.#scrolled(); // before the next picture, which would scroll to the end again
		return true;
	}

	/** selectRows extends the selected range to the cursor. @param {number} previousRow of the cursor, or -1 */
	#selectRows(previousRow) {
		if (this.#cursor.row < 0) return;
		if (this.#view.time.playing) this.intent("hold");
		this.#range.extendTo(this.#cursor.row, previousRow);
		openLayer(this.#range, () => this.#range.clear(), () => !this.hidden && this.hasSelectedRows);
	}

	/** @param {View} view */
	render(view) {
		const before = this.#view.time;
		this.#isOpening ||= view.sequence && !this.#view.sequence;
		this.#view = view;
		const needsStage = page.tool === "cut" || page.tool === "lasso" || document.querySelector("film-card:not([hidden])");
		this.#cover(view.sequence && !needsStage);
		if (this.hidden) return;
		if (this.#until === 0) this.#scrolled(); // the scroll event may come later
		// After a step or a seek, follow the playback position again. Ignore movement at the newest moment
		// of a run, where time still advances a little after a pause.
		const isPaused = !before.playing && !view.time.playing;
		const isSettling = before.live && view.time.live && !this.#showsOpening;
		if (isPaused && before.at !== view.time.at && !isSettling) this.#follow();
		// Follow it also when playback starts or the visitor issues a command, so that the effect is in view.
		if ((view.time.playing && !before.playing) || page.acts !== this.#acts) this.#follow();
		this.#acts = page.acts;
		const wait = view.time.playing || view.time.seeking ? this.#notBefore - performance.now() : 0;
		clearTimeout(this.#timer);
		if (wait > 0) this.#timer = setTimeout(() => board.refresh(), wait);
		else this.#draw();
		this.#renderVerdict(view);
	}

	/** cover shows or hides the panel. The stage is not painted while it is covered. @param {boolean} covers */
	#cover(covers) {
		if (covers !== this.hidden) return;
		const hadFocus = this.contains(document.activeElement) || document.activeElement === stageBox;
		this.hidden = !covers;
		stageBox.tabIndex = covers ? -1 : 0;
		setAttr(stageBox, "aria-hidden", covers && "true");
		setAttr(this.parentElement, "data-covered", covers);
		tell({ type: "cover", on: covers });
		clearTimeout(this.#timer);
		this.#notBefore = 0;
		if (hadFocus && covers) this.#takeFocus();
		else if (hadFocus) stageBox.focus({ preventScroll: true });
	}

	#takeFocus() {
		this.#cursor.point(-1); // Enter then acts on the selected server or message
		this.#sheet.list.focus({ preventScroll: true });
	}

	/** draw shows the newest picture. The rows stay in place, unless the panel follows the playback position. */
	#draw() {
		const start = performance.now();
		const [width, height] = this.#sheet.size(page.zoom);
		if (width === 0) return;
		const question = wantsDetails() ? "sequenceDetails" : "sequence";
		const options = `${this.#unfolded.join(" ")};${page.mode.setUpEnd}`;
		/** @type {Picture | null} */
		const changed = stage.ask(question, width, height, this.#until, options);
		const picture = changed ?? this.#sheet.picture, isOtherRun = picture.run !== this.#sheet.picture.run;
		if (isOtherRun) {
			this.#unfolded = [];
			this.#cursor.point(-1);
			this.#range.clear();
			this.#sheet.sideways.resume();
		}
		// If playback has moved before #until, the picture ends earlier than requested, so follow playback again.
		if (isOtherRun || (this.#until > 0 && picture.events[1] !== this.#until)) this.#follow();
		this.#renderControls(picture);
		if (changed) {
			this.#sheet.show(picture, page.zoom);
			this.#cursor.restore();
			this.#range.restore();
		}
		if (this.#until === 0) {
			this.#sheet.scrollToEnd();
			this.#sheet.sideways.follow(() => this.#sheet.newestItem());
		}
		if (this.#isOpening && !this.#view.time.seeking && picture.rows.length > 0) this.#finishOpening();
		const end = performance.now();
		if (changed) this.#notBefore = end + Math.min(MAX_PAUSE_MILLIS, Math.max(MIN_PAUSE_MILLIS, PAUSE_FACTOR * (end - start)));
	}

	/** @param {Picture} picture */
	#renderControls({ hasEarlier, notices }) {
		this.showOnly({ ".earlier": hasEarlier, ".later": this.#laterPages.length > 0, ".now": this.#until === 0,
			".to-now": this.#until > 0, ".refold": this.#unfolded.length > 0, ".notices": notices.length > 0,
			".close": page.mode.hasOwnActions || "bare" in document.documentElement.dataset });
		setAttr(this, "data-reading", this.#until > 0);
		const items = pool(this.find(".notices"), notices.length, () => element(html`<li></li>`));
		notices.forEach((text, i) => { if (items[i].textContent !== text) items[i].textContent = text; });
	}

	/** renderVerdict shows whether the clients' history is linearizable (features/why/clients.js). @param {View} view */
	#renderVerdict(view) {
		const { lab, looked, epoch } = view.source;
		if (!this.#judging && !lab && !looked && !epoch && view.nodes.length > 0) {
			this.#judging = true;
			this.intent("clients");
		}
		const { status, sign, said, text } = verdict(view, page), button = this.find(".clients");
		button.hidden = status === "notObservable";
		setAttr(button, "data-status", status);
		setAttr(button, "title", text);
		setText(button.firstElementChild, sign);
		setText(button.lastElementChild, `Linearizability: ${said}`);
	}

	// Scrolling -----------------------------------------------------------------------------------

	#follow() {
		this.#showsOpening = false;
		this.#until = 0;
		this.#laterPages = [];
		this.#sheet.scrollToEnd();
	}

	#finishOpening() {
		this.#isOpening = false;
		if (this.#view.time.playing) return;
		this.#showsOpening = true;
		this.#sheet.startAtLastEpisode();
		this.#scrolled();
	}

	/** scrolled stops the rows from growing while the visitor has scrolled up. */
	#scrolled() {
		if (this.hidden || this.#laterPages.length > 0) return;
		if (this.#until === 0 && !this.#sheet.hasMoved) return; // it has only moved sideways
		const until = this.#sheet.isAtEnd ? 0 : this.#sheet.picture.events[1];
		if (until === this.#until) return;
		this.#until = until;
		board.refresh();
	}

	#backToNow() {
		this.#sheet.sideways.resume();
		this.#follow();
		this.#draw();
		this.#takeFocus();
	}

	/** @param {number} until where the page ends; by default, at the start of the current one */
	#drawEarlierPage(until = this.#sheet.picture.events[0]) {
		this.#laterPages.push(this.#sheet.picture.events[1]);
		this.#until = until;
		this.#draw();
	}

	#showEarlier() {
		this.#drawEarlierPage();
		this.#sheet.scrollToEnd();
		this.#takeFocus();
	}

	#showLater() {
		const shownUntil = this.#until;
		this.#until = this.#laterPages.pop() ?? 0;
		this.#draw();
		// That page may now start later than it did. The rows in between must not be skipped.
		while (this.#until > 0 && this.#sheet.picture.events[0] > shownUntil) this.#drawEarlierPage();
		// The page repeats the previous one if that has the inspected item.
		const firstNew = this.#sheet.picture.rows.findIndex(row => row.ordinal >= shownUntil);
		if (this.#sheet.inspectedRow >= 0 && this.#sheet.inspectedRow < firstNew) this.#sheet.scrollToRow(firstNew);
		else this.#sheet.scrollToTop();
		this.#scrolled();
		this.#takeFocus();
	}

	/** @param {string[]} ranges */
	#setUnfolded(ranges) {
		this.#unfolded = ranges.slice(-MAX_OPEN_FOLDS);
		this.#until = this.#sheet.picture.events[1];
		this.#draw();
		this.#scrolled();
		this.#sheet.list.focus({ preventScroll: true });
	}

	/** setDetails switches between the summary and the details, and keeps the reader's place. @param {boolean} on */
	#setDetails(on) {
		const sheet = this.#sheet, place = sheet.place({ skipGaps: true }), { rows, events } = sheet.picture;
		const belowView = rows[sheet.visibleRows()[1] + 1]?.ordinal ?? events[1];
		if (sheet.showsSelection && !this.#view.time.playing) this.#until = events[1];
		// The summary and the details have different page breaks, so search for the place from the last page.
		this.#until = this.#laterPages[0] ?? this.#until;
		this.#laterPages = [];
		chooseDetails(on);
		this.#draw();
		if (this.#until === 0 || !place) return;
		const startsTooLate = () => this.#until > 0 && sheet.picture.hasEarlier && sheet.picture.events[0] > place.ordinal;
		if (startsTooLate()) this.#drawEarlierPage(on ? belowView : events[1]);
		while (startsTooLate()) this.#drawEarlierPage();
		sheet.returnTo(place);
		this.#scrolled();
	}

	// Items ---------------------------------------------------------------------------------------

	/** open unfolds a fold, and scrolls it to the top if the new rows are out of view. @param {string} range */
	#open(range) {
		this.#setUnfolded([...this.#unfolded, range]);
		const first = this.#sheet.picture.rows.findIndex(row => row.ordinal >= Number(range.split(" ")[0]));
		const [, firstHidden] = this.#sheet.visibleRows();
		if (first + MIN_OPENED_ROWS > firstHidden) this.#sheet.scrollToRow(first - 1);
	}

	/**
	 * activate opens a fold, or selects an arrow or a box.
	 * @param {SVGElement} item
	 * @param {boolean} [isTouch] a phone then scrolls to Inspect, which is below the diagram
	 */
	#activate(item, isTouch = false) {
		this.#range.clear();
		if (item.dataset.opens) return this.#open(item.dataset.opens);
		const [event] = eventsOf(item);
		if (event === undefined) return;
		if (this.#view.time.playing) this.intent("hold");
		if (event !== this.#view.events.chosen) this.intent("selectEvent", { event, keepTab: true });
		showInspect({ scroll: isTouch });
	}

	/** jumpTo moves the playback position to an item's event. @param {SVGElement} item */
	#jumpTo(item) {
		const [event] = eventsOf(item), time = event !== undefined && stage.ask("event", event)?.[3];
		if (typeof time !== "number") return;
		this.#follow();
		this.intent("hold");
		this.intent("seek", { time });
		this.intent("selectEvent", { event, keepTab: true }); // a seek clears the selection
	}

	/** announce tells a screen reader which of a row's items the keys have reached. @param {SVGElement} item */
	#announce(item) {
		const [event] = eventsOf(item);
		const [name = "", text = ""] = (event !== undefined && stage.ask("event", event)?.slice(5)) || [];
		setText(this.find("[aria-live]"), `${name} ${text}`.trim());
	}

	/** hasSelectedRows reports whether the visitor has selected a range of rows. */
	get hasSelectedRows() { return this.#range.rows() !== null; }

	/**
	 * exportRows returns the selected rows as a document or, if there are none, the rows that are in view.
	 * @param {"mermaid" | "svg"} format
	 * @returns {string | null} null if there are no rows, or too many for Mermaid
	 */
	exportRows(format) {
		const [from, to] = this.#range.rows() ?? this.#sheet.visibleRows();
		return stage.ask("sequenceRows", from, to, 0, format);
	}
}

define("sequence-view", SequenceView);
