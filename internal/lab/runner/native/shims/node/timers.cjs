// Replaces the timers: the globals, and the modules timers and timers/promises.
"use strict";
const { promisify } = require("node:util");
const loop = require("./loop.cjs");

/** @typedef {(...args: unknown[]) => void} Callback */
/** @typedef {{signal?: AbortSignal, ref?: boolean}} Options */

let lastID = 0;

class Timeout {
	/**
	 * @param {Callback} callback @param {unknown[]} args
	 * @param {"timeout" | "interval" | "immediate"} kind @param {unknown} [millis]
	 */
	constructor(callback, args, kind, millis) {
		if (typeof callback !== "function") {
			throw new TypeError('The "callback" argument must be of type function.');
		}
		const delay = Number(millis);
		this.micros = delay >= 1 && delay < 2 ** 31 ? Math.trunc(delay) * 1000 : 1000;
		this.callback = callback;
		this.args = args;
		this.kind = kind;
		this.id = ++lastID;
		this.due = 0;
		this.referenced = true;
		this.cleared = false;
		if (kind === "immediate") loop.immediates.add(this);
		else this.refresh();
	}

	fire() {
		if (this.kind === "interval") this.refresh();
		this.callback(...this.args);
	}

	refresh() {
		if (this.cleared) return this;
		this.due = loop.clock + this.micros;
		loop.timers.delete(this);
		loop.timers.add(this);
		return this;
	}

	close() {
		this.cleared = true;
		loop.timers.delete(this);
		loop.immediates.delete(this);
		return this;
	}

	ref() {
		this.referenced = true;
		return this;
	}

	unref() {
		this.referenced = false;
		return this;
	}

	hasRef() {
		return this.referenced;
	}

	[Symbol.dispose]() {
		this.close();
	}

	[Symbol.toPrimitive]() {
		return this.id;
	}
}

/** Clears a timer that is given as an object or as its number. @param {unknown} timer */
function clear(timer) {
	if (timer instanceof Timeout) timer.close();
	else if (timer) {
		for (const other of loop.timers) {
			if (other instanceof Timeout && other.id === Number(timer)) other.close();
		}
	}
}

/**
 * @param {"timeout" | "immediate"} kind @param {unknown} millis @param {unknown} value
 * @param {Options} [options]
 */
function promised(kind, millis, value, { signal, ref = true } = {}) {
	return new Promise((resolve, reject) => {
		const abort = () => {
			timer.close();
			const error = new Error("The operation was aborted", { cause: signal?.reason });
			reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
		};
		const finish = () => {
			signal?.removeEventListener("abort", abort);
			resolve(value);
		};
		const timer = new Timeout(finish, [], kind, millis);
		timer.referenced = ref;
		if (signal?.aborted) abort();
		else signal?.addEventListener("abort", abort, { once: true });
	});
}

const promises = {
	/** @param {number} [millis] @param {unknown} [value] @param {Options} [options] */
	setTimeout: (millis, value, options) => promised("timeout", millis, value, options),
	/** @param {unknown} [value] @param {Options} [options] */
	setImmediate: (value, options) => promised("immediate", 0, value, options),
	/** @param {number} [millis] @param {unknown} [value] @param {Options} [options] */
	async *setInterval(millis = 1, value, options) {
		for (let due = loop.clock + millis * 1000; ; due += millis * 1000) {
			yield await promised("timeout", Math.ceil((due - loop.clock) / 1000), value, options);
		}
	},
};

const callbacks = {
	/** @param {Callback} callback @param {number} [millis] @param {unknown[]} args */
	setTimeout: (callback, millis, ...args) => new Timeout(callback, args, "timeout", millis),
	/** @param {Callback} callback @param {number} [millis] @param {unknown[]} args */
	setInterval: (callback, millis, ...args) => new Timeout(callback, args, "interval", millis),
	/** @param {Callback} callback @param {unknown[]} args */
	setImmediate: (callback, ...args) => new Timeout(callback, args, "immediate"),
	clearTimeout: clear,
	clearInterval: clear,
	clearImmediate: clear,
};

function install() {
	Object.assign(callbacks.setTimeout, { [promisify.custom]: promises.setTimeout });
	Object.assign(callbacks.setImmediate, { [promisify.custom]: promises.setImmediate });
	const module = Object.assign(require("node:timers/promises"), promises);
	Object.assign(module.scheduler, {
		/** @param {number} millis @param {Options} [options] */
		wait: (millis, options) => promises.setTimeout(millis, undefined, options),
		yield: () => promises.setImmediate(),
	});
	Object.assign(require("node:timers"), callbacks);
	Object.assign(globalThis, callbacks);
	AbortSignal.timeout = (millis) => {
		const controller = new AbortController();
		const reason = new DOMException("The operation was aborted due to timeout", "TimeoutError");
		callbacks.setTimeout(() => controller.abort(reason), millis).unref();
		return controller.signal;
	};
}

module.exports = { install };
