// The button "Your work" and its dialog: files, links and earlier versions. It also shows a
// warning while saving fails.

import { define, Panel } from "../../panels/panel.js";
import { copyToClipboard } from "../../text/clipboard.js";
import { fill, html, icon, setText } from "../../text/html.js";
import { linkFor } from "./links.js";
import { exportWork, importFile } from "./transfer.js";

/**
 * @typedef {object} Host what the menu needs from the page
 * @property {import("./saved-work.js").SavedWork} work
 * @property {() => {level: string, code: string, seed?: string}} current the text in the editor,
 *   with the seed of its failing run if it has one
 * @property {() => void} download saves the text in the editor as a file
 * @property {(level: string) => void} show opens a level with its saved code, which has changed
 * @property {(level: string) => string} [title] returns the English name of a level
 */

/** @type {Map<string, string>} by Version.reason */
const REASONS = new Map([["solution", "Replaced by the solution"], ["starter", "Replaced by our starting code"],
	["import", "Replaced by an imported file"], ["link", "Replaced by code from a link"],
	["restore", "Replaced by an earlier version"], ["otherTab", "Edited in two tabs at once"],
	["damaged", "Damaged in the browser's storage"]]);

const ITEMS = [
	["download", "Download myraft.js", "The code in the editor. “raftarium lab myraft.js” tests it."],
	["link", "Copy a link to this code", "The link contains the code. Nothing is uploaded."],
	["runLink", "Copy a link to the failing run", "The link contains the code and replays the failure."],
	["export", "Export all work", "All levels in one file, as a backup or for another browser."],
	["import", "Import a file …", "A .js file or exported work. Code that it replaces is kept."],
];

/** @param {number} at */
const dateOf = at => (at > 0 && at < 8e15
	? new Date(at).toLocaleString(document.documentElement.lang, { dateStyle: "medium", timeStyle: "short" }) : "");

class WorkMenu extends Panel {
	/** @type {Host | null} */ #attached = null;
	#warned = ""; // the problem that the visitor has already been warned of

	get #host() { return /** @type {Host} */ (this.#attached); }

	build() {
		fill(this, html`<button type="button" class="button opener" data-do="open" aria-haspopup="dialog"
				>Your work</button>
			<div class="warning" hidden><p role="alert"></p>
				<button type="button" class="button only-icon" data-do="dismiss" aria-label="Close"
					>${icon("close")}</button></div>
			<dialog aria-labelledby="work-title">
				<header><h2 id="work-title">Your work</h2>
					<button type="button" class="button only-icon" data-do="close" aria-label="Close"
						>${icon("close")}</button></header>
				<div class="body">
					<p class="state"></p>
					<div class="items">${ITEMS.map(([name, title, note]) => html`
						<button type="button" data-do="${name}"><b>${title}</b><small>${note}</small></button>`)}</div>
					<p class="result" role="status"></p>
					<input class="field" readonly hidden aria-label="The link">
					<input type="file" hidden>
					<h3>Earlier versions</h3>
					<ul class="versions"></ul>
				</div></dialog>`);
		this.listen("click", "[data-do]", (/** @type {HTMLElement} */ { dataset }) =>
			this.#attempt(() => this.#act(dataset.do ?? "", dataset.id ?? "")));
		this.listen("change", "[type=file]", (/** @type {HTMLInputElement} */ input) => {
			if (input.files?.length) this.importFile(input.files[0]);
			input.value = "";
		});
		// Keep the keys that are pressed in the dialog from the page's shortcuts.
		this.find("dialog").addEventListener("keydown", (/** @type {Event} */ e) => e.stopPropagation());
	}

	/** attach connects the menu to the page. Call it once, after the menu is in the document. @param {Host} host */
	attach(host) {
		this.#attached = host;
		host.work.onStatus(() => this.#showStatus());
		this.#showStatus();
		for (const type of ["beforeunload", "beforesiteupdate"]) {
			addEventListener(type, e => {
				if (host.work.problem && Object.keys(host.work.contents().code).length > 0) e.preventDefault();
			});
		}
	}

	/** open shows the dialog. */
	open() {
		const { work, current } = this.#host;
		this.find("[data-do=runLink]").hidden = current().seed === undefined;
		this.find(".field").hidden = true;
		this.#say(work.notice);
		if (!this.find("dialog").open) this.find("dialog").showModal();
		this.#dismiss();
		this.#listVersions();
	}

	/** importFile imports a file, and shows the outcome in the dialog. @param {File} file */
	importFile(file) {
		this.open();
		return this.#attempt(async () => {
			const { work, current, show } = this.#host;
			const imported = await importFile(file);
			const { level } = current();
			if ("code" in imported) work.replace(level, imported.code, "import");
			else work.merge(imported.contents);
			show(("contents" in imported && imported.contents.lastLevel) || level);
			this.#say(`“${file.name}” was imported.`);
			this.#listVersions();
		});
	}

