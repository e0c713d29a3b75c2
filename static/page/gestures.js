// What a tap on the picture and a key mean: each becomes an intent, or is the stage's own.

import { HIT } from "../stage/bridge.js";
import { pixels } from "../stage/canvas.js";
import { ignored, keyName, rowFor } from "../commands/keys.js";
import { board, choose, chosen, find, focused, help, links, menu, modes, page, stage, stageBox, toast }
	from "./page.js";
import { actions } from "../commands/actions.js";
import { pointed, renderHint } from "./click-hint.js";
import { hasTabs } from "./inspecting.js";
import { carryOut } from "./page-intents.js";

let faultsWereOpen = false; // when the pointer went down
let faultsTarget = 0;       // the server that was tapped then
let hintTarget = 0;         // the server whose hint was pressed then

/** confirmHint treats a tap on "Tap again" as the second tap on its server. */
export function confirmHint() {
	if (!hintTarget) return;
	pointed.tapped = 0;
	carryOut({ type: "menu", node: hintTarget });
}

/** reopenFaults aims More faults at a tapped server. The browser closes that menu just before the click. */
export function reopenFaults() {
	if (faultsTarget) find("action-bar").showFaults({ id: faultsTarget });
	faultsTarget = 0;
}

/** tapped: a tap opens a node's menu, or with the write tool chooses the node that gets the value. */
export function tapped(x, y, kind, e) {
	const [k, touch] = [pixels.scale, e.pointerType === "touch"];
	const [over, from, to] = stage.hit(x * k, y * k, touch);
	const warned = pointed.tapped;
	pointed.tapped = 0;
	board.refresh();
	if (page.tool === "point" && over === HIT.link) return links.show(from, to, board.view);
	if (faultsWereOpen && page.tool === "point" && kind === "tap" && over === HIT.node) {
		faultsTarget = from;
		return choose(from);
	}
	const entry = kind === "tap" && over === HIT.node && entryAt(x * k, y * k);
	// On a phone, entries cover most of a server, so its menu opens and offers the entry.
	if (entry && !touch) return carryOut({ type: "inspect", key: entry });
	// With the pointing tool, the stage itself handles a tap on a message or a cut that covers a card.
	const node = board.view.nodes.find(n => (over === HIT.node ? n.id === from
		: page.tool !== "point" && contains(n, x, y)));
	if (!node) return;
	if (page.mode.clickAction(node, board.view) === "kill" && !page.mode.invitesClick(node)) {
		// A finger cannot hover, so its first tap only shows the hint.
		if (touch && warned !== node.id) pointed.tapped = node.id;
		if (pointed.tapped || kind !== "tap") return choose(0); // the stage has selected it
	}
	if (page.tool === "write" && node.alive) find("write-box").aim(node.id);
	else if (page.tool === "write" || page.tool === "point" || kind !== "tap") { // or restart it first
		carryOut({ type: "menu", node: node.id, keyboard: false, entry: entry || "" });
	}
}

/** hover notes which server the mouse is on, in the picture or in the sequence diagram. */
export function hover(e) {
	if (e.pointerType === "touch") return;
	const [x, y] = [e.offsetX * pixels.scale, e.offsetY * pixels.scale];
	const [over, node] = e.target === stageBox ? stage.hit(x, y, false) : [];
	pointed.node = over === HIT.node ? node : Number(e.target.closest("sequence-view [data-server]")?.dataset.server ?? 0);
	pointed.entry = over === HIT.node && Boolean(entryAt(x, y));
	renderHint();
}

const entryAt = (x, y) => page.tool === "point" && hasTabs() && !page.mode.hasOwnActions && stage.ask("entry", x, y, 0, "");

const contains = (n, x, y) => x > n.left && x < n.left + n.width && y > n.top && y < n.top + n.height;

/** putAway closes the menus that something is pressed beside. */
export function putAway(e) {
	faultsWereOpen = Boolean(find("action-bar :popover-open"));
	faultsTarget = 0;
	hintTarget = e.target.closest?.("#click-hint") ? pointed.tapped : 0;
	if (e.target !== stageBox) pointed.tapped = hintTarget;
	if (e.target.closest?.("[data-pinned=menu]")) return; // closing the menu would move these buttons
	if (!menu.contains(e.target)) menu.close();
	if (!links.contains(e.target)) links.close();
}

/** press does what the table of keys says. */
export function press(e) {
	const key = keyName(e);
	Object.assign(pointed, { node: 0, entry: false, tapped: 0 }); // the hint follows the focus now
	if (focused() && lassoed(key)) return e.preventDefault(); // before its menu opens
	if (ignored(e, key) || (help.open && key !== "?")) return;
	const bound = modes.intentFor(key) ?? page.pupil?.keys[key];
	if (bound) {
		e.preventDefault();
		return carryOut(bound);
	}
	if (lassoed(key)) {
		focusCluster();
		return e.preventDefault();
	}
	const row = rowFor(key);
	if (!row) return;
	e.preventDefault();
	const { view } = board;
	const node = chosen();
	if (row.needsNode && !node) return toast.say("Select a server first: press 1 to 9, or tap it.");
	const detail = typeof row.intent === "function" ? row.intent(view, key, node) : row.intent;
	if (!page.mode.allowsShortcut(detail)) return;
	const refusal = node && row.needsNode
		&& actions(view, node).find(a => a.type === detail.type)?.why;
	if (refusal) return toast.say(refusal);
	if (row.needsNode) menu.close(); // it would hide what comes of it
	if (detail.type === "select" || detail.type === "walk") focusCluster();
	if (detail.type === "select") choose(detail.node);
	else carryOut(detail);
}

// A key that selects something is usually followed by Enter, which a focused button would take.
function focusCluster() {
	if (!focused()) stageBox.focus({ preventScroll: true });
}

const lasso = new Set(); // who was put into it by number

// With the lasso in the hand a number puts a server into it or takes it out, and Space the one that
// has the focus; Enter draws it tight.
function lassoed(key) {
	if (page.tool !== "lasso") lasso.clear();
	const there = board.view.nodes.filter(n => !n.gone);
	const id = key === " " ? focused() : Number(key);
	const node = page.tool === "lasso" && there.find(n => n.id === id);
	if (node && !lasso.delete(node.id)) lasso.add(node.id);
	const [inside, outside] = [true, false].map(is => there.filter(n => lasso.has(n.id) === is));
	if (node) {
		const names = inside.map(n => n.name).join(", ");
		toast.say(names ? `In the lasso: ${names}. Enter cuts them off from the others.`
			: "There is no server in the lasso.");
		return true;
	}
	if (key !== "enter" || inside.length === 0) return false;
	lasso.clear();
	if (outside.length === 0) toast.say("All servers are in the lasso. Leave out at least one.");
	// A partition command would heal the earlier cuts.
	for (const from of inside) for (const to of outside) carryOut({ type: "cut", from: from.id, to: to.id, both: true });
	return true;
}
