// The tabs of Explore's side column.

import { element, html, setAttr } from "../../text/html.js";
import { define, Panel } from "../panel.js";

// The More menu opens these. The row has no room for their tabs, so it marks More instead.
const UNDER_MORE = ["Nodes", "Checks"];
const MIN_VISIBLE = 40; // CSS pixels of a panel, for its tab to be marked

class TabSet extends Panel {
	#tabs = new Map();
	#shown = "";
	#outOfView = false; // on a phone, only the tabs are in view until the page scrolls to their panel

	build() {
		const bar = element(html`<div role="tablist" aria-label="More about this run"></div>`);
		for (const panel of [...this.children]) bar.append(this.#tab(panel));
		const top = element(html`<div class="top"><more-menu></more-menu></div>`);
		top.prepend(bar);
		this.prepend(top);
		this.listen("click", "[role=tab]", tab => this.intent("showTab", { name: tab.dataset.name }));
		bar.addEventListener("keydown", e => this.#key(e));
		addEventListener("scroll", () => this.#checkView(), { passive: true });
		new ResizeObserver(() => this.#checkView()).observe(document.body);
	}

	#checkView() {
		const tabs = this.find(".top"), panel = this.find(":scope > [role=tabpanel]:not([hidden])");
		const outOfView = getComputedStyle(tabs).position === "sticky"
			&& tabs.getBoundingClientRect().top - panel.getBoundingClientRect().top < MIN_VISIBLE;
		if (outOfView === this.#outOfView) return;
		this.#outOfView = outOfView;
		this.intent("refresh");
	}

	#tab(panel) {
		const { tab: name, label = name } = panel.dataset;
		panel.id ||= "panel-" + name.toLowerCase();
		setAttr(panel, "role", "tabpanel");
		setAttr(panel, "aria-label", label);
		const tab = element(html`<button type="button" role="tab" data-name="${name}"
			aria-controls="${panel.id}">${label}</button>`);
		this.#tabs.set(name, { tab, panel });
		return tab;
	}

	render(view, page) {
		const hasSettings = page.uri.startsWith("sim:") && page.mode.name !== "dare";
		const shown = page.tab === "Settings" && !hasSettings ? "Events" : page.tab;
		if (shown === "Settings" && shown !== this.#shown) queueMicrotask(() => this.intent("loadSettings"));
		if (shown === "Inspect" && shown !== this.#shown) queueMicrotask(() => this.intent("loadInspect"));
		this.#shown = shown;
		const underMore = UNDER_MORE.includes(shown);
		setAttr(this.find("more-menu > button"), "aria-current", underMore && !this.#outOfView ? "true" : null);
		for (const [name, { tab, panel }] of this.#tabs) {
			const on = name === shown;
			setAttr(tab, "aria-selected", String(on && !this.#outOfView));
			setAttr(tab, "tabindex", on || underMore && name === "Events" ? 0 : -1);
			setAttr(tab, "hidden", UNDER_MORE.includes(name) || name === "Settings" && !hasSettings);
			setAttr(panel, "hidden", !on);
		}
	}

	/** reveal brings the panel of the current tab into view. */
	reveal() {
		const sheet = document.querySelector("details-sheet");
		if (sheet.isInUse) return sheet.open();

		this.scrollIntoView({ block: "nearest" });
		// On a phone, the tabs end the page, and only their names stick out above its bottom edge.
		if (getComputedStyle(this.find(".top")).position === "sticky") scrollTo(0, document.body.scrollHeight);
	}

	#key(e) {
		const names = [...this.#tabs.keys()].filter(name => !this.#tabs.get(name).tab.hidden);
		const at = names.indexOf(document.activeElement?.dataset?.name);
		const step = { ArrowRight: 1, ArrowLeft: -1 }[e.key];
		if (at < 0 || !step) return;
		e.preventDefault();
		const name = names[(at + step + names.length) % names.length];
		this.intent("showTab", { name });
		this.#tabs.get(name).tab.focus();
	}
}

define("tab-set", TabSet);
