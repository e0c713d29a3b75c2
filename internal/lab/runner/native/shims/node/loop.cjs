// The virtual event loop. It runs one callback whenever the real event loop is empty, which Node.js
// signals with the beforeExit event. Microtasks, module loading and file operations have therefore
// finished before the next callback runs, and take no virtual time.
"use strict";
const { setImmediate, setInterval } = require("node:timers");
const link = require("./link.cjs");

/** @typedef {{due: number, referenced: boolean, fire: () => void}} Timer */

// An endless chain of setImmediate calls is a polling loop, which would stop the clock. After
// MAX_ROUNDS rounds it is therefore throttled to IDLE_ROUNDS rounds per IDLE_MICROS.
const MAX_ROUNDS = 64;
const IDLE_ROUNDS = 8;
const IDLE_MICROS = 5000;

const loop = {
	/** The lab's time in microseconds. */
	now: 0,
	/** The program's time. Each read advances it slightly beyond now. */
	clock: 0,
	/** @type {string[]} The unread lines of input. */
	input: [],
	/** @type {Set<Timer>} The pending timers, in creation order. */
	timers: new Set(),
	/** @type {Set<Timer>} */
	immediates: new Set(),
	/** @type {{listening: () => boolean, deliver: (line: string) => void} | undefined} */
	reader: undefined,
	start,
	exchange,
};

/** @type {Timer[]} The remaining timers or immediates of the current round. */
let batch = [];
let callbacks = 0;
/** The remaining budget of setImmediate rounds, and the time at which it is refilled. */
let rounds = 0;
let nextRounds = 0;

/** @param {import("./link.cjs").Request} request */
function beginStep(request) {
	loop.now = request.time;
	loop.clock = Math.max(loop.clock, loop.now);
	if (loop.immediates.size === 0 || loop.now >= nextRounds) {
		rounds = loop.immediates.size === 0 ? MAX_ROUNDS : IDLE_ROUNDS;
		nextRounds = loop.now + IDLE_MICROS;
	}
	for (const line of request.input?.split("\n").slice(0, -1) ?? []) loop.input.push(line + "\n");
}

/** Ends this step and waits for the next. @param {number} wake */
function exchange(wake) {
	link.send(wake === Infinity ? null : wake);
	beginStep(link.receive());
}

/** Runs the next callback. It exits the process if no callback can ever run again. */
function runNext() {
	callbacks++;
	link.idle();
	for (;;) {
		const timer = batch.pop();
		if (timer) {
			// An earlier callback of the round may have cleared or restarted this timer.
			if (timer.due > loop.now) continue;
			if (loop.timers.delete(timer) || loop.immediates.delete(timer)) return timer.fire();
			continue;
		}
		if (loop.immediates.size > 0 && rounds > 0) {
			rounds--;
			batch = [...loop.immediates].reverse();
			continue;
		}
		let wake = loop.immediates.size > 0 ? nextRounds : Infinity;
		let alive = loop.immediates.size > 0;
		for (const timer of loop.timers) {
			if (timer.due <= loop.now) batch.push(timer);
			wake = Math.min(wake, timer.due);
			alive ||= timer.referenced;
		}
		if (batch.length > 0) {
			batch.sort((a, b) => a.due - b.due).reverse();
			continue;
		}
		if (loop.reader?.listening()) {
			const line = loop.input.shift();
			if (line) return loop.reader.deliver(line);
		} else if (!alive) {
			process.exit();
		}
		exchange(wake);
	}
}

/** Reports a program that keeps the real event loop alive, as a socket or a worker does. */
function watchRealLoop() {
	let seen = 0;
	let ticks = 0;
	setInterval(() => {
		ticks = callbacks === seen ? ticks + 1 : 0;
		seen = callbacks;
		const resources = process.getActiveResourcesInfo?.() ?? [];
		const handle = resources.find((name) => !/Req|Immediate/.test(name)) ?? "";
		if (ticks < (handle ? 5 : 50)) return;
		let feature = "an operation that does not finish";
		if (/TCP|UDP|Pipe/.test(handle)) feature = "a socket or a pipe";
		if (resources.includes("ProcessWrap")) feature = "another process";
		if (/MessagePort|Worker/.test(handle)) feature = "a worker thread or a message port";
		link.fail("unsupported", feature, "");
	}, 100).unref();
}

/** @param {import("./link.cjs").Request} request */
function start(request) {
	beginStep(request);
	watchRealLoop();
	const emit = process.emit;
	// The program's own listeners must not see beforeExit, because the process is not exiting.
	Object.assign(process, {
		/** @param {string} event @param {unknown[]} args */
		emit(event, ...args) {
			if (event !== "beforeExit") return Reflect.apply(emit, this, [event, ...args]);
			setImmediate(runNext);
			return true;
		},
	});
}

module.exports = loop;
