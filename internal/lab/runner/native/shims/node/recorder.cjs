// Records the statements that the user's code executes, and what they change. It implements the
// object that marked code calls (see package jsmark), in a process that has step.Boot.Trace. It
// never reads the clock, draws a random number or waits, so the program behaves as without it.
"use strict";
const roots = require("./roots.cjs");
const values = require("./values.cjs");
const watcher = require("./watch.cjs");

const MAX_WORK = 2_000_000; // of the watcher in one step; it keeps recording below the CPU limit

/** @typedef {{file?: string, line?: number, thread?: number, changes?: object[]}} Line */

/** @type {Map<number, string>} The names of the marked files. */
const files = new Map();
/** @type {Set<number>} The files whose top-level code has started. */
const started = new Set();
let maxLines = 0;
/** @type {Line[]} */
let lines = [];
let omitted = 0;
/** @type {number[]} An index in lines for each line of standard output. */
let writtenBy = [];
/** @type {Frame | undefined} The function that is executing. */
let current;
/** Each callback of the event loop or of a promise counts as a thread, up to its last await. */
let threads = 0;

/** Reports whether only the last element of lines is left, which take fills. */
const isFull = () => lines.length >= maxLines - 1 || watcher.work > MAX_WORK;

/** Makes a frame's statement the last of lines, and returns it. @param {Frame | undefined} frame */
function addLine(frame) {
	/** @type {Line} */
	let line = {};
	if (frame?.line) line = { file: files.get(frame.file), line: frame.line, thread: frame.thread };
	const last = lines.at(-1);
	if (last && last.file === line.file && last.line === line.line && last.thread === line.thread) {
		return last;
	}
	lines.push(line);
	return line;
}

/** Attributes the latest changes to a frame's statement. @param {Frame | undefined} frame */
function flush(frame) {
	const changes = isFull() ? [] : watcher.changes();
	if (changes.length === 0) return;
	const line = addLine(frame);
	line.changes = line.changes?.concat(changes) ?? changes;
}

/** One call of a function, or the top-level code of a file. */
class Frame {
	recording = true;
	/** The line of the executing statement, or 0. */
	line = 0;
	thread = 0;

	/** @param {number} file @param {unknown} self */
	constructor(file, self) {
		flush(current);
		this.file = file;
		this.isTopLevel = !started.has(file);
		started.add(file);
		/** @type {Frame | undefined} */
		this.caller = current;
		this.thread = current?.thread ?? ++threads;
		this.self(self);
	}

	/** @param {number} line */
	at(line) {
		flush(this);
		this.line = line;
		current = this;
		if (isFull()) omitted++;
		else addLine(this);
	}

	/** @param {unknown} [value] */
	leave(value) {
		flush(this);
		current = this.caller;
		this.caller = undefined; // after an await, the function continues without its caller
		return value;
	}

	/** @param {unknown} value */
	resume(value) {
		current = this;
		return value;
	}

	/** @param {unknown} object */
	self(object) {
		// No statement has set the values that the object already has.
		if (roots.addObject(object)) flush(undefined);
	}

	/** @param {number} line @param {Record<string, () => unknown>} readers */
	watch(line, readers) {
		flush(this);
		const count = watcher.roots.length;
		if (!roots.addVariables(files.get(this.file) ?? "", line, readers, this.isTopLevel)) return;
		flush(watcher.roots.length > count ? this : undefined);
	}
}

/** Runs when the program has ended count lines of standard output. @param {number} count */
function wrote(count) {
	flush(current);
	const isKnown = current && !isFull();
	if (isKnown) addLine(current);
	for (let i = 0; i < count; i++) writtenBy.push(isKnown ? lines.length - 1 : -1);
}

/** Ends the step, and returns its trace in the format of scriptTrace in trace.go. */
function take() {
	flush(current);
	roots.endStep(writtenBy.length > 0);
	const changes = watcher.changes();
	if (changes.length > 0) lines.push({ changes });
	const trace = { lines, omitted, writtenBy };
	[lines, omitted, writtenBy, watcher.work] = [[], 0, [], 0];
	return trace;
}

/** Starts recording, and returns the object for the marked code. @param {number} limit */
function start(limit) {
	maxLines = limit;
	return {
		enter: (/** @type {number} */ file, /** @type {unknown} */ self) => new Frame(file, self),
		addClass: values.addClass,
	};
}

/** Forgets a function that an exception has ended. It runs when no function is executing. */
function idle() {
	if (current) flush(current);
	current = undefined;
}

module.exports = { files, start, wrote, take, idle };
