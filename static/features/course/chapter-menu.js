// The top of the course's card: the chapter menu with its table of contents, the progress bar, and the
// link to Explore.

import { loadAskLinks } from "../../panels/help/answer-links.js";
import { define, Panel } from "../../panels/panel.js";
import { completed } from "../../panels/progress.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { furtherLinks } from "./course-links.js";
import { chapterKey, chaptersOf } from "./steps.js";

/** @typedef {import("./course.js").Course} Course */

const PARTS = ["Part one: the rules", "Part two: Raft in practice"];

/** @param {number} chapter */
const tick = chapter => completed(chapterKey(chapter)) && html`${icon("commit")}<span class="unseen">completed</span>`;

class ChapterMenu extends Panel {
	/** @type {Course | null} */ #course = null;

	build() {
		fill(this, html`<div class="part-nav">
				<button type="button" class="contents" aria-haspopup="dialog" title="Contents"></button>
				<button type="button" class="explore">Explore this moment</button></div>
			<div class="bars" aria-hidden="true"></div>
			<dialog aria-labelledby="course-contents">
				<header><h3 id="course-contents">Contents</h3>
					<button type="button" class="button only-icon dismiss" aria-label="Close">${icon("close")}</button></header>
				<div class="parts"></div>
			</dialog>`);
		loadAskLinks(); // so that the contents do not move after they have opened
		const dialog = this.find("dialog");
		this.listen("click", ".contents", () => this.#openContents());
		this.listen("click", ".explore", () => this.intent("courseStep", { act: "explore" }));
		this.listen("click", ".dismiss", () => dialog.close());
		this.listen("click", "[data-index]", (/** @type {HTMLElement} */ b) => {
			dialog.close();
			this.intent("courseStep", { act: "go", of: Number(b.dataset.index) });
		});
		dialog.addEventListener("keydown", (/** @type {Event} */ e) => e.stopPropagation());
	}

	/** @param {any} _ @param {{mode: Course}} page */
	render(_, page) {
		this.#course = page.mode;
		const { data, step, index, animated } = this.#course;
		this.find(".explore").hidden = !animated || Boolean(step.ending);
		const first = data.steps.findIndex(s => s.chapter === step.chapter);
		const count = data.steps.filter(s => s.chapter === step.chapter).length;
		const chapters = chaptersOf(data, step.part);
		setText(this.find(".contents"), step.exam ? "The final exam" : `Part ${step.part + 1} · Chapter ${step.chapter + 1}`);
		const bars = pool(this.find(".bars"), chapters.length, () => element(html`<i></i>`));
		chapters.forEach((chapter, i) => {
			const bar = bars[i], current = chapter === step.chapter;
			setAttr(bar, "data-done", completed(chapterKey(chapter)));
			setAttr(bar, "data-current", current);
			bar.style.setProperty("--part", current ? String((index - first + 1) / count) : "");
		});
	}

	#openContents() {
		if (!this.#course) return;
		const { data, step } = this.#course;
		/** @param {number} chapter */
		const item = chapter => html`<li><button type="button" class="button" aria-current="${String(chapter === step.chapter)}"
			data-index="${data.steps.findIndex(s => s.chapter === chapter)}"
			><b>${chapter + 1}</b><span>${data.chapters[chapter]}</span>${tick(chapter)}</button>
			${chapter === step.chapter && html`<answer-links data-max="3" data-subjects="chapter:${chapter}"></answer-links>`}</li>`;
		fill(this.find(".parts"), html`${data.parts.map((_, part) => html`
			<div><h4>${PARTS[part]}</h4><ol>${chaptersOf(data, part).map(item)}</ol></div>`)}${furtherLinks({})}`);
		this.find("dialog").showModal();
	}
}

define("chapter-menu", ChapterMenu);
