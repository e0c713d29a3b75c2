// The engine: the whole simulated cluster, in a thread of its own. The page sends {engine: url}
// first; after that both sides send frames as ArrayBuffers, and to the kit (wasm/kit) the page sends
// {file}, {export} and {question} too. Each of them takes {clients}: what those were told, to be judged.
// Says {ready: true}, {died: text} and {run} (wasm/worker/checkpoint.go).
// It sends {partFailed: true} if a file could not be loaded (start/parts.js).
// The browser tests send {idle: true}, and get the same back when all earlier messages are handled.
// {engine: url, glue: url} starts an engine of an earlier version
// (static/earlier), which is gzipped, with the wasm_exec.js of the Go that built it. So what this file
// and a program call of each other may only grow.

"use strict";

importScripts("dist/wasm_exec.js");

const early = [];
const lastWords = [];

const decoder = new TextDecoder();
function listen() {
	const writeSync = globalThis.fs.writeSync;
	globalThis.fs.writeSync = (fd, bytes) => {
		lastWords.push(decoder.decode(bytes));
		if (lastWords.length > 60) lastWords.shift();
		return writeSync.call(globalThis.fs, fd, bytes);
	};
}
listen();

globalThis.raftariumPost = bytes => {
	const copy = bytes.slice().buffer;
	postMessage(copy, [copy]);
};

function partFailed(error) {
	postMessage({ partFailed: true });
	throw error;
}

globalThis.raftariumDisks = name => import("./features/offline/kept-disks.js").catch(partFailed)
	.then(m => m.open(name));
globalThis.raftariumQuickJS = (url, loaded) => import("./features/build/quickjs-host.js")
	.then(m => m.loadQuickJS(url)).catch(partFailed).then(loaded, died);

// Go sets its object while it starts; frames that came before wait for it.
let engine;
Object.defineProperty(globalThis, "raftariumEngine", {
	configurable: true,
	get: () => engine,
	set(value) {
		engine = value;
		postMessage({ ready: true });
		for (const frame of early.splice(0)) feed(frame);
	},
});

function feed(frame) {
	try {
		if (!frame.idle) engine.take(frame);
		else if (engine.reportIdle) engine.reportIdle();
		else postMessage(frame); // the film encoder has no reportIdle
	} catch (error) {
		died(error);
	}
}

let dead = false;
function died(error) {
	if (dead) return;
	dead = true;
	const words = lastWords.join("").trim();
	postMessage({ died: [error && String(error), words].filter(Boolean).join("\n") });
}

/** replace puts the glue of another Go in the place of today's, which keeps what it finds. */
function replace(glue) {
	for (const name of ["fs", "path", "process"]) delete globalThis[name];
	importScripts(glue);
	listen();
}

const unpacked = ({ body }) => new Response(body.pipeThrough(new DecompressionStream("gzip")),
	{ headers: { "Content-Type": "application/wasm" } });

async function load({ engine: url, glue }) {
	if (glue) replace(glue);
	const go = new Go();
	let answer = await fetch(url);
	if (!answer.ok) throw new Error(`fetching ${url}: ${answer.status}`);
	if (glue) answer = unpacked(answer);
	const spare = answer.clone();
	const { instance } = await WebAssembly.instantiateStreaming(answer, go.importObject)
		.catch(async () => WebAssembly.instantiate(await spare.arrayBuffer(), go.importObject));
	return { go, instance };
}

async function start(program) {
	const { go, instance } = await load(program).catch(partFailed);
	await go.run(instance);
	died("");
}

onmessage = ({ data }) => {
	if (data.engine) start(data).catch(died);
	else if (engine) feed(data);
	else early.push(data);
};
