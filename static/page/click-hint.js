// Shows what a click on a server will do, while the server is under the pointer or has the focus.

import { isolated } from "../commands/actions.js";
import { setText } from "../text/html.js";
import { board, chosen, find, menu, page } from "./page.js";

/** @type {Record<string, string>} labels by the result of Mode.clickAction; # is the server's name */
const LABELS = { menu: "Show actions", inspect: "Inspect", kill: "Kill #", restart: "Restart #", wipe: "Replace #",
	isolate: "Cut off #", rejoin: "Reconnect #", pause: "Pause", resume: "Resume", campaign: "Start an election",
	propose: "Write here", read: "Read" };
/** @type {Record<string, string>} the other names that tools, goals and dares have for these actions */
const SYNONYMS = { partition: "isolate", cut: "isolate", timeout: "campaign", write: "propose" };

/** The server under the mouse, whether the mouse is on its log, and the server that awaits a second tap. */
export const pointed = { node: 0, entry: false, tapped: 0 };

/** @param {Server} server */
function label(server) {
	const click = pointed.entry ? "inspect" : page.mode.clickAction(server, board.view);
	const name = page.tool === "point" || !server.alive ? click : page.tool;
	const action = SYNONYMS[name] ?? name;
	return LABELS[action === "isolate" && isolated(board.view, server.id) ? "rejoin" : action]?.replace("#", server.name);
}

/** renderHint shows the hint next to its server, or hides it. */
export function renderHint() {
	const hint = find("#click-hint"), drawing = page.tool === "cut" || page.tool === "lasso";
	const id = pointed.tapped || pointed.node || (find("node-layer :focus-visible, #stage:focus-visible") && chosen()?.id);
	const server = board.view.nodes.find(n => n.id === id), text = server && !drawing && !menu.open && label(server);
	const anchor = text && find(board.view.sequence ? `sequence-view [data-server="${id}"]` : `node-layer [data-node="${id}"]`);
	hint.toggleAttribute("hidden", !anchor);
	if (!anchor) return;
	hint.style.pointerEvents = pointed.tapped ? "auto" : "";
	const withoutTouch = pointed.node ? "Click:" : "Press Enter:";
	setText(hint.firstElementChild, pointed.tapped ? "Tap again:" : withoutTouch);
	setText(hint.lastElementChild, text);
	const { left, top, bottom } = anchor.getBoundingClientRect();
	hint.style.left = `${Math.max(0, Math.min(left, innerWidth - hint.offsetWidth))}px`;
	hint.style.top = `${board.view.sequence ? bottom : Math.max(0, top - hint.offsetHeight)}px`;
}
