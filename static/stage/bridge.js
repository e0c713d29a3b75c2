// The one place where the page calls Go. After Go's end every call would throw, so none is made.

import { close, wake } from "./frames.js";

const decoder = new TextDecoder();

/** HIT names what hit tells. */
export const HIT = { node: 1, link: 2, flight: 5 };

/** Stage is globalThis.raftariumStage, safe to call at any time. */
export class Stage {
	#functions = null;
	#dead = false;

	get alive() { return this.#functions !== null && !this.#dead; }

	/** attach takes the functions that the program has announced. */
	attach(functions) { this.#functions = functions; }

	/** die lets no call and no frame through any more. */
	die() {
		this.#dead = true;
		close();
	}

	feed(bytes, stream) { this.#call("feed", bytes, stream); }
	history(fields, stream) { this.#call("history", fields, stream); }
	connected(stream, key, relayed) { this.#call("connected", stream, key, relayed); }
	disconnected(text, stream) { this.#call("disconnected", text, stream); }

	/** resize says how large the picture is, and what stands over its edges, in device pixels. */
	resize(w, h, scale, top, right, bottom, left) {
		this.#call("resize", w, h, scale, top, right, bottom, left);
	}

	look(dark, reducedMotion, contrast) { this.#call("look", dark, reducedMotion, contrast); }
	/** hit returns what is at a position in device pixels: its kind (HIT), and up to two servers. */
	hit(x, y, touch) { return this.#call("hit", x, y, touch) ?? []; }

	record(address) { return this.#call("record", address) ?? "The picture is not running."; }
	frames() { return this.#call("frames") ?? 0; }

	pointer(kind, id, touch, x, y, buttons, mods) {
		this.#call("pointer", kind, id, touch, x, y, buttons, mods);
	}

	/** intent returns the ticket number, or 0 when there is nobody to ask. values are those of args. */
	intent(type, ...values) {
		if (values[0] instanceof Uint8Array) return this.#call("command", values[0]) ?? 0;
		return this.#call("intent", type, ...values) ?? 0;
	}

	/** ask gives the answer to a question about the run (viz/ask.go) at once; null for none. */
	ask(...question) {
		const bytes = this.#answer(question);
		return bytes && JSON.parse(decoder.decode(bytes));
	}

	/** moment returns what is shown, as a simulation can begin with it; null if nothing is shown. */
	moment() { return this.#answer(["moment"])?.slice().buffer ?? null; }

	/** clients gives what clients were told from an event on, for who judges it; null for nothing. */
	clients(event) { return this.#answer(["clients", event])?.slice().buffer ?? null; }

	#answer([what, a = 0, b = 0, c = 0, text = ""]) {
		if (!this.alive) return null;
		try {
			const n = this.#functions.ask(what, a, b, c, text);
			return n > 0 ? globalThis.raftariumPage.buffer.subarray(0, n) : null;
		} catch (error) {
			console.error(`raftarium: reading ${what}`, error);
			return null;
		}
	}

	#call(name, ...values) {
		if (!this.alive) return undefined;
		try {
			return this.#functions[name]?.(...values);
		} catch (error) {
			console.error(`raftarium: calling ${name}`, error);
			return undefined;
		} finally {
			wake(2);
		}
	}
}
