// Links that carry a solution or a failing run. The code is in the URL's fragment, which browsers
// do not send to servers. static/testdata/work/README.md describes the format.

import { isLevelId, isTooLarge, MAX_CODE_BYTES, parseObject } from "./work-limits.js";

/**
 * @typedef {object} Shared
 * @property {string} code
 * @property {string} level the level's ID
 * @property {string} [seed] the seed of a failing run, in decimal
 */

const FORMAT = 1;
const MAX_PAYLOAD_BYTES = MAX_CODE_BYTES + 1024; // the header line and the code
const SLICE_BYTES = 256; // gzip expands a slice at most about 1000 times

const TOO_LARGE = "The code in this link is larger than 64 KiB, so it was not opened.";
const DAMAGED = "This link is incomplete or damaged. Chat and mail programs sometimes shorten long "
	+ "links; ask for the whole link, or for the file.";
const NEWER = "This link was made by a later version of this page. Reload the page, or ask for the file.";

/**
 * linkFor returns the absolute URL of a link. It throws if the code is too large.
 * @param {{code: string, level: string, seed?: string | number}} shared
 */
export async function linkFor({ code, level, seed }) {
	if (isTooLarge(code)) throw new Error("The code is larger than 64 KiB, so it does not fit into a link.");
	const header = JSON.stringify({ level, seed: seed?.toString() });
	const compressed = new Blob([header, "\n", code]).stream().pipeThrough(new CompressionStream("gzip"));
	const bytes = new Uint8Array(await new Response(compressed).arrayBuffer());
	const text = btoa(Array.from(bytes, byte => String.fromCharCode(byte)).join(""))
		.replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
	return new URL(`?build=${level}#code=${FORMAT}.${text}`, location.href).href;
}

/**
 * readLink returns what a link carries, or null if it has no code. It stores nothing. If the link
 * cannot be read, it throws an error whose message is meant for the visitor.
 * @param {{hash: string}} url
 * @returns {Promise<Shared | null>}
 */
export async function readLink({ hash }) {
	if (!hash.startsWith("#code")) return null;
	if (hash.length > 2 * MAX_PAYLOAD_BYTES) throw new Error(TOO_LARGE);
	// Mail programs break long lines, and a link in a sentence may bring punctuation along.
	const [, format, text] = /^#code(?:=|%3D)(\d+)\.([\w-]+)/i.exec(hash.replace(/\s|%20|%0A|%0D/gi, "")) ?? [];
	if (Number(format) > FORMAT) throw new Error(NEWER);
	if (Number(format) !== FORMAT) throw new Error(DAMAGED);
	const payload = await decompress(text).catch(() => { throw new Error(DAMAGED); });
	if (payload === null) throw new Error(TOO_LARGE);
	const end = payload.indexOf("\n"), code = payload.slice(end + 1);
	const { level, seed } = parseObject(payload.slice(0, Math.max(end, 0))) ?? {};
	if (!isLevelId(level) || (seed !== undefined && !isSeed(seed))) throw new Error(DAMAGED);
	if (isTooLarge(code)) throw new Error(TOO_LARGE);
	return seed === undefined ? { code, level } : { code, level, seed };
}

/** @param {unknown} seed */
const isSeed = seed => typeof seed === "string" && /^\d{1,20}$/.test(seed) && BigInt(seed) < 1n << 64n;

/**
 * decompress decodes base64url and gzip. It returns null as soon as the output exceeds the limit.
 * @param {string} text
 */
async function decompress(text) {
	const bytes = Uint8Array.from(atob(text.replaceAll("-", "+").replaceAll("_", "/")), c => c.charCodeAt(0));
	let offset = 0;
	const slices = new ReadableStream({
		pull(controller) {
			if (offset >= bytes.length) controller.close();
			else controller.enqueue(bytes.subarray(offset, offset += SLICE_BYTES));
		},
	});
	const reader = slices.pipeThrough(new DecompressionStream("gzip")).getReader();
	const decoder = new TextDecoder("utf-8", { fatal: true });
	let payload = "", size = 0;
	for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
		size += chunk.value.length;
		if (size > MAX_PAYLOAD_BYTES) {
			await reader.cancel();
			return null;
		}
		payload += decoder.decode(chunk.value, { stream: true });
	}
	return payload + decoder.decode();
}
