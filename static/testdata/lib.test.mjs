// Tests of the page's modules that need no document. Run by library_test.go, with Node.

import assert from "node:assert/strict";
import { test } from "node:test";

globalThis.window = { requestAnimationFrame: f => setImmediate(f) };

const { args, known } = await import("./commands/intents.js");
const { address, Carrier } = await import("./connection/carrier.js");
const { Answers, Api, stateOf } = await import("./commands/api.js");
const { Board, complete, decode } = await import("./panels/view.js");
const format = await import("./text/format.js");
const { html } = await import("./text/html.js");
const { keyName, KEYS, rowFor } = await import("./commands/keys.js");
const keptDisks = await import("./features/offline/kept-disks.js");
const { actions, isolated, otherPace } = await import("./commands/actions.js");
const { incident } = await import("./features/incident/incident.js");
const { curves } = await import("./features/incident/curves.js");
const { nearness, LocalAccess } = await import("./connection/local-network.js");
const uri = await import("./addresses/uri.js");

test("each of several sections has its sign, and its document", () => {
	assert.equal(format.section("5.2, 5.4.1"), "§5.2, §5.4.1");
	assert.equal(format.section("5.2, thesis 9.6"), "§5.2, thesis §9.6");
	assert.equal(format.section(""), "");
});

test("a link opens its document at the first of the sections", () => {
	const sections = ["5.4.2", "5.2, thesis 9.6", "thesis 3.10", "thesis 4.2.1, 6", "thesis 8", ""];
	assert.deepEqual(sections.map(text => format.source(text).split("/").pop()), [
		"raft.pdf#page=8", "raft.pdf#page=5", "OngaroPhD.pdf#section.3.10",
		"OngaroPhD.pdf#subsection.4.2.1", "OngaroPhD.pdf#chapter.8", "raft.pdf#page=1"]);
});

test("an intent is said in the order that the stage takes it", () => {
	const cases = [
		[{ type: "play" }, [0, 0, 0, "", ""]],
		[{ type: "speed", factor: 0.5 }, [0.5, 0, 0, "", ""]],
		[{ type: "speed", auto: true }, [0, 0, 0, "auto", ""]],
		[{ type: "step", by: "event", back: true }, [-1, 0, 0, "event", ""]],
		[{ type: "open", uri: "sim:?nodes=3" }, [0, 0, 0, "sim:?nodes=3", ""]],
		[{ type: "runUntil", what: "leader" }, [0, 0, 0, "leader", ""]],
		[{ type: "runUntil", what: "commit", node: 2, value: 9, back: true }, [2, 9, 1, "commit", ""]],
	];
	for (const [intent, want] of cases) assert.deepEqual(args(intent, true), want);
});

test("a command is encoded", () => { // static/commands_test.go tries them all
	const cut = Uint8Array.from([0, 5, 0, 1, 2, 1]);
	assert.deepEqual(args({ type: "cut", from: 1, to: 2 }, true), [cut]);
});

test("what is malformed is refused by name", () => {
	for (const [intent, what] of [
		[undefined, /no type/], [{ type: "toString" }, /no type/], [{ type: "select", node: 1 }, /no type/],
		[{ type: "kill", node: 0 }, /node/], [{ type: "kill", node: "1" }, /node/],
		[{ type: "seek", time: NaN }, /time/], [{ type: "speed", factor: 0 }, /factor/],
		[{ type: "step", by: "week" }, /event, message, change/],
		[{ type: "runUntil", what: "rain" }, /what is one of moment, leader/],
		[{ type: "partition", groups: [1] }, /groups/], [{ type: "partition", groups: [] }, /a group/],
		[{ type: "partition", groups: [[1], []] }, /a node/],
		[{ type: "partition", groups: [[1, 2], [2]] }, /2 is in groups more than once/],
		[{ type: "cut", from: 1, to: 2, both: "yes" }, /both.*"yes"/],
		[{ type: "step", by: "event", back: 1 }, /back/], [{ type: "speed", auto: "yes" }, /auto/],
		[{ type: "speed", auto: true, factor: 1 }, /auto/], [{ type: "propose", key: 1 }, /key/],
		[{ type: "change" }, /a node at least/], [{ type: "change", vote: 6 }, /vote is a list/],
		[{ type: "change", vote: ["6"] }, /node/], [{ type: "change", vote: [6], joint: 1 }, /joint/],
		[{ type: "change", vote: [6], remove: [6] }, /6 is named more than once/],
		[{ type: "change", learn: Array.from({ length: 257 }, (_, i) => i + 1) }, /256/],
		[{ type: "transfer" }, /node/], [{ type: "wipe", node: 0 }, /node/], [{ type: "read" }, /key/],
		[{ type: "propose", key: "x" }, /value/], [{ type: "open", uri: "x".repeat(20000) }, /16384/],
	]) assert.throws(() => args(intent, true), e => e instanceof TypeError && what.test(e.message));
});

