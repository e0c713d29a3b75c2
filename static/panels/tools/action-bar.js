// The buttons below the stage in Explore: write, kill, cut, heal, snapshot, undo, the layout and more faults.

import { actions, anyCut, cutting, lacking, leaderOf, NEEDS_LEADER } from "../../commands/actions.js";
import { snapshotRefusal } from "../../commands/snapshots.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { halves } from "../help/halves.js";
import { connectMenu, menuItem, setRefusal } from "../menu.js";
import { define, Panel } from "../panel.js";
import { PresentClick, showsLivePast } from "../present-click.js";
import { empty } from "../view.js";

/**
 * @typedef {object} Action
 * @property {string} text the label
 * @property {string} why the reason that it is unavailable, or ""
 * @property {any} intent
 * @property {string} [note] the tooltip
 */

/** leaderRefusal returns why there is no leader to act on, or "". @param {View} view */
const leaderRefusal = view => (leaderOf(view) || showsLivePast(view) ? ""
	: NEEDS_LEADER + (view.time.playing || view.story.refusal ? "" : " Press Play, and try again when there is one."));

/** @param {View} view @returns {Action} */
function killAction(view) {
	const why = lacking(view, "kill"), note = "Or select a server, and press K to kill it or R to restart it";
	return { text: "Kill the leader", why: why || leaderRefusal(view), note, intent: { type: "kill", node: leaderOf(view)?.id } };
}

/** isolateAction replaces killAction for servers that the page cannot kill. @param {View} view @returns {Action} */
function isolateAction(view) {
	const leader = leaderOf(view), why = cutting(view) || (leader?.isolated ? `${leader.name} is already cut off.` : "");
	const note = "Or select a server, and press I to cut it off or reconnect it";
	return { text: "Isolate the leader", why: why || leaderRefusal(view), note, intent: { type: "isolate", node: leader?.id } };
}

/** @param {View} view @returns {Action} */
function cutAction(view) {
	const why = cutting(view);
	if (anyCut(view)) return { text: "Heal the network", why, note: "Heal all cuts (H)", intent: { type: "healAll" } };
	return { text: "Cut the network", why, note: "Or draw a line between the servers (X)",
		get intent() { return { type: "partition", groups: halves(view, leaderOf(view)) }; } };
}

class ActionBar extends Panel {
	/** @type {WeakMap<Element, Action>} */ #actions = new WeakMap();
	#view = empty;
	#target = 0; // the server that the menu acts on; it does not change while the menu is open
	/** @type {{id: number} | null} */ #clicked = null; // the server for which the menu is being reopened
	#clicks = new PresentClick(() => this.intent("now"));

	build() {
		fill(this, html`<button type="button" class="button" data-step="write" data-tool="write"><span></span></button>
			<button type="button" class="button" data-step="kill"><span></span></button>
			<button type="button" class="button" data-step="cut"><span></span></button>
			<button type="button" class="button" data-step="snapshot"><span></span></button>
			<button type="button" class="button undo"><span></span></button>
			<div class="segments layout" role="group" aria-label="Layout">
				<button type="button" value="ring" title="Switch between the ring and the rows (Shift L)">Ring</button>
				<button type="button" value="rows" title="Switch between the ring and the rows (Shift L)">Rows</button>
				<button type="button" value="sequence" title="Sequence diagram (D)">Sequence</button></div>
			<button type="button" class="button opens faults">More faults</button>
			<div class="drop-down">
				<h3></h3><div class="server"></div><h3>Cluster</h3>
				<div class="cluster">${menuItem("cut", "", "X")}${menuItem("lasso", "", "L")}
					${menuItem("message", "", "M")}${menuItem("add", "")}</div>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></div>
			<button type="button" class="button filled point" hidden><span></span></button>`);
		connectMenu(this, () => {
			const selected = this.#clicked ?? this.#view.nodes.find(n => n.selected);
			this.#aimMenu(selected);
			if (!selected) this.#clicks.run(this.find(".faults"), () => this.#aimMenu(leaderOf(this.#view) ?? this.#view.nodes[0]));
		});
		this.listen("click", ".layout button", (/** @type {HTMLButtonElement} */ b) => this.intent("layout", { layout: b.value }));
		this.listen("click", "button", (/** @type {Element} */ button) => {
			const picksTarget = button.matches("[data-step=kill], [data-step=cut]") && !this.#actions.get(button)?.why;
			if (picksTarget) this.#clicks.run(button, () => this.#press(button));
			else this.#press(button);
		});
	}

