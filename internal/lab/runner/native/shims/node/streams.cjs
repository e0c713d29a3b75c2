// Replaces standard input, standard output and standard error. The console uses the replacements.
"use strict";
const fs = require("node:fs");
const { Readable, Writable } = require("node:stream");
const link = require("./link.cjs");
const loop = require("./loop.cjs");

/** @param {number} fd @param {string | Uint8Array} data */
function write(fd, data) {
	const text = typeof data === "string" ? data : Buffer.from(data).toString();
	link.write(fd, text);
	return Buffer.byteLength(data);
}

/** @param {number} fd */
function writable(fd) {
	return new Writable({
		decodeStrings: false,
		write(data, _encoding, done) {
			write(fd, data);
			done();
		},
	});
}

/** Returns the standard descriptor that an argument of fs names, or -1. @param {unknown} file */
function descriptor(file) {
	if (file === 0 || file === 1 || file === 2) return file;
	return ["/dev/stdin", "/dev/stdout", "/dev/stderr"].findIndex((path) => path === file);
}

/** The remainder of an input line that readSync has only partly returned. */
let unread = Buffer.alloc(0);

/**
 * Implements fs.readSync for standard input.
 * Like the real call, it blocks timers until input arrives.
 * @param {Uint8Array} buffer
 * @param {number | {offset?: number, length?: number}} [start] @param {number} [length]
 * @returns {number}
 */
function readInput(buffer, start, length) {
	if (start && typeof start === "object") return readInput(buffer, start.offset, start.length);
	const offset = start ?? 0;
	while (unread.length === 0) {
		while (loop.input.length === 0) loop.exchange(Infinity);
		unread = Buffer.from(loop.input.shift() ?? "");
	}
	const size = unread.copy(buffer, offset, 0, length ?? buffer.length - offset);
	unread = unread.subarray(size);
	return size;
}

/**
 * Redirects a function of fs if its first argument is one of the given standard descriptors.
 * @param {string} name @param {number[]} descriptors
 * @param {(fd: number, ...args: any[]) => unknown} replacement
 */
function redirect(name, descriptors, replacement) {
	const real = Reflect.get(fs, name);
	/** @param {unknown} file @param {any[]} args */
	const redirected = (file, ...args) => {
		const fd = descriptor(name.startsWith("create") ? (args[0]?.fd ?? file) : file);
		return descriptors.includes(fd) ? replacement(fd, ...args) : real(file, ...args);
	};
	// The copied properties include the symbols that util.promisify looks for.
	Object.defineProperties(redirected, Object.getOwnPropertyDescriptors(real));
	Reflect.set(fs, name, redirected);
}

function install() {
	const stdin = new Readable({ read() {} });
	const streams = [stdin, writable(1), writable(2)];
	["stdin", "stdout", "stderr"].forEach((name, fd) => {
		const value = Object.assign(streams[fd], { fd, ref() {}, unref() {} });
		Object.defineProperty(process, name, { value, configurable: true, enumerable: true });
	});
	loop.reader = {
		// A paused stream counts as listening, because readline pauses it for backpressure.
		listening() {
			const listeners = stdin.listenerCount("data") + stdin.listenerCount("readable");
			return !stdin.destroyed && (stdin.readableFlowing || listeners > 0);
		},
		deliver: (line) => void stdin.push(line),
	};

	redirect("readSync", [0], (_, buffer, start, length) => readInput(buffer, start, length));
	redirect("writeSync", [1, 2], (fd, data, start, length) => {
		if (typeof data === "string" || typeof start !== "number") return write(fd, data);
		return write(fd, data.subarray(start, start + (length ?? data.length)));
	});
	redirect("writeFileSync", [1, 2], (fd, data) => void write(fd, data));
	redirect("appendFileSync", [1, 2], (fd, data) => void write(fd, data));
	redirect("createReadStream", [0], () => stdin);
	redirect("createWriteStream", [1, 2], (fd) => streams[fd]);
	redirect("openSync", [0, 1, 2], (fd) => fd);
	for (const name of ["open", "read", "readFile", "readFileSync", "write"]) {
		redirect(name, [0, 1, 2], () =>
			link.fail("unsupported", `fs.${name} on a standard stream`, link.stack()),
		);
	}
}

module.exports = { install };