test("answers find those who wait, also when they come first", async () => {
	const answers = new Answers();
	const late = answers.wait(1);
	answers.take([{ ticket: 2, accepted: false, why: "it is down" }, { ticket: 1, accepted: true }]);
	assert.deepEqual(await late, { accepted: true });
	assert.deepEqual(await answers.wait(2), { accepted: false, why: "it is down" });
	const never = answers.wait(3);
	answers.refuse("stopped");
	assert.deepEqual(await never, { accepted: false, why: "stopped" });
});

test("the public state has the public names alone", () => {
	const view = complete({ source: { kind: "simulation" }, time: { at: 5, hash: "00" },
		nodes: [{ id: 1, name: "S1", x: 4, votedFor: 2 }], links: [{ from: 1, to: 2, cut: true, loss: 0,
			delayMicros: 9 }] });
	const state = stateOf(view);
	assert.deepEqual(Object.keys(state), ["source", "time", "live", "lag", "nodes", "links",
		"violations", "receipts", "hash", "message"]);
	assert.deepEqual(Object.keys(state.nodes[0]), ["id", "name", "role", "term", "votedFor",
		"commitIndex", "lastApplied", "lastIndex", "snapshotIndex", "alive", "paused", "store",
		"config", "doubtful", "diskFull", "silent"]);
	assert.deepEqual(state.links[0], { from: 1, to: 2, cut: true, loss: 0, delayMicros: 9 });
});

test("before the page is there its API tells of nothing, and what is asked waits", async () => {
	const api = new Api();
	assert.deepEqual(api.state(), stateOf(complete({})));
	await assert.rejects(api.do({ type: "kill", node: 0 }), TypeError);
	const asked = api.do({ type: "kill", node: 2 });
	const view = complete({ source: { kind: "live" }, nodes: [{ id: 1 }] });
	api.attach(() => view, async (type, values) => ({ accepted: type === "kill", why: values[0][2] }));
	assert.deepEqual(await asked, { accepted: true, why: 2 });
	assert.equal(api.state().source, "live");
});

test("a page that will show nothing is never ready", async () => {
	const api = new Api();
	api.fail("there is no such cluster");
	await assert.rejects(api.ready, /no such cluster/);
});

test("ready waits for a source; a listener hears each violation once", async () => {
	const api = new Api();
	const heard = [];
	const off = api.on("violation", v => heard.push(v.check));
	api.publish(complete({ source: { kind: "live" } }));
	let ready = false;
	api.ready.then(() => { ready = true; });
	await null;
	assert.equal(ready, false);
	const view = complete({ source: { kind: "live" }, nodes: [{ id: 1 }], violations: [{ check: "a" }] });
	api.publish(view);
	api.publish(view);
	await api.ready;
	assert.deepEqual(heard, ["a"]);
	off();
	api.publish(complete({ violations: [{ check: "a" }, { check: "b" }] }));
	assert.deepEqual(heard, ["a"]);
	assert.throws(() => api.on("nonsense", () => {}), TypeError);
});

test("a view without parts is whole, and a broken one harms nobody", () => {
	const view = decode(new TextEncoder().encode('{"nodes":null,"log":{"rows":null},"x":1}####'), 40);
	assert.deepEqual([view.nodes, view.log.rows, view.events.rows, view.source.caps], [[], [], [], []]);
	const board = new Board({}, () => { throw new Error("not called"); });
	const { error } = console;
	console.error = () => {};
	board.take(new TextEncoder().encode("{nonsense"), 9);
	console.error = error;
	assert.equal(board.view.source.kind, "");
});

test("numbers are said as people say them", () => {
	assert.equal(format.time(4812345), "4.812 s");
	assert.match(format.time(1795464973008448, 0), /^\d\d:\d\d:\d\d$/);
	assert.deepEqual([1 / 60, 1, 0.5, 10].map(format.speed), ["×1/60", "×1", "×1/2", "×10"]);
	assert.equal(format.SPEEDS[format.nearestSpeed(1 / 62)], 1 / 60);
	assert.deepEqual(["5.2", "thesis 9.6", ""].map(format.section), ["§5.2", "thesis §9.6", ""]);
	assert.deepEqual([0, 1, 8, 9, 17].map(format.termColour), [0, 1, 8, 1, 1]);
	assert.deepEqual([8, 9, 16, 17].map(format.termLap), [false, true, true, false]);
	assert.equal(format.grouped(4812), "4\u202f812");
});

