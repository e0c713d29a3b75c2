// The undo history of the plain text box. The browser's own history is lost when a script sets the
// text, so it could not undo the loading of a solution.

const MAX_STEPS = 300;

/** @typedef {{text: string, start: number, end: number}} Snapshot a text and its selection */

export class History {
	/** @type {Snapshot[]} */ #undo = [];
	/** @type {Snapshot[]} */ #redo = [];
	#kind = "";
	#cursor = -1; // after the last edit

	/**
	 * record notes an edit. Adjacent edits of the same kind are undone together, unless it is empty.
	 * @param {Snapshot} before @param {Snapshot} after @param {string} kind
	 */
	record(before, after, kind) {
		if (!kind || kind !== this.#kind || before.start !== this.#cursor) this.#undo.push(before);
		if (this.#undo.length > MAX_STEPS) this.#undo.shift();
		[this.#redo, this.#kind, this.#cursor] = [[], kind, after.start];
	}

	/**
	 * step returns the snapshot before or after the current one, if there is one.
	 * @param {"undo" | "redo"} direction @param {Snapshot} current
	 */
	step(direction, current) {
		const [from, to] = direction === "undo" ? [this.#undo, this.#redo] : [this.#redo, this.#undo];
		if (from.length > 0) to.push(current);
		this.#kind = "";
		return from.pop();
	}
}
