// What a tap on the picture and a key mean: each becomes an intent, or is the stage's own.

import { HIT } from "../stage/bridge.js";
import { pixels } from "../stage/canvas.js";
import { ignored, keyName, rowFor } from "../commands/keys.js";
import { board, choose, chosen, find, focused, help, links, menu, page, stage, stageBox, toast }
	from "./page.js";
import { mods } from "../stage/pointer.js";
import { actions } from "../commands/actions.js";
import { carryOut } from "./page-intents.js";

const TOUCH = 12; // CSS pixels around a node that still mean it
const NEAR = 7;   // and beside a link

/** tapped: a tap opens a node's menu, or with the write tool chooses the node that gets the value. */
export function tapped(x, y, kind, e) {
	const [k, touch] = [pixels.scale, e.pointerType === "touch"];
	const over = page.tool === "point" && stage.hit(x * k, y * k, touch);
	if (over === HIT.flight) return; // the stage opens the card of the message
	const { nodes } = board.view;
	const node = nodeAt(nodes, x, y);
	if (!node) {
		const ends = page.tool === "point" && linkAt(nodes, x, y);
		return ends && links.show(...ends, board.view);
	}
	if (page.tool === "write" && node.alive) find("write-box").aim(node.id);
	else if (page.tool === "write" || page.tool === "point" || kind !== "tap") { // or restart it first
		carryOut({ type: "menu", node: node.id, keyboard: false });
	}
}

// nodeAt is the node that is meant; undefined for none.
function nodeAt(nodes, x, y) {
	const apart = n => Math.hypot(n.x - x, n.y - y) - n.r;
	return nodes.filter(n => !n.gone && apart(n) < TOUCH).sort((a, b) => apart(a) - apart(b))[0];
}

// linkAt is both ends of the link that is meant, if it is one alone; null for none.
function linkAt(nodes, x, y) {
	const there = nodes.filter(n => !n.gone);
	const near = there.flatMap((a, i) => there.slice(i + 1).map(b => [away(x, y, a, b), a, b]))
		.filter(([d]) => d < NEAR).sort(([d], [e]) => d - e);
	if (near.length === 0 || near[1]?.[0] < near[0][0] + 2) return null;
	return [near[0][1].id, near[0][2].id];
}

// away is how far a place is from the line between two nodes.
function away(x, y, a, b) {
	const [dx, dy] = [b.x - a.x, b.y - a.y];
	const part = ((x - a.x) * dx + (y - a.y) * dy) / Math.max(1, dx * dx + dy * dy);
	if (part < 0.1 || part > 0.9) return Infinity;
	return Math.hypot(x - a.x - part * dx, y - a.y - part * dy);
}

/** putAway closes the menus that something is pressed beside. */
export function putAway(e) {
	if (!menu.contains(e.target)) menu.close();
	if (!links.contains(e.target)) links.close();
}

/** press does what the table of keys says; what it does not name is for the stage. */
export function press(e) {
	const key = keyName(e);
	if (focused() && lassoed(key)) return e.preventDefault(); // before its menu opens
	if (ignored(e, key) || (help.open && key !== "?")) return;
	if (page.keys[key]) {
		e.preventDefault();
		return carryOut(page.keys[key]);
	}
	if (lassoed(key)) {
		focusCluster();
		return e.preventDefault();
	}
	const row = rowFor(key);
	if (!row) return passKey(e, 1);
	e.preventDefault();
	const { view } = board;
	const node = chosen();
	if (row.needsNode && !node) return toast.say("Select a server first: press 1 to 9, or tap it.");
	const detail = typeof row.intent === "function" ? row.intent(view, key, node) : row.intent;
	if (page.calm && !page.calm.allowsShortcut(detail)) return;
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
	else carryOut({ type: "partition", groups: [inside, outside].map(list => list.map(n => n.id)) });
	return true;
}

/** passKey hands a key on to the stage, if that has the focus. */
export function passKey(e, down) {
	if (document.activeElement === stageBox) stage.key(e.key, mods(e), down);
}