test("a time of day is that of the reader, or UTC", () => {
	const micros = Date.UTC(2026, 6, 1, 12, 3, 7, 250) * 1000;
	const own = format.time(micros);
	format.zone.utc = true;
	assert.equal(format.time(micros), "12:03:07.250");
	assert.equal(format.time(micros, 0), "12:03:07");
	assert.equal(format.clock(Date.UTC(2020, 6, 1, 12, 3, 7) * 1000), "07-01 12:03:07");
	const nowMicros = Date.now() * 1000;
	assert.equal(format.clock(nowMicros), format.time(nowMicros));
	format.zone.utc = false;
	const d = new Date(micros / 1000);
	assert.equal(own, [d.getHours(), d.getMinutes()].map(n => String(n).padStart(2, "0")).join(":") + ":07.250");
});

test("a browser that falsifies the pixels of a canvas gets a warning", async t => {
	const { checkReadback } = await import("./stage/readback.js");
	t.after(() => { delete globalThis.document; });
	const warns = falsify => {
		let filled = 0, warned = false;
		const pen = { fillRect: (x, y, w, h) => { filled = 4 * w * h; }, getImageData: (x, y, w, h) =>
			({ data: Uint8ClampedArray.from({ length: 4 * w * h }, (_, i) => falsify(i < filled ? 255 : 0)) }) };
		globalThis.document = { createElement: () => ({ getContext: () => pen }) };
		checkReadback(() => { warned = true; });
		return warned;
	};
	assert.deepEqual([byte => byte, byte => byte ^ 1, () => 255].map(warns), [false, false, true]);
});

test("an incident shows its statements with the viewer's times, and the faults before it", () => {
	const epoch = 1.8e15;
	const told = { title: "There is no leader", text: "S2 and S3 are down.", trouble: true,
		began: "This began at {clock}, 29 s ago.", beganAt: 31e6, summary: "1 outage since {clock}.", since: 5e6 };
	const episodes = [[0, "kill", 1], [1, "leader", 3], [30, "kill", 2], [31, "down", 3], [32, "preVote", 1], [40, "cut", 1]]
		.map(([s, text, node]) => ({ at: s * 1e6, node: "S" + node, text, fault: text !== "leader" && text !== "preVote" }));
	const view = complete({ source: { uri: "ws://c:1", epoch }, time: { at: 60e6, start: 50e6 }, incident: told,
		events: { episodes } });
	const show = more => incident({ ...view, incident: { ...told, ...more } });
	const faults = more => show(more).before.map(r => r.node + r.text);
	const { title, text, began, summary, trouble } = show();
	assert.deepEqual([title, text, trouble], [told.title, told.text, true]);
	assert.equal(began, `This began at ${format.clock(epoch + 31e6)}, 29 s ago.`);
	assert.equal(summary, `1 outage since ${format.clock(epoch + 5e6).slice(0, 8)}.`);
	assert.deepEqual(faults(), ["S2kill", "S3down"]);
	assert.deepEqual(faults({ earlier: true }), ["S1kill", "S2kill", "S3down"]); // its start was not observed
	assert.deepEqual(faults({ began: "" }), []);
});

test("what servers measured is curves on one scale", () => {
	const measured = [0, 60, 600].flatMap(s => [1, 2].map(node =>
		({ at: s * 1e6, node, values: node === 1 || s < 100 ? { writes: node * s, free: 5e9 } : {} })));
	const [writes, free] = curves(measured, 1);
	assert.equal(writes.now, "600");
	assert.deepEqual(writes.points, [[0, 0], [10, 0.1], [100, 1]]);
	assert.equal(free.now, "5.0 GB");
	assert.equal(curves(measured, 2)[0].now, "–"); // it is long ago
});

test("a lag is unknown as soon as the leader stops reporting it", () => {
	const measured = [{ at: 0, node: 2, values: { lag: 7 } }, { at: 5e6, node: 2, values: {} }];
	assert.equal(curves(measured.slice(0, 1), 2)[0].now, "7");
	assert.equal(curves(measured, 2)[0].now, "unknown");
});

test("text is escaped wherever it stands", () => {
	const evil = `"><img src=x onerror='1'>&`;
	assert.equal(String(html`<b title="${evil}">${[evil, html`<i></i>`]}${null}${0}</b>`),
		'<b title="&quot;&gt;&lt;img src=x onerror=&#39;1&#39;&gt;&amp;">' +
		"&quot;&gt;&lt;img src=x onerror=&#39;1&#39;&gt;&amp;<i></i>0</b>");
});

