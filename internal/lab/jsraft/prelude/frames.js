// Follows the line that is running, and ends endless loops. It implements the frames of package
// jsmark.

/** The records of this call, each a line of fields that are separated by tabs. See records.go. */
let records = "";
/** @type {Frame | null} The Frame of the function that is running. An exception leaves it at the throwing function. */
let current = null;
/** The last line of the function that has returned most recently. */
let returnedAt = 0;
/** The work that this call may still do: each iteration and each function call costs 1. */
let fuel = 0;
/** @type {{frame: Frame, line: number} | null} The outermost loop that has started an iteration in the second half of the fuel. */
let suspect = null;
/** Set once the call has reached a limit. The program cannot undo that by catching the error. */
let stopped = false;
/** @type {Recorder | null} The recorder, or null in a process that does not record. */
let recorder = null;

/** @param {string} kind @param {string} fields @param {number} [line] */
function emit(kind, fields, line = current === null ? 0 : current.line) {
	if (stopped) return;
	records += `${kind}\t${line}\t${fields}\n`;
	if (recorder !== null) recorder.emitted(line);
}

/** Ends the call with a record. @param {string} kind @param {string} fields @param {number} [line] */
function stop(kind, fields, line) {
	emit(kind, fields, line);
	stopped = true;
	fuel = -1;
	throw new Error("the handler was stopped");
}

/** @param {number} amount */
function spend(amount) {
	fuel -= amount;
	if (fuel >= 0) return;
	if (suspect === null) stop("busy", "");
	stop("loop", "", suspect.line);
}

class Frame {
	constructor() {
		if (--fuel < 0) spend(0);
		this.caller = current;
		this.line = 0;
		this.fuel = fuel; // an outer frame has more
		current = this;
	}

	get recording() { return false; } // only the server's fields are watched, not variables
	self() {}
	/** @param {any} value */
	test(value) { return value; }

	// The hooks of jsmark.MarkValues do nothing while the recorder is paused.
	/** @param {any[]} parts */
	value(...parts) { return parts[1]; }
	/** @param {any[]} parts */
	object(...parts) { return parts[1]; }
	/** @type {(site: number, ...values: any[]) => void} */
	variables() {}
	/** @type {(site: number, ...values: any[]) => void} */
	parameters() {}
	/** @type {(site: number, object: any) => void} */
	assigned() {}

	/** @param {number} line */
	at(line) {
		this.line = line;
		current = this;
	}

	/** @param {number} line */
	loop(line) {
		if (--fuel > limits.lateFuel) return;
		if (suspect === null || this.fuel > suspect.frame.fuel || (this === suspect.frame && line < suspect.line)) {
			suspect = { frame: this, line };
		}
		spend(0);
	}

	/** @param {any} value */
	leave(value) {
		returnedAt = this.line;
		current = this.caller;
		return value;
	}
}
