// The top of a level's side column: the menu of levels, the progress bar, and the menu "More".

import { define, Panel } from "../../panels/panel.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { addressOf, FINAL, levelName, WATCH } from "./levels.js";

/** @typedef {import("./build.js").Build} Build */
/** @typedef {import("./levels.js").Level} Level */

const FAILING = "passed before, fails now";

/** @param {Build} build */
function position({ levels, level, watching }) {
	if (watching) return "A finished Raft";
	if (level.id === FINAL) return level.title;
	return level.optional ? `Optional level ${level.number}`
		: `Level ${level.number} of ${levels.findIndex(({ id }) => id === FINAL)}`;
}

/** @param {Build} build */
function contentsMarkup({ levels, level: current, watching, work: { passed, failing } }) {
	/** @param {Level} level */
	const item = level => html`<li><a class="button" href="${addressOf(level.id)}" data-level="${level.id}"
		aria-current="${String(level === current && !watching)}"><b>${level.number || icon("leader")}</b><span
		>${level.title}</span>${level.optional && html`<small>optional</small>`}${failing.has(level.id)
			? html`<small class="failing">${FAILING}</small>`
			: passed.has(level.id) && html`${icon("commit")}<span class="unseen">passed</span>`}</a></li>`;
	return html`<a class="button watch" href="${addressOf(WATCH)}" data-level="${WATCH}"
		aria-current="${String(watching)}">${icon("play")}<span>Watch a finished Raft run</span></a>
		<ol>${levels.map(item)}</ol>`;
}

class LevelMenu extends Panel {
	/** @type {Build | null} */ #build = null;

	build() {
		fill(this, html`<div class="part-nav">
				<button type="button" class="contents position" aria-haspopup="dialog" title="All levels"></button>
				<div class="bars" aria-hidden="true"></div><small class="failing" hidden>${FAILING}</small>
				<level-actions></level-actions></div>
			<dialog aria-labelledby="build-contents">
				<header><h2 id="build-contents">Build your own Raft</h2>
					<button type="button" class="button only-icon close" aria-label="Close">${icon("close")}</button></header>
				<div class="levels"></div>
			</dialog>`);
		const dialog = this.find("dialog");
		this.listen("click", ".contents", () => {
			if (this.#build) fill(this.find(".levels"), contentsMarkup(this.#build));
			dialog.showModal();
			this.find("[aria-current=true]")?.focus();
		});
		this.listen("click", ".close, dialog a", () => dialog.close());
		dialog.addEventListener("keydown", (/** @type {Event} */ e) => e.stopPropagation());
	}

	/** @param {any} _ @param {{firstMode: Build}} page */
	render(_, { firstMode: build }) {
		this.#build = build;
		const { levels, level, watching, work: { passed, failing } } = build;
		setText(this.find(".position"), position(build));
		setText(document.querySelector("title"), `${watching ? "A finished Raft" : levelName(level)} · Raftarium`);
		this.find(".part-nav .failing").hidden = watching || !failing.has(level.id);
		[...pool(this.find(".bars"), levels.length, () => element(html`<i></i>`))].forEach((bar, i) => {
			setAttr(bar, "data-kind", levels[i].id === FINAL ? FINAL : levels[i].optional && "optional");
			setAttr(bar, "data-done", passed.has(levels[i].id) && !failing.has(levels[i].id));
			setAttr(bar, "data-failing", failing.has(levels[i].id));
			setAttr(bar, "data-current", levels[i] === level && !watching);
		});
	}
}

define("level-menu", LevelMenu);
