// The part of the Cluster menu that chooses a simulation: its scenario and its seed.

import { keysOf, newRunUri, settingsAt } from "../../addresses/new-run.js";
import { EXPLORE_URI } from "../../addresses/opening.js";
import { SCENARIOS, simOf } from "../../addresses/uri.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { closeMenu, menuItem } from "../menu.js";
import { define, Panel } from "../panel.js";
import { completed } from "../progress.js";

/** @typedef {Page["tours"][number]} Tour */

/** @param {string} value @param {string} text */
const option = (value, text) => html`<option value="${value}">${text}</option>`;

/** The HTML comment keeps the title in a text node of its own, for translation. @param {Tour} tour */
const tourOption = ({ name, title }) =>
	html`<option value="tour:${name}" data-tour="${name}">${completed(name) && html`✓ <!---->`}${title}</option>`;

class SimulationSettings extends Panel {
	/** @type {Record<string, string>} */ #settings = simOf("");
	#freePlay = { uri: EXPLORE_URI + "&preVote=off", settings: null }; // the last run outside a lesson
	#shownUri = "";
	/** @type {string | null} */ #listed = null; // changes when the list of lessons must be rebuilt

	build() {
		fill(this, html`<button type="button" class="item seed"><span>Start a new run</span><span class="number"></span></button>
			<label class="line pick"><span>Lessons</span><select name="scenario"></select></label>
			<button type="button" class="item wipe" data-stay
				title="Erase the disks stored in this browser and start again">Wipe</button>
			${menuItem("dare", "Make it lose a write")}`);
		this.addEventListener("change", e => this.#choose(/** @type {HTMLSelectElement} */ (e.target)));
		this.listen("click", ".dare", () => this.intent("dare"));
		this.listen("click", ".seed", () => this.intent("newRun", { change: { seed: String(1 + Math.floor(Math.random() * 65535)) } }));
		this.listen("click", ".wipe", (/** @type {HTMLElement} */ b) => this.#wipe("sure" in b.dataset));
		this.listen("focusout", ".wipe", () => this.#askToWipe(false));
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		const uri = view.source.uri || page.uri;
		setAttr(this, "hidden", !uri.startsWith("sim:"));
		if (this.hidden) return;
		this.#listLessons(page.tours);
		if (uri !== this.#shownUri) this.#showSettings(uri);
		this.#showScenario(page, uri, settingsAt(view));
	}

	/** @param {Tour[]} tours */
	#listLessons(tours) {
		const listed = tours.map(t => completed(t.name)).join();
		if (listed === this.#listed) return;
		this.#listed = listed;
		fill(this.find("[name=scenario]"), html`
			<optgroup label="Free play">${SCENARIOS.map(s => option(s.name, s.title))}</optgroup>
			${[...new Set(tours.map(t => t.group))].map(group => html`<optgroup label="${group}">
				${tours.filter(t => t.group === group).map(tourOption)}</optgroup>`)}
			<option value="other" hidden></option>`);
	}

	/** @param {string} uri */
	#showSettings(uri) {
		this.#shownUri = uri;
		this.#settings = simOf(uri);
		const { seed, store } = this.#settings;
		setText(this.find(".number"), "seed " + seed);
		this.showOnly({ ".wipe": store === "browser" });
	}

	/**
	 * A lesson that is closed or unlisted is shown as a hidden option, so that it can be chosen again.
	 * @param {Page} page @param {string} uri @param {any} settings
	 */
	#showScenario({ mode, tours }, uri, settings) {
		const { tour } = mode, lesson = tour ?? mode.closedTour;
		const free = !lesson && !mode.owns(uri) && SCENARIOS.some(s => s.name === this.#settings.scenario);
		if (free) this.#freePlay = { uri, settings };
		setText(this.find("[value=other]"), lesson?.title ?? "Free play");
		const listed = tours.some(t => t.name === tour?.name);
		const withoutTour = free ? this.#settings.scenario : "other";
		const value = tour && listed ? "tour:" + tour.name : withoutTour;
		const select = this.find("[name=scenario]");
		if (select.value !== value) select.value = value;
	}

	/** @param {HTMLSelectElement} select */
	#choose({ value: scenario, selectedOptions }) {
		const { tour } = selectedOptions[0].dataset;
		closeMenu();
		if (tour) return this.intent("tour", { name: tour });
		const { uri, settings } = this.#freePlay, { clients } = keysOf(uri, uri.includes("scenario=first") ? settings : null);
		// A copy of a live cluster (store=moment) cannot run a preset, so use the file store. The
		// client count that the previous preset set is not carried over.
		this.intent("open", { uri: newRunUri(uri.replace("store=moment", "store=file"), settings, { scenario, clients }) });
	}

	/** @param {boolean} confirmed */
	#wipe(confirmed) {
		this.#askToWipe(!confirmed);
		if (!confirmed) {
			return this.intent("say", { text: "This erases the disks of all clusters stored in this browser. Press again to confirm." });
		}
		closeMenu();
		this.intent("wipeDisks", { uri: this.#shownUri });
	}

	/** @param {boolean} asking */
	#askToWipe(asking) {
		setAttr(this.find(".wipe"), "data-sure", asking);
		setText(this.find(".wipe"), asking ? "Wipe all?" : "Wipe");
	}
}

define("simulation-settings", SimulationSettings);
