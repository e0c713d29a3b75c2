// The keyboard, in one table. Help shows it, gestures.js acts on it.

import { anyCut, otherPace } from "./actions.js";
import { isFreedSpace, onClickedControl } from "./clicked.js";

/**
 * Each row: the keys (KeyboardEvent.key, lower case), what help calls them, what they do, and the
 * intent. An intent may be a function of the view, for keys that act on the selected node.
 */
export const KEYS = [
	row("Time", [" "], "Space", "Play or pause", { type: "toggle" }),
	row("Time", ["arrowleft"], "←", "Previous event", { type: "step", by: "event", back: true }),
	row("Time", ["arrowright"], "→", "Next event", { type: "step", by: "event" }),
	row("Time", ["shift+arrowleft"], "Shift ←", "Previous change",
		{ type: "step", by: "change", back: true }),
	row("Time", ["shift+arrowright"], "Shift →", "Next change",
		{ type: "step", by: "change" }),
	row("Time", [","], ",", "Previous message", { type: "step", by: "message", back: true }),
	row("Time", ["."], ".", "Next message", { type: "step", by: "message" }),
	row("Time", ["<"], "<", "Previous notable moment",
		{ type: "runUntil", what: "moment", back: true }),
	row("Time", [">"], ">", "Next notable moment",
		{ type: "runUntil", what: "moment" }),
	row("Time", ["home"], "Home", "To the start", { type: "toStart" }),
	row("Time", ["end"], "End", "Jump to now", { type: "now" }),
	row("Time", ["-"], "−", "Slower", { type: "slower" }),
	row("Time", ["+", "="], "+", "Faster", { type: "faster" }),
	row("Time", ["a"], "A", "Automatic speed on or off",
		view => otherPace(view.time)),
	row("Server", ["1", "2", "3", "4", "5", "6", "7", "8", "9"], "1 to 9", "Select a server",
		(view, key) => ({ type: "select", node: Number(key) })),
	row("Server", [], "Esc", "Clear the selection, or close what is open", { type: "dismiss" }), // see escape.js
	row("Server", ["enter"], "Enter", "Open the menu of the selected server or message",
		(view, key, n) => (view.message || view.inspect && !n ? { type: "messageCard" }
			: n ? { type: "menu", node: n.id }
				: { type: "say", text: "Select a server first: press 1 to 9, or tap it." })),
	row("Server", ["k"], "K", "Kill it", node("kill")),
	row("Server", ["r"], "R", "Restart it", node("restart")),
	row("Server", ["p"], "P", "Pause it, or resume it",
		(view, key, n) => n && { type: n.paused ? "resume" : "pause", node: n.id }, true),
	row("Server", ["e"], "E", "Start an election", node("campaign")),
	row("Server", ["shift+e"], "Shift E", "Select the last entry of its log, or the one before the selected entry",
		(view, key, n) => ({ type: "previousEntry", server: n })),
	row("Server", ["i"], "I", "Cut it off, or reconnect it", node("isolate")),
	row("Server", ["j"], "J", "Change its links: cut, slow or lossy, one way or both", node("links")),
	row("Server", ["g"], "G", "Members: add, promote or remove servers", { type: "servers" }),
	row("Network", ["m"], "M", "Select the next message in flight (of the selected server, if any)",
		{ type: "walk" }),
	row("Network", ["shift+m"], "Shift M", "Select the previous message in flight", { type: "walk", back: true }),
	row("Network", ["x"], "X", "Cut: draw across links", { type: "tool", tool: "cut" }),
	row("Network", ["l"], "L", "Lasso: draw around servers, or pick them by number or with Space; then press Enter",
		{ type: "tool", tool: "lasso" }),
	row("Network", ["h"], "H", "Heal all cuts", view => (anyCut(view) ? { type: "healAll" }
		: { type: "say", text: "Nothing is cut." })),
	row("Network", ["v"], "V", "Put the tool away and go back to selecting", { type: "tool", tool: "point" }),
	row("Network", ["w"], "W", "Write a value to the selected server or the leader",
		(view, key, n) => ({ type: "write", node: n?.id ?? 0 })),
	row("Time", ["n"], "N", "Next step of the lesson", { type: "tourNext" }),
	row("Time", ["u"], "U", "Undo your last action", { type: "undo" }),
	row("Page", ["z"], "Z", "Zoom in, on the selected server if there is one",
		{ type: "zoom", factor: 1.5 }),
	row("Page", ["shift+z"], "Shift Z", "Zoom out", { type: "zoom", factor: 1 / 1.5 }),
	row("Page", ["0"], "0", "Zoom out to the whole cluster", { type: "zoom", factor: 0 }),
	row("Page", ["shift+l"], "Shift L", "Switch between the ring and the rows", () => ({ type: "layout",
		layout: document.querySelector("#stage").dataset.layout === "rows" ? "ring" : "rows" })),
	row("Page", ["s"], "S", "Share: a link to what you see", { type: "share" }),
	row("Page", ["f"], "F", "Presenter mode: full screen, in large type, one key for each step", { type: "present" }),
	row("Page", ["q"], "Q", "The tree of branches, with a picture of each", { type: "tree" }),
	row("Page", ["c"], "C", "Compare two runs: the same faults with another setting",
		{ type: "compare" }),
	row("Page", ["o"], "O", "Save, open or export a recording", { type: "files" }),
	row("Page", ["d"], "D", "Sequence diagram: the messages in order, and their causes",
		{ type: "toggleSequence" }),
	row("Page", ["y"], "Y", "Ask why there is no leader, an entry is not committed or a read is waiting", { type: "why" }),
	row("Page", ["/"], "/", "Search the events", { type: "find" }),
	row("Page", ["b"], "B", "Hide or show heartbeats", { type: "toggleClass", name: "heartbeat" }),
	row("Page", ["t"], "T", "Theme: light, dark or system", { type: "theme" }),
	row("Page", ["?"], "?", "This help", { type: "help" }),
];

