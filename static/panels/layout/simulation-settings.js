// The part of the Cluster menu that chooses a simulation: its scenario, size, store, engine and seed.

import { engineOf, fromPage, SCENARIOS, simOf, simUri, switchesIn } from "../../addresses/uri.js";
import { element, fill, html, setAttr, setText } from "../../text/html.js";
import { closeMenu, menuItem } from "../menu.js";
import { define, Panel } from "../panel.js";
import { completed } from "../progress.js";

const SIZES = ["1", "2", "3", "4", "5", "6", "7", "8", "9", "15", "25", "101"];

/** Historical bugs, and clusters that start from stored disks, need Raftarium's own engine. */
const NEEDS_OWN_ENGINE = /[?&](bug=|store=(browser|moment))/;

/** @type {Record<string, string>} */
const ENGINE_NOTICES = {
	"": "The servers now run Raftarium’s own Raft core.",
	etcd: "The servers now run etcd’s Raft library, with the same network, disks and checks. Its leader "
		+ "announces each commit at once, so you will see more messages. “Compare” shows both engines.",
};

/** @typedef {{name: string, title: string, group: string}} Tour */

/** @param {string} value @param {string} text */
const option = (value, text) => html`<option value="${value}">${text}</option>`;

/** @param {string} n */
const sizeOption = n => option(n, n === "1" ? "1 server" : `${n} servers`);

/** The HTML comment keeps the title in a text node of its own, for translation. @param {Tour} tour */
const tourOption = ({ name, title }) =>
	html`<option value="tour:${name}" data-tour="${name}">${completed(name) && html`✓ <!---->`}${title}</option>`;

class SimulationSettings extends Panel {
	/** @type {Record<string, string>} */ #settings = simOf("");
	#freePlay = this.#settings; // the last settings outside a lesson
	#switches = switchesIn(fromPage("")); // the switches that belong to them
	/** @type {Tour | null} */ #lesson = null;
	#shownUri = "";
	/** @type {string | null} */ #listed = null; // changes when the list of lessons must be rebuilt

	/** uri is the address of a new run with the last settings. */
	get uri() { return simUri(this.#settings); }

	build() {
		fill(this, html`<label class="line pick"><span>Lessons</span><select name="scenario"></select></label>
			<div class="own">
				<label class="line pick"><span>Servers</span><select name="nodes">${SIZES.map(sizeOption)}</select></label>
				<label class="line pick"><span>Store</span><select name="store">${option("file", "file store")}
					${option("memory", "memory store")}${option("browser", "browser store")}</select></label></div>
			<label class="line pick engine" title="The Raft engine that the servers run"><span>Engine</span>
				<select name="engine" translate="no">${option("", "Raftarium")}${option("etcd", "etcd")}</select></label>
			<button type="button" class="item seed"><span>Start a new run</span><span class="number"></span></button>
			<button type="button" class="item wipe" data-stay
				title="Erase the disks stored in this browser and start again">Wipe</button>
			${menuItem("dare", "Make it lose a write")}`);
		this.addEventListener("change", e => this.#choose(/** @type {HTMLSelectElement} */ (e.target)));
		this.listen("click", ".dare", () => this.intent("dare"));
		this.listen("click", ".seed", () => {
			this.#open({ seed: String(1 + Math.floor(Math.random() * 65535)) });
			this.intent("say", { text: "This is a new run. The browser’s Back button returns to the previous one." });
		});
		this.listen("click", ".wipe", (/** @type {HTMLElement} */ b) => this.#wipe("sure" in b.dataset));
		this.listen("focusout", ".wipe", () => this.#askToWipe(false));
	}

	/** @param {any} view @param {any} page */
	render(view, page) {
		const uri = view.source.uri || page.uri;
		setAttr(this, "hidden", !uri.startsWith("sim:"));
		if (this.hidden) return;
		this.#listLessons(page.tours);
		if (uri !== this.#shownUri) this.#showSettings(uri);
		this.#showScenario(page, uri);
		this.showOnly({ ".engine": engineOf(uri) || page.etcd && !NEEDS_OWN_ENGINE.test(uri) });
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
		const { nodes, seed, store, engine } = this.#settings, sizes = this.find("[name=nodes]");
		if (![...sizes.options].some(o => o.value === nodes)) sizes.append(element(sizeOption(nodes)));
		for (const select of this.querySelectorAll("select")) select.value = this.#settings[select.name];
		setText(this.find(".number"), "seed " + seed);
		this.find("[value=browser]").disabled = Boolean(engine);
		this.showOnly({ ".own": store !== "moment", ".wipe": store === "browser" });
	}

	/**
	 * A lesson that is closed or unlisted is shown as a hidden option, so that it can be chosen again.
	 * @param {any} page @param {string} uri
	 */
	#showScenario({ tour, left, tours, dare }, uri) {
		const lesson = this.#lesson = tour ?? (left?.uri === uri ? left : null);
		const free = !lesson && dare?.uri !== uri && SCENARIOS.some(s => s.name === this.#settings.scenario);
		if (free) {
			this.#freePlay = this.#settings;
			this.#switches = switchesIn(uri);
		}
		setText(this.find("[value=other]"), lesson?.title ?? "Free play");
		const listed = tours.some((/** @type {Tour} */ t) => t.name === tour?.name);
		const value = listed ? "tour:" + tour.name : free ? this.#settings.scenario : "other";
		const select = this.find("[name=scenario]");
		if (select.value !== value) select.value = value;
	}

	/** @param {HTMLSelectElement} select */
	#choose({ name, value, selectedOptions }) {
		const { tour } = selectedOptions[0].dataset;
		if (name === "scenario") closeMenu();
		if (name === "engine") this.intent("say", { text: ENGINE_NOTICES[value] });
		if (tour) return this.intent("tour", { name: tour });
		if (name !== "engine" || !this.#lesson) return this.#open({ [name]: value });
		const query = new URLSearchParams(location.search);
		query.set("engine", value);
		this.intent("tour", { name: this.#lesson.name, search: "?" + query });
	}

	/** @param {Record<string, string>} change */
	#open(change) {
		const settings = this.#settings = { ...(this.#lesson && change.scenario ? this.#freePlay : this.#settings), ...change };
		if (settings.store === "moment" && !change.seed) settings.store = "file"; // a copy cannot be reconfigured
		const plain = (!this.#lesson || change.scenario) && settings.scenario === SCENARIOS[0].name;
		this.intent("open", { uri: this.uri + (plain ? this.#switches : "") });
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
