// Opens the Inspect tab when the visitor selects something, and returns to the previous tab when the
// selection is dismissed. The tab's contents are loaded on first use.

import { openLayer } from "../commands/escape.js";
import { summon } from "../start/on-demand.js";
import { ask, board, find, page, stageBox, toast } from "./page.js";

let previousTab = ""; // the tab that a selection has replaced; "" if the visitor chose Inspect
let scrollBefore = 0; // how far the page of a phone was scrolled then
let hasOpenedSheet = false; // a selection has opened the Details sheet of a phone
let openMessage = ""; // the key of the message that was open in the previous view

/** hasTabs reports whether the side column is shown. An embedded frame and most modes have none. */
export const hasTabs = () => find("#side").getClientRects().length > 0;

/** loadInspect returns the panel of the Inspect tab. @returns {Promise<HTMLElement & {render: Function}>} */
export const loadInspect = () => summon("inspect/inspect-panel", find("#panel-inspect"), board);

/**
 * showInspect shows the selection. In a mode without the side column, the panel moves over the stage.
 * @param {{focus?: boolean, scroll?: boolean}} [how] scroll matters on a phone, where the tabs are below the stage
 */
export async function showInspect({ focus = false, scroll = true } = {}) {
	const tabs = find("tab-set");
	openLayer("inspect", dismissSelection, isInspecting);
	focus ||= Boolean(document.activeElement?.closest("[role=tabpanel]:not(#panel-inspect)")); // it will be hidden
	if (hasTabs() && page.tab !== "Inspect") [previousTab, page.tab, scrollBefore] = [page.tab, "Inspect", scrollY];
	board.refresh();
	const panel = await loadInspect().catch(error => toast.say(error.message));
	if (!panel) return;
	if (!hasTabs() && panel.parentElement?.id !== "theatre") find("#theatre").append(panel);
	panel.dataset.opened = board.view.inspect?.key ?? "";
	for (const shown of [tabs, panel]) shown.render(board.view, page); // a hidden element cannot take the focus
	if (focus) panel.focus({ preventScroll: true });
	if (!scroll || !hasTabs()) return;

	hasOpenedSheet ||= !find("details-sheet").isOpen;
	tabs.reveal();
	if (focus) panel.focus({ preventScroll: true }); // it was hidden if the sheet was closed
}

/** isInspecting reports whether a selection is shown, in its tab or over the stage. */
const isInspecting = () => Boolean(board.view.inspect)
	&& (hasTabs() ? page.tab === "Inspect" : Boolean(find("#theatre > inspect-panel:not([hidden])")));

/** dismissSelection clears the selection, and closes what shows it. */
export function dismissSelection() {
	leaveInspect();
	ask({ type: "escape" });
}

/** leaveInspect returns to the tab that a selection has replaced. */
function leaveInspect() {
	const hadFocus = document.activeElement?.closest("inspect-panel");
	if (page.tab === "Inspect" && previousTab) {
		page.tab = previousTab;
		scrollTo(0, scrollBefore);
	}
	if (hasOpenedSheet) find("details-sheet").close();
	hasOpenedSheet = false;
	previousTab = "";
	find("inspect-panel")?.removeAttribute("data-opened");
	find("tab-set").render(board.view, page);
	board.refresh();
	const row = page.tab === "Events" && find(`event-list [data-k="${board.view.events.chosen}"]`);
	if (hadFocus) (row || stageBox).focus({ preventScroll: true });
}

/** watchMessage shows a message that was tapped, which the stage handles itself. @param {View} view */
export function watchMessage({ message, inspect }) {
	const key = (message?.open && inspect?.key) || "";
	if (key && key !== openMessage) showInspect();
	openMessage = key;
}

/** inspect selects what a key names, such as S2, and shows it. @param {string} key */
export async function inspect(key) {
	if (await ask({ type: "inspect", key })) await showInspect();
}

/** inspectedQuery returns the part of a shared address that restores the Inspect tab, or "". */
export function inspectedQuery() {
	const key = hasTabs() && page.tab === "Inspect" && board.view.inspect?.key;
	return key ? `&inspect=${key}` : "";
}
