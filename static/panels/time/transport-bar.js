// Time's buttons and its speed, always at the same place.

import { fill, html, icon, setAttr, setIcon, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { nearestSpeed, speed, SPEEDS, UNTIL } from "../../text/format.js";
import { otherPace } from "../../commands/actions.js";

const BUTTONS = [
	{ act: "toStart", icon: "toStart", text: "To the start", key: "Home" },
	{ act: "back", icon: "back", text: "One step back", key: "←" },
	{ act: "toggle", icon: "play", text: "Play", key: "Space", filled: true },
	{ act: "on", icon: "on", text: "One step forward", key: "→" },
	{ act: "now", icon: "toNow", text: "Jump to now", key: "End" },
];

// Both lists offer it: a phone shows the speeds alone.
const RUN = html`<optgroup label="Run until">${Object.entries(UNTIL).map(([what, text]) => html`
	<option value="${what}">${text}</option>`)}
	<option data-of="leader" hidden></option><option data-of="commit" hidden></option></optgroup>`;

const STEPS = ["event", "message", "change"];
const BY = STEPS.map(by => html`<option value="${by}">${by}</option>`);

const AUTO = "Fast while only heartbeats are sent, slow when something happens";

class TransportBar extends Panel {
	#time = { start: 0 };
	#dragging = false;
	#by = "event"; // what a step is

	build() {
		fill(this, html`
			<div class="buttons" role="group" aria-label="Time">${BUTTONS.map(b => html`
				<button type="button" class="button only-icon ${b.filled ? "filled" : ""}"
					data-act="${b.act}" aria-label="${b.text}" title="${b.text} (${b.key})">
					${icon(b.icon)}</button>`)}</div>
			<div class="pace">
				<button type="button" class="button auto" aria-pressed="false" title="${AUTO} (A)"
					>auto</button>
				<input type="range" min="0" max="${SPEEDS.length - 1}" aria-label="Speed">
				<label class="pick few"><span class="unseen">Speed</span>
					<select><option value="auto">auto</option>
						${SPEEDS.map((s, i) => html`<option value="${i}">${speed(s)}</option>`)}
						<optgroup label="Step by">${BY}</optgroup>${RUN}</select></label>
				<output></output>
				<label class="pick unit"><span class="unseen">Step by</span>
					<select class="by" title="Step size, and where to stop">
						${BY}${RUN}</select></label>
			</div>`);
		this.listen("click", "[data-act]", b => this.#press(b.dataset.act));
		const slider = this.find("input");
		slider.addEventListener("input", () => this.#speed(SPEEDS[slider.value]));
		slider.addEventListener("pointerdown", () => { this.#dragging = true; });
		slider.addEventListener("pointerup", () => { this.#dragging = false; });
		slider.addEventListener("change", () => { this.#dragging = false; });
		this.listen("change", ".few select", s => (s.value === "auto"
			? this.intent("speed", { auto: true })
			: this.#steps(s) || this.#runs(s) || this.#speed(SPEEDS[s.value])));
		this.listen("change", ".by", s => this.#runs(s) || (this.#by = s.value));
		this.listen("click", ".auto", () => {
			const { type, ...detail } = otherPace(this.#time);
			this.intent(type, detail);
		});
	}

	render(view) {
		const { playing, speed: factor, live } = view.time;
		const auto = view.time.auto || view.nodes.length === 0; // as it will be, so that nothing moves then
		this.#time = view.time;
		const toggle = this.find("[data-act=toggle]");
		setIcon(toggle, playing ? "pause" : "play");
		setAttr(toggle, "aria-label", playing ? "Pause" : "Play");
		setAttr(toggle, "title", (playing ? "Pause" : "Play") + " (Space)");
		setAttr(this.find("[data-act=now]"), "data-there", live);
		this.#choice(auto, view.source.kind === "live");
		if (!this.#dragging) this.#show(factor, auto);
		this.#aims(view);
	}

	// It can run to what somebody has in mind: that the selected server leads, that the newest entry
	// is committed.
	#aims({ nodes }) {
		const node = nodes.find(n => n.selected);
		const last = Math.max(0, ...nodes.map(n => n.lastIndex));
		const open = last > Math.max(0, ...nodes.map(n => n.commitIndex));
		const aims = { leader: node && [node.id, `${node.name} leads`],
			commit: open && [last, `entry ${last} is committed`] };
		for (const option of this.querySelectorAll("[data-of]")) {
			const { of } = option.dataset, [value, text] = aims[of] || [0, ""];
			option.hidden = !value;
			setAttr(option, "value", `${of}:${value}`);
			setText(option, text);
		}
	}

	// A live cluster goes at its own pace: there the automatic one is not offered.
	#choice(auto, live) {
		setAttr(this, "data-auto", auto);
		const button = this.find(".auto");
		setAttr(button, "aria-pressed", String(auto));
		setAttr(button, "disabled", live);
		setAttr(this.find(".few option"), "disabled", live);
	}

	#show(factor, auto) {
		const slider = this.find("input");
		const place = String(nearestSpeed(factor > 0 ? factor : 1));
		if (slider.value !== place) slider.value = place;
		slider.style.setProperty("--part", Number(place) / (SPEEDS.length - 1));
		setAttr(slider, "aria-valuetext", (auto ? "automatic, " : "") + speed(factor));
		setText(this.find("output"), speed(factor));
		const few = this.find(".few select");
		const chosen = auto ? "auto" : place;
		if (few.value !== chosen) few.value = chosen;
	}

	/** runs goes where a list says, which then shows again what it did; false if it says another
	 * thing. */
	#runs(list) {
		const [what, of = 0] = list.value.split(":");
		if (!UNTIL[what]) return false;
		list.value = list.className === "by" ? this.#by : "auto";
		this.#show(this.#time.speed, this.#time.auto);
		this.intent("runUntil", { what, [what === "leader" ? "node" : "value"]: Number(of) });
		return true;
	}

	/** steps takes what a phone's only list says a step is; false if it says another thing. */
	#steps(list) {
		const by = list.value;
		if (!STEPS.includes(by)) return false;
		this.#by = this.find(".by").value = by;
		this.#show(this.#time.speed, this.#time.auto);
		this.intent("say", { text: `Each step is now one ${by}.` });
		return true;
	}

	#speed(factor) {
		this.#show(factor, false);
		this.intent("speed", { factor });
	}

	#press(act) {
		const by = this.#by;
		if (act === "toStart") this.intent("seek", { time: this.#time.start });
		else if (act === "back") this.intent("step", { by, back: true });
		else if (act === "on") this.intent("step", { by });
		else this.intent(act);
	}
}

define("transport-bar", TransportBar);
