// The playback buttons, and a menu for the speed, the size of a step and where to stop.

import { otherPace } from "../../commands/actions.js";
import { nearestSpeed, shownIndex, speed, SPEEDS, UNTIL } from "../../text/format.js";
import { fill, html, icon, setAttr, setIcon, setText } from "../../text/html.js";
import { connectMenu, menuItem } from "../menu.js";
import { define, Panel } from "../panel.js";

const BUTTONS = [
	{ act: "back", icon: "stepBack", text: "One step back", key: "←" },
	{ act: "toggle", icon: "play", text: "Play", key: "Space" },
	{ act: "on", icon: "stepOn", text: "One step forward", key: "→" },
	{ act: "now", icon: "toNow", text: "Jump to now", key: "End" },
];

/** The sizes of a step, with the key that makes one. */
const STEPS = { event: "→", message: ".", change: "Shift →" };

class TransportBar extends Panel {
	#time = { auto: true, speed: 1 };
	#stepBy = "event";
	#pressed = false; // from pointerdown on Speed until its click

	build() {
		fill(this, html`${BUTTONS.map(b => html`<button type="button" class="button only-icon ${b.act === "toggle" && "filled"}"
				data-act="${b.act}" popovertargetaction="show" aria-label="${b.text}" title="${b.text} (${b.key})">${icon(b.icon)}</button>`)}
			<button type="button" class="quiet opens pace">Speed</button>
			<div class="drop-down">
				<div data-stay>${menuItem("auto", "Slow down when something happens", "A")}
					<div class="line"><kbd>−</kbd><input type="range" min="0" max="${SPEEDS.length - 1}" aria-label="Speed"
						><kbd>+</kbd><output aria-live="off"></output></div></div>
				${menuItem("start", "To the start", "Home")}${menuItem("now", "Jump to now", "End")}
				<h3>Step by</h3>${Object.entries(STEPS).map(([by, key]) => menuItem("by-" + by, by, key))}
				<h3>Run until</h3>${Object.entries(UNTIL).map(([what, text]) => menuItem("until-" + what, text, what === "moment" ? ">" : ""))}
				<button type="button" class="item" data-of="leader"></button>
				<button type="button" class="item" data-of="commit"></button>
			</div>
			<button type="button" class="button to-actions">Show actions</button>`);
		connectMenu(this);
		for (const type of ["pointerdown", "pointercancel", "click"]) {
			document.addEventListener(type, e => {
				this.#pressed = type === "pointerdown" && this.find(".pace").contains(e.target);
			});
		}
		addEventListener("scroll", () => this.#pin(), { passive: true });
		addEventListener("toggle", () => this.#pin(), { capture: true });
		new ResizeObserver(() => this.#pin()).observe(document.body);
		const stage = document.querySelector("#theatre");
		if (stage) new MutationObserver(() => this.#pin()).observe(stage, { subtree: true, attributeFilter: ["hidden"] });
		/** @param {string} selector @param {(button: HTMLButtonElement) => void} act */
		const on = (selector, act) => this.listen("click", selector, act);
		on("[data-act=toggle]", () => this.intent("toggle"));
		on("[data-act=back]", () => this.intent("step", { by: this.#stepBy, back: true }));
		on("[data-act=on]", () => this.intent("step", { by: this.#stepBy }));
		on("[data-act=now], .now", () => this.intent("now"));
		on(".to-actions", () => this.showActions());
		on(".start", () => this.intent("toStart"));
		on(".auto", () => this.intent("speed", otherPace(this.#time)));
		on("[data-of=leader]", b => this.intent("runUntil", { what: "leader", node: Number(b.value) }));
		on("[data-of=commit]", b => this.intent("runUntil", { what: "commit", value: Number(b.value) }));
		for (const what of Object.keys(UNTIL)) on(".until-" + what, () => this.intent("runUntil", { what }));
		for (const by of Object.keys(STEPS)) on(".by-" + by, () => this.#chooseStep(by));
		this.#chooseStep(this.#stepBy);
		this.addEventListener("input", () => this.intent("speed", { factor: SPEEDS[this.find("input").value] }));
	}

	/**
	 * On a phone, the panels scroll under the stage, and a server's menu or More faults opens over them. The bar
	 * stays in view below the stage when its row gets there, or while such a menu is open.
	 */
	#pin() {
		if (this.dataset.pinned === "menu" && (this.#pressed || this.find(":popover-open"))) return;
		const stage = document.querySelector("#theatre"), row = this.parentElement;
		const menu = document.querySelector(":is(node-menu, link-menu, server-tray):not([hidden]), action-bar :popover-open");
		const sticky = stage && row && (menu || scrollY > 0) && getComputedStyle(stage).position === "sticky";
		setAttr(this, "data-pinned", !sticky ? null : menu && getComputedStyle(menu).position === "fixed" ? "menu"
			: row.getBoundingClientRect().top < stage.getBoundingClientRect().bottom);
		// Making the menu the popover target of these buttons prevents light dismiss when they are pressed.
		const kept = this.dataset.pinned === "menu" ? menu : null;
		for (const { act } of BUTTONS) this.find(`[data-act=${act}]`).popoverTargetElement = kept;
	}

	/** showActions scrolls back to the action buttons, if they are under the stage. */
	showActions() {
		if (!this.hasAttribute("data-pinned")) return;
		if (this.find(".to-actions:focus")) this.find("[data-act=toggle]").focus({ preventScroll: true }); // it will be hidden
		scrollTo(0, 0);
		document.querySelector("action-bar")?.scrollIntoView(); // a lesson's card may be above it
	}

	/** @param {string} chosen */
	#chooseStep(chosen) {
		this.#stepBy = chosen;
		for (const by of Object.keys(STEPS)) setAttr(this.find(".by-" + by), "aria-pressed", String(by === chosen));
	}

	/** @param {View} view */
	render(view) {
		const { time, source } = view;
		this.#time = time;
		const toggle = this.find("[data-act=toggle]"), label = time.playing ? "Pause" : "Play";
		setIcon(toggle, time.playing ? "pause" : "play");
		setAttr(toggle, "aria-label", label);
		setAttr(toggle, "title", label + " (Space)");
		this.showOnly({ ".auto": source.kind !== "live", "[data-act=now]": source.kind === "live" });
		this.#showSpeed(time);
		this.#showTargets(view);
	}

	/** @param {{auto: boolean, speed: number}} time */
	#showSpeed({ auto, speed: factor }) {
		const slider = this.find("input"), index = nearestSpeed(factor > 0 ? factor : 1);
		if (!slider.matches(":active")) slider.value = index;
		slider.style.setProperty("--part", index / (SPEEDS.length - 1));
		setAttr(slider, "aria-valuetext", (auto ? "automatic, " : "") + speed(factor));
		setAttr(this.find(".auto"), "aria-pressed", String(auto));
		setText(this.find("output"), speed(factor));
	}

	/** Offers to run until the selected server leads, or the newest entry is committed. @param {View} view */
	#showTargets(view) {
		const { nodes } = view;
		const node = nodes.find(n => n.selected), last = Math.max(0, ...nodes.map(n => n.lastIndex));
		const targets = { leader: node && [node.id, `${node.name} leads`],
			commit: nodes.every(n => n.commitIndex < last) && [last, `entry ${shownIndex(view, last)} gets committed`] };
		for (const [of, target] of Object.entries(targets)) {
			const item = this.find(`[data-of=${of}]`), [value, text] = target || [0, ""];
			setAttr(item, "hidden", !value);
			setAttr(item, "value", value);
			setText(item, text);
		}
	}
}

define("transport-bar", TransportBar);
