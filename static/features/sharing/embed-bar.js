// In a frame of another page: the picture, what the scenario says of it, and time on one line.

import { markdownSafe } from "../../addresses/markdown.js";
import { savedPlace } from "../../addresses/history.js";
import { withScript } from "../../addresses/uri.js";
import { fill, html, icon, setAttr, setIcon, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { stepAt, strayed } from "../../panels/help/tour-progress.js";
import { time } from "../../text/format.js";

const FINE = 1000; // places of the slider

/** partOf reads what part of a run the address asks for, from start= to end= in seconds. */
export function partOf(search) {
	const query = new URLSearchParams(search);
	const micros = key => (query.get(key) > 0 ? Math.round(1e6 * query.get(key)) : 0);
	const from = micros("start");
	return { from, to: micros("end") > from ? micros("end") : 0 };
}

class EmbedBar extends Panel {
	// The address is read at once: opening a lesson removes at= from it.
	#asked = partOf(location.search);
	#placed = new URLSearchParams(location.search).has("at") || savedPlace() !== null;
	#part = this.#asked;
	#view = null;
	#shared = null; // asks for what leads to this very run
	#dragging = false;
	#claims; // of the script that is shown

	build() {
		// One of two that are compared: who compares has the time in hand.
		this.hidden = new URLSearchParams(location.search).get("embed") === "pair";
		fill(this, html`
			<div class="caption" hidden><p aria-live="polite"></p><output></output></div>
			<div class="byline"></div>
			<div class="row" role="group" aria-label="Time">
				<button type="button" class="button only-icon back">${icon("back")}</button>
				<button type="button" class="button only-icon filled play">${icon("play")}</button>
				<button type="button" class="button only-icon on">${icon("on")}</button>
				<input type="range" min="0" max="${FINE}" value="0" aria-label="Time">
				<span class="at"></span>
				<a target="_blank" rel="noopener">Open in Raftarium ↗</a>
			</div>`);
		this.listen("click", ".play", () => this.toggle());
		this.listen("click", ".back", () => this.intent("stepBack"));
		this.listen("click", ".on", () => this.intent("stepOn"));
		this.#slide(this.find("input"));
		const link = this.find("a");
		for (const kind of ["pointerenter", "pointerdown", "focus"]) {
			link.addEventListener(kind, () => this.#carry(link));
		}
	}

	/** attach sets the function that returns a link to what is shown. */
	attach(shared) { this.#shared = shared; }

	/** showOnlyTime is for an answer of Ask, whose page has the captions and the links. from is its first step. */
	showOnlyTime(from) {
		this.#asked = { from, to: 0 };
		this.#placed = true;
		this.dataset.onlyTime = "";
		this.showWithoutLink();
	}

	/** showWithoutLink is for a page that has links of its own. */
	showWithoutLink() { this.find("a").hidden = true; }

	/** begin goes to the start of the part, unless the run is on its way to a moment: that of at=,
	 * or a lesson's first step. Holding would stop it on the way. A plain cluster just runs. */
	begin(inLesson) {
		const { from, to } = this.#asked;
		if (this.#placed || from === 0 && (to === 0 || inLesson)) return;
		this.intent("hold");
		if (from > 0) this.intent("seek", { time: from });
	}

	render(view, page) {
		this.#view = view;
		const tour = page.mode.tour && !strayed(view, page.mode.tour) ? page.mode.tour : null;
		const steps = tour?.steps;
		this.#part = { from: this.#asked.from, to: this.#asked.to || (steps?.at(-1).at ?? 0) };
		this.#caption(tour, view.time.at);
		const { at, playing } = view.time;
		const ended = this.#ended();
		if (playing && this.#part.to > 0 && at > this.#part.to) this.intent("hold");
		const button = this.find(".play");
		setIcon(button, playing ? "pause" : ended ? "restart" : "play");
		setAttr(button, "aria-label", playing ? "Pause" : ended ? "Replay" : "Play");
		setAttr(button, "title", button.getAttribute("aria-label"));
		this.#label(steps);
		this.#time(view.time);
		if (!this.find("a").href) this.#plain();
	}

	#caption(tour, at) {
		this.find(".caption").hidden = !tour;
		if (tour?.claims !== this.#claims) fill(this.find(".byline"), html`${tour?.claims?.(false)}`);
		this.#claims = tour?.claims;
		if (!tour) return;
		const { steps } = tour, step = stepAt(steps, at);
		setText(this.find("p"), tour.own && at < steps[0].at ? "" : steps[step].text);
		setText(this.find("output"), `step ${step + 1} of ${steps.length}`);
	}

	#label(steps) {
		const [back, on] = steps ? ["Previous step", "Next step"]
			: ["Previous change", "Next change"];
		setAttr(this.find(".back"), "aria-label", back);
		setAttr(this.find(".back"), "title", back);
		setAttr(this.find(".on"), "aria-label", on);
		setAttr(this.find(".on"), "title", on);
		const { from } = this.#part, { at } = this.#view.time;
		setAttr(this.find(".back"), "disabled", at <= from);
		setAttr(this.find(".on"), "disabled", this.#ended());
	}

	#ended() { return this.#part.to > 0 && this.#view.time.at >= this.#part.to; }

	// The slider is the part that is shown; without one all that there is so far.
	#ends() {
		const { from, to } = this.#part;
		return { from, length: Math.max(1, (to || this.#view.time.edge) - from) };
	}

	#time({ at }) {
		const { from, length } = this.#ends();
		const input = this.find("input");
		const part = Math.min(1, Math.max(0, (at - from) / length));
		if (!this.#dragging) input.value = String(Math.round(FINE * part));
		input.style.setProperty("--part", part);
		setAttr(input, "aria-valuetext", time(at, 2));
		setText(this.find(".at"), time(at, 2));
	}

	#slide(input) {
		input.addEventListener("input", () => {
			this.#dragging = true;
			const { from, length } = this.#ends();
			this.intent("hold");
			this.intent("seek", { time: Math.round(from + length * input.value / FINE) });
		});
		input.addEventListener("change", () => { this.#dragging = false; });
	}

	/** toggle plays up to the end of the part, holds, or begins it again. */
	toggle() {
		if (!this.#view) return;
		if (this.#view.time.playing) return this.intent("hold");
		const { from, to } = this.#part;
		if (this.#ended()) this.intent("seek", { time: from });
		if (to > 0) this.intent("playTo", { time: to });
		else this.intent("play");
	}

	// The same page without the frame's manners: right at once, and the very run a moment later.
	#plain() {
		const query = new URLSearchParams(location.search);
		for (const key of ["embed", "theme", "start", "end"]) query.delete(key);
		setAttr(this.find("a"), "href", markdownSafe(withScript("?" + query)));
	}

	async #carry(link) {
		const { query } = await this.#shared();
		if (query) setAttr(link, "href", markdownSafe(withScript(query)));
	}
}

define("embed-bar", EmbedBar);
