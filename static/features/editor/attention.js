// Decides what the visitor's keys mean in the editor's text box, and whether the editor may scroll.

const READING_MILLISECONDS = 3000; // after the visitor has scrolled
const MODIFIERS = ["Shift", "Control", "Alt", "Meta"];

export class Attention {
	#editing = false; // the visitor has clicked or typed in the text since the last run, and has not left it
	#tabIndents = false;
	#scrolledAt = -Infinity;

	/** @param {HTMLElement} box contains the text box @param {() => void} run is called for Ctrl+Enter */
	constructor(box, run) {
		box.addEventListener("keydown", e => this.#key(e, run), true);
		box.addEventListener("keydown", e => e.stopPropagation()); // the page's shortcuts are single keys
		box.addEventListener("input", () => { this.#editing = true; });
		box.addEventListener("click", e => {
			if (/** @type {Element} */ (e.composedPath()[0]).closest("button")) return;
			this.#setEditing(box.matches(":focus-within"));
		});
		box.addEventListener("focusout", () => {
			if (document.hasFocus()) this.#setEditing(false); // not for another window
		});
		// On a phone, tapping a button does not take the focus from the text.
		document.addEventListener("pointerdown", e => e.composedPath().includes(box) || this.release(), true);
		for (const kind of ["wheel", "touchmove"]) {
			box.addEventListener(kind, () => { this.#scrolledAt = performance.now(); }, { passive: true });
		}
	}

	/** editing is whether the visitor is typing. The editor must then keep its scroll position. */
	get editing() { return this.#editing; }

	/** reading is whether the visitor has just scrolled the text. */
	get reading() { return performance.now() - this.#scrolledAt < READING_MILLISECONDS; }

	/** release notes that the visitor has stopped typing. */
	release() { this.#editing = false; }

	/**
	 * Tab indents only once the visitor works in the text, and no longer after Escape. Otherwise the
	 * text box does not receive it, so that it moves the focus and the editor is no keyboard trap.
	 * @param {KeyboardEvent} e @param {() => void} run
	 */
	#key(e, run) {
		if (e.key === "Enter" && (e.ctrlKey || e.metaKey)) {
			e.preventDefault();
			e.stopPropagation();
			this.release();
			if (!e.repeat) run();
		} else if (e.key === "Tab" && !this.#tabIndents) {
			e.stopPropagation();
		} else if (!MODIFIERS.includes(e.key)) {
			this.#setEditing(e.key !== "Escape");
		}
	}

	/** @param {boolean} editing */
	#setEditing(editing) {
		this.#editing = editing;
		this.#tabIndents = editing;
	}
}
