// Has the lab insert line markers into each of the user's files as Node.js loads it. All processes
// run the marked code, but its markers do nothing unless the process records.
"use strict";
const fs = require("node:fs");
const Module = require("node:module");
const { extname, sep } = require("node:path");
const { fileURLToPath } = require("node:url");
const link = require("./link.cjs");

/** @param {unknown} [value] */
const pass = (value) => value;
const idleFrame = { recording: false, at: pass, leave: pass, resume: pass, self: pass };

/** Reports whether a file is the user's own JavaScript. @param {string} path */
function isUsers(path) {
	if (path.startsWith(__dirname) || path.split(sep).includes("node_modules")) return false;
	return ["", ".js", ".cjs", ".mjs"].includes(extname(path));
}

/** @param {import("./link.cjs").Settings} settings */
function install(settings) {
	const recorder = settings.maxLines ? require("./recorder.cjs") : undefined;
	link.setRecorder(recorder);
	const value = recorder?.start(settings.maxLines) ?? { enter: () => idleFrame, addClass: pass };
	Object.defineProperty(globalThis, "$raftarium", { value });

	/** @param {string} path @param {string} text */
	function mark(path, text) {
		if (!isUsers(path) || text.includes("$raftariumFrame")) return text;
		const marked = link.mark(path, text);
		recorder?.files.set(marked.file, marked.name);
		return marked.code || text;
	}

	const prototype = /** @type {any} */ (Module.prototype);
	const compile = prototype._compile;
	/** @param {string} text @param {string} path @param {unknown[]} rest */
	prototype._compile = function (text, path, ...rest) {
		const code = typeof text === "string" ? mark(path, text) : text;
		return compile.call(this, code, path, ...rest);
	};
	markModules((url, source) => {
		if (!url.startsWith("file:")) return source;
		// Like the loader of Node.js, TextDecoder drops a byte-order mark.
		return mark(fileURLToPath(url), new TextDecoder().decode(Buffer.from(source)));
	});
}

/**
 * Passes the source of each ES module through a function. It avoids Module.register, whose hooks
 * run in another thread.
 * @param {(url: string, source: any) => any} mark
 */
function markModules(mark) {
	const { registerHooks } = /** @type {any} */ (Module); // Node.js 22.15 and later
	if (registerHooks) {
		registerHooks({
			/** @param {string} url @param {object} context @param {Function} next */
			load(url, context, next) {
				const loaded = next(url, context);
				if (loaded.format !== "module" || !loaded.source) return loaded;
				return { ...loaded, source: mark(url, loaded.source) };
			},
		});
		return;
	}
	// Earlier versions read a module by calling this function with its URL.
	const { readFile } = fs.promises;
	Object.assign(fs.promises, {
		/** @param {any} file @param {any} [options] */
		readFile(file, options) {
			const result = readFile(file, options);
			if (!(file instanceof URL) || !isCalledByLoader()) return result;
			return result.then((source) => mark(file.href, source));
		},
	});
}

function isCalledByLoader() {
	const limit = Error.stackTraceLimit;
	const caller = link.stack().split("\n")[3] ?? ""; // after stack, this function and readFile
	Error.stackTraceLimit = limit;
	return caller.includes("node:internal/modules/esm/");
}

module.exports = { install };
