// The Restart button on each server that is down. The stage leaves space for it (view.buttons).

import { repair } from "../../commands/repair.js";
import { element, html, icon, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";

class RestartButtons extends Panel {
	build() {
		this.listen("click", "button", (/** @type {HTMLButtonElement} */ button) => {
			this.intent(button.name, { node: Number(button.value) });
			document.getElementById("stage")?.focus({ preventScroll: true }); // the button will be removed
		});
	}

	/** @param {View} view */
	render(view) {
		const unused = new Set(this.children);
		for (const [id, left, top, width, height] of view.buttons) {
			const server = view.nodes.find(n => n.id === id), action = server && repair(view, server);
			if (!action) continue;
			const button = this.find(`[value="${id}"]`)
				?? this.appendChild(/** @type {Element} */ (element(html`<button type="button" value="${id}">${icon("restart")}<span></span></button>`)));
			unused.delete(button);
			setAttr(button, "name", action.type);
			setAttr(button, "aria-label", `${action.label} ${server.name}`);
			setText(button.lastElementChild, action.label);
			// After the stage has shrunk, the new position arrives only with the next view.
			Object.assign(button.style, { left: `min(${left}px, 100% - ${width}px)`, top: `min(${top}px, 100% - ${height}px)`,
				width: `${width}px`, height: `${height}px` });
		}
		for (const button of unused) button.remove();
	}
}

define("restart-buttons", RestartButtons);
