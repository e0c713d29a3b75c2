// Moves work between the browser and files: one Raft as a .js file, or all work as JSON.
// static/testdata/work/README.md describes the JSON format.

import { saveFile } from "../files/save-file.js";
import { decodeFile } from "./decode-file.js";
import { isLevelId, isTooLarge, parseObject } from "./work-limits.js";

/** @typedef {import("./saved-work.js").Contents} Contents */

const FORMAT_NAME = "raftarium-work";
const FORMAT = 1;
const API_VERSION = 1;
const MARKER = /^[^\S\n]*\/\/+\s*raftarium\s*api\s*(\d+)/i;
const EXPORT_MARKER = new RegExp(`"format"\\s*:\\s*"${FORMAT_NAME}"`);
const MARKDOWN_FENCE = /^\s*```\w*\n(.*\n)```\s*$/s; // around text that was copied from a chat
const MAX_FILE_BYTES = 32 << 20; // more than an export of a full localStorage, even in UTF-16

/**
 * download saves code as myraft.js. It restores the marker if the visitor has deleted it, because
 * `raftarium lab` recognises the file by it.
 * @param {string} code
 */
export function download(code) {
	const text = MARKER.test(code) ? code : `// raftarium api ${API_VERSION}\n${code}`;
	saveFile(new Blob([text], { type: "text/javascript" }), "myraft.js");
}

/** exportText returns the text of an exported file. @param {Contents} contents */
export const exportText = contents =>
	JSON.stringify({ format: FORMAT_NAME, version: FORMAT, ...contents }, null, "\t") + "\n";

/** exportWork saves all work as a file. @param {import("./saved-work.js").SavedWork} work */
export function exportWork(work) {
	saveFile(new Blob([exportText(work.contents())], { type: "application/json" }), `${FORMAT_NAME}.json`);
}

/**
 * importFile reads a Raft or exported work, whatever the file is called. It stores nothing. If the
 * file is neither, it throws an error whose message is meant for the visitor.
 * @param {File} file
 * @returns {Promise<{code: string} | {contents: Contents}>}
 */
export async function importFile(file) {
	const { name, size } = file;
	if (size > MAX_FILE_BYTES) throw new Error(tooLarge(name));
	const bytes = await file.arrayBuffer().catch(() => new ArrayBuffer(0));
	const text = decodeFile(name, new Uint8Array(bytes)).replace(MARKDOWN_FENCE, "$1");
	const start = text.trimStart();
	if (start === "") throw new Error(`“${name}” is empty, or a folder.`);
	if (start.startsWith("{\\rtf")) throw new Error(`“${name}” is a formatted document. Save it as plain text.`);
	if (start.startsWith("{") || (EXPORT_MARKER.test(text) && !MARKER.test(start))) {
		return { contents: readExport(name, text.slice(text.indexOf("{")).trimEnd()) };
	}
	if (start.startsWith("<")) throw new Error(`“${name}” is a web page. Choose the plain .js or .json file.`);
	const version = MARKER.exec(start)?.[1];
	if (Number(version) > API_VERSION) throw new Error(newer(name));
	if (!version && !/\bextends\s+Server\b/.test(text)) {
		throw new Error(`“${name}” is not a Raft for this page. Its first line must be “// raftarium api 1”.`);
	}
	if (isTooLarge(text)) throw new Error(tooLarge(name));
	return { code: text };
}

/** @param {string} name */
const tooLarge = name => `“${name}” is too large. The code of a Raft is limited to 64 KiB.`;

/** @param {string} name */
const newer = name => `“${name}” was made for a later version of this page. Reload the page and try again.`;

/** @param {string} name @param {string} text @returns {Contents} */
function readExport(name, text) {
	const damaged = new Error(`“${name}” is incomplete or damaged. Export your work again.`);
	const file = parseObject(text);
	if (!file && EXPORT_MARKER.test(text)) throw damaged;
	if (file?.format !== FORMAT_NAME) throw new Error(`“${name}” is JSON, but not work exported from this page.`);
	if (file.version > FORMAT) throw new Error(newer(name));
	const { code, passed = [], lastLevel = "", versions = [] } = file;
	const valid = file.version === FORMAT && code?.constructor === Object
		&& Object.entries(code).every(([level, source]) => isLevelId(level) && typeof source === "string")
		&& Array.isArray(passed) && passed.every(isLevelId)
		&& (lastLevel === "" || isLevelId(lastLevel))
		&& Array.isArray(versions) && versions.every(isVersion);
	if (!valid) throw damaged;
	if (Object.values(code).some(isTooLarge)) throw new Error(tooLarge(name));
	return { code, passed, lastLevel, versions };
}

/** @param {any} version */
const isVersion = version => isLevelId(version?.level) && typeof version.code === "string"
	&& typeof version.reason === "string" && Number.isFinite(version.at);
