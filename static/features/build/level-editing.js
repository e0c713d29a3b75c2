// Connects the editor to what is open: the visitor's code of a level, code from a link, or our
// finished Raft. Only the first can be edited and is saved.

import { board } from "../../page/page.js";
import { LevelCode } from "./level-code.js";

/** @typedef {import("./levels.js").Level} Level */
/**
 * Notice is a message above the editor. An action names a method of LevelEditing. A permanent notice
 * cannot be closed. A minor one is hidden until the first test, and a small screen shows it only with the code.
 * @typedef {{text: string, actions?: [label: string, method: string][], permanent?: boolean, minor?: boolean}} Notice
 */

const KEPT = "Your previous code is kept under “Your work”.";
const BORROWED = "This file has our code for the levels that you have not passed.";

/** @type {Notice} */
const SHARED = { text: "This code comes from a link. Your own work is unchanged.", permanent: true,
	actions: [["Edit this code", "adopt"], ["Back to my code", "leaveLink"]] };

export class LevelEditing {
	/** @type {LevelCode | null} null while the code is not the visitor's own */ own = null;
	/** @type {Notice | null} */ notice = null;
	#build;
	#editor;
	/** @type {{text: string, reason: string} | null} what the last replacement replaced */ #replaced = null;
	/** @type {Level | null} */ #notReached = null;

	/** @param {import("./build.js").Build} build */
	constructor(build) {
		this.#build = build;
		this.#editor = build.editor;
		this.#editor.addEventListener("change", () => this.#edited());
		build.work.onChange(() => this.#changedElsewhere());
	}

	/**
	 * open shows the visitor's code of the build's level, or else the given code, which is read-only.
	 * @param {string} [foreign]
	 */
	open(foreign) {
		const { levels, level, work, watching } = this.#build;
		const own = foreign === undefined ? new LevelCode(levels, level, work) : null;
		this.own = own;
		this.#editor.readOnly = !own;
		this.#editor.reset(own?.text ?? foreign ?? "");
		this.#editor.focusLevel(level.number || null);
		this.#notReached = null;

		if (own?.borrowed) this.say({ text: BORROWED, minor: true, permanent: true });
		else this.say(own || watching ? null : SHARED);
	}

	/** @param {Notice | null} notice */
	say(notice) {
		this.notice = notice;
		board.refresh();
	}

	dismiss() { this.say(null); }

	/** useSolution puts our solution into the level's section, or replaces a file that has none. */
	useSolution() {
		this.#replace(this.own?.solved ?? this.#build.level.solution, "solution", "Our solution is now in your file.");
	}

	askToRestart() {
		/** @type {Notice["actions"]} */
		const carried = this.own?.carried ? [["From my earlier levels", "restartFromOwn"]] : [];
		this.say({ text: "Start this level again? Your current code will be kept under “Your work”.",
			actions: [...carried, ["From our code", "restartFromOurs"]] });
	}

	restartFromOwn() { this.#replace(this.own?.carried ?? this.#build.level.starter, "starter", KEPT); }
	restartFromOurs() { this.#replace(this.#build.level.starter, "starter", KEPT); }

	/** adopt makes the code of a link the visitor's code of its level. */
	adopt() {
		const text = this.#editor.value, { level, work } = this.#build;
		this.#build.showAddress(level.id);
		this.open();
		work.lastLevel = level.id;
		this.#replace(text, "link", this.own?.saved ? KEPT : "This is now your code of this level.");
	}

	leaveLink() { this.#build.go(this.#build.level.id); }

	/** undo takes the last replacement back. */
	undo() {
		if (this.#replaced) this.#replace(this.#replaced.text, this.#replaced.reason, "");
		this.#editor.focus();
	}

	/** @param {string} text @param {string} reason @param {string} message offers to undo, unless empty */
	#replace(text, reason, message) {
		if (!this.own) return;
		const old = this.own.text;
		this.#editor.value = text;
		if (this.#editor.value === old && text !== old) return; // too large; the editor says so
		this.#replaced = { text: old, reason };
		this.own.replace(this.#editor.value, reason);
		this.#editor.focusLevel(this.#build.level.number || null);
		this.say(message ? { text: message, actions: [["Undo", "undo"]] } : null);
		if (this.#build.result.state !== "ready") this.#build.runTests();
	}

	#edited() {
		if (!this.own) return;
		this.own.edit(this.#editor.value);
		const level = this.own.notReached;
		if (!level || level !== this.#notReached) {
			this.say(level && { text: `“${level.title}” has its own version of this code, so your change does not reach that level.` });
		}
		this.#notReached = level;
		board.refresh();
	}

	#changedElsewhere() {
		this.own?.load();
		if (this.own) this.#editor.value = this.own.text;
		board.refresh();
	}
}
