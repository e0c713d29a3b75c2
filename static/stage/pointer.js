// The pointer over #stage, as the stage takes it. The page owns input: Ebitengine's own
// would swallow keys and lose releases outside of its canvas.

import { openLayer } from "../commands/escape.js";
import { pixels } from "./canvas.js";

const DOWN = 0, MOVE = 1, UP = 2, CANCEL = 3;

/** mods packs the modifier keys: bit 0 shift, bit 1 ctrl, bit 2 alt. */
const mods = e =>
	(e.shiftKey ? 1 : 0) | (e.ctrlKey || e.metaKey ? 2 : 0) | (e.altKey ? 4 : 0);

const SLACK = 8;        // CSS pixels that a tap may wander
const LONG = 500;       // milliseconds after which a press asks for the menu
const TOOLTIP = 4000;   // milliseconds for which a tap shows a tooltip

/**
 * listen sends every pointer record of an element to the stage.
 * @param {HTMLElement} element
 * @param {import("./bridge.js").Stage} stage
 * @param {(x: number, y: number, kind: "tap"|"press"|"menu", e: PointerEvent) => void} tapped
 *   a tap, a long press or a right click, in CSS pixels of the element
 */
export function listen(element, stage, tapped) {
	const place = e => {
		const r = element.getBoundingClientRect();
		return [e.clientX - r.left, e.clientY - r.top, pixels.w / Math.max(1, r.width)];
	};
	const send = (kind, e) => {
		const [x, y, k] = place(e);
		const touch = e.pointerType === "touch";
		stage.pointer(kind, e.pointerId ?? 0, touch, x * k, y * k, e.buttons, mods(e));
	};

	const taps = tapWatch(place, tapped);
	element.addEventListener("pointerdown", e => {
		element.setPointerCapture(e.pointerId);
		openLayer(element, () => { // Escape abandons a stroke
			element.releasePointerCapture(e.pointerId);
			taps.cancel();
			send(CANCEL, e);
		}, () => element.hasPointerCapture(e.pointerId));
		taps.down(e);
		send(DOWN, e);
	});
	element.addEventListener("pointermove", e => { taps.move(e); send(MOVE, e); });
	element.addEventListener("pointerup", e => { send(UP, e); taps.up(e); });
	element.addEventListener("pointercancel", e => { taps.cancel(); send(CANCEL, e); });
	element.addEventListener("pointerleave", e => {
		if (!element.hasPointerCapture(e.pointerId)) send(CANCEL, e);
	});
	expireTooltips(element, () => stage.pointer(CANCEL, 0, false, 0, 0, 0, 0));
	element.addEventListener("contextmenu", e => {
		e.preventDefault();
		const [x, y] = place(e);
		if (e.pointerType !== "touch") tapped(x, y, "menu", e);
	});
}

// A tap leaves a tooltip on the stage. No finger can move away from it, so it is hidden after a
// while, or when something else is touched.
function expireTooltips(element, hide) {
	let timer = 0;
	document.addEventListener("pointerdown", e => {
		clearTimeout(timer);
		if (!element.contains(e.target)) hide();
	});
	element.addEventListener("lostpointercapture", e => {
		clearTimeout(timer);
		if (e.pointerType === "touch") timer = setTimeout(hide, TOOLTIP);
	});
}

// A tap is a press that neither wanders nor lasts; a long one is what a finger has for a menu.
function tapWatch(place, tapped) {
	let from = null;
	let timer = 0;
	const cancel = () => { clearTimeout(timer); from = null; };
	return {
		cancel,
		down(e) {
			cancel();
			if (!e.isPrimary || e.button !== 0) return;
			from = place(e);
			const [x, y] = from;
			if (e.pointerType === "touch") {
				timer = setTimeout(() => { cancel(); tapped(x, y, "press", e); }, LONG);
			}
		},
		move(e) {
			if (!from || !e.isPrimary) return;
			const [x, y] = place(e);
			if (Math.hypot(x - from[0], y - from[1]) > SLACK) cancel();
		},
		up(e) {
			if (!from || !e.isPrimary) return;
			const [x, y] = from;
			cancel();
			tapped(x, y, "tap", e);
		},
	};
}
