// The API that the program uses, and the functions that the Go code calls. It turns the program's
// calls into records. The Go code checks them, and keeps the timers and the pending requests.

/** @typedef {{id: number, peers: number[], seed: number[], record: boolean}} Boot */

/** @type {Boot} The argument of start. */
let boot = null;
/** @type {any} The instance of the program's class Raft. */
let server = null;
let savedText = "";
/** The term and role of the last "state" record. */
let reportedState = [-1, ""];
const counts = { sends: 0, prints: 0, printed: 0 };
let isRunning = false;

const CALL_COST = 10; // the fuel for copying a value, which also costs 1 for each 16 bytes

/**
 * Returns a message as JSON, followed by a description of any value in it that JSON cannot represent.
 * @param {any} message
 */
function encode(message) {
	if (typeof message !== "object" || message === null || isArray(message)) return `\t\t${describe(message)}`;
	const text = `${stringify(message)}`;
	spend(CALL_COST + (text.length >> 4));
	if (recorder !== null) recorder.fieldLines[recorder.indexes.length] = fieldLinesOf(message);
	return `${text}\t${text.includes("null") || text.includes("{}") ? findLoss(message) : "\t"}`;
}

/** @param {string} name @param {any} duration */
function setTimer(name, duration) {
	spend(1);
	emit("timer", `${name}\t${describe(duration)}`);
	if (recorder !== null && Number.isFinite(duration)) recorder.annotate("firesInMillis", Math.round(Math.min(Math.max(duration, 1), 1e9)));
}

class Server {
	constructor() {
		// They are not enumerable, so that they are neither saved nor shown as state.
		/** @param {any} value */
		const field = value => ({ __proto__: null, value, writable: true, configurable: true });
		Object.defineProperty(this, "id", field(boot.id));
		Object.defineProperty(this, "peers", field([...boot.peers]));
		if (recorder !== null) recorder.root ??= new Watched("", this, null);
	}

	/** @param {any} state */
	save(state) {
		const text = stringify(state);
		if (text === undefined) return emit("save", `\t\t${describe(state)}`);
		spend(CALL_COST + (text.length >> 4));
		if (text === savedText) return undefined;
		savedText = text;
		recorder?.annotate("saved", true);
		return emit("save", `${text}\t${text.includes("{}") ? findLoss(state) : "\t"}`);
	}

	/** @param {any} index @param {any} command */
	apply(index, command) {
		spend(1);
		emit("apply", `${describe(index)}\t${describe(command)}`);
	}

	/** @param {any} duration */
	setElectionTimer(duration) { setTimer("Election", duration); }
	/** @param {any} duration */
	setHeartbeatTimer(duration) { setTimer("Heartbeat", duration); }
}

for (const type of program.rpcs) {
	/** @param {any} to @param {any} message */
	Server.prototype[`send${type}`] = function (to, message) {
		if (++counts.sends > limits.sends) stop("sends", "");
		emit("send", `${type}\t${describe(to)}\t${encode(message)}`);
	};
}

/** @param {any[]} values */
function print(...values) {
	if (recorder?.isPaused) return;
	if (++counts.prints > limits.prints) stop("prints", "");
	// Objects are not measured, because reading them could run the program's getters.
	let length = 0;
	for (const value of values) if (typeof value === "string") length += value.length;
	counts.printed += length;
	if (counts.printed > limits.printed) stop("printed", "");
	spend(CALL_COST + (length >> 4));
	if (recorder !== null) recorder.prints.push(recorder.unrecorded(() => formatPrint(values)));
}

globalThis.Server = Server;
globalThis.console = {};
for (const name of ["log", "info", "debug", "warn", "error", "table", "dir", "trace"]) globalThis.console[name] = print;
/** @param {any} holds @param {any[]} values */
globalThis.console.assert = (holds, ...values) => void (holds || print("Assertion failed:", ...values));

function reportState() {
	const term = server.currentTerm;
	const role = server.role;
	if (term === reportedState[0] && role === reportedState[1]) return;
	reportedState = [term, role];
	emit("state", `${describe(term)}\t${describe(role)}\t${assignedAt.currentTerm}\t${assignedAt.role}`, 0);
}

/** Runs the program's file, and creates the server. @param {Boot} parameters */
function start(parameters) {
	boot = parameters;
	seed = boot.seed;
	if (boot.record) recorder = new Recorder();
	const Raft = program.run(Object.freeze({
		...guards,
		enter: boot.record ? enterRecorded : () => new Frame(),
		addClass: (type, readers) => privateFields.set(type.prototype, readers),
	}));
	if (typeof Raft !== "function") stop("noClass", "");
	if (!(Raft.prototype instanceof Server)) stop("notServer", "");
	server = new Raft();
	recorder?.attribute(0);
}

/**
 * Calls a handler. The result is "reply" or "value" if the Go code needs what it returns.
 * @param {string} name @param {string} result @param {any[]} values
 */
function handle(name, result, values) {
	handlerArguments = values;
	const handler = server[name];
	if (typeof handler === "function") {
		const returned = Reflect.apply(handler, server, values);
		if (result !== "") emit("return", result === "reply" ? encode(returned) : describe(returned), returnedAt);
	} else if (name !== "onStart") {
		stop("noHandler", "");
	}
	if (recorder === null) reportState();
	else recorder.unrecorded(reportState);
}

/**
 * The input is the time, the name of a handler or "", the result for handle, and the arguments.
 * @param {string} input
 */
function step(input) {
	if (isRunning) return "";
	const call = parse(input);
	isRunning = true;
	now = call[0];
	records = "";
	current = null;
	suspect = null;
	returnedAt = 0;
	counts.sends = 0;
	counts.prints = 0;
	counts.printed = 0;
	fuel = limits.fuel;
	stopped = false;
	try {
		if (server === null) start(call[3][0]);
		else handle(call[1], call[2], call[3]);
	} catch (error) {
		if (!stopped) reportException(error);
	}
	isRunning = false;
	return recorder === null ? `${records}${limits.fuel - fuel}\t${counts.prints}` : recorder.take();
}

Object.defineProperty(globalThis, "$raftariumStep", { value: step });
/** @param {any} run */
globalThis.$raftariumLoad = run => {
	delete globalThis.$raftariumLoad;
	program.run = run;
	watchMissingFields(program.reads);
};
