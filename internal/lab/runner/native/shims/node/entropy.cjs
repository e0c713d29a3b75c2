// Makes all sources of randomness deterministic functions of the seed.
"use strict";
const crypto = require("node:crypto");

/** Returns an sfc32 generator of random 32-bit numbers. @param {number} seed */
function generator(seed) {
	let [a, b, c, counter] = [0, seed | 0, (seed / 2 ** 32) | 0, 1];
	const next = () => {
		const result = (a + b + counter) | 0;
		counter = (counter + 1) | 0;
		a = b ^ (b >>> 9);
		b = (c + (c << 3)) | 0;
		c = (((c << 21) | (c >>> 11)) + result) | 0;
		return result >>> 0;
	};
	for (let i = 0; i < 16; i++) next(); // so that similar seeds diverge
	return next;
}

/**
 * Returns the result, or passes it to the callback if there is one.
 * @param {any} callback @param {unknown} result
 */
function deliver(callback, result) {
	return typeof callback === "function" ? process.nextTick(callback, null, result) : result;
}

/** @param {number} seed @param {number} pid */
function install(seed, pid) {
	const next = generator(seed);
	const random = () => ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;

	/** @template {ArrayBufferView} T @param {T} view */
	function fill(view, offset = 0, size = view.byteLength - offset) {
		const bytes = new Uint8Array(view.buffer, view.byteOffset + offset, size);
		for (let i = 0; i < size; i++) bytes[i] = next();
		return view;
	}

	function randomUUID() {
		const bytes = fill(Buffer.alloc(16));
		bytes[6] = (bytes[6] & 0x0f) | 0x40;
		bytes[8] = (bytes[8] & 0x3f) | 0x80;
		return bytes.toString("hex").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
	}

	Math.random = random;
	Object.assign(crypto, {
		randomUUID,
		randomFillSync: fill,
		/** @param {number} size @param {unknown} [callback] */
		randomBytes: (size, callback) => deliver(callback, fill(Buffer.alloc(size))),
		/** @param {number} first @param {unknown} [second] @param {unknown} [third] */
		randomInt(first, second, third) {
			const [min, max] = typeof second === "number" ? [first, second] : [0, first];
			return deliver(third ?? second, min + Math.floor(random() * (max - min)));
		},
	});
	Object.assign(crypto.webcrypto, { randomUUID, getRandomValues: fill });
	Object.defineProperty(process, "pid", { value: pid });
}

module.exports = { install };
