// The dialog that introduces the lab, opened from a link in the levels.

import { define, Panel } from "../../panels/panel.js";
import { fill, html, icon } from "../../text/html.js";
import { explanation } from "./explanation.js";

class LabIntro extends Panel {
	build() {
		fill(this, html`<dialog aria-labelledby="lab-intro-title">
			<header><h2 id="lab-intro-title">Find the bug in your own Raft</h2>
				<button type="button" class="button only-icon" aria-label="Close">${icon("close")}</button></header>
			<div>${explanation()}</div></dialog>`);
		this.listen("click", "button", () => this.find("dialog").close());
		this.addEventListener("keydown", e => e.stopPropagation());
	}

	/** toggle opens the dialog, which is modal and closes itself. */
	toggle() { this.find("dialog").showModal(); }
}

define("lab-intro", LabIntro);
