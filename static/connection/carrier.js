// Carries frames between the stage and a source of events: the engine in a Worker, or a live
// cluster behind a WebSocket. It never looks into a frame.

import { startWorker } from "../start/parts.js";
import { watchHeartbeats, withHeartbeats } from "./dead-socket.js";
import { askLocalServer } from "./attach-fallback.js";
import { fetched } from "../start/on-demand.js";
import { LocalAccess } from "./local-network.js";
import { ownServerIsDown, RESTART_RUN } from "./own-server.js";
import { credentialFor, dropKey, keyFor } from "../addresses/keys.js";
import { barred, engineOf, groupOf, isBuildRun, isLabRun, rulesOf } from "../addresses/uri.js";
import { withCommand } from "../text/advice.js";

const WATCH = "v1/watch"; // below the server's path

/** address turns a uri into the WebSocket's address; a token stays here. */
export function address(uri) {
	const url = new URL(/^wss?:\/\//.test(uri) ? uri : "ws://" + uri);
	url.hash = "";
	if (url.pathname.endsWith("/")) url.pathname += WATCH;
	return url.href;
}

/** @type {Record<string, (uri: string) => object | null>} transports that features add, by scheme */
export const transports = {};

/** Carrier holds the transports, each under the number of its stream. */
export class Carrier {
	#programs;   // a Promise of programs() of start/programs.js
	#rules = 0;  // the version of today's simulation; known before anything is opened
	#to;         // {open(stream, key, relayed), frame(bytes, stream), lost(text, stream), and of a recording
	             // file(uri), a Promise<ArrayBuffer>, and told(uri, about); moment(uri), the same for
	             // what a simulation begins with; aside(uri, told, stream), which receives a live
	             // cluster's event history and metrics; run(uri, report), which receives a simulation's settings or its
	             // checkpoint link; and earlier(rules, programs), which gives the engine of an earlier
	             // version}
	#transports = new Map();
	#opened = new Set(); // streams that have had a connection
	#warm = null; // {uri, engine}
	#newest = {}; // by uri: who may tell what is kept of its disks

	constructor(programs, to) {
		this.#programs = programs;
		this.#to = to;
		programs.then(({ rules }) => { this.#rules = rules; }, () => {});
	}

	/** warm starts the engine of a uri before it is asked for, so that its start costs no time later. */
	warm(uri) { this.#warm ??= { uri, engine: new Engine(() => this.#program("engine", uri)) }; }

	/** earlier is the version whose rules a uri needs, if they are not today's, or the name of another
	 * engine; else 0. */
	#earlier(uri) {
		if (engineOf(uri)) return engineOf(uri);
		const rules = /store=(browser|moment)/.test(uri) ? 0 : rulesOf(uri);
		return this.#rules && rules !== this.#rules ? rules : 0;
	}

	/** program is what engine-worker.js is to start: engine or kit, or for some runs an earlier one. */
	async #program(name, uri) {
		const programs = await this.#programs, rules = this.#earlier(uri);
		return rules && await this.#to.earlier(rules, programs) || { engine: programs[name].url };
	}

	/** open connects a stream to what a uri names, after some milliseconds, and lets go of what it
	 * had before; other streams keep theirs. */
	open(uri, stream = 0, after = 0) {
		this.close(stream);
		const mine = new Waiting(after, () => this.#connect(uri, stream, mine));
		this.#transports.set(stream, mine);
		if (after === 0) mine.now();
	}

	#connect(uri, stream, place) {
		let transport;
		try {
			transport = this.#make(uri, stream);
		} catch (error) {
			queueMicrotask(() => this.#to.lost(`${uri} cannot be opened: ${error.message}`, stream));
			return;
		}
		if (this.#transports.get(stream) !== place) return transport.close();
		this.#transports.set(stream, transport);
		const ifMine = f => value => { if (this.#transports.get(stream) === transport) f(value); };
		transport.start({
			open: ifMine(({ key, relayed } = {}) => {
				this.#opened.add(stream);
				this.#to.open(stream, key, relayed);
			}),
			frame: ifMine(bytes => this.#to.frame(bytes, stream)),
			run: ifMine(report => this.#to.run(uri, report)),
			lost: ifMine(text => {
				this.close(stream);
				this.#to.lost(text, stream);
			}),
		});
	}

	/** send carries a frame up; the bytes are the caller's again when it returns. */
	send(bytes, stream = 0) { this.#transports.get(stream)?.send(bytes.slice().buffer); }

	/** keyRefused drops the key that a stream's connection has presented. */
	keyRefused(stream) { this.#transports.get(stream)?.dropKey(); }

	/** close lets go of a stream's transport, or of all. */
	close(stream) {
		const going = stream === undefined ? [...this.#transports.keys()] : [stream];
		for (const s of going) {
			this.#transports.get(s)?.close();
			this.#transports.delete(s);
		}
	}

	#make(uri, stream) {
		if (isBuildRun(uri)) return transports.build(uri);
		const running = transports.sim?.(uri); // null unless a feature's worker serves this run
		if (running) return running;
		if (uri.startsWith("rec:")) {
			return new Engine(() => this.#program("kit", uri), this.#to.file(uri).then(file => ({ file })),
				about => this.#to.told(uri, about));
		}
		if (!uri.startsWith("sim:")) {
			if (barred(address(uri))) throw new Error(barred(address(uri)));
			return new Socket(address(uri), told => this.#to.aside(uri, told, stream), this.#opened.has(stream));
		}
		if (uri.includes("store=moment")) {
			return new Engine(() => this.#program("kit", uri), this.#to.moment(uri).then(moment => ({ moment })));
		}
		if (/[?&](bug|store=browser)\b/.test(uri)) {
			const engine = new Engine(() => this.#program("kit", uri), null,
				about => { if (this.#newest[uri] === engine) this.#to.told(uri, about); });
			return this.#newest[uri] = engine;
		}
		const warm = this.#warm;
		this.#warm = null;
		if (warm && this.#earlier(warm.uri) === this.#earlier(uri)) return warm.engine;
		warm?.engine.close();
		return new Engine(() => this.#program("engine", uri));
	}
}

/** Waiting stands in a transport's place until its time has come. */
class Waiting {
	#timer;
	#then;

	constructor(after, then) {
		this.#then = then;
		if (after > 0) this.#timer = setTimeout(then, after);
	}

	now() { this.#then(); }
	send() {}
	close() { clearTimeout(this.#timer); }
}

/** Engine is the simulation in a Worker, or the kit, which may be given {file} or {moment} first. */
class Engine {
	#worker = startWorker();
	#to = null;
	#told;
	#early = [];

	constructor(program, given = null, told = null) {
		this.#told = told;
		this.#worker.onmessage = e => this.#hear(e.data);
		this.#worker.onerror = e => this.#hear({ died: e.message || "It could not be started." });
		Promise.all([program(), given]).then(([found, wish]) => {
			this.#worker.postMessage(found);
			if (wish) this.#worker.postMessage(wish, Object.values(wish));
		}).catch(error => this.#hear({ failed: error.message }));
	}

	start(to) {
		this.#to = to;
		this.#early.splice(0).forEach(message => this.#hear(message));
	}

	#hear(message) {
		if (message.about) this.#told(message.about);
		else if (!this.#to) this.#early.push(message);
		else if (message instanceof ArrayBuffer) this.#to.frame(new Uint8Array(message));
		else if (message.ready) this.#to.open();
		else if (message.run) this.#to.run(message.run);
		else if (message.failed) this.#to.lost(message.failed);
		else if (message.died !== undefined) this.#to.lost("The engine has stopped. " + message.died);
	}

	send(buffer) { this.#worker.postMessage(buffer, [buffer]); }
	close() { this.#worker.terminate(); }
}

/** refused asks the server of this page why it takes no websocket; empty when it does not tell. */
async function refused(url, reached) {
	if (await ownServerIsDown()) return "";
	const why = reached ? "" : await fetched("servers/refusal", false).then(m => m.refusal(url), () => "");
	if (why) return `No live cluster here: ${why}.`;

	// After a restart with other flags, the group may no longer exist.
	const group = groupOf(url);
	return group === "first" ? "" : `${new URL(url).host} responds, but not for the group ${group}. `
		+ "To see its first group, press “Other cluster…” and then “Connect”.";
}

/** unreachable returns the message for an address that is known to accept this page, but does not respond. */
function unreachable(url) {
	const { host } = new URL(url);
	const own = host === globalThis.location?.host && !isLabRun(url);
	const servedByAttach = own && new URLSearchParams(location.search).get("attach") === host;
	if (own && !servedByAttach) return `No connection to ${host}. ${RESTART_RUN}`;

	const restarted = servedByAttach ? " If you have restarted raftarium attach, open the URL that it printed." : "";
	return `No connection to ${host}. Is a cluster running there?${restarted}`;
}

const PATIENCE = 20000; // milliseconds from the start to the first frame
const HURRY = 3000;     // to an open connection, where there was one: the network may be back by now

/** Socket is a live cluster. */
class Socket {
	static #reached = new Set(); // addresses to which there was a connection
	#url;
	#socket = null;
	#timer = 0;
	#closed = false;
	#aside;
	#reconnects; // the cluster was connected before, possibly at another address
	#presented = null; // {server, key, relayed} of the open connection

	constructor(url, aside, reconnects) {
		this.#reconnects = reconnects;
		this.#url = url;
		this.#aside = aside;
	}

	// While the page's own server is down, only plain requests are sent to it. See own-server.js.
	async start(to) {
		const own = new URL(this.#url).host === globalThis.location?.host;
		const down = own && Socket.#reached.has(this.#url) && await ownServerIsDown();
		if (this.#closed) return;
		if (down) to.lost(unreachable(this.#url));
		else this.#connect(to);
	}

	// What is no cluster of ours may be seen through another websocket.
	#connect(to, through = this.#url) {
		const { host } = new URL(this.#url);
		const socket = new WebSocket(withHeartbeats(new URL(through)));
		const reach = new LocalAccess(this.#url, () => opened || wait(PATIENCE));
		// Browsers hide why a websocket failed, so mention the origin only if it can be the reason.
		const allowed = this.#reconnects || Socket.#reached.has(this.#url) || host === globalThis.location?.host;
		const notAllowed = `No connection to ${host}. Is a cluster running there, and does it allow this page? `
			+ withCommand(`To watch it, start it with --allow-origin ${globalThis.location?.origin}, or attach to it from a terminal.`,
				`raftarium attach ${host.startsWith("[") ? `"${host}"` : host} --listen 127.0.0.1:0`);
		const none = (absent = allowed) => reach.why || (absent ? unreachable(this.#url) : notAllowed);
		let opened = false;
		const lost = text => { this.close(); to.lost(text); };
		socket.binaryType = "arraybuffer";
		const wait = most => {
			clearTimeout(this.#timer);
			this.#timer = setTimeout(() => (reach.asks && !opened ? wait(most) : lost(opened
				? `${host} does not respond. It may not be a Raftarium cluster.` : none())), most);
		};
		socket.onopen = () => {
			opened = true;
			Socket.#reached.add(this.#url);
			wait(PATIENCE);
			this.#presented = this.#keyFor(through);
			to.open(this.#presented);
		};
		socket.onmessage = e => {
			if (!(e.data instanceof ArrayBuffer)) return void (e.data && this.#aside(JSON.parse(e.data)));
			clearTimeout(this.#timer);
			to.frame(new Uint8Array(e.data));
		};
		socket.onclose = e => {
			const asked = opened || through !== this.#url ? null : askLocalServer(through);
			if (opened) lost(`The connection to ${host} has ended. ${e.reason}`.trim());
			else if (asked) {
				clearTimeout(this.#timer);
				asked.then(found => {
					if (!socket.onclose) return; // it was closed meanwhile
					if (found.socket) this.#connect(to, found.socket);
					else lost(found.why || none(found.probed));
				});
			} else if (host !== globalThis.location?.host) lost(none());
			else refused(this.#url, Socket.#reached.has(this.#url)).then(why => lost(why || none()));
		};
		watchHeartbeats(socket, () => lost(`The connection to ${host} has ended.`));
		wait(Socket.#reached.has(this.#url) ? HURRY : PATIENCE);
		this.#socket = socket;
	}

	// A connection that the page's own server relays needs that server's credential (wasm/line/key.go).
	#keyFor(through) {
		if (through !== this.#url) return { server: location.href, key: credentialFor(location.href), relayed: true };

		// A proxy may forward any other path of the same host to a different server.
		const server = /^([^?]*\/)v1\/(watch|groups\/[^/]+\/watch|lab\/runs\/\w+)(\?|$)/.exec(through)?.[1];
		return { server, key: server ? keyFor(server) : "", relayed: false };
	}

	dropKey() { dropKey(this.#presented.server, this.#presented.key); }

	send(buffer) {
		if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(buffer);
	}

	close() {
		this.#closed = true;
		clearTimeout(this.#timer);
		if (!this.#socket) return;
		this.#socket.onclose = null;
		this.#socket.close();
	}
}