	/** showFaults opens More faults for a server. @param {{id: number}} server */
	showFaults(server) {
		this.#clicked = server;
		this.find(".drop-down").togglePopover(true);
		this.#clicked = null;
		this.#aimMenu(server);
	}

	/** @param {Element} button */
	#press(button) {
		const action = this.#actions.get(button);
		if (action?.why) this.intent("say", { text: action.why });
		else if (action) this.intent(action.intent.type, action.intent);
	}

	/** @param {{id: number} | undefined} server */
	#aimMenu(server) {
		this.#target = server?.id ?? 0;
		this.#renderMenu(this.#view);
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		this.#view = view;
		setAttr(this, "hidden", page.mode.hasOwnActions);
		const writing = page.tool === "write";
		setAttr(this.find("[data-step=write]"), "aria-expanded", String(writing));
		this.#offer(this.find("[data-step=write]"), { text: "Write", why: lacking(view, "propose"),
			note: "Write or read a value (W)", intent: writing ? { type: "tool", tool: "point" } : { type: "write", node: 0 } });
		this.#offer(this.find("[data-step=kill]"), view.source.unowned ? isolateAction(view) : killAction(view));
		this.#offer(this.find("[data-step=cut]"), cutAction(view));
		this.#offer(this.find("[data-step=snapshot]"), { text: "Snapshot", why: snapshotRefusal(view),
			note: "Each server saves a copy of its data and discards the log entries that it covers",
			intent: { type: "snapshot", node: 0 } });
		this.#offer(this.find(".undo"), { text: "Undo", why: "", note: "Undo your last action (U)", intent: { type: "undo" } });
		this.#offer(this.find(".point"), { text: "Stop drawing", why: "", note: "V", intent: { type: "tool", tool: "point" } });
		const drawing = page.tool === "cut" || page.tool === "lasso";
		this.showOnly({ ".undo": view.source.caps.includes("fork"), ".point": drawing, ".faults": !drawing });
		const layout = view.sequence ? "sequence" : view.layout;
		for (const button of this.find(".layout").children) setAttr(button, "aria-pressed", String(button.value === layout));
		if (this.find(":popover-open")) this.#renderMenu(view);
		this.#clicks.update(view);
	}

	/** @param {View} view */
	#renderMenu(view) {
		const why = lacking(view, "cut");
		this.#offer(this.find(".cut"), { text: "Cut: draw across links", why, intent: { type: "tool", tool: "cut" } });
		this.#offer(this.find(".lasso"), { text: "Cut: draw around servers", why, intent: { type: "tool", tool: "lasso" } });
		this.#offer(this.find(".message"), { text: "Drop or delay a message", why, intent: { type: "nextMessage" } });
		const node = view.nodes.find(n => n.id === this.#target);
		setText(this.find("h3"), node ? `For ${node.name} (or click another server)` : "");
		/** @type {any[]} */ const all = node ? actions(view, node) : [];
		const add = all.find(a => ["add", "addMember"].includes(a.type));
		this.showOnly({ ".add": add });
		if (add) this.#offer(this.find(".add"), add);
		// Actions that need a confirmation are only in the server's own menu.
		const offered = all.filter(a => a !== add && !a.sure && !["write", "because"].includes(a.type));
		offered.sort((/** @type {any} */ a, /** @type {any} */ b) => Number(b.key === "I") - Number(a.key === "I")); // Cut off first
		const items = pool(this.find(".server"), offered.length, () => element(menuItem("", "")));
		offered.forEach((/** @type {any} */ action, /** @type {number} */ i) => {
			this.#offer(items[i], { intent: { type: action.type, node: node?.id }, ...action });
			setText(items[i].lastElementChild, action.key ?? "");
		});
	}

	/** @param {Element} button @param {Action} action */
	#offer(button, action) {
		this.#actions.set(button, action);
		setText(button.firstElementChild, action.text);
		setRefusal(button, action.why, action.note);
	}
}

define("action-bar", ActionBar);
