// A banner that says that the cluster is a simulated copy, with a button to return to the original.

import { home, liveUri } from "../../addresses/uri.js";
import { define, Panel } from "../../panels/panel.js";
import { fill, html, setText } from "../../text/html.js";
import { copyOf } from "./what-if.js";

const ELECTION = "The copy starts as if all servers had just restarted, so it holds a new election. "
	+ "Only you write values here.";

class CopyNote extends Panel {
	#origin = "";

	build() {
		fill(this, html`<p role="status"><b></b> <span></span></p>
			<button type="button" class="button"></button>`);
		this.parentElement?.prepend(this);
		this.listen("click", "button", () => this.intent("open",
			{ uri: this.#origin.startsWith("rec:") ? this.#origin : liveUri(this.#origin) }));
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		const served = document.documentElement.dataset.site === undefined;
		const isCopy = page.uri.includes("store=moment"), lost = view.nodes.length === 0;
		this.#origin = isCopy ? copyOf(page.uri)?.origin ?? (served ? home() : "") : "";
		this.hidden = !this.#origin;
		if (this.hidden) return;
		const recorded = this.#origin.startsWith("rec:");
		const assurance = recorded ? "This is a simulated copy. The recording is untouched."
			: "This is a simulated copy. The real cluster is untouched.";
		setText(this.find("b"), lost && view.source.error ? "The copy is gone." : assurance);
		setText(this.find("span"), lost ? "" : ELECTION);
		setText(this.find("button"), recorded ? "Back to the recording" : "Back to the real cluster");
	}
}

define("copy-note", CopyNote);
