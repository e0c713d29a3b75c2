// Replaces the clocks.
"use strict";
const link = require("./link.cjs");
const loop = require("./loop.cjs");

/** Returns the time in microseconds. Each call advances the clock, so that a busy-wait ends. */
function read() {
	return ++loop.clock;
}

/** @param {number} wallStart The wall clock at time 0, in microseconds. */
function install(wallStart) {
	const now = () => Math.floor((wallStart + read()) / 1000);
	Date.now = now;
	globalThis.Date = new Proxy(Date, {
		apply: (real) => new real(now()).toString(),
		construct: (real, args, type) =>
			Reflect.construct(real, args.length ? args : [now()], type),
	});
	Date.prototype.constructor = Date;

	Object.defineProperties(performance, {
		now: { value: () => read() / 1000, configurable: true, writable: true },
		timeOrigin: { value: wallStart / 1000, configurable: true },
	});
	/** @param {[number, number]} [since] @returns {[number, number]} */
	const hrtime = ([seconds, nanos] = [0, 0]) => {
		const elapsed = read() * 1000 - seconds * 1e9 - nanos;
		return [Math.floor(elapsed / 1e9), elapsed % 1e9];
	};
	process.hrtime = Object.assign(hrtime, { bigint: () => BigInt(read()) * 1000n });
	process.uptime = () => read() / 1e6;

	// With a timeout, Atomics.wait is the usual way to sleep synchronously.
	Object.assign(Atomics, {
		/** @param {Int32Array} array @param {number} index @param {number} value */
		wait(array, index, value, millis = Infinity) {
			if (array[index] !== value) return "not-equal";
			if (millis === Infinity) link.fail("unsupported", "Atomics.wait", link.stack());
			const due = loop.clock + Math.ceil(millis * 1000);
			while (loop.now < due) loop.exchange(due);
			return "timed-out";
		},
	});
}

module.exports = { install };