test("no key has two meanings, and each is an intent that somebody takes", () => {
	const keys = KEYS.flatMap(k => k.keys);
	assert.equal(new Set(keys).size, keys.length);
	for (const k of KEYS.filter(k => typeof k.intent === "object" && known(k.intent.type))) {
		assert.doesNotThrow(() => args(k.intent));
	}
	assert.equal(keyName({ key: "ArrowLeft", shiftKey: true }), "shift+arrowleft");
	assert.deepEqual(rowFor("3").intent({}, "3"), { type: "select", node: 3 });
});

test("a key that gives no sign of the table counts by its place", () => {
	const named = (key, code, shiftKey = false, altGraph = false) =>
		keyName({ key, code, shiftKey, getModifierState: () => altGraph });
	for (const [want, ...key] of [
		["k", "л", "KeyK"], ["shift+m", "Ь", "KeyM", true], [",", "б", "Comma"], [">", "Ю", "Period", true],
		["w", "'", "KeyW"], ["2", "٢", "Digit2"], ["i", "ı", "KeyI"], ["k", "Process", "KeyK"],
		["2", "é", "Digit2"], ["0", "à", "Digit0"], ["-", "-", "Digit6"], ["a", "a", "KeyQ"],
		// these give what they give
		["!", "!", "Digit1", true], ["@", "@", "KeyQ", false, true], ["ß", "ß", "Minus"],
		["dead", "Dead", "Quote"], ["enter", "Enter", "Enter"], ["?", "?", "Minus", true],
		["shift+arrowleft", "ArrowLeft", "ArrowLeft", true], [" ", " ", "Space"], ["é", "é", ""],
	]) assert.equal(named(...key), want, key.join(" "));
});

test("a token goes into the uri for the stage and nowhere else", () => {
	const kept = new Map();
	globalThis.sessionStorage = { getItem: k => kept.get(k) ?? null, setItem: (k, v) => kept.set(k, v) };
	uri.keepToken("ws://a:1", "s e/cret");
	assert.equal(uri.liveUri("a:1"), "ws://a:1#token=s%20e%2Fcret");
	assert.equal(uri.liveUri("b:1"), "ws://b:1");
	assert.equal(uri.fromPage("?attach=ws://a:1"), "ws://a:1");
	assert.equal(uri.toQuery("ws://a:1#token=x"), "?attach=ws%3A%2F%2Fa%3A1");
	assert.equal(uri.toQuery("rec:my%20run.raftrace"), "?", "a file cannot be asked for");
	const etcd = "sim:?nodes=3&seed=7&store=file&machine=kv&scenario=first&engine=etcd";
	assert.equal(uri.fromPage("?engine=etcd&nodes=3"), etcd);
	assert.equal(uri.simUri({ ...uri.simOf(etcd), nodes: 5 }), etcd.replace("nodes=3", "nodes=5"));
	assert.equal(uri.variedUri("sim:?run=x", "?engine=etcd"), "sim:?run=x&engine=etcd&varied=1");
	assert.equal(uri.variedUri("sim:?bug=b&run=x", "?engine=etcd"), "sim:?bug=b&run=x", "bugs are ours");
	const lesson = { name: "figure8", uri: "sim:?nodes=5&fixes=all&at=0&run=AQQAAAx_cE9A" };
	const shared = uri.sharedQuery("", lesson, { time: { at: 7 }, branches: [] });
	assert.equal(shared, "?scenario=figure8&at=7&edition=x_cE9A&fixes=all");
	for (const search of [shared, "?scenario=figure8"]) assert.equal(uri.withLinkedFixes(lesson, search), lesson.uri);
	const of012 = "?scenario=figure8&at=7&edition=x_cE9A";
	assert.equal(uri.withLinkedFixes(lesson, of012), "sim:?nodes=5&at=0&run=AQQAAAx_cE9A");
	assert.equal(uri.withLinkedFixes({ ...lesson, name: uri.SCRIPT }, of012), lesson.uri, "a script gets the fixes");
	assert.match(uri.fromPage("?fixes=none&faultsUntil=5"), /&fixes=none&faultsUntil=5$/);
	assert.deepEqual(["", "?explore&lang=de", "?explore&seed=7", "?engine=etcd", "?elections=manual"].map(uri.namesNoSource),
		[true, true, false, false, false]);
	assert.equal(uri.fromPage("?nodes=3&seed=9"),
		"sim:?nodes=3&seed=9&store=file&machine=kv&scenario=first");
});

