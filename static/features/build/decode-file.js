// Decodes a text file as editors save it. The rules are those of docs/files.md.

/**
 * The encoding that a byte-order mark declares, by the first two bytes. FileReader.readAsText would
 * look that up too, but it silently replaces invalid bytes.
 */
const DECLARED = new Map([["255,254", "utf-16le"], ["254,255", "utf-16be"]]);

/**
 * decodeFile returns a file's text with LF line endings and without a byte-order mark. Otherwise
 * it throws an error whose message is meant for the visitor.
 * @param {string} name @param {Uint8Array} bytes
 */
export function decodeFile(name, bytes) {
	const encoding = DECLARED.get(bytes.subarray(0, 2).join()) ?? "utf-8";
	const text = new TextDecoder(encoding).decode(bytes).replace(/^\uFEFF+/, "").replace(/\r{0,2}\n|\r/g, "\n");
	if (text.includes("\0")) {
		throw new Error(`“${name}” is not UTF-8 text. Choose the plain .js or .json file, or save it as UTF-8.`);
	}
	try {
		new TextDecoder(encoding, { fatal: true }).decode(bytes);
	} catch {
		const line = text.slice(0, text.indexOf("\uFFFD")).split("\n").length;
		throw new Error(`Line ${line} of “${name}” is not valid UTF-8. Save the file as UTF-8.`);
	}
	return text;
}