function row(group, keys, name, text, intent, needsNode = false) {
	return { group, keys, name, text, intent, needsNode: needsNode || intent.needsNode === true };
}

function node(type) {
	const intent = (view, key, n) => n && { type, node: n.id };
	intent.needsNode = true;
	return intent;
}

const TYPING = "input:not([type=range], [type=checkbox]), textarea, [contenteditable]";
const ACTIVE = "button, a, select, input, summary, [role=tab], [role=slider], [role=menuitem]";
const OWN = new Set([" ", "enter", "home", "end"]);

// These need the arrow keys, however they got the focus.
const ADJUSTABLE = "[type=range], [type=radio], [role=slider]";
// A button or a link does nothing with the arrow keys, and so leaves them to the page. It keeps them
// only as a part of one of these.
const NAVIGABLE = "[role=tablist], [role^=menu], [popover], dialog, [role=dialog]";

/** ignored reports whether a key belongs to what has the focus, not to the page. */
export function ignored(e, key) {
	if (e.isComposing || e.ctrlKey || e.metaKey || e.altKey) return true;
	if (e.defaultPrevented) return !isFreedSpace(e);
	const at = e.target instanceof Element ? e.target : document.body;
	if (at.closest(TYPING) || at.localName === "select") return true;
	if (key !== "enter" && onClickedControl(e) && !at.matches(ADJUSTABLE)) return false;
	if (!key.includes("arrow")) return OWN.has(key) && at.closest(ACTIVE) !== null;
	return at.matches(ADJUSTABLE) || at.closest(ACTIVE) !== null && at.closest(NAVIGABLE) !== null;
}

/**
 * isStepKey reports whether a key is Left or Right, outside output that these keys scroll. A panel that
 * keeps its keys from the page's shortcuts must let these pass, because they step through a story.
 * @param {KeyboardEvent} e
 */
export const isStepKey = ({ key, target }) => /^Arrow(Left|Right)$/.test(key)
	&& !(target instanceof Element && target.matches("pre, ol"));

/** keyName is a key as the table writes it. Where it gives no Latin letter and no sign of the table
 * its place on the keyboard counts. */
export function keyName(e) {
	const given = e.key.toLowerCase();
	const known = /^([a-z]|(?!process|unidentified).{2,})$/.test(given) || rowFor(given);
	const key = known ? given : placed(e) || given;
	return e.shiftKey && (key.startsWith("arrow") || rowFor("shift+" + key)) ? "shift+" + key : key;
}

/** What the keys with signs give on an American keyboard, without Shift and with it.
 * @type {Record<string, string>} */
const SIGNS = { Comma: ",<", Period: ".>", Slash: "/?", Minus: "-_", Equal: "=+" };

/**
 * placed is what a key gives on an American keyboard, in lower case: on layouts with Russian, Greek,
 * Hebrew or Arabic letters, and for the digits of a French one, a key gives no sign of the table.
 * @param {KeyboardEvent} e
 * @returns {string} empty where that does not matter: the key gives another sign on purpose
 */
function placed(e) {
	const { code, key, shiftKey } = e;
	if (!code || e.getModifierState("AltGraph")) return "";
	const [, letter, digit] = /^(?:Key([A-Z])|Digit(\d))$/.exec(code) ?? [];
	if (letter) return letter.toLowerCase();
	if (digit) return shiftKey ? "" : digit;
	const foreign = /^[^\p{Script=Latin}\P{Letter}]$/u.test(key);
	return foreign && SIGNS[code]?.[shiftKey ? 1 : 0] || "";
}

/** rowFor is the table's row of a key, if it has one. */
export const rowFor = key => KEYS.find(r => r.keys.includes(key));