test("a cluster below a path of a proxy is found there, with a token of its own", t => {
	const kept = new Map();
	globalThis.sessionStorage = { getItem: k => kept.get(k) ?? null, setItem: (k, v) => kept.set(k, v) };
	t.after(() => { delete globalThis.location; });
	globalThis.location = new URL("https://a/raft/index.html?nodes=3");
	uri.keepToken("wss://a/raft/v1/watch", "t");
	assert.equal(uri.home(), "a/raft/");
	assert.equal(uri.liveUri(uri.home()), "wss://a/raft/#token=t");
	assert.equal(uri.liveUri("a/other/"), "wss://a/other/");
	assert.equal(address("wss://a/raft/#token=t"), "wss://a/raft/v1/watch");
	assert.equal(address("wss://a/raft/v1/watch"), "wss://a/raft/v1/watch");
	globalThis.location = new URL("https://127.0.0.1:8443/?nodes=3");
	assert.equal(uri.liveUri(uri.home()), "wss://127.0.0.1:8443", "with TLS on this very machine");
	assert.equal(uri.liveUri("127.0.0.1:8080"), "ws://127.0.0.1:8080");
});

test("a speed that is automatic can be ended and begun", () => {
	assert.deepEqual(otherPace({ auto: true, speed: 1 / 61 }), { type: "speed", factor: 1 / 60 });
	assert.deepEqual(otherPace({ auto: false, speed: 1 }), { type: "speed", auto: true });
});

test("a listener is a function", async () => {
	const api = new Api();
	assert.throws(() => api.on("view", 5), /function, not number/);
	assert.throws(() => api.on("toString", () => {}), /no kind/);
	assert.equal(typeof api.on("view", () => {}), "function");
});

// A socket that the test plays.
class FakeSocket {
	static all = [];
	static OPEN = 1;
	readyState = 1;
	sent = [];
	closed = false;
	constructor(url) { this.url = String(url); FakeSocket.all.push(this); }
	send(buffer) { this.sent.push(buffer.byteLength); }
	close() { this.closed = true; }
	addEventListener() {}
}

test("each stream has a carrier of its own, and lets go of it alone", t => {
	t.mock.timers.enable({ apis: ["setTimeout"] });
	globalThis.WebSocket = FakeSocket;
	const heard = [];
	const carrier = new Carrier(Promise.resolve({ rules: 4 }), { open: s => heard.push(["open", s]),
		frame: (bytes, s) => heard.push(["frame", s, bytes.length]),
		lost: (text, s) => heard.push(["lost", s, text]) });
	carrier.open("ws://a:1", 1);
	carrier.open("ws://b:2", 2);
	const [a, b] = FakeSocket.all;
	assert.deepEqual([a.url, b.url], ["ws://a:1/v1/watch?beats=&aside=&lean=", "ws://b:2/v1/watch?beats=&aside=&lean="]);
	b.onopen();
	carrier.send(new Uint8Array(3), 2);
	b.onmessage({ data: new ArrayBuffer(4) });
	a.onclose({ reason: "" });
	b.onclose({ reason: "Bye." });
	assert.deepEqual([a.sent, b.sent, a.closed, b.closed], [[], [3], true, true]);
	assert.deepEqual(heard.map(h => h.slice(0, 2)),
		[["open", 2], ["frame", 2], ["lost", 1], ["lost", 2]]);
	assert.match(heard[2][2], /^No connection to a:1/);
	assert.equal(heard[3][2], "The connection to b:2 has ended. Bye.");
	carrier.open("ws://c:3", 1, 5);
	carrier.open("ws://d:4", 2, 5);
	carrier.close(2);
	t.mock.timers.tick(5);
	assert.deepEqual(FakeSocket.all.slice(2).map(s => s.url), ["ws://c:3/v1/watch?beats=&aside=&lean="]);
	carrier.close();
	assert.equal(FakeSocket.all[2].closed, true);
});

