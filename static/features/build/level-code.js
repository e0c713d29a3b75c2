// The visitor's code at one level, and how it carries over to later levels.
//
// A level has no saved file until the visitor edits it. Until then its code is derived from the last
// level that they have passed. An edit is repeated in the saved files of later levels, except where
// the visitor has changed the same section there too.

import { hasSection, sectionOf, withAddition, withEdit, withSection } from "./sections.js";

/** @typedef {import("./levels.js").Level} Level */
/** @typedef {import("./saved-work.js").SavedWork} SavedWork */

/**
 * carriedCode returns the file with which the visitor's earlier work starts a level. Our solutions
 * stand in for the levels that they have skipped since. It returns null if they have passed no
 * earlier level, or if their file lacks a section that would have to be replaced.
 * @param {Level[]} levels @param {Level} level @param {SavedWork} work @returns {string | null}
 */
function carriedCode(levels, level, work) {
	const earlier = levels.slice(0, levels.indexOf(level)), { passed } = work;
	const last = earlier.findLastIndex(({ id }) => passed.has(id));
	if (last < 0) return null;
	/** @type {string | null} */
	let code = work.code(earlier[last].id) ?? carriedCode(levels, earlier[last], work) ?? earlier[last].starter;
	for (const { number, section, optional } of earlier.slice(last + 1)) {
		if (code && section && !optional) code = withSection(code, number, section); // nothing depends on an optional level
	}
	return code && level.addition ? withAddition(code, level.number, level.addition) : code;
}

export class LevelCode {
	text = "";
	/** whether the level has a saved file */ saved = false;
	/** @type {Level | null} the first later level that the last edit did not reach */ notReached = null;
	#levels;
	#level;
	#work;
	/** @type {Map<Level, string>} for each later level, the text whose edits it has received */
	#carried = new Map();

	/** @param {Level[]} levels @param {Level} level @param {SavedWork} work */
	constructor(levels, level, work) {
		this.#levels = levels;
		this.#level = level;
		this.#work = work;
		this.load();
	}

	/** carried is the file that the visitor's earlier work gives, or null. */
	get carried() { return carriedCode(this.#levels, this.#level, this.#work); }

	/** borrowed reports whether the file has just been made with our code for a level that was skipped. */
	get borrowed() {
		const { passed } = this.#work, earlier = this.#levels.slice(0, this.#levels.indexOf(this.#level));
		const previous = earlier.findLast(level => level.section && !level.optional);
		return !this.saved && previous !== undefined && (!passed.has(previous.id) || this.carried === null);
	}

	/** solved is the file with our solution in the level's section, or null if it has no such section. */
	get solved() { return withSection(this.text, this.#level.number, this.#level.section); }

	/** load reads the text again, for example after another tab has changed the work. */
	load() {
		const saved = this.#work.code(this.#level.id);
		this.saved = saved !== null;
		this.#restartCarrying(saved ?? this.carried ?? this.#level.starter);
	}

	/** edit saves a change, and repeats it in later levels. @param {string} text */
	edit(text) {
		[this.text, this.saved, this.notReached] = [text, true, null];
		this.#work.save(this.#level.id, text);
		this.#updateLater((file, level) => {
			const edited = withEdit(file, this.#carried.get(level) ?? text, text);
			if (edited === null) this.notReached ??= level;
			else this.#carried.set(level, text);
			return edited;
		});
	}

	/**
	 * replace saves other code, and keeps the old code as an earlier version. Only a solution counts as
	 * an edit; starting a level again leaves the later levels alone.
	 * @param {string} text @param {string} reason see Version in saved-work.js
	 */
	replace(text, reason) {
		this.#work.replace(this.#level.id, text, reason);
		this.saved = true;
		if (reason === "solution") this.edit(text);
		else this.#restartCarrying(text);
	}

	/**
	 * pass records that a text has passed the level. At the first pass, its section takes the place of
	 * ours in the later levels that the visitor has started meanwhile.
	 * @param {string} text
	 */
	pass(text) {
		const { id, number, section } = this.#level, own = sectionOf(text, number);
		this.#work.setFailing(id, false);
		if (this.borrowed && !section) return; // our Raft does not count as theirs
		this.#work.requestPersistence();
		if (this.#work.passed.has(id)) return;
		this.#work.markPassed(id);
		if (own) this.#updateLater(file => (hasSection(file, number, section) ? withSection(file, number, own) : null));
	}

	/** fail records that the code has failed its test. An earlier pass is kept. */
	fail() { if (this.#work.passed.has(this.#level.id)) this.#work.setFailing(this.#level.id, true); }

	get #later() { return this.#levels.slice(this.#levels.indexOf(this.#level) + 1); }

	/** @param {string} text */
	#restartCarrying(text) {
		[this.text, this.notReached] = [text, null];
		this.#carried = new Map(this.#later.map(level => [level, text]));
	}

	/** @param {(file: string, level: Level) => string | null} change returns null to leave a file alone */
	#updateLater(change) {
		for (const level of this.#later) {
			const file = this.#work.code(level.id), changed = file === null ? null : change(file, level);
			if (changed !== null && changed !== file) this.#work.save(level.id, changed);
		}
		this.#work.lastLevel = this.#level.id;
	}
}
