// Keeps a finger that scrolls the page from moving the slider on which it has landed. A finger
// operates a slider only by a tap, or after it has moved sideways.

const SLACK = 8; // CSS pixels that a finger may move before its direction counts
const CHANGES = ["input", "change"];

/** @param {PointerEvent} down @param {PointerEvent} up */
const isTap = (down, up) => down.pointerId === up.pointerId && Math.abs(up.clientY - down.clientY) <= 2 * SLACK;

/** @param {PointerEvent} down @param {PointerEvent} now */
function movedSideways(down, now) {
	const across = Math.abs(now.clientX - down.clientX);
	return across > SLACK && across > Math.abs(now.clientY - down.clientY);
}

/**
 * guardRangeInputs must be called once by each page that has range inputs. Browsers move them as soon
 * as a finger lands. Such a change is undone before a panel sees it, and is repeated after a tap.
 */
export function guardRangeInputs() {
	/** @type {{down: PointerEvent, input: HTMLInputElement, kept: string, wanted: string} | null} */ let touch = null;
	window.addEventListener("pointerdown", down => {
		const input = /** @type {HTMLInputElement} */ (down.target), { type, value } = input;
		touch = down.pointerType === "touch" && type === "range" ? { down, input, kept: value, wanted: value } : null;
	}, true);
	for (const kind of CHANGES) {
		window.addEventListener(kind, e => {
			if (e.target !== touch?.input || !e.isTrusted) return;
			e.stopPropagation();
			if (kind === "input") touch.wanted = touch.input.value;
			touch.input.value = touch.kept;
		}, true);
	}
	window.addEventListener("pointermove", e => {
		if (touch && touch.down.pointerId === e.pointerId && movedSideways(touch.down, e)) touch = null;
	}, true);
	window.addEventListener("pointerup", e => {
		if (!touch || e.defaultPrevented || !isTap(touch.down, e) || touch.wanted === touch.kept) return;
		touch.kept = touch.wanted;
		touch.input.value = touch.wanted;
		for (const kind of CHANGES) touch.input.dispatchEvent(new Event(kind, { bubbles: true }));
	}, true);
	// The browser reports its last change after the listeners of these events have run.
	for (const kind of ["touchend", "touchcancel"]) {
		window.addEventListener(kind, () => {
			const ended = touch;
			setTimeout(() => { if (touch === ended) touch = null; });
		}, true);
	}
}

/**
 * onSlide makes an element a horizontal slider. Its style must have touch-action: pan-y.
 * @param {HTMLElement} element
 * @param {(e: PointerEvent) => void} move is called for each position that the visitor chooses
 * @param {() => void} [end] is called when the pointer is released
 */
export function onSlide(element, move, end) {
	/** @type {PointerEvent | null} */ let down = null;
	let sliding = false;
	element.addEventListener("pointerdown", e => {
		if (e.button !== 0) return;
		element.setPointerCapture(e.pointerId);
		down = e;
		sliding = e.pointerType !== "touch";
		if (sliding) move(e);
	});
	element.addEventListener("pointermove", e => {
		if (down?.pointerId !== e.pointerId) return;
		sliding ||= movedSideways(down, e);
		if (sliding) move(e);
	});
	element.addEventListener("pointerup", e => {
		if (down && !sliding && isTap(down, e)) move(e);
	});
	element.addEventListener("lostpointercapture", () => {
		down = null;
		end?.();
	});
}