test("a run is played by the version of the simulation that its link names", async t => {
	const programs = { rules: 5, earlier: [4], engine: { url: "engine" }, kit: { url: "kit" } };
	const started = [];
	globalThis.Worker = class extends EventTarget {
		postMessage(message) { started.push(message.engine); }
		terminate() { started.push("ended"); }
	};
	t.after(() => { delete globalThis.Worker; });
	const run = version => "sim:?nodes=3&run="
		+ Buffer.from([1, version, 0xff, 0xff, 0xff]).toString("base64url");
	assert.deepEqual(["sim:?nodes=3", run(4), run(62), run(127), "sim:?run=AgQA"].map(uri.rulesOf),
		[0, 4, 62, 127, 0]);
	const opened = async (warm, address) => {
		started.length = 0;
		const carrier = new Carrier(Promise.resolve(programs), { lost: () => {},
			earlier: async rules => programs.earlier.includes(rules) ? { engine: "earlier " + rules } : null });
		if (warm) carrier.warm(warm);
		await new Promise(done => setImmediate(done));
		carrier.open(address);
		await new Promise(done => setImmediate(done));
		return started.join(", ");
	};
	assert.equal(await opened("", "sim:?nodes=3"), "engine");
	assert.equal(await opened("", run(5) + "&bug=x"), "kit");
	assert.equal(await opened("", run(4) + "&bug=x"), "earlier 4");
	assert.equal(await opened("", run(3)), "engine", "today's plays it where the engine is missing");
	assert.equal(await opened(run(4), run(4)), "earlier 4", "it is started once");
	assert.equal(await opened("sim:?nodes=3", run(5)), "engine");
	assert.equal(await opened("sim:?nodes=3", run(4)), "engine, ended, earlier 4");
});

test("a browser that lets no page connect is named, and not the cluster", async t => {
	const answers = {}, asked = [];
	const page = (href, vendor = "Google Inc.") => {
		const { hostname, protocol } = new URL(href);
		Object.defineProperty(globalThis, "location", { value: { hostname, protocol }, configurable: true });
		Object.defineProperty(globalThis, "navigator", { configurable: true, value: { vendor, permissions: {
			query: async ({ name }) => {
				asked.push(name);
				if (!answers[name]) throw new TypeError("unknown");
				return answers[name];
			} } } });
	};
	const settled = () => new Promise(done => setImmediate(done));
	t.after(() => { delete globalThis.location; });
	page("https://raft.example/");
	answers["loopback-network"] = { state: "prompt" };
	let changed = 0;
	const reach = new LocalAccess("ws://127.0.0.1:7001/v1/watch", () => changed++);
	await settled();
	assert.equal(reach.asks, true);
	assert.match(reach.why, /asks whether this page may connect to 127.0.0.1:7001/);
	Object.assign(answers["loopback-network"], { state: "denied" }).onchange();
	assert.deepEqual([reach.asks, changed], [false, 1]);
	assert.match(reach.why, /Your browser does not let this page connect to 127.0.0.1:7001/);
	Object.assign(answers["loopback-network"], { state: "granted" }).onchange();
	assert.equal(reach.why, "");

	delete answers["loopback-network"]; // as Chrome 142 calls it
	answers["local-network-access"] = { state: "denied" };
	const older = new LocalAccess("ws://192.168.1.4:7001/", () => {});
	await settled();
	assert.match(older.why, /does not let/);

	asked.length = 0; // nobody is asked for what is as far, or further away
	for (const url of ["wss://other.example/", "ws://93.184.216.34/"]) {
		assert.equal(new LocalAccess(url, () => {}).why, "");
	}
	page("http://localhost:8080/");
	assert.equal(new LocalAccess("ws://127.0.0.1:7001/", () => {}).why, "");
	assert.deepEqual(asked, []);
	page("https://raft.example/", "Apple Computer, Inc.");
	delete answers["local-network-access"];
	const safari = new LocalAccess("ws://localhost:7001/", () => {});
	await settled();
	assert.match(safari.why, /^Safari .* connect to localhost:7001/);
	assert.deepEqual(["10.0.0.1", "172.16.0.9", "172.32.0.9", "[fd00::1]", "printer", "x.localhost", "[::1]",
		""].map(nearness), [1, 1, 0, 1, 1, 2, 2, 2]);
});

test("disks that the page before still holds are waited for, as each browser calls that", async () => {
	for (const name of ["NoModificationAllowedError", "InvalidStateError"]) {
		let tries = 0;
		const file = { getSize: () => 3, read: bytes => bytes.fill(7), close() {} };
		const folder = { getFileHandle: async () => ({ createSyncAccessHandle: async () => {
			if (++tries < 5) throw Object.assign(new Error("busy"), { name });
			return file;
		} }) };
		Object.defineProperty(globalThis, "navigator", { configurable: true, value: {
			storage: { getDirectory: async () => ({ getDirectoryHandle: async () => folder }) },
			locks: { request: async (_, __, held) => held() } } });
		const disks = await keptDisks.open("cluster");
		assert.deepEqual([...disks.read(0)], [7, 7, 7], name);
	}
});

