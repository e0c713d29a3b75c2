// What is seen while a file is dragged over the page.

import { fill, html, icon } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";

class FileDrop extends Panel {
	build() {
		this.hidden = true;
		fill(this, html`<div role="status">${icon("file")}<p><b>Drop the file to open it</b>
			<span>A recording (.raftrace or .ndjson), or your own Raft (.js). It stays on this machine.</span></p></div>`);
	}

	show() { this.hidden = false; }
	hide() { this.hidden = true; }
}

define("file-drop", FileDrop);
