// Judges what the clients of a run are told, while it goes on and somebody sees the verdict. A
// program of the page does it, in a Worker of its own (wasm/worker/clients.go): the one that serves
// this run, so that nothing more is fetched.

import { engineOf } from "../../addresses/uri.js";
import { startWorker } from "../../start/parts.js";

const OFTEN = 1000; // milliseconds between two looks
const SOON = 20;    // while there is more than one look takes

let one = null;

/** follow begins to judge, once; programs are those of start/programs.js. */
export function follow(page, board, stage, programs) {
	if (one) return;
	one = new Clients(page, board, stage, programs);
	board.add(one);
}

/** Where a verdict can stand. */
const PLACES = "check-list .clients, sequence-view footer, dare-card .referee";
const seen = () => !document.hidden
	&& [...document.querySelectorAll(PLACES)].some(place => place.offsetParent);

/** Clients is no panel, but it is shown each view as they are. */
class Clients {
	#page; #board; #stage; #programs;
	#worker = null;
	#program = "";
	#next = 0;      // the event from which it goes on
	#due = 0;       // not before does it look again
	#timer = 0;
	#seen = -1;     // the serial of the view at the last look
	#busy = false;

	constructor(page, board, stage, programs) {
		this.#page = page;
		this.#board = board;
		this.#stage = stage;
		this.#programs = programs;
		document.addEventListener("visibilitychange", () => this.render(board.view));
	}

	render({ serial, source: { uri } }) {
		if (this.#busy || this.#timer || serial === this.#seen) return;
		const wait = this.#due - performance.now();
		if (wait > 0) {
			this.#timer = setTimeout(() => {
				this.#timer = 0;
				this.render(this.#board.view);
			}, wait);
			return;
		}
		if (!seen()) return;
		const batch = this.#stage.clients(this.#next);
		if (!batch) return;
		this.#seen = serial;
		this.#busy = true;
		this.#begin(programFor(uri));
		this.#worker.onmessage = ({ data }) => {
			if (data.told) this.#told(uri, data.told);
			else if (data.died !== undefined) this.#end(uri, data.died);
		};
		this.#worker.onerror = e => this.#end(uri, e.message);
		this.#worker.postMessage({ clients: batch }, [batch]);
	}

	#begin(program) {
		if (program === this.#program) return;
		this.#worker?.terminate();
		this.#program = program;
		this.#worker = startWorker();
		this.#worker.postMessage({ engine: this.#programs[program].url });
	}

	#told(uri, { next, more, ...judged }) {
		const anew = next === 0 && this.#next > 0; // another run, or another one judges
		this.#busy = false;
		this.#next = next;
		this.#due = performance.now() + (more || anew ? SOON : OFTEN);
		if (more || anew) this.#seen = -1;
		if (!anew) this.#page.judged = { uri, ...judged };
		this.#board.refresh();
	}

	// The next view has another one begin, after a while.
	#end(uri, text) {
		this.#busy = false;
		this.#due = performance.now() + 10 * OFTEN;
		this.#worker.terminate();
		this.#program = "";
		this.#page.judged = { uri, verdict: "open", at: 0, evidence: [],
			text: "Who judges has stopped. " + text };
		this.#board.refresh();
	}
}

/** programFor names the program that a run has loaded anyway. */
const programFor = uri => (/^rec:|[?&](bug|store=browser|store=moment)\b/.test(uri) ? "kit" : engineOf(uri) || "engine");
