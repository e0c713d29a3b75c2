// Records the lines that run, and what they change. It runs in a second VM, whose messages and
// errors are ignored, so it cannot change a run. See shadow.go.

const MAX_WATCH_WORK = 60_000; // in one call; it keeps the recorder below QuickJS's step limit
// The end of a call looks for changes that writes.go did not expect. It compares the fields and
// their parts, and in one of this many calls everything.
const FULL_COMPARISON_INTERVAL = 16;

// The result consists mostly of numbers, because QuickJS builds and encodes objects slowly. The
// type recording in shadow.go describes it.
class Recorder {
	/** @type {number[]} */ lines = [];
	/** @type {number[]} */ conditions = [];
	/** @type {object[]} */ effects = [];
	omitted = 0;
	/** @type {number[]} */ indexes = [];
	/** @type {string[]} */ prints = [];
	/** @type {object[]} */ fieldLines = []; // by record, for those that are messages
	/** @type {Watched | null} */ root = null; // the Watched of the server
	lastLine = -1; // the last element of lines
	calls = 0;
	isFull = false; // no further lines are recorded in this call
	isDirty = false; // a line has run that may have changed the server
	isPaused = false; // the program's code runs only because the prelude reads a getter

	/** Makes a line the last of lines, and returns its index. @param {number} line */
	add(line) {
		if (line === this.lastLine) return this.lines.length - 1;
		const count = this.lines.push(this.lastLine = line);
		if (count >= limits.lines) this.isFull = true;
		return count - 1;
	}

	/** Attributes the latest changes to a line. @param {number} line @param {number} depth see changesOf */
	attribute(line, depth = MAX_WATCH_DEPTH) {
		this.isDirty = false;
		if (this.root === null) return;
		const changes = this.unrecorded(() => changesOf(this.root, program.writes[line], depth));
		if (changes.length > 0) this.effects.push({ index: this.add(line), changes });
		if (watchWork > MAX_WATCH_WORK) this.isFull = true;
	}

	flush() {
		if (this.isDirty && !this.isFull) this.attribute(current === null ? 0 : current.line);
	}

	/** Calls a function that may run getters of the program. @param {any} read */
	unrecorded(read) {
		const before = { current, fuel, returnedAt, isPaused: this.isPaused };
		this.isPaused = true;
		try {
			return read();
		} finally {
			({ current, fuel, returnedAt, isPaused: this.isPaused } = before);
		}
	}

	/** @param {number} line */
	emitted(line) {
		this.indexes.push(line === 0 || this.isFull ? -1 : this.add(line));
	}

	/**
	 * Sets a field of the running line, and of the lines that have called it.
	 * @param {"saved" | "firesInMillis"} field @param {any} value
	 */
	annotate(field, value) {
		for (let frame = current; frame !== null; frame = frame.caller) {
			if (frame instanceof RecordedFrame && frame.index >= 0) this.effects.push({ index: frame.index, [field]: value });
		}
	}

	/** Ends the call, and returns its result for shadow.go. */
	take() {
		this.flush();
		this.attribute(0, this.isFull || ++this.calls % FULL_COMPARISON_INTERVAL === 0 ? MAX_WATCH_DEPTH : 1);
		const { lines, conditions, effects, omitted, indexes, prints, fieldLines } = this;
		const result = stringify({ lines, conditions, effects, omitted, indexes, prints, fieldLines });
		fieldLines.length = 0;
		lines.length = 0;
		conditions.length = 0;
		effects.length = 0;
		indexes.length = 0;
		prints.length = 0;
		this.omitted = 0;
		watchWork = 0;
		this.lastLine = -1;
		this.isFull = false;
		return `${result}\n${takeValues()}`;
	}
}

class RecordedFrame extends Frame {
	constructor() {
		super();
		this.index = -1; // in recorder.lines, of the running statement
		this.waiting = -1; // the place in valueLog of parameters, which belong to the next statement
	}

	/** @param {number} line */
	at(line) {
		if (recorder.isDirty) recorder.flush();
		this.line = line;
		current = this;
		recorder.isDirty = program.writes[line] !== null;
		this.index = recorder.isFull ? -1 : recorder.add(line);
		if (this.index < 0) recorder.omitted++;
		if (this.waiting < 0) return;
		if (valueLog[this.waiting] === -1) valueLog[this.waiting] = this.index;
		this.waiting = -1;
	}

	/** @param {number} site @param {any} value */
	value(site, value) {
		// The fuel with which a frame started identifies it within a call.
		if (++valueWork < MAX_VALUE_WORK) valueLog.push(this.index, this.fuel, site, typeof value === "number" ? value : valueText(value));
		return value;
	}

	/** @param {number} site @param {any[]} values */
	variables(site, ...values) {
		if (++valueWork < MAX_VALUE_WORK) valueLog.push(this.index, 0, site, valueTexts(values));
	}

	/** @param {number} site @param {any[]} values */
	parameters(site, ...values) {
		if (++valueWork < MAX_VALUE_WORK) this.waiting = valueLog.push(-1, 0, site, valueTexts(values)) - 4;
	}

	/** @param {number} site @param {any} object */
	object(site, object) {
		if (++valueWork < MAX_VALUE_WORK) recordFields(this, site, object);
		return object;
	}

	/** @param {number} site @param {any} object */
	assigned(site, object) {
		safely(() => this.object(site, object));
	}

	/** @param {any} value */
	test(value) {
		if (this.index >= 0) recorder.conditions.push(2 * this.index + (value ? 1 : 0));
		return value;
	}

	/** @param {any} value */
	leave(value) {
		if (recorder.isDirty) recorder.flush();
		super.leave(value);
		recorder.isDirty = current !== null && program.writes[current.line] !== null;
		return value;
	}
}

function enterRecorded() {
	if (recorder.isPaused) return new Frame();
	if (recorder.isDirty) recorder.flush();
	return new RecordedFrame();
}
