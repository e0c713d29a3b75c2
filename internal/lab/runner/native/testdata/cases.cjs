// Calls the function that a message's type names. The first argument names a way to read input.
const crypto = require("crypto");
const fs = require("fs");
const readline = require("readline");
const timers = require("timers/promises");
const { promisify } = require("util");

const send = (type, value) => console.log(JSON.stringify({ src: "n0", dest: "c1", body: { type, value } }));
const handle = (line) => void on[JSON.parse(line).body.type]?.();

const on = {
	init: () => send("init_ok"),
	ping: () => send("pong"),
	async clocks() {
		const clocks = [Date.now, () => +new Date(), () => performance.now(),
			() => require("perf_hooks").performance.now(), () => process.hrtime()[0] * 1000,
			() => Number(process.hrtime.bigint()) / 1e6, () => process.uptime() * 1000];
		const before = clocks.map((clock) => clock());
		await timers.setTimeout(3600_000);
		send("elapsed", clocks.map((clock, i) => Math.round((clock() - before[i]) / 1000)));
		send("distinct", performance.now() !== performance.now());
		send("instance", new Date(0) instanceof Date && +new Date(5) === 5);
	},
	random() {
		for (const value of [Math.random(), crypto.randomUUID(), globalThis.crypto.randomUUID(),
			crypto.randomBytes(8).toString("hex"), crypto.randomInt(1e9),
			crypto.getRandomValues(new Uint32Array(2)), process.pid, performance.timeOrigin]) {
			send("random", String(value));
		}
	},
	order() {
		setTimeout(async () => {
			setImmediate(send, "immediate");
			await fs.promises.readFile(__filename);
			send("file");
		}, 5);
		setTimeout(() => {
			Promise.resolve().then(() => send("microtask"));
			process.nextTick(send, "tick");
		}, 5);
	},
	async timer() {
		clearTimeout(setTimeout(send, 5, "cleared"));
		clearTimeout(+setTimeout(send, 5, "cleared by number"));
		setTimeout(send, 5, "disposed")[Symbol.dispose]();
		let ticks = 0;
		const interval = setInterval(() => ++ticks < 3 ? send("tick") : clearInterval(interval), 10);
		const refreshed = setTimeout(send, 50, "refreshed");
		await promisify(setTimeout)(40);
		refreshed.refresh();
		await timers.setTimeout(1000, 0, { signal: AbortSignal.timeout(100) }).catch((e) => send(e.name));
		for await (const value of timers.setInterval(10, "iterated")) return send(value);
	},
	poll_immediate(_, deadline = Date.now() + 1000) {
		if (Date.now() < deadline) setImmediate(on.poll_immediate, _, deadline);
		else send("deadline");
	},
	resend() {
		send("again");
		const next = setImmediate(on.resend);
		on.ping = () => (clearImmediate(next), send("pong"));
	},
	prints() {
		console.log("plain");
		console.error(JSON.stringify({ dest: "n1", body: {} }));
		console.log(JSON.stringify({ wake: 1 }));
		console.warn("%s", "WARNING:root:logged");
		fs.writeSync(2, "raw\n");
		process.stdout.write(Buffer.from("é\n"));
		console.log("x".repeat(5000));
	},
	file() {
		send("exists", fs.existsSync("state"));
		fs.writeFileSync("state", "");
	},
	handled() {
		process.once("uncaughtException", () => setTimeout(send, 5, "alive"));
		setTimeout(() => null.field, 5);
	},
	raises() {
		JSON.parse("{"); // at:raises
	},
	async rejects() {
		await timers.setTimeout(5);
		throw new RangeError("rejected"); // at:rejects
	},
	exit() {
		process.exit(3); // at:exit
	},
	end: () => process.stdin.destroy(),
	busy() {
		for (;;); // at:busy
	},
	memory() {
		for (const hoard = []; ; ) hoard.push(Buffer.alloc(1 << 16, 1)); // at:memory
	},
	flood() {
		for (;;) console.log("x".repeat(1000)); // at:flood
	},
	socket: () => require("net").createServer().listen(0, "127.0.0.1"),
};

const readers = {
	iterate: () => readline.createInterface({ input: process.stdin, output: process.stdout }).on("line", handle),
	data: () => process.stdin.setEncoding("utf8").on("data", handle),
	async chunks() {
		for await (const chunk of process.stdin) String(chunk).trim().split("\n").forEach(handle);
	},
	device: () => fs.createReadStream("/dev/stdin").on("data", handle),
	sync() {
		for (const buffer = Buffer.alloc(1000); ; ) handle(buffer.toString("utf8", 0, fs.readSync(0, buffer)));
	},
};
readers[process.argv[2]]();
