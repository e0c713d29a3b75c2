// A page's connection to its class (server/internal/tools/supervisor/classes.go), which is looked for again when
// it is lost.

import { watchHeartbeats, withHeartbeats } from "../../connection/dead-socket.js";
import { refusal } from "../servers/refusal.js";

const PAUSES = [1, 2, 3, 5]; // seconds between two tries
const OPENING = 5000; // milliseconds that a try may take

// The statuses with which the server disconnects a presenter for good.
export const NOT_ALLOWED = 1008;
export const WRONG_CREDENTIAL = 4002;
const REPLACED = 4001;
const FINAL = [NOT_ALLOWED, WRONG_CREDENTIAL, REPLACED];

/** ClassLine brings frames both ways; who made it is told of all that happens to it. */
export class ClassLine {
	#path;
	#to;
	#socket = null;
	#timer = 0;
	#tries = 0;

	/**
	 * @param {string} path the name of the class, and ?present for who presents
	 * @param {{opened: () => void, heard: (frame: object) => void,
	 *   lost: (why: string, seconds: number) => void, refused: (why: string, code: number) => void}} to
	 */
	constructor(path, to) {
		this.#path = path;
		this.#to = to;
		this.#connect();
	}

	/** say sends a frame, if somebody is there to hear it. */
	say(frame) {
		if (this.#socket?.readyState === WebSocket.OPEN) this.#socket.send(JSON.stringify(frame));
	}

	/** close says goodbye. */
	close() {
		clearTimeout(this.#timer);
		if (!this.#socket) return;
		this.#socket.onclose = null;
		this.#socket.close(1000);
		this.#socket = null;
	}

	#connect() {
		const url = new URL("v1/class/" + this.#path, document.baseURI);
		url.protocol = url.protocol.replace("http", "ws");
		const socket = new WebSocket(withHeartbeats(url));
		let opened = false;
		this.#socket = socket;
		socket.onopen = () => {
			opened = true;
			clearTimeout(this.#timer);
			this.#to.opened();
		};
		socket.onmessage = e => {
			this.#tries = 0;
			if (e.data) this.#to.heard(JSON.parse(e.data));
		};
		socket.onclose = ({ code, reason }) => {
			clearTimeout(this.#timer);
			if (FINAL.includes(code)) return this.#to.refused(reason, code);
			if (opened || reason) this.#again(reason || "the connection is lost");
			else refusal(url).then(why => {
				if (this.#socket === socket) this.#again(why || "the server does not answer");
			});
		};
		const giveUp = () => {
			socket.onclose = null;
			socket.close();
			this.#again(opened ? "the connection is lost" : "the server does not answer");
		};
		watchHeartbeats(socket, giveUp);
		this.#timer = setTimeout(giveUp, OPENING);
	}

	// A class that has lost its server does not come back all at once.
	#again(why) {
		const pause = PAUSES[Math.min(this.#tries++, PAUSES.length - 1)];
		this.#timer = setTimeout(() => this.#connect(), 1000 * pause * (0.75 + Math.random() / 2));
		this.#to.lost(why, pause);
	}
}
