// The form for a write or a read. It is open while the write tool is selected, and closes after a write.

import { openLayer } from "../../commands/escape.js";
import { element, fill, html, icon, setAttr, setText } from "../../text/html.js";
import { opaque } from "../../text/opaque.js";
import { define, Panel } from "../panel.js";
import { lacking } from "../../commands/actions.js";

const PAUSED = "Playback is paused. Press Play to see the result.";

class WriteBox extends Panel {
	#nodes = "";
	#aimed = null; // to whom is to be written
	#asked = null;
	#time = { at: 0, playing: false };
	#offered = "7"; // the value that stands there until somebody types another

	build() {
		this.hidden = true;
		fill(this, html`
			<form class="box">
				<input class="field" name="key" value="x" maxlength="64" aria-label="Key"
					autocomplete="off" autocapitalize="off" spellcheck="false"><span aria-hidden="true">=</span>
				<input class="field" name="value" value="7" maxlength="64" aria-label="Value"
					autocomplete="off" spellcheck="false">
				<label class="pick"><span class="unseen">Where</span>
					<select name="node"></select></label>
				<button class="button filled write">Write</button>
				<button type="button" class="button read">Read</button>
				<button type="button" class="close" aria-label="Close" title="Esc">${icon("close")}</button>
				<output class="told"></output>
			</form>`);
		this.listen("click", ".close", () => this.#close());
		this.listen("click", ".read", () => this.#read());
		this.listen("click", "[name=value]", field => {
			if (field.value === this.#offered) field.select(); // what is typed replaces it
		});
		this.find("form").addEventListener("submit", e => this.#write(e));
	}

	/** aim sets to whom is written, once the box is there; 0 is the leader. */
	aim(node) {
		openLayer("tool", () => this.#close(), () => this.#aimed !== null || !this.hidden);
		this.#aimed = node;
		this.intent("refresh");
	}

	#close() {
		this.#asked = null;
		this.intent("tool", { tool: "point" });
		document.querySelector("#stage").focus({ preventScroll: true });
	}

	#take(node) {
		this.find("select").value = String(node);
		const value = this.find("[name=value]");
		value.focus({ preventScroll: true });
		value.select();
	}

	render(view, page) {
		if (view.time.playing && !this.#time.playing) this.intent("hush", { text: PAUSED });
		this.#time = view.time;
		this.hidden = page.tool !== "write";
		if (this.hidden) return;
		this.#fillNodes(view.nodes);
		const why = lacking(view, "propose");
		for (const button of this.querySelectorAll(".write, .read")) {
			setAttr(button, "disabled", why !== "");
			setAttr(button, "title", why || null);
		}
		setText(this.find(".told"), this.#told(view));
		if (this.#aimed !== null) this.#take(this.#aimed);
		this.#aimed = null;
	}

	// What came of the last read that was asked for here.
	#told(view) {
		if (!this.#asked) return "";
		const { key, since } = this.#asked;
		const read = view.receipts.findLast(r => r.op === "get" && r.key === key && r.at >= since);
		if (read && read.status !== "waiting") return read.text;
		return view.time.playing ? `reading ${opaque(key)}` : PAUSED;
	}

	#read() {
		const key = this.find("[name=key]").value;
		this.#asked = { key, since: this.#time.at };
		this.intent("read", { key, node: Number(this.find("select").value) });
	}

	#fillNodes(nodes) {
		nodes = nodes.filter(n => !n.gone);
		const names = nodes.map(n => n.name).join();
		if (names === this.#nodes) return;
		this.#nodes = names;
		const select = this.find("select");
		const chosen = select.value;
		const all = [{ id: 0, name: "the leader" }, ...nodes];
		select.replaceChildren(...all.map(n => element(html`<option value="${n.id}"></option>`)));
		all.forEach((n, i) => setText(select.children[i], n.name));
		select.value = all.some(n => String(n.id) === chosen) ? chosen : "0";
	}

	#write(e) {
		e.preventDefault();
		if (!this.#time.playing) this.intent("say", { text: PAUSED });
		const value = this.find("[name=value]");
		this.intent("propose", { key: this.find("[name=key]").value, value: value.value,
			node: Number(this.find("select").value) });
		if (/^\d{1,9}$/.test(value.value)) value.value = this.#offered = String(Number(value.value) + 1);
		this.#close();
	}
}

define("write-box", WriteBox);
