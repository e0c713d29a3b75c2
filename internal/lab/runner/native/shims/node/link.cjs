// The connection to the lab: one request and one reply for each step. This is the step protocol
// with the additional fields that stepped.go describes.
"use strict";
const { readSync, writeSync } = require("node:fs");
const { inspect } = require("node:util");

/**
 * @typedef {{dir: string, wallStart: number, pid: number, maxOutput: number,
 *   maxLines: number}} Settings
 */
/** @typedef {{time: number, input?: string, seed?: number, shim?: Settings}} Request */

const buffer = Buffer.allocUnsafe(1 << 16);
/** @type {string[]} Chunks of output, each prefixed with its stream number, 1 or 2. */
let output = [];
let outputSize = 0;
let maxOutput = 0;
/** @type {typeof import("./recorder.cjs") | undefined} */
let recorder;

/** Exits without running the program's exit handlers. @returns {never} */
function quit() {
	process.removeAllListeners("exit");
	return exit(0);
}
const exit = process.exit.bind(process);

/** Waits for the next request. The lab sends nothing more until it has the reply. */
function receive() {
	return /** @type {Request} */ (readLine());
}

function readLine() {
	const chunks = [];
	for (;;) {
		const size = readSync(0, buffer);
		if (size === 0) quit();
		chunks.push(Buffer.from(buffer.subarray(0, size)));
		if (buffer[size - 1] === 10) break;
	}
	return JSON.parse(Buffer.concat(chunks).toString());
}

/** @param {object} value */
function writeLine(value) {
	const data = Buffer.from(JSON.stringify(value) + "\n");
	for (let done = 0; done < data.length; ) done += writeSync(1, data, done);
}

/**
 * Asks the lab, in the middle of a step, for a file with line markers. See marking.go.
 * @param {string} path @param {string} text
 * @returns {{file: number, name: string, code: string}}
 */
function mark(path, text) {
	writeLine({ mark: { path, text } });
	return readLine();
}

/** Adds a trace to each reply from now on. @param {typeof recorder} value */
function setRecorder(value) {
	recorder = value;
}

/** Reports that none of the program's functions is executing. */
function idle() {
	recorder?.idle();
}

/** @param {number | null} wake @param {object} [failure] */
function send(wake, failure) {
	writeLine({ wake, output, failure, trace: recorder?.take() });
	output = [];
	outputSize = 0;
}

/** Collects the program's output. @param {number} stream @param {string} text */
function write(stream, text) {
	output.push(stream + text);
	outputSize += text.length;
	if (stream === 1) recorder?.wrote(text.split("\n").length - 1);
	if (outputSize > maxOutput) {
		output = [];
		fail("output", "", stack());
	}
}

/** Returns the caller's stack. The lab finds the user's frames in it. */
function stack() {
	Error.stackTraceLimit = 40;
	return (new Error().stack ?? "").replace(/^.*\n/, "");
}

/**
 * Reports a failure to the lab and exits.
 * @param {string} kind @param {string} text @param {string} detail @returns {never}
 */
function fail(kind, text, detail) {
	send(null, { kind, text, detail });
	return quit();
}

/** Installs handlers that report an uncaught exception or an exit. @param {Settings} settings */
function start(settings) {
	maxOutput = settings.maxOutput;
	process.on("uncaughtExceptionMonitor", (/** @type {unknown} */ error) => {
		if (process.listenerCount("uncaughtException") > 0) return;
		if (process.hasUncaughtExceptionCaptureCallback()) return;
		if (error instanceof Error) fail("panic", String(error), error.stack ?? "");
		fail("panic", "uncaught " + inspect(error, { breakLength: Infinity }), "");
	});
	process.on("exit", (status) => fail("exit", `exit status ${status}`, stack()));
}

module.exports = { receive, send, write, stack, fail, start, mark, setRecorder, idle };
