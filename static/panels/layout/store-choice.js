// The buttons that show and choose the log store of a simulation, in the Cluster menu and in the
// More sheet of a phone.

import { simOf } from "../../addresses/uri.js";
import { fill, html, setAttr } from "../../text/html.js";
import { closeMenu } from "../menu.js";
import { define, Panel } from "../panel.js";

const STORES = ["file", "memory", "browser"];

/**
 * storeOf returns the store of a simulation. It returns "" for any other source, and for runs in which
 * the store cannot be chosen: a copy of a live cluster, and a run whose settings come from its seed.
 * @param {string} uri
 */
export function storeOf(uri) {
	const { store, scenario } = /** @type {Record<string, string>} */ (simOf(uri));
	return uri.startsWith("sim:") && STORES.includes(store) && scenario !== "swarm" ? store : "";
}

class StoreChoice extends Panel {
	build() {
		fill(this, html`<span aria-hidden="true">Store</span><div class="stores" role="group" aria-label="Store">
			${STORES.map(store => html`<button type="button" value="${store}">${store}</button>`)}</div>`);
		this.listen("click", "button", (/** @type {HTMLButtonElement} */ button) => {
			closeMenu();
			if (button.ariaPressed !== "true") this.intent("newRun", { change: { store: button.value } });
		});
	}

	/** @param {View} view @param {Page} page */
	render({ source }, page) {
		const store = storeOf(source.uri || page.uri);
		setAttr(this, "hidden", !store || page.mode.hasOwnActions);
		for (const button of this.querySelectorAll("button")) setAttr(button, "aria-pressed", String(button.value === store));
	}
}

define("store-choice", StoreChoice);