	#showStatus() {
		const { problem, notice } = this.#host.work;
		setText(this.find(".state"), problem || "Your work is saved in this browser at each change. "
			+ "A browser may delete it, for example after a week without a visit, so export it to keep a copy.");
		setText(this.find(".opener"), problem ? "Not saved" : "Your work");
		this.toggleAttribute("data-unsaved", problem !== "");
		const text = (problem !== this.#warned && problem) || notice;
		if (text || problem !== this.#warned) {
			this.find(".warning").hidden = !text;
			setText(this.find(".warning p"), text);
		}
		this.#warned = problem;
	}

	#dismiss() {
		this.#host.work.notice = "";
		this.find(".warning").hidden = true;
	}

	#listVersions() {
		const { work, title = level => level } = this.#host;
		const { versions } = work;
		fill(this.find(".versions"), versions.length === 0
			? html`<li>When your code is replaced, for example by a solution, it is kept here.</li>`
			: html`${versions.map(({ id, level, code, reason, at }) => html`<li><details>
				<summary><b>${title(level)}</b> <span>${REASONS.get(reason) ?? "Replaced by other code"}</span>
					<time translate="no">${dateOf(at)}</time></summary>
				<pre translate="no" tabindex="0">${code}</pre>
				<button type="button" class="button" data-do="delete" data-id="${id}">Delete this version</button>
				</details><button type="button" class="button" data-do="restore" data-id="${id}">Restore</button></li>`)}`);
	}

	/** @param {string} name @param {string} id the version, if the action has one */
	async #act(name, id) {
		const { work, current } = this.#host;
		switch (name) {
		case "open": return this.open();
		case "close": return this.find("dialog").close();
		case "dismiss": return this.#dismiss();
		case "download": return this.#host.download();
		case "link": return this.#copy(linkFor({ ...current(), seed: undefined }));
		case "runLink": return this.#copy(linkFor(current()));
		case "export": return exportWork(work);
		case "import": return this.find("[type=file]").click();
		case "restore": return this.#restore(id);
		case "delete":
			work.deleteVersion(id);
			this.#listVersions();
			return this.find("[data-do=close]").focus();
		}
	}

	/** @param {string} id */
	#restore(id) {
		const { work, show } = this.#host;
		const version = work.versions.find(v => v.id === id);
		if (!version) return this.#listVersions(); // another tab has deleted it
		work.replace(version.level, version.code, "restore");
		this.find("dialog").close();
		show(version.level);
	}

	/** @param {Promise<string>} link */
	async #copy(link) {
		const copying = copyToClipboard(link);
		const field = this.find(".field");
		field.value = await link;
		field.hidden = false;
		const copied = await copying;
		this.#say(copied ? "The link is copied." : "Copy the link from this field.");
		if (!copied) field.select();
	}

	/** @param {() => Promise<unknown>} action */
	async #attempt(action) {
		try {
			await action();
		} catch (error) {
			this.#say(/** @type {Error} */ (error).message, true);
		}
	}

	/** @param {string} text */
	#say(text, failed = false) {
		const result = this.find(".result");
		setText(result, text);
		result.toggleAttribute("data-failed", failed);
		if (text) result.scrollIntoView({ block: "nearest" });
	}
}

define("work-menu", WorkMenu);
