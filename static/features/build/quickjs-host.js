// The JavaScript side of internal/lab/quickjs/browserhost. It exists because Go's syscall/js cannot
// handle the BigInt values of i64 parameters and results, and is slow at creating typed arrays.

const TRANSFER_SIZE = 64 << 10;

/**
 * Instance is one instance of the QuickJS module. Its functions do not use `this`.
 * @typedef {object} Instance
 * @property {(index: number, ...args: (number | string)[]) => number | string | Error} call
 *   calls a function. An i64 that is not a safe integer is a decimal string. A trap is returned.
 * @property {Uint8Array} transfer the buffer through which Go reads and writes the memory
 * @property {(address: number, size: number) => boolean} read copies from the memory to transfer
 * @property {(address: number, size: number) => boolean} write copies from transfer to the memory
 * @property {() => void} close releases the memory without waiting for Go's garbage collector
 */

/**
 * loadQuickJS fetches and compiles the module, and returns the argument of browserhost.New.
 * @param {string | URL} url the file that the manifest lists as `quickjs`
 * @returns {Promise<(signatures: [string, string][]) => Instance | Error>}
 */
export async function loadQuickJS(url) {
	const response = await fetch(url);
	if (!response.ok) throw new Error(`fetching ${url}: ${response.status}`);
	const module = await WebAssembly.compile(await response.arrayBuffer());
	return signatures => {
		try {
			return wrap(new WebAssembly.Instance(module).exports, signatures);
		} catch (error) {
			return asError(error);
		}
	};
}

/** @param {unknown} thrown */
const asError = thrown => new Error(String(thrown));

/**
 * @param {Record<string, any>} exports
 * @param {[string, string][]} signatures the name and the parameters of each of quickjs.Exports
 * @returns {Instance}
 */
function wrap(exports, signatures) {
	const transfer = new Uint8Array(TRANSFER_SIZE);
	let functions = signatures.map(([name]) => exports[name]);
	let bytes = new Uint8Array(0);

	/** @param {number} end */
	function reaches(end) {
		// Growing the memory detaches its buffer, and the length of the old view becomes 0.
		if (end > bytes.length) bytes = new Uint8Array(exports.memory.buffer);
		return end <= bytes.length;
	}

	return {
		transfer,
		call(index, ...args) {
			const params = signatures[index][1];
			try {
				const result = functions[index](...args.map((arg, i) =>
					params[i] === "v" ? BigInt(arg) : Number(arg))) ?? 0;
				return Number.isSafeInteger(Number(result)) ? Number(result) : String(result);
			} catch (error) {
				return asError(error);
			}
		},
		read(address, size) {
			if (!reaches(address + size)) return false;
			transfer.set(bytes.subarray(address, address + size));
			return true;
		},
		write(address, size) {
			if (!reaches(address + size)) return false;
			bytes.set(transfer.subarray(0, size), address);
			return true;
		},
		close() {
			exports = {};
			functions = [];
			bytes = new Uint8Array(0);
		},
	};
}
