// Decodes a text file as editors save it. The rules are those of docs/files.md.

/** @type {[RegExp, (name: string) => string][]} first bytes of files that are not plain text */
const SIGNATURES = [
	[/^(PK\p{Cc}|.\x8b\p{Cc})/u,
		name => `“${name}” is an archive or an office document. Choose the plain .js or .json file.`],
	[/^(\{\\rtf|%PDF)/, name => `“${name}” is a formatted document. Save it as plain text.`],
	[/^(\xff\xfe\0\0|\0\0\xfe\xff|[^\0]\0\0\0|\0\0\0[^\0])/, name => `“${name}” is in UTF-32. Save it as UTF-8.`],
];

/**
 * encodingOf recognises UTF-16 by its byte-order mark, or by the zero byte of its first character.
 * @param {Uint8Array} bytes
 */
function encodingOf([first, second]) {
	if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
	if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return "utf-16be";
	return "utf-8";
}

/**
 * decodeFile returns a file's text with LF line endings and without a byte-order mark. Otherwise
 * it throws an error whose message is meant for the visitor.
 * @param {string} name @param {Uint8Array} bytes
 */
export function decodeFile(name, bytes) {
	const start = String.fromCharCode(...bytes.subarray(0, 8));
	for (const [signature, message] of SIGNATURES) {
		if (signature.test(start)) throw new Error(message(name));
	}
	const encoding = encodingOf(bytes);
	const text = new TextDecoder(encoding).decode(bytes).replace(/^\uFEFF+/, "").replace(/\r{0,2}\n|\r/g, "\n");
	if (text.includes("\0")) throw new Error(`“${name}” is not a text file.`);
	try {
		new TextDecoder(encoding, { fatal: true }).decode(bytes);
	} catch {
		const line = text.slice(0, text.indexOf("\uFFFD")).split("\n").length;
		throw new Error(`Line ${line} of “${name}” is not valid UTF-8. Save the file as UTF-8.`);
	}
	return text;
}
