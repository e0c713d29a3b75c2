// Explains browser restrictions on connections from a public page to a cluster on localhost or the
// local network. Chrome asks the user for permission, and Safari blocks them.

/**
 * nearness classifies a host by its address space.
 * @param {string} host a URL.hostname; empty for a file: URL
 * @returns {number} 2 for loopback, 1 for a private network, 0 for the internet
 */
export function nearness(host) {
	if (host === "" || /^(?:(?:.+\.)?localhost|127\.[\d.]+|\[::1\])$/.test(host)) return 2;
	const privateHost = /^(?:10\.|192\.168\.|169\.254\.|172\.(?:1[6-9]|2\d|3[01])\.)[\d.]+$|^\[f[cde]|\.local$/;
	return privateHost.test(host) || !/[.:]/.test(host) ? 1 : 0;
}

// The browser permissions to query, indexed by the result of nearness. Chrome first had only
// local-network-access, and later split it into local-network and loopback-network.
const PERMISSIONS = [[], ["local-network", "local-network-access"], ["loopback-network", "local-network-access"]];

/**
 * LocalAccess tracks the browser's permission to connect to a local host during a connection
 * attempt.
 */
export class LocalAccess {
	#host;
	#near = 0;
	#state = "";
	#changed;

	/**
	 * @param {string} url the websocket URL
	 * @param {() => void} changed called when the user grants or denies the permission
	 */
	constructor(url, changed) {
		const { hostname, host } = new URL(url);
		const from = globalThis.location?.hostname ?? "";
		this.#host = host;
		this.#changed = changed;
		if (nearness(hostname) > nearness(from)) this.#near = nearness(hostname);
		for (const name of PERMISSIONS[this.#near]) this.#query(name);
	}

	/** @param {string} name a permission name, which this browser may not support */
	async #query(name) {
		try {
			const descriptor = { name: /** @type {PermissionName} */ (name) };
			const status = await navigator.permissions.query(descriptor);
			if (this.#state) return; // the newer permission name takes precedence
			this.#state = status.state;
			status.onchange = () => {
				this.#state = status.state;
				this.#changed();
			};
		} catch {
			// This browser does not have this permission.
		}
	}

	/**
	 * asks reports whether the permission prompt is unanswered. The connection must not time out
	 * meanwhile.
	 */
	get asks() { return this.#state === "prompt"; }

	/** why returns a message if the browser may be blocking the connection, and "" otherwise. */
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
