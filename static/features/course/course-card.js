// The card of the course and of lessons, with the caption of the current step and the navigation
// buttons. Its buttons raise the intent "courseStep" with their data-act and data-of.

import { captionNodes } from "../../panels/caption.js";
import { focusOnEntry } from "../../panels/main-button.js";
import { define, Panel } from "../../panels/panel.js";
import { element, fill, html, icon, pool, setAttr, setText, spoken } from "../../text/html.js";

/**
 * @typedef {object} Content what the card shows; all texts are in English
 * @property {string} id names the step
 * @property {string} phase the card keeps its content while "loading"
 * @property {string} place the chapter, or the position of a lesson in its group
 * @property {string} [count] shown after place
 * @property {string} [rule] says that a rule is off or on again, for screen readers
 * @property {string} title
 * @property {string} text the caption, with the markup of caption.js
 * @property {Record<string, number>} terms see captionNodes
 * @property {boolean} [literal] the caption is a visitor's, and has no markup
 * @property {{right?: boolean, text: string, question?: string}} [verdict] shown before the caption,
 * with its question if an earlier step asked that
 * @property {string} [question] shown after the caption
 * @property {{right: boolean, text: string, explanation?: string}} [feedback] on the answer to this
 * step's own question
 * @property {string[]} [answers]
 * @property {number} [chosen] the index of the user's answer
 * @property {number} [right] the index of the right answer, once it may be shown
 * @property {ReturnType<typeof html>} [notes] markup below the caption
 * @property {string} next the label of the main button; if it is empty, its place stays empty
 * @property {boolean} [quiet] the main button does not invite a press
 * @property {boolean} [canBack]
 * @property {boolean} [canReplay]
 * @property {string} [replayLabel]
 */

class CourseCard extends Panel {
	#shown = ""; // key of the current text, so that screen readers announce it only once
	#notes = "";
	#entered = false; // whether the first step has loaded
	#changedAt = 0; // when the card last changed to another step, as an event's timeStamp
	/** @type {() => Content | null | undefined} */ #content = () => null;

