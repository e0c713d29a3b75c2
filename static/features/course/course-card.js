// The course's card, with the caption of the current step and the navigation buttons.

import { define, Panel } from "../../panels/panel.js";
import { element, fill, html, icon, pool, setAttr, setText, spoken } from "../../text/html.js";
import { captionNodes } from "./caption.js";
import { optionalLessons } from "./lesson-links.js";
import { END } from "./steps.js";

/** @typedef {import("./course.js").Course} Course */

const DETOUR = { title: "Your own experiment",
	text: "That is not what the step asked for, but this is a real simulation, so it goes on from there. "
		+ "Keep trying things, and come back when you like.", terms: {} };

class CourseCard extends Panel {
	#shown = ""; // key of the current text, so that screen readers announce it only once

	build() {
		fill(this, html`<section aria-labelledby="course-title">
			<p class="chapter"><span></span><b class="rule-off"></b></p>
			<div class="words" aria-live="polite" aria-atomic="true">
				<h2 id="course-title"></h2>
				<p class="caption"><b class="verdict"></b> <span></span></p>
			</div>
			<ul class="optional"></ul>
			<div class="answers" role="group" aria-labelledby="course-title"></div>
			<div class="buttons">
				<button type="button" class="button next" data-act="next"></button>
				<button type="button" class="button" data-act="back">Back</button>
				<button type="button" class="button only-icon" data-act="replay" aria-label="Replay"
					title="Replay">${icon("restart")}</button>
			</div></section>`);
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b) =>
			this.intent("courseStep", { act: b.dataset.act, of: Number(b.dataset.of) }));
	}

	/** @param {any} _ @param {any} page */
	render(_, page) {
		/** @type {Course} */
		const course = page.calm;
		const { phase, step } = course;
		const focused = this.contains(document.activeElement) || this.hidden;
		this.hidden = phase === "exam";
		setAttr(this, "data-phase", phase);
		// Keep showing the previous step while the next step loads.
		if (phase === "loading" && this.#shown) return;
		setAttr(this, "data-step", step.id);
		this.#showText(course);
		this.#showButtons(course);
		// If the focused button has disappeared, move the focus to another button in the card.
		if (focused && !this.hidden && !(this.contains(document.activeElement) && document.activeElement?.checkVisibility())) {
			this.find(".answers:not([hidden]) button, .next:not([hidden])").focus({ preventScroll: true });
		}
	}

	/** @param {Course} course */
	#showText({ data, step, phase, answers }) {
		const { title, text, terms } = phase === "detour" ? DETOUR : step;
		const question = phase === "detour" ? undefined : data.steps.find(s => s.id === step.verdict);
		const answer = answers.get(question?.id ?? "");
		const verdict = answer === undefined ? "" : answer === question?.right ? "Right." : "Not quite.";
		const shown = [step.id, title, verdict, document.documentElement.lang].join();
		if (shown === this.#shown) return;
		this.#shown = shown;
		setText(this.find(".chapter span"), `Chapter ${step.chapter + 1} of ${data.chapters.length}`);
		setText(this.find(".rule-off"), data.runs[step.run].ruleOff ?? "");
		setText(this.find("h2"), title);
		setText(this.find(".verdict"), verdict);
		setAttr(this.find(".verdict"), "data-right", verdict === "Right.");
		this.find(".caption > span").replaceChildren(...captionNodes(spoken.text(text), terms));
		fill(this.find(".optional"), html`${step.id === END && phase !== "detour" && optionalLessons()}`);
	}

	/** @param {Course} course */
	#showButtons({ step, phase, index, canReplay }) {
		const waiting = phase === "paused" || phase === "loading";
		const answers = waiting && step.answers || [];
		const buttons = pool(this.find(".answers"), answers.length, (/** @type {number} */ i) => element(html`
			<button type="button" class="button" data-act="answer" data-of="${i}"></button>`));
		answers.forEach((answer, i) => setText(buttons[i], answer));
		this.find(".answers").hidden = answers.length === 0;
		const next = this.find(".next");
		next.hidden = answers.length > 0;
		next.classList.toggle("filled", phase !== "playing");
		setText(next, phase === "detour" ? "Back to the course" : phase === "playing" ? "Skip"
			: step.button ?? (step.seconds > 0 ? "Watch" : "Next"));
		this.find("[data-act=back]").hidden = phase === "detour" || index === 0 && waiting;
		this.find("[data-act=replay]").hidden = !waiting || !canReplay;
	}
}

define("course-card", CourseCard);
