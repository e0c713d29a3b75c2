// The websocket connection to the `raftarium lab` process that serves this page
// (server/internal/tools/lab/pageserver).

import { dropKey, keyFor } from "../../addresses/keys.js";

/**
 * @typedef {object} Step one step in the explanation of a violation (internal/lab/verdict)
 * @property {number} atMicros
 * @property {string} text
 * @property {number} [server]
 * @property {number} [from] the sender, if the step is the arrival of a message
 * @property {number} [sentAtMicros]
 * @property {boolean} [wrong]
 * @property {boolean} [neutral] the story opens on this step, but it may obey Raft
 * @property {number} [to] the receiver of the request that the step sends
 * @property {boolean} [inferred]
 * @property {{file: string, line: number, atMicros: number, effect?: string, main?: boolean, wrong?: boolean}[]} [lines]
 */

/**
 * @typedef {object} Verdict a violation; its texts are English and may contain the program's output
 * @property {string} seed
 * @property {"safety" | "liveness" | "crash"} kind
 * @property {string} check the name of the property
 * @property {string} title
 * @property {number} [server]
 * @property {number} atMicros
 * @property {number} endMicros
 * @property {Step[] | null} story
 * @property {string} rule
 * @property {string} [section]
 * @property {string} [exhibit]
 * @property {{atMicros: number, server: number, text: string}[]} [prints]
 * @property {string} [detail]
 * @property {number} servers
 * @property {string[]} names the program's names for the servers, from ID 1 on
 * @property {number} messages
 * @property {number} originalMessages
 */

/**
 * @typedef {{title: string, status: string, run?: string, verdict?: Verdict,
 *   noSource?: "noMarkers" | "notLocal" | "noToken"}} Show
 */

const RETRY_MILLIS = 2000;

/** The websocket close status with which the lab refuses a wrong or missing token. */
const REFUSED = 1008;

/** @param {string} path */
const socketUrl = path => new URL(path, location.href).href.replace(/^http/, "ws");

/**
 * runUri returns the URI of a run's event stream. With a verdict, the run opens paused at the
 * violation.
 * @param {Show} show @param {string} [viewer] the ID under which the page asks for the run's lines
 */
export function runUri({ run, verdict }, viewer = "") {
	const at = verdict ? `&at=${verdict.atMicros}` : "";
	return socketUrl(`v1/lab/runs/${run}?viewer=${viewer}${at}`);
}

/**
 * LabLink receives status updates and verdicts from the lab, and reconnects if the lab is
 * restarted.
 */
export class LabLink {
	/**
	 * absent: no lab has ever answered; denied: the lab needs a token that this browser does not have
	 * @type {"connecting" | "open" | "lost" | "absent" | "denied"}
	 */
	state = "connecting";
	/** what the current connection has presented, or "" */ token = "";
	/** @type {WebSocket | null} */ #socket = null;
	#retry = 0;

	/**
	 * connect opens a connection, which replaces the previous one.
	 * @param {(show: Show) => void} receive @param {() => void} closed
	 */
	connect(receive, closed) {
		clearTimeout(this.#retry);
		if (this.#socket) this.#socket.onclose = null;
		this.#socket?.close();
		// A websocket cannot have an Authorization header, so the token is sent as a subprotocol.
		this.token = keyFor(location.href);
		const socket = new WebSocket(socketUrl("v1/lab"), ["raftarium-lab", this.token].filter(Boolean));
		this.#socket = socket;
		socket.onmessage = ({ data }) => {
			this.state = "open";
			receive(JSON.parse(data));
		};
		socket.onclose = ({ code }) => {
			// The token is from an earlier start of the lab. A local visitor is admitted without one.
			if (code === REFUSED && this.token) {
				dropKey(location.href, this.token);
				this.connect(receive, closed);
				return;
			}
			if (code === REFUSED) {
				this.state = "denied";
				receive({ title: "", status: "" }); // replaces the result of an earlier lab
				return;
			}

			this.state = this.state === "connecting" ? "absent" : "lost";
			if (this.state === "lost") this.#retry = setTimeout(() => this.connect(receive, closed), RETRY_MILLIS);
			closed();
		};
	}

	/** runAgain asks the lab to build and test the program again. */
	runAgain() {
		if (this.state === "open") this.#socket?.send("again");
	}
}
