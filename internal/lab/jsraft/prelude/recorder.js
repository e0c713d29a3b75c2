// Records the lines that run, and what they change. It runs in a second VM, whose messages and
// errors are ignored, so it cannot change a run. See shadow.go.

/** @typedef {{line: number, changes: Change[], condition: string, saved: boolean, firesInMillis: number}} Line */

const MAX_WATCH_WORK = 60_000; // in one call; it keeps the recorder below QuickJS's step limit

class Recorder {
	/** @type {Line[]} */ lines = [];
	omitted = 0;
	/** @type {number[]} */ indexes = []; // for each record, the index of its line in lines, or -1
	/** @type {string[]} */ prints = [];
	/** @type {Watched | null} */ root = null; // the Watched of the server
	isDirty = false; // a line has run that may have changed the server
	isPaused = false; // the program's code runs only because the prelude reads a getter

	get isFull() { return this.lines.length >= limits.lines || watchWork > MAX_WATCH_WORK; }

	/** Makes a line the last of lines, and returns it. @param {number} line */
	add(line) {
		const last = this.lines.at(-1);
		if (last?.line === line) return last;
		this.lines.push({ line, changes: [], condition: "", saved: false, firesInMillis: 0 });
		return this.lines.at(-1);
	}

	/** Attributes the latest changes to a line. @param {number} line */
	attribute(line) {
		this.isDirty = false;
		if (this.root === null) return;
		const changes = this.unrecorded(() => changesOf(this.root));
		if (changes.length > 0) this.add(line).changes.push(...changes);
	}

	flush() {
		if (this.isDirty && !this.isFull) this.attribute(current === null ? 0 : current.line);
	}

	/** Calls a function that may run getters of the program. @param {any} read */
	unrecorded(read) {
		/** @type {[Frame | null, number, number, boolean]} */
		const before = [current, fuel, returnedAt, this.isPaused];
		this.isPaused = true;
		try {
			return read();
		} finally {
			[current, fuel, returnedAt, this.isPaused] = before;
		}
	}

	/** @param {number} line */
	emitted(line) {
		const isKnown = line !== 0 && !this.isFull;
		if (isKnown) this.add(line);
		this.indexes.push(isKnown ? this.lines.length - 1 : -1);
	}

	/**
	 * Sets a field of the running line, and of the lines that have called it.
	 * @param {"saved" | "firesInMillis"} field @param {any} value
	 */
	annotate(field, value) {
		for (let frame = current; frame !== null; frame = frame.caller) {
			if (frame instanceof RecordedFrame && frame.entry !== null) Reflect.set(frame.entry, field, value);
		}
	}

	/** Ends the call, and returns its result for shadow.go. */
	take() {
		this.flush();
		this.attribute(0);
		const result = stringify({ lines: this.lines, omitted: this.omitted, indexes: this.indexes, prints: this.prints });
		[this.lines, this.omitted, this.indexes, this.prints, watchWork] = [[], 0, [], [], 0];
		return result;
	}
}

class RecordedFrame extends Frame {
	/** @type {Line | null} */ entry = null; // the element of recorder.lines for the running statement

	/** @param {number} line */
	at(line) {
		if (recorder.isDirty) recorder.flush();
		this.line = line;
		current = this;
		recorder.isDirty = program.mayChange[line] === "1";
		this.entry = recorder.isFull ? null : recorder.add(line);
		if (this.entry === null) recorder.omitted++;
	}

	/** @param {any} value */
	test(value) {
		if (this.entry !== null) this.entry.condition = value ? "true" : "false";
		return value;
	}

	/** @param {any} value */
	leave(value) {
		if (recorder.isDirty) recorder.flush();
		super.leave(value);
		recorder.isDirty = current !== null && program.mayChange[current.line] === "1";
		return value;
	}
}

function enterRecorded() {
	if (recorder.isPaused) return new Frame();
	recorder.flush();
	return new RecordedFrame();
}
