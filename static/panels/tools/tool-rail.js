// The tools of the stage, at a fixed place.

import { fill, html, icon, setAttr } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { anyCut, lacking } from "../../commands/actions.js";

const TOOLS = [
	{ tool: "point", icon: "point", text: "Point: select, open a server's menu", key: "V" },
	{ tool: "cut", icon: "knife", text: "Cut: draw across links; Shift cuts one way", key: "X",
		cap: "cut" },
	{ tool: "lasso", icon: "lasso", text: "Lasso: draw around servers to cut them off", key: "L",
		cap: "cut" },
	{ tool: "write", icon: "write", text: "Write a value", key: "W", cap: "propose" },
];

const sign = (name, path) => html`<svg class="icon ${name}" viewBox="0 0 16 16" aria-hidden="true"
	fill="none" stroke="currentColor" stroke-width="1.5" stroke-linecap="round"><path d="${path}"/></svg>`;
const dot = (x, y) => `M${x - 2} ${y}a2 2 0 1 0 4 0a2 2 0 1 0-4 0`;
const RING = sign("ring", `${dot(8, 3)}${dot(3, 12)}${dot(13, 12)}M6.4 5.9 4.6 9.1m5-3.2 1.8 3.2M6.4 12h3.2`);
const ROWS = sign("rows", "M1.5 3h1.5M6 3h8.5M1.5 8h1.5M6 8h8.5M1.5 13h1.5M6 13h5");
const VALUES = sign("", "m1.5 5 5 6m0-6-5 6M10 6.5h4.5M10 9.5h4.5");
const SWITCHES = { ring: "Show one server per row", rows: "Show the servers in a ring" };

class ToolRail extends Panel {
	build() {
		fill(this, html`
			<div role="toolbar" aria-label="Tools" aria-orientation="vertical">
				${TOOLS.map(t => html`<button type="button" class="button only-icon"
					data-tool="${t.tool}" aria-label="${t.text}"
					aria-keyshortcuts="${t.key}">${icon(t.icon)}</button>`)}
				<button type="button" class="button only-icon servers"
					aria-label="Members: add, promote or remove servers"
					aria-keyshortcuts="G" title="Members: add, promote or remove servers (G)"
					>${icon("servers")}</button>
				<button type="button" class="button only-icon heal" aria-label="Heal all cuts"
					aria-keyshortcuts="H">${icon("heal")}</button>
				<button type="button" class="button only-icon undo" aria-label="Undo your last action"
					aria-keyshortcuts="U">${icon("undo")}</button>
				<button type="button" class="button only-icon layout">${ROWS}${RING}</button>
				<button type="button" class="button only-icon values" aria-label="Show applied values"
					title="Show applied values">${VALUES}</button>
			</div>`);
		this.listen("click", "[data-tool]",
			b => this.#take(b, { type: "tool", tool: b.dataset.tool }));
		this.listen("click", ".servers", () => this.intent("servers"));
		this.listen("click", ".layout",
			b => this.intent("layout", { layout: b.dataset.layout === "rows" ? "ring" : "rows" }));
		this.listen("click", ".values", () => this.intent("toggleClass", { name: "values" }));
		this.listen("click", ".undo", b => this.#take(b, { type: "undo" }));
		this.listen("click", ".heal", b => this.#take(b, { type: "healAll" }));
	}

	render(view, page) {
		for (const t of TOOLS) {
			const button = this.find(`[data-tool=${t.tool}]`);
			setAttr(button, "aria-pressed", String(page.tool === t.tool));
			const why = t.cap && view.source.kind ? lacking(view, t.cap) : "";
			this.#allow(button, why, `${t.text} (${t.key})`);
		}
		const why = anyCut(view) ? lacking(view, "cut") : "Nothing is cut.";
		this.#allow(this.find(".heal"), why, "Heal all cuts (H)");
		const forks = view.source.caps.includes("fork");
		this.#allow(this.find(".undo"), forks ? "" : view.source.lab
			? "This program cannot be replayed, so actions cannot be undone."
			: "Actions on a live cluster cannot be undone.", "Undo your last action (U)");
		this.find(".servers").hidden = view.source.lab;
		const layout = this.find(".layout");
		setAttr(layout, "data-layout", view.layout);
		for (const name of ["title", "aria-label"]) setAttr(layout, name, SWITCHES[view.layout] ?? SWITCHES.ring);
		setAttr(this.find(".values"), "aria-pressed", String(!page.hidden.has("values")));
		setAttr(this.find(".values"), "hidden", view.source.looked); // such a cluster only reports indexes
	}

	#allow(button, why, title) {
		setAttr(button, "aria-disabled", why ? "true" : null);
		setAttr(button, "title", why || title);
	}

	// A tool that may not be used says why instead of being dumb.
	#take(button, { type, ...rest }) {
		if (button.getAttribute("aria-disabled")) this.intent("say", { text: button.title });
		else this.intent(type, rest);
	}
}

define("tool-rail", ToolRail);
