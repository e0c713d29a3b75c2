// The Settings tab of Explore. Its first group changes the running simulation with recorded commands,
// and its second group starts a new run. Controls are named after their address parameters.

import { keysOf, settingsAt } from "../../addresses/new-run.js";
import { ask, board } from "../../page/page.js";
import { setRefusal } from "../../panels/menu.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { CHOICES, conflict, LOSS_PERCENT, MAX_ROUND_TRIP_MILLIS, MILLIS } from "./choices.js";
import { restart } from "./restart.js";

/** @typedef {import("../../addresses/new-run.js").Settings} Settings */
/** @typedef {Record<string, number>} SliderValues by input name, in milliseconds or percent */

/** @type {Record<string, number[]>} */
const STOPS = { roundTrip: MILLIS.filter(ms => ms <= MAX_ROUND_TRIP_MILLIS), min: MILLIS, max: MILLIS, loss: LOSS_PERCENT };

/** @param {number[]} stops @param {number} value */
const nearest = (stops, value) =>
	stops.reduce((best, stop, i) => (Math.abs(stop - value) < Math.abs(stops[best] - value) ? i : best), 0);

/** @param {string} name @param {string} label */
const slider = (name, label) =>
	html`<input type="range" name="${name}" max="${STOPS[name].length - 1}" aria-label="${label}">`;

/** @param {string} name @param {string} label */
const buttons = (name, label) => html`<div data-setting="${name}"><span>${label}</span><b></b>
	<div class="segments" role="group" aria-label="${label}">${CHOICES[name].map(([value, text]) =>
		html`<button type="button" name="${name}" value="${value}">${text}</button>`)}</div></div>`;

/** @param {string} name @param {string} label */
const list = (name, label) => html`<label class="pick" data-setting="${name}"><span>${label}</span>
	<select name="${name}" translate="${name === "engine" ? "no" : "yes"}">${CHOICES[name].map(([value, text]) =>
		html`<option value="${value}">${text}</option>`)}</select></label>`;

class SettingsTab extends Panel {
	/** @type {Record<string, string>} */ #keys = {};
	/** @type {SliderValues} */ #sliders = {};
	#timeoutFixed = false;
	#shown = ""; // the controls are written only when this changes, so that a drag is not disturbed
	#unanswered = 0; // changes that were sent

