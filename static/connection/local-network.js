// What a browser puts between a page from the network and a cluster on the visitor's own machine or
// network: Chrome asks the visitor, and Safari refuses.

/** How near a host is, 0 for the internet.
 * @param {string} host as URL.hostname has it; empty for a page from a file
 * @returns {number} 2 for this very machine, 1 for its network */
export function nearness(host) {
	if (host === "" || /^(?:(?:.+\.)?localhost|127\.[\d.]+|\[::1\])$/.test(host)) return 2;
	const own = /^(?:10\.|192\.168\.|169\.254\.|172\.(?:1[6-9]|2\d|3[01])\.)[\d.]+$|^\[f[cde]|\.local$/;
	return own.test(host) || !/[.:]/.test(host) ? 1 : 0;
}

// The permission had one name at first, and was then split in two.
const NAMES = [[], ["local-network", "local-network-access"], ["loopback-network", "local-network-access"]];

/** Reach tells whether the browser lets this page connect to a host, while that is tried. */
export class Reach {
	#host;
	#near = 0;
	#state = "";
	#changed;

	/**
	 * @param {string} url of the WebSocket
	 * @param {() => void} changed is called when the visitor has answered
	 */
	constructor(url, changed) {
		const { hostname, host } = new URL(url);
		const from = globalThis.location?.hostname ?? "";
		this.#host = host;
		this.#changed = changed;
		if (nearness(hostname) > nearness(from)) this.#near = nearness(hostname);
		for (const name of NAMES[this.#near]) this.#ask(name);
	}

	/** @param {string} name of a permission, which this browser may not know */
	async #ask(name) {
		try {
			const asked = { name: /** @type {PermissionName} */ (name) };
			const status = await navigator.permissions.query(asked);
			if (this.#state) return; // the newer name has answered
			this.#state = status.state;
			status.onchange = () => {
				this.#state = status.state;
				this.#changed();
			};
		} catch {
			// This browser asks nobody.
		}
	}

	/** asks says that the visitor has not answered yet, so that nobody is late. */
	get asks() { return this.#state === "prompt"; }

	/** why is what the browser has to do with it that there is no connection; empty for nothing. */
	get why() {
		if (this.#near === 0) return "";
		if (this.#state === "denied") return `Your browser does not let this page connect to ${this.#host}. `
			+ "Allow it in the site settings next to the address bar and reload, or open the page "
			+ "that “raftarium run” serves.";
		if (this.#state === "prompt") return "Your browser asks whether this page may connect to "
			+ `${this.#host}. Allow it and try again, or open the page that “raftarium run” serves.`;
		if (navigator.vendor?.startsWith("Apple") && location.protocol === "https:") return "Safari does "
			+ `not let an https page connect to ${this.#host}. Open the page that “raftarium run” `
			+ "serves.";
		return "";
	}
}
