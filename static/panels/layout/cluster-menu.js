// The header's Cluster menu in Explore: the choice of a simulation, the address of a live cluster,
// and recordings.

import { engineOf, groupOf, home, inGroup, isLabRun, liveUri, placeOf } from "../../addresses/uri.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { closeMenu, connectMenu, menuItem } from "../menu.js";
import { define, Panel } from "../panel.js";
import "./connect-form.js";
import "./simulation-settings.js";
import { storeOf } from "./store-choice.js";

/** The address of the cluster that serves the page. A static site has none. */
const OWN_CLUSTER = document.documentElement.dataset.site === undefined ? home() : "";

/** @param {string} uri */
const modeOf = uri => /^(sim|rec):/.exec(uri)?.[1] ?? (isLabRun(uri) ? "lab" : "live");

class ClusterMenu extends Panel {
	#uri = "";

	build() {
		fill(this, html`<span class="running" title="The servers run etcd’s Raft engine" translate="no" hidden>etcd</span>
			<span class="store"></span>
			<button type="button" class="quiet opens more">Cluster</button>
			<div class="drop-down">
				<simulation-settings></simulation-settings>
				<store-choice></store-choice>
				${menuItem("position", "Set up logs")}
				<label class="line pick" title="The Raft group that is shown"><span>Group</span>
					<select name="group" translate="no"></select></label>
				${menuItem("again", "Run it again")}
				${menuItem("servers", "Add or remove servers", "G")}
				${menuItem("files", "Save, open or export a recording", "O")}
				<h3>Attach to another cluster</h3>
				<connect-form></connect-form>
			</div>
			<button type="button" class="quiet share" title="Share a link to what you see (S)">Share</button>
			<button type="button" class="quiet attach" hidden>Other cluster…</button>`);
		connectMenu(this);
		for (const [name, intent] of Object.entries({ share: "shareCard", files: "files", servers: "servers", attach: "attach",
			position: "position" })) {
			this.listen("click", "." + name, () => this.intent(intent));
		}
		this.listen("click", ".again", (/** @type {HTMLElement} */ b) => this.#open(b.dataset.uri ?? ""));
		this.listen("change", "[name=group]", (/** @type {HTMLSelectElement} */ s) => this.#open(inGroup(this.#uri, s.value)));
	}

	/** @param {View} view @param {Page} page */
	render({ source, sequence }, page) {
		const uri = source.uri || page.uri, mode = modeOf(uri);
		if (uri !== this.#uri && mode === "live") this.find("connect-form").showSource(uri);
		this.#uri = uri;
		/** @type {any} */ (this.closest("page-header")).showMode(mode);
		const run = page.recordings[uri]?.run;
		setAttr(this.find(".again"), "data-uri", run);
		const store = storeOf(uri);
		setText(this.find(".store"), store && `${store} store`);
		this.showOnly({ ".store": store, ".again": run, ".running": engineOf(uri), ".attach": mode === "live",
			".share": mode === "sim" || sequence, ".servers": !source.lab });
		this.#showGroups(page.groups);
	}

	/** @param {{of: string, names: string[]}} groups */
	#showGroups({ of, names }) {
		const select = this.find("[name=group]"), key = names.join() + this.#uri.split("#")[0];
		setAttr(select.parentElement, "hidden", names.length === 0 || of !== placeOf(this.#uri));
		if (select.dataset.key === key) return;
		select.dataset.key = key;
		fill(select, html`${names.map(name => html`<option translate="no">${name}</option>`)}`);
		select.value = groupOf(this.#uri);
	}

	/**
	 * switchSource returns to the last simulation or live cluster. It takes the sources as
	 * arguments, because a click can arrive before the newest view is rendered.
	 * @param {string} mode
	 * @param {string} shown the URI of the source on the stage
	 * @param {string} requested the URI of the source that is being opened, or ""
	 */
	switchSource(mode, shown, requested) {
		const current = modeOf(shown), address = this.find("connect-form").address || OWN_CLUSTER;
		if (mode === current && requested && modeOf(requested) !== mode) this.intent("stay");
		else if (mode === "sim") {
			if (current !== "sim") this.intent("returnToSimulation");
		} else if (current !== "live" && address) this.#open(liveUri(address));
		else this.find("connect-form").ask();
	}

	/** @param {string} uri */
	#open(uri) {
		closeMenu();
		this.intent("open", { uri });
	}
}

define("cluster-menu", ClusterMenu);