	build() {
		fill(this, html`<fieldset class="running"><legend class="unseen">These change the running simulation</legend>
				<div data-setting="roundTrip"><span>Round trip</span><b></b>
					<div class="scale">${slider("roundTrip", "Round trip")}</div></div>
				<div data-setting="electionTimeout"><span>Election timeout</span><b></b>
					<p class="fixed" id="timeout-fixed">With leases or etcd’s engine, a change starts a new run.</p>
					<div class="scale range">${slider("min", "Shortest election timeout")}${slider("max", "Longest election timeout")}</div></div>
				<div data-setting="loss"><span>Message loss</span>${slider("loss", "Message loss")}<b></b></div>
				${buttons("elections", "Elections start")}
				<p class="manual">To start an election, open a server’s menu.</p>
				${buttons("clients", "Other clients")}
			</fieldset>
			<fieldset><legend>Changing these starts a new run</legend>
				${buttons("preVote", "Pre-vote")}
				${list("bug", "Switch a rule off")}
				${list("nodes", "Servers")}
				${buttons("store", "Store")}
				${buttons("checkQuorum", "CheckQuorum")}
				${buttons("leaseReads", "Leases")}
				<p class="leases">Leases need pre-vote and CheckQuorum, and turn both on.</p>
				${list("engine", "Engine")}
			</fieldset>`);
		this.find("[name=roundTrip]").style.setProperty("--length", (STOPS.roundTrip.length - 1) / (MILLIS.length - 1));
		this.listen("input", "input", (/** @type {HTMLInputElement} */ input) => this.#showSliders(this.#moved(input)));
		this.listen("change", "input", (/** @type {HTMLInputElement} */ input) => this.#track(this.#slide(input)));
		this.listen("change", "select", (/** @type {HTMLSelectElement} */ select) => this.#track(this.#choose(select)));
		this.listen("click", "button", (/** @type {HTMLButtonElement} */ button) => this.#track(this.#choose(button)));
	}

	/** @param {View} view @param {Page} page */
	render(view, { uri, tab, etcd }) {
		if (tab !== "Settings" || !uri.startsWith("sim:") || this.#unanswered > 0) return;
		const settings = settingsAt(view), shown = JSON.stringify([uri, settings, Boolean(etcd)]);
		if (shown === this.#shown) return;
		this.#shown = shown;
		const keys = keysOf(uri, settings);
		this.#keys = keys;
		this.#showChoices();
		if (settings) this.#showRunning(settings);
		// A copy of a live cluster has that cluster's servers, and the swarm derives its settings from the seed.
		const copy = keys.store === "moment", random = keys.scenario === "swarm";
		const hidden = { nodes: copy || random, store: copy || random, bug: copy, engine: copy || (!etcd && !keys.engine),
			preVote: random, checkQuorum: random, leaseReads: random, electionTimeout: random && this.#timeoutFixed };
		for (const [name, hide] of Object.entries(hidden)) setAttr(this.#row(name), "hidden", hide);
		this.showOnly({ ".running": settings, ".fixed": this.#timeoutFixed, ".manual": keys.elections === "manual", ".leases": !random });
	}

	/** reveal scrolls to a setting, marks it and gives it the focus. @param {string} name */
	reveal(name) {
		const row = this.#row(name);
		if (!row) return this.intent("say", { text: "This address names no setting, so the tab shows all of them." });
		row.scrollIntoView({ block: "nearest" });
		row.querySelector("input:last-of-type, select, [aria-pressed=true]")?.focus({ preventScroll: true });
		for (const other of this.querySelectorAll("[data-setting]")) setAttr(other, "data-cause", other === row);
	}

	/** @param {string} name */
	#row(name) { return this.find(`[data-setting="${CSS.escape(name)}"]`); }

	#showChoices() {
		for (const button of this.querySelectorAll("button")) {
			setAttr(button, "aria-pressed", String(button.value === this.#keys[button.name]));
			setRefusal(button, conflict(this.#keys, button.name, button.value));
		}
		for (const select of this.querySelectorAll("select")) {
			const value = this.#keys[select.name];
			if (![...select.options].some(option => option.value === value)) {
				select.append(new Option(value));
			}
			select.value = value;
		}
	}

	/** @param {Settings} settings */
	#showRunning(settings) {
		this.#timeoutFixed = settings.timeoutFixed;
		for (const input of this.querySelectorAll(".range input")) setAttr(input, "aria-describedby", this.#timeoutFixed && "timeout-fixed");
		this.#sliders = { roundTrip: settings.roundTripMicros / 1000, loss: settings.lossPpm / 1e4,
			min: settings.electionMinMicros / 1000, max: settings.electionMaxMicros / 1000 };
		this.#showSliders(this.#sliders);
		setText(this.#row("clients").querySelector("b"), String(settings.clients || ""));
	}

	/** @param {SliderValues} values */
	#showSliders(values) {
		const text = (/** @type {string} */ name) => `${values[name]} ${name === "loss" ? "%" : "ms"}`;
		for (const input of this.querySelectorAll("input")) {
			const { name } = input, stop = nearest(STOPS[name], values[name]);
			input.value = String(stop);
			input.parentElement?.style.setProperty("--" + name, String(stop / Number(input.max)));
			setAttr(input, "aria-valuetext", text(name));
		}
		const electionTimeout = values.min === values.max ? `always ${text("max")}` : `${values.min} to ${text("max")}`;
		for (const [name, value] of Object.entries({ roundTrip: text("roundTrip"), loss: text("loss"), electionTimeout })) {
			setText(this.#row(name).querySelector("b"), value);
		}
	}

	/** One end of the timeout's range pushes the other. @param {HTMLInputElement} input */
	#moved({ name, valueAsNumber }) {
		const values = { ...this.#sliders, [name]: STOPS[name][valueAsNumber] };
		if (values.min > values.max) {
			values.min = values[name];
			values.max = values[name];
		}
		return values;
	}

	/** @param {HTMLInputElement} input */
	#slide(input) {
		this.#sliders = this.#moved(input);
		const { roundTrip, loss, min, max } = this.#sliders;
		if (input.name === "roundTrip") return ask({ type: "set", setting: "roundTrip", micros: roundTrip * 1000 });
		if (input.name === "loss") return ask({ type: "set", setting: "loss", ppm: loss * 1e4 });
		if (this.#timeoutFixed) return restart({ electionTimeout: `${Math.round(min)}-${Math.round(max)}` });
		return ask({ type: "set", setting: "electionTimeout", minMicros: Math.round(min * 1000), maxMicros: Math.round(max * 1000) });
	}

	/** @param {{name: string, value: string}} control */
	async #choose({ name, value }) {
		if (value === this.#keys[name]) return;
		const reason = conflict(this.#keys, name, value);
		if (reason) return this.intent("say", { text: reason });
		this.#keys[name] = value;
		if (name === "elections") await ask({ type: "set", setting: name, manual: value === "manual" });
		else if (name === "clients") await ask({ type: "set", setting: name, count: Number(value) });
		else await restart({ [name]: value });
	}

	/**
	 * Leaves the controls as the visitor set them until a change is accepted or refused.
	 * @param {Promise<unknown>} change
	 */
	async #track(change) {
		this.#unanswered++;
		await change.catch(error => this.intent("say", { text: error.message }));
		this.#unanswered--;
		this.#shown = "";
		board.refresh();
	}
}

define("settings-tab", SettingsTab);
