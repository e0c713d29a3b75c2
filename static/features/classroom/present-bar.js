// Before a class: the picture, large; below it what the scenario says, how far it is, and why.

import { fill, html, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { section } from "../../text/format.js";
import { ASTRAY, stepAt, strayed, whyIsSilent } from "../../panels/help/tour-progress.js";
import { why } from "../../panels/events/why-line.js";

const LETTERS = "ABCDEF";

/** asked is what a step asks, as long as nothing of it was shown: the class raises hands for A, B or C. */
const asked = ({ at, question }, time) => (question && !time.playing && time.at <= at ? question : null);

/** answered is the answer to what the step before has asked, until this one is played. */
const answered = (steps, step, time) => {
	const { question } = steps[step - 1] ?? {};
	return question && time.at <= steps[step].at
		? `The answer is “${question.answers[question.right]}”. ${question.why}` : "";
};

class PresentBar extends Panel {
	#question = null; // that is asked now
	#claims; // of the script that is shown

	build() {
		fill(this, html`<div class="words"><p class="caption" aria-live="polite"></p>
				<p class="answers" hidden></p>
				<p class="why"><b></b><span></span> <i></i></p><p class="legend"></p>
				<p class="next-question" aria-live="polite"></p><div class="byline"></div></div>
			<div class="place"><output></output><meter min="0"></meter>
				<small>Space: next step · Esc: leave</small>
				<button type="button" class="button next" hidden></button>
				<button type="button" class="button leave">Leave</button></div>`);
		this.listen("click", ".leave", () => this.intent("present"));
		this.listen("click", ".next", () => this.intent("stepOn"));
		this.hidden = true;
	}

	/** mark shows which answer the class has chosen, by its place. */
	mark(of) {
		for (const [i, answer] of [...this.find(".answers").children].entries()) {
			setAttr(answer, "data-chosen", i === of);
		}
	}

	#offer(question) {
		if (question === this.#question) return;
		this.#question = question;
		this.find(".answers").hidden = !question;
		fill(this.find(".answers"), html`${question?.answers.map((answer, i) =>
			html`<span>${LETTERS[i]}: ${answer}</span> `)}`);
	}

	render(view, { mode }) {
		if (this.hidden) return;
		const { tour, slide } = mode;
		if (tour?.claims !== this.#claims) fill(this.find(".byline"), html`${tour?.claims?.(false)}`);
		this.#claims = tour?.claims;
		this.showOnly({ ".caption": tour || slide, ".legend": slide?.legend.length, ".next-question": slide?.question,
			".next": slide?.hasButton && slide.next });
		setAttr(this, "data-slide", Boolean(slide));
		if (slide) this.#showSlide(slide);
		else this.#showRun(view, tour);
	}

	/** @param {import("../../page/mode.js").Slide} slide */
	#showSlide({ headings, text, legend, question = "", step = 0, steps, next }) {
		this.#showLines(".caption", headings);
		this.#showLines(".legend", legend);
		setText(this.find(".next-question"), question);
		this.#offer(null);
		this.#showPlace(step, steps);
		this.#showReason({ title: "", text, section: "" });
		setText(this.find(".next"), next ?? "");
		setText(this.find("small"), next ? "Space: next step · Esc: leave" : "This is the end · Esc: leave");
	}

	#showRun(view, tour) {
		const steps = tour?.steps;
		const step = steps ? stepAt(tour.steps, view.time.at) : 0;
		const astray = steps && strayed(view, tour);
		// A question is what is read from the last row, and the caption then stands below it.
		const question = steps && !astray ? asked(steps[step], view.time) : null;
		this.#showLines(".caption", [astray ? ASTRAY : question?.text ?? steps?.[step].text ?? ""]);
		this.#offer(question);
		this.#showPlace(step, steps?.length);
		const told = steps && !astray ? answered(steps, step, view.time) : "";
		const reason = question || told || whyIsSilent(view, tour)
			? { title: "", text: `${told} ${question ? steps[step].text : ""}`.trim(), section: "" } : why(view);
		const last = steps && step === steps.length - 1 && !astray;
		setText(this.find("small"), last ? "This is the end · R: replay · Esc: leave"
			: steps ? "Space: next step · R: replay · Esc: leave" : "Space: next step · Esc: leave");
		this.#showReason(reason);
	}

	#showLines(selector, lines) {
		const spans = pool(this.find(selector), lines.length, () => document.createElement("span"));
		lines.forEach((line, i) => setText(spans[i], line));
	}

	#showPlace(step, steps) {
		setText(this.find("output"), steps ? `step ${step + 1} of ${steps}` : "");
		const meter = this.find("meter");
		meter.hidden = !steps;
		setAttr(meter, "max", steps ?? 1);
		setAttr(meter, "value", step + 1);
	}

	#showReason(reason) {
		const mark = reason.title.endsWith("?") ? " " : ": ";
		setText(this.find(".why b"), reason.title);
		setText(this.find(".why span"), (reason.title && reason.text ? mark : "") + reason.text);
		setText(this.find(".why i"), section(reason.section));
	}
}

define("present-bar", PresentBar);