test("a linearizability verdict calls only the visitor you", async () => {
	const { addressVisitor } = await import("./panels/events/address-visitor.js");
	const verdict = (reader, asker, writer, whose) => `${reader} read "x" = "1", and no order of the requests explains `
		+ `that: before ${asker} asked, ${writer} had been told that ${whose} put of "x" = "2" is done.`;
	const text = verdict("Client 3", "it", "client 4", "its");
	const evidence = [{ at: 10 }, { at: 30 }];
	assert.equal(addressVisitor(verdict("Client 1", "it", "client 1", "its"), [{ client: 1, at: 20 }], evidence),
		verdict("You", "you", "client 1", "its"));
	assert.equal(addressVisitor(text, [], evidence), text);
	assert.equal(addressVisitor(text, [{ client: 3, at: 20 }], evidence), verdict("You", "you", "client 4", "its"));
	assert.equal(addressVisitor(text, [{ client: 4, at: 5 }], evidence), verdict("Client 3", "it", "you", "your"));
	assert.equal(addressVisitor('Client 3 asks for "x".', [{ client: 3, at: 20 }], [{ at: 20 }]), 'You ask for "x".');
});

test("what may not be done says why", () => {
	const node = { id: 1, name: "S1", alive: true, paused: false, role: "leader", canRestart: true };
	const down = { ...node, id: 2, name: "S2", alive: false, role: "follower", canRestart: false,
		whyNot: "Its memory is gone." };
	const caps = ["kill", "pause", "cut", "propose", "campaign"];
	const view = complete({ source: { kind: "simulation", caps }, nodes: [node, down], group: { leader: 1 } });
	const why = (v, n) => Object.fromEntries(actions(v, n).map(a => [a.type, a.why]));
	const checkMenu = (n, want) => {
		for (const [type, got] of Object.entries(why(view, n))) {
			assert.ok(type in want,
				`the menu of ${n.name} has a new button: add ${type}: "${got}" to this test in static/testdata/lib.test.mjs`);
		}
		assert.deepEqual(why(view, n), want);
	};
	checkMenu(node, { kill: "", pause: "", campaign: "It is already the leader.", isolate: "", links: "", write: "",
		inspect: "", "disk-slow": "", clock: "", transfer: "", add: "", remove: "", wipe: "" });
	checkMenu(down, { restart: "Its memory is gone.", pause: "S2 is down.",
		campaign: "S2 is down.", isolate: "", links: "", write: "S2 is down.", inspect: "",
		"disk-slow": "", clock: "",
		transfer: "S2 is down.", add: "", remove: "", wipe: "" });
	const both = complete({ ...view, nodes: [{ ...node, isolated: true }, down] });
	assert.equal(isolated(view, 1), false);
	assert.equal(isolated(both, 1), true);
	const watched = complete({ source: { kind: "live", why: "Bring the token." }, nodes: [node] });
	assert.equal(why(watched, node).kill, "Bring the token.");
});

test("of another program's cluster only what is in our hands can be broken", () => {
	const node = { id: 1, name: "S1", alive: true, paused: false, role: "leader", known: true };
	const types = caps => {
		const view = complete({ source: { kind: "live", looked: true, caps }, nodes: [node, { ...node, id: 2 }] });
		return actions(view, node).filter(a => !a.rare).map(a => a.type);
	};
	const changes = ["inspect", "transfer", "remove", "addMember"];
	assert.deepEqual(types([]), changes);
	assert.deepEqual(types(["administer"]), changes);
	assert.deepEqual(types(["cut"]), ["isolate", "links", "inspect"]);
	assert.deepEqual(types(["kill", "pause", "cut", "propose", "administer"]),
		["kill", "pause", "isolate", "links", "write", "inspect"]);
});

