// Runs an unchanged Maelstrom program in virtual time. Node.js loads this file with --require.
"use strict";

// Workers and child processes inherit --require, but must not be shimmed.
if (process.env.RAFTARIUM_SHIM) {
	delete process.env.RAFTARIUM_SHIM;
	const link = require("./link.cjs");
	const loop = require("./loop.cjs");
	const request = link.receive();
	const settings = /** @type {import("./link.cjs").Settings} */ (request.shim);
	if (settings.dir) process.chdir(settings.dir);
	link.start(settings);
	loop.start(request);
	require("./streams.cjs").install();
	require("./timers.cjs").install();
	require("./clock.cjs").install(settings.wallStart);
	require("./entropy.cjs").install(request.seed ?? 0, settings.pid);
	require("./marking.cjs").install(settings);
	require("node:module").syncBuiltinESMExports();
}