	build() {
		fill(this, html`<section aria-labelledby="course-title">
			<p class="chapter"><span class="place"></span><span class="count"></span><b class="rule-off unseen"></b></p>
			<div class="words" aria-live="polite" aria-atomic="true">
				<h2 id="course-title"></h2>
				<p class="asked"></p>
				<p class="caption"><b class="verdict"></b> <span></span></p>
				<p class="question"></p>
				<p class="feedback"><b class="verdict"></b> <span></span></p>
			</div>
			<div class="notes"></div>
			<div class="answers" role="group" aria-labelledby="course-title"></div>
			<div class="buttons">
				<button type="button" class="button next" data-act="next"></button>
				<button type="button" class="button" data-act="back">Back</button>
				<button type="button" class="button only-icon" data-act="replay">${icon("restart")}</button>
			</div></section>`);
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b, /** @type {Event} */ e) => {
			if (this.#showedCurrentStep(e)) this.intent("courseStep", { act: b.dataset.act, of: Number(b.dataset.of) });
		});
	}

	/**
	 * showedCurrentStep reports whether the card showed the current step at the time of a click. If it
	 * did not, the click was meant for another step.
	 * @param {Event} click
	 */
	#showedCurrentStep({ timeStamp }) {
		const { id, phase } = this.#content() ?? {};
		return id === this.dataset.step && phase !== "loading" && timeStamp >= this.#changedAt;
	}

	/** @param {any} _ @param {Page & {mode: {content?: Content}}} page */
	render(_, page) {
		this.#content = () => page.mode.content;
		const content = this.#content(), lesson = page.mode.name === "lesson";
		const takesFocus = this.hidden && (!lesson || focusIsLost());
		const focused = this.contains(document.activeElement) || takesFocus;
		this.hidden = !content;
		if (!content) return;
		setAttr(this, "data-phase", content.phase);
		// Keep showing the previous step while the next step loads.
		if (content.phase === "loading" && this.#shown) return;
		if (content.id !== this.dataset.step) this.#changedAt = new Event("change").timeStamp;
		setAttr(this, "data-step", content.id);
		setAttr(this, "data-lesson", lesson);
		setAttr(this.find(".notes"), "aria-live", lesson && "polite"); // the rule and the broken promise
		this.#showText(content);
		const asked = !this.find(".answers [data-right]");
		this.#showAnswers(content);
		this.#showButtons(content);
		const main = this.find("[data-task]") ?? this.find(content.next ? ".next" : ".answers button");
		if (page.mode.calm && !this.#entered) focusOnEntry(main);
		this.#entered ||= content.phase !== "loading";
		if (focused && asked && content.right !== undefined) main?.focus({ preventScroll: true });
		// If the focused button has disappeared, move the focus to another button in the card.
		if (focused && !this.hidden && !this.hasVisibleFocus()) {
			main?.focus({ preventScroll: true });
		}
	}

	/** @param {Content} content */
	#showText({ id, place, count = "", rule = "", title, text, terms, literal, verdict, feedback, question = "", notes = html`` }) {
		setText(this.find(".place"), place);
		setText(this.find(".count"), count);
		setText(this.find(".rule-off"), rule);
		if (String(notes) !== this.#notes) fill(this.find(".notes"), notes);
		this.#notes = String(notes);
		const shown = [id, title, text, verdict?.text, feedback?.text, Object.keys(terms), document.documentElement.lang].join();
		if (shown === this.#shown) return;
		this.#shown = shown;
		setText(this.find("h2"), title);
		setText(this.find(".asked"), verdict?.question ?? "");
		setText(this.find(".verdict"), verdict?.text ?? "");
		setAttr(this.find(".verdict"), "data-right", verdict?.right?.toString());
		this.find(".caption > span").replaceChildren(...captionNodes(spoken.text(text), terms, literal));
		setText(this.find(".question"), question);
		this.find(".feedback").hidden = !feedback;
		setText(this.find(".feedback b"), feedback?.text ?? "");
		setAttr(this.find(".feedback b"), "data-right", feedback?.right.toString());
		this.find(".feedback span").replaceChildren(...captionNodes(spoken.text(feedback?.explanation ?? ""), terms));
	}

	/** @param {Content} content */
	#showAnswers({ answers = [], chosen, right }) {
		const buttons = pool(this.find(".answers"), answers.length, (/** @type {number} */ i) => element(html`
			<button type="button" class="button" data-act="answer" data-of="${i}"></button>`));
		answers.forEach((answer, i) => {
			setText(buttons[i], answer);
			setAttr(buttons[i], "aria-pressed", chosen !== undefined && String(i === chosen));
			setAttr(buttons[i], "data-right", right !== undefined && (i === right || i === chosen) && String(i === right));
		});
		this.find(".answers").hidden = answers.length === 0;
	}

	// Each button keeps its place while it is not offered, so that a habitual click on the main
	// button never lands on Back or Replay.
	/** @param {Content} content */
	#showButtons({ next, phase, quiet = phase === "playing", canBack, canReplay, replayLabel = "Replay" }) {
		const main = this.find(".next"), replay = this.find("[data-act=replay]");
		setText(main, next);
		main.classList.toggle("filled", !quiet);
		setAttr(main, "data-absent", !next);
		setAttr(this.find("[data-act=back]"), "data-absent", !canBack);
		setAttr(replay, "data-absent", !canReplay);
		for (const name of ["aria-label", "title"]) setAttr(replay, name, replayLabel);
	}
}

// Reports whether the card should take the focus, for example because the control that opened a
// lesson was removed. It returns false until the visitor has interacted with the page.
function focusIsLost() {
	const active = document.activeElement ?? document.body;
	const lost = active === document.body || active.id === "stage" || active.getClientRects().length === 0;
	return lost && navigator.userActivation?.hasBeenActive !== false;
}

define("course-card", CourseCard);
