// The only handler of the Escape key. One press closes the topmost layer, wherever the focus is.
// A layer is anything that opens over the page or changes what a click does: a card, a panel, a tool
// or a presentation. The browser's menus and modal dialogs are always on top and need no call. Among
// the others, the topmost is the one that called openLayer last.

/** @typedef {{close: () => void, isOpen: () => boolean, opener: Element | null}} Layer */

/** @type {Map<unknown, Layer>} by owner, with the topmost last */
const layers = new Map();

/** @param {Element | null} element */
const isVisible = element => element !== null && element.getClientRects().length > 0
	&& getComputedStyle(element).visibility === "visible";

/**
 * openLayer puts a layer on top of the others. Call it before moving the focus into the layer. A
 * layer that closes in another way need not report that, because Escape skips it.
 * @param {unknown} owner the layer's element, or any other key
 * @param {() => void} close
 * @param {() => boolean} [isOpen] by default, whether the owner is visible
 */
export function openLayer(owner, close, isOpen = () => isVisible(/** @type {Element} */ (owner))) {
	layers.delete(owner);
	layers.set(owner, { close, isOpen, opener: document.activeElement });
}

/** The layers that do not belong to one source, because they show code, its documentation or the tabs. */
const LASTING = "details-sheet, source-view, code-editor, level-help, api-reference";

/** closeTools closes the tool, cards and panels that are open. A presentation continues. */
export function closeTools() {
	/** @type {HTMLElement | null} */ (document.querySelector("action-bar :popover-open"))?.hidePopover();
	for (const [owner, layer] of layers) {
		const lasts = owner === "presentation" || (owner instanceof Element && owner.matches(LASTING));
		if (!lasts && layer.isOpen()) layer.close();
	}
}

/** returnFocus focuses what opened a layer, or the stage if that is gone. @param {Element | null} opener */
export function returnFocus(opener) {
	const target = opener !== document.body && isVisible(opener) ? opener : document.querySelector("#stage");
	/** @type {HTMLElement | null} */ (target)?.focus({ preventScroll: true });
}

/** @returns {Omit<Layer, "isOpen"> | undefined} */
function topmost() {
	const menu = /** @type {HTMLElement | null} */ (document.querySelector(":popover-open"));
	if (menu) return { close: () => menu.hidePopover(), opener: menu.previousElementSibling };
	const dialog = [...document.querySelectorAll("dialog")].findLast(d => d.open);
	if (dialog) return { close: () => dialog.close(), opener: null };
	return [...layers.values()].findLast(layer => layer.isOpen());
}

/** watchEscape must be called once. @param {() => void} otherwise is called if no layer is open */
export function watchEscape(otherwise) {
	// Some panels stop the propagation of keys, so listen in the capture phase.
	window.addEventListener("keydown", e => {
		if (e.key !== "Escape" || e.isComposing) return;
		e.preventDefault(); // or the browser would close a second layer
		if (e.repeat) return;
		const layer = topmost();
		if (!layer) return otherwise();
		layer.close();
		const focus = document.activeElement;
		if (focus === document.body || !isVisible(focus)) returnFocus(layer.opener);
	}, true);
}
