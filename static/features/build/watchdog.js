// Detects a worker that is stuck. QuickJS limits the steps of each call to a fraction of a second, so
// this is the safeguard for what those limits miss, such as a bug in the lab or in the browser.
//
// While the worker runs the visitor's code, it sends four heartbeats per second between the calls, so
// long work is not silence. The watchdog counts timer ticks instead of reading a clock, so that the
// time for which the computer sleeps or the tab is frozen does not count.

const TICK_MILLIS = 1000;
const MAX_SILENT_TICKS = 15;
const HIDDEN_TICK = 1 / 4; // a background tab may get only a small share of the CPU

/** Watchdog has no timer while the worker is idle. */
export class Watchdog {
	#ping;
	#expired;
	#timer = 0;
	#silentTicks = 0;

	/**
	 * @param {() => void} ping asks the worker for a response, on which the caller calls stop
	 * @param {() => void} expired is called when the worker has been silent for too long
	 */
	constructor(ping, expired) {
		this.#ping = ping;
		this.#expired = expired;
	}

	/** start is called when the worker is about to run the visitor's code. */
	start() { this.#timer ||= setInterval(() => this.#tick(), TICK_MILLIS); }

	/** heard is called for every message from the worker. */
	heard() { this.#silentTicks = 0; }

	/** stop is called when the worker has responded. It sends a heartbeat before it runs more code. */
	stop() {
		clearInterval(this.#timer);
		this.#timer = 0;
	}

	#tick() {
		this.#silentTicks += document.hidden ? HIDDEN_TICK : 1;
		if (this.#silentTicks > MAX_SILENT_TICKS) this.#expired();
		else this.#ping();
	}
}