test("what may be done to the members says what follows, and why not", () => {
	const node = (id, role, more) => ({ id, name: "S" + id, alive: true, known: true, role, term: 2,
		store: "file", member: true, ...more });
	const caps = ["kill", "propose", "campaign"];
	const seen = (config, ...nodes) => complete({ source: { kind: "simulation", caps }, nodes,
		group: { config, leader: 1 } });
	const find = (view, id, type) => actions(view, view.nodes.find(n => n.id === id))
		.find(a => a.type === type);
	const view = seen({ voters: [1, 2, 3], learners: [4] }, node(1, "leader"), node(2, "follower"),
		node(3, "follower"), node(4, "learner"), node(5, "follower", { member: false }));
	assert.deepEqual(find(view, 2, "transfer").intent, { type: "transfer", node: 2 });
	assert.deepEqual(find(view, 1, "transfer").intent, { type: "transfer", node: 0 });
	assert.deepEqual(find(view, 4, "promote").intent, { type: "change", vote: [4] });
	assert.deepEqual(find(view, 1, "add").intent, { type: "change", vote: [6] });
	assert.equal(find(view, 2, "remove").note, "It receives no more entries.");
	assert.match(find(view, 2, "wipe").note, /S6 replaces it and starts empty/);
	assert.equal(find(view, 5, "remove").why, "S5 is not a member.");
	assert.equal(find(view, 5, "transfer").why, "S5 has no vote.");
	const joint = seen({ voters: [1, 2], outgoing: [1, 3] }, node(1, "leader", { handsTo: 2 }),
		node(2, "follower"));
	assert.match(find(joint, 2, "add").why, /change is in progress/);
	assert.equal(find(joint, 2, "transfer").why, "S1 is already handing over to S2.");
	const alone = seen({ voters: [1] }, node(1, "leader"));
	assert.equal(find(alone, 1, "remove").why, "S1 is the only server with a vote.");
	assert.equal(find(alone, 1, "transfer").why, "There is no server to hand over to.");
	const lost = node(2, "follower", { alive: false, store: "memory", canRestart: false, whyNot: "x" });
	assert.equal(find(seen({ voters: [1, 2] }, node(1, "leader"), lost), 2, "wipe").text, "Replace S2");
});

test("--allow-origin is not suggested for a cluster that was connected and has stopped", t => {
	t.mock.timers.enable({ apis: ["setTimeout"] });
	globalThis.WebSocket = FakeSocket;
	let said = "";
	const carrier = new Carrier(Promise.resolve({ rules: 4 }), { open() {}, lost: text => { said = text; } });
	const fail = (uri, stream) => {
		carrier.open(uri, stream);
		FakeSocket.all.at(-1).onclose({ reason: "" });
		return said;
	};
	carrier.open("ws://run:1", 1);
	FakeSocket.all.at(-1).onopen();
	assert.equal(fail("ws://member:2", 1), "No connection to member:2. Is a cluster running there?");
	assert.equal(fail("ws://run:1", 2), "No connection to run:1. Is a cluster running there?");
	assert.match(fail("ws://other:3", 3), /with --allow-origin .*`raftarium attach other:3 --listen 127.0.0.1:0`/);
});

test("a click in a live cluster's past waits for the present", async () => {
	const { PresentClick } = await import("./panels/present-click.js");
	const calls = [], button = { textContent: "Kill the leader" };
	const clicks = new PresentClick(() => calls.push("now"));
	const show = (kind, live) => clicks.update({ source: { kind }, time: { live } });
	const click = () => clicks.run(button, () => calls.push("act"));

	show("simulation", false);
	click();
	assert.deepEqual(calls.splice(0), ["act"], "a simulation branches in the past");
	show("live", false);
	click();
	show("live", false);
	assert.deepEqual(calls.splice(0), ["now"]);
	show("live", true);
	show("live", true);
	assert.deepEqual(calls.splice(0), ["act"]);
	show("live", false);
	click();
	button.textContent = "Restart S1";
	show("live", true);
	assert.deepEqual(calls, ["now"], "the button has another meaning now");
});

test("the starting run is recognized at any playback position", async () => {
	const { EXPLORE_URI, OPENING_URI, isStartingRun } = await import("./addresses/opening.js");
	const uris = [OPENING_URI, EXPLORE_URI.replace("at=5", "at=9"), EXPLORE_URI + "A", "sim:?nodes=5"];
	assert.deepEqual(uris.map(isStartingRun), [true, true, false, false]);
});

test("the screen reader's summary has no count that would become stale", async t => {
	const { narrator } = await import("./page/screen-reader.js");
	t.mock.timers.enable({ apis: ["setTimeout"] });
	const element = { textContent: "" };
	narrator(element)({ summary: "S1 leads, 3 messages in flight", steady: "S1 leads" });
	t.mock.timers.tick(2000);
	assert.equal(element.textContent, "S1 leads");
});

test("only an ordinary word is capitalized", async () => {
	const { upper } = await import("./text/format.js");
	for (const text of ["http://a:1 refuses", "'raftarium attach' is", "raftarium run writes", "n0 votes",
		"seed=x is", "localhost:7001 is", "db.example is", "--allow-control is", "data/token is"]) {
		assert.equal(upper(text), text);
	}
	assert.deepEqual(["no leader", "watching: no", "it's", "über das"].map(upper), ["No leader", "Watching: no", "It's", "Über das"]);
});
