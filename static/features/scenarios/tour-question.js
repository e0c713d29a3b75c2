// What a scenario asks before it shows it: who has said what will come sees better what comes.

import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { ended, stepAt, strayed } from "../../panels/help/tour-progress.js";

class TourQuestion extends Panel {
	#given = null; // the answer that was chosen: {tour, step, answer}
	#told = false; // whether it was right stands there
	#asked = null; // the question that is shown
	#follows = false; // the presenter of a class plays it
	#here = { tour: null, step: 0, playing: false };

	build() {
		fill(this, html`<div class="verdict" role="status"></div>
			<div class="asked" role="group" aria-labelledby="asked-text">
				<div id="asked-text" aria-live="polite"></div><div class="answers"></div></div>`);
		this.listen("click", ".answers button", b => this.#answer(Number(b.dataset.answer)));
	}

	render(view, page) {
		const { tour } = page;
		this.#follows = page.follows;
		const on = tour && !strayed(view, tour);
		const step = on ? stepAt(tour.steps, view.time.at) : 0;
		const seen = on && ended(tour, view.time.at);
		this.#here = { tour, step, playing: view.time.playing };
		const about = seen ? tour.played : step; // the answer stands above the caption that follows
		if (this.#given?.tour !== tour || this.#given.step !== about) this.#given = null;
		const question = on ? tour.steps[step].question : null;
		const told = seen && this.#given;
		if (told) this.#told = true;
		else if (this.#told) this.#told = this.#given = null; // who goes back is asked again
		this.#judge(told ? tour.steps[about].question : null);
		this.#ask(question);
		this.hidden = !told && !this.#asked;
	}

	#judge(question) {
		const verdict = this.find(".verdict");
		verdict.hidden = !question;
		if (!question) return setText(verdict, "");
		const { answers, right, why } = question;
		const hit = this.#given.answer === right;
		setAttr(verdict, "data-right", hit);
		setText(verdict, `${hit ? "✓ You were right." : `✗ Not quite: the answer is “${answers[right]}”.`} ${why}`);
	}

	#ask(question) {
		const asked = this.find(".asked");
		if (question !== this.#asked) {
			this.#asked = question;
			const focused = asked.contains(document.activeElement);
			asked.hidden = !question;
			setText(this.find("#asked-text"), question?.text ?? "");
			fill(this.find(".answers"), html`${question?.answers.map((text, i) => html`<button
				type="button" class="button" data-answer="${i}">${text}</button>`)}`);
			if (focused) this.closest("tour-card").find(".next").focus({ preventScroll: true });
		}
		for (const [i, button] of [...this.find(".answers").children].entries()) {
			setAttr(button, "aria-pressed", String(this.#given?.answer === i));
		}
	}

	#answer(answer) {
		const { tour, step, playing } = this.#here;
		if (this.#given?.step === step && playing) return; // the answer is on its way
		this.#given = { tour, step, answer };
		if (this.#follows) return this.intent("refresh"); // to show what was chosen
		if (!playing) this.closest("tour-card").next();
	}
}

define("tour-question", TourQuestion);
