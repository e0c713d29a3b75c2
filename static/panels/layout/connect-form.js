// The form in the Cluster menu that attaches the page to another cluster. If that fails, the menu stays
// open and shows why, together with a command that can show the cluster instead.

import { clusterOf, isKey, splitKey } from "../../addresses/key-links.js";
import { keepKey } from "../../addresses/keys.js";
import { inGroup, liveUri } from "../../addresses/uri.js";
import { splitCommand } from "../../text/advice.js";
import { copyToClipboard } from "../../text/clipboard.js";
import { upper } from "../../text/format.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { closeMenu } from "../menu.js";
import { define, Panel } from "../panel.js";

class ConnectForm extends Panel {
	build() {
		fill(this, html`<form class="line live">
				<input class="field" name="address" placeholder="localhost:7000" autocomplete="off"
					spellcheck="false" autocapitalize="off" aria-label="Address of a server">
				<button class="button">Connect</button>
			</form>
			<div class="result" role="status"><p></p><code translate="no" hidden></code>
				<button type="button" class="button copy" hidden></button></div>`);
		this.addEventListener("submit", e => this.#connect(e));
		this.addEventListener("input", () => this.#show(""));
		this.listen("click", ".copy", async (/** @type {Element} */ button) => {
			if (await copyToClipboard(this.find("code").textContent)) setText(button, "Copied");
			else getSelection()?.selectAllChildren(this.find("code"));
		});
	}

	/** address is the text in the field. A key is first moved from there to the browser's storage. */
	get address() {
		this.#takeKey();
		return this.find("[name=address]").value;
	}

	/** showSource puts the address of a live cluster into the field. @param {string} uri */
	showSource(uri) {
		this.find("[name=address]").value = inGroup(uri, "first").split("#")[0].replace(/^ws:\/\//, "");
	}

	/** ask opens the Cluster menu and focuses the address field. */
	ask() {
		/** @type {HTMLElement} */ (this.closest(".drop-down")).togglePopover(true);
		this.find("[name=address]").focus();
		this.find("[name=address]").select();
	}

	/** @param {Event} e */
	#connect(e) {
		e.preventDefault();
		const field = this.find("[name=address]");
		if (!this.#takeKey()) return;

		const uri = liveUri(field.value.trim() || field.placeholder);
		setAttr(field, "aria-invalid", String(!URL.canParse(uri)));
		if (!URL.canParse(uri)) return this.#show("Enter the host and the port of a server, such as localhost:7001.");
		this.#show("Connecting");
		this.intent("open", { uri, settled: (/** @type {string} */ failure) => {
			if (failure) this.ask();
			else if (this.closest(":popover-open")) closeMenu();
			this.#show(failure);
		} });
	}

	/**
	 * takeKey stores the key of a pasted link, and leaves only the cluster's address in the field. It returns
	 * false for a key without an address, which must not be looked up as a host name.
	 */
	#takeKey() {
		const field = this.find("[name=address]"), text = field.value.trim();
		const { key, rest } = splitKey(isKey(text) ? "#key=" + text : text);
		if (!key) return true;

		const cluster = clusterOf(rest);
		field.value = cluster;
		if (cluster) keepKey(cluster, key);
		else this.#show("Enter the whole link. A key alone does not say where the cluster is.");
		return cluster !== "";
	}

	/** @param {string} message may end with a command; see text/advice.js */
	#show(message) {
		const { text, command } = splitCommand(message);
		setText(this.find("p"), upper(text));
		this.find("code").textContent = command;
		setText(this.find(".copy"), "Copy the command");
		this.showOnly({ code: command, ".copy": command });
		if (message) this.find(".result").scrollIntoView({ block: "nearest" });
	}
}

define("connect-form", ConnectForm);
