// A click that closes a menu or scrolls a tab into view puts another control under the pointer. This
// module keeps a repeated click from operating that control.

/** The buttons in these parts may move or disappear when they are pressed. */
const TRANSIENT = "write-box, node-menu, link-menu, server-tray, restart-buttons, transport-bar, [role=tab], .drop-down, .close";
const REPEAT_MILLIS = 700;
const SLACK = 16; // CSS pixels between two presses in the same place

/** @type {{button: Element, x: number, y: number, at: number} | null} */ let last = null;
let ignoring = false;

/** guardDoublePresses must be called before any other listener for the pointer is added. */
export function guardDoublePresses() {
	window.addEventListener("pointermove", forgetIfMoved, true);
	window.addEventListener("pointerdown", e => {
		forgetIfMoved(e);
		const target = /** @type {Element} */ (e.target);
		// Closing the Write form uncovers the timeline, so clicks on the timeline are ignored until the mouse moves.
		const limit = e.pointerType === "mouse" && target.closest("time-line") ? Infinity : REPEAT_MILLIS;
		const harmless = last?.button.contains(target) || target.closest(".opens, .ask, .close, [role=tab]");
		ignoring = last !== null && !harmless && performance.now() - last.at < limit;
	}, true);
	for (const type of /** @type {const} */ (["pointerdown", "pointerup", "click"])) window.addEventListener(type, filter, true);
}

/** @param {PointerEvent} e */
function forgetIfMoved(e) {
	if (last && Math.hypot(e.x - last.x, e.y - last.y) > SLACK) last = null;
}

/** @param {MouseEvent} e */
function filter(e) {
	if (e.type === "click" && e.detail === 0) return; // from the keyboard
	if (ignoring) {
		e.preventDefault();
		e.stopPropagation();
	} else if (e.type === "click") {
		const button = /** @type {Element} */ (e.target).closest("button");
		last = button?.closest(TRANSIENT) ? { button, x: e.x, y: e.y, at: performance.now() } : null;
	}
}
