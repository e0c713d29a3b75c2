// Stores the records of the browser's history entries in sessionStorage. The access token shares
// that storage and its quota, so the least recently written records are deleted.

/** @typedef {import("../page/place.js").Place} Place */
/** @typedef {{href: string, place: Place}} PlaceRecord */

const PREFIX = "raftarium.watched.";

/** Browsers keep up to 100 history entries for a tab. */
const MAX_RECORDS = 100;

/** The usual quota is 5 million characters. */
const MAX_CHARACTERS = 1_000_000;

/** @type {Map<unknown, PlaceRecord>} the records that could not be written to sessionStorage */
const unstored = new Map();

/** readRecord returns the record with a key, or null. @param {unknown} key @returns {PlaceRecord | null} */
export function readRecord(key) {
	try {
		const record = unstored.get(key) ?? JSON.parse(sessionStorage.getItem(PREFIX + key) ?? "");
		return typeof record.place.uri === "string" ? record : null;
	} catch {
		return null; // storage is blocked, or the record is missing or damaged
	}
}

/** writeRecord stores a record, in memory if sessionStorage refuses it. @param {unknown} key @param {PlaceRecord} record */
export function writeRecord(key, record) {
	unstored.set(key, record);
	try {
		const text = JSON.stringify({ writtenAt: Date.now(), ...record });
		sessionStorage.removeItem(PREFIX + key); // an outdated record must not survive a failed write
		deleteOldRecords(text.length);
		sessionStorage.setItem(PREFIX + key, text);
		unstored.delete(key);
	} catch { /* Storage is blocked or full. */ }
}

/** deleteOldRecords makes room for one more record. @param {number} length its number of characters */
function deleteOldRecords(length) {
	const records = Object.keys(sessionStorage).filter(name => name.startsWith(PREFIX)).map(name => {
		const text = sessionStorage.getItem(name) ?? "";
		const writtenAt = Number(/^\{"writtenAt":(\d+)/.exec(text)?.[1] ?? 0); // release 0.11 wrote no time
		return { name, writtenAt, length: text.length };
	});
	records.sort((a, b) => b.writtenAt - a.writtenAt);

	// The newest record stays however large it is. A simulation is saved under two keys, and the second
	// write must not delete the first.
	let total = length;
	for (const [newer, record] of records.entries()) {
		total += record.length;
		const isTooLarge = newer > 0 && total > MAX_CHARACTERS;
		if (isTooLarge || newer + 1 >= MAX_RECORDS) sessionStorage.removeItem(record.name);
	}
}
