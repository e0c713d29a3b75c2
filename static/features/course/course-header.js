// The course's header: a progress bar, the table of contents, and a link to the full view.

import { mannered } from "../../addresses/uri.js";
import { languagePicker, showLanguage } from "../../panels/layout/language-picker.js";
import { define, Panel } from "../../panels/panel.js";
import { completed } from "../../panels/progress.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { optionalLessons, tick } from "./lesson-links.js";
import { chapterKey, END } from "./steps.js";

/** @typedef {import("./course.js").Course} Course */

class CourseHeader extends Panel {
	/** @type {Course | null} */ #course = null;

	build() {
		fill(this, html`<header class="calm-header">
			<h1><a href="${location.pathname + mannered("", location.search).replace("&", "?")}">Raftarium</a></h1>
			<button type="button" class="progress" aria-haspopup="dialog" title="Contents">
				<span class="bars" aria-hidden="true"></span><span class="unseen">Contents</span>
				<span class="current"></span></button>
			<button type="button" class="link explore"><span class="long">Explore this moment</span><span
				class="short">Explore</span></button>
			</header>
			<dialog aria-labelledby="course-contents">
				<header><h2 id="course-contents">Contents</h2>${languagePicker()}
					<button type="button" class="button only-icon close" aria-label="Close">${icon("close")}</button></header>
				<ol></ol><h3>Optional chapters</h3><ul class="optional"></ul>
			</dialog>`);
		const dialog = this.find("dialog");
		this.listen("click", ".progress", () => this.#openContents());
		this.listen("click", ".explore", () => this.intent("courseStep", { act: "explore" }));
		this.listen("click", ".close", () => dialog.close());
		this.listen("click", "[data-index]", (/** @type {HTMLElement} */ b) => {
			dialog.close();
			this.intent("courseStep", { act: "go", of: Number(b.dataset.index) });
		});
		this.listen("change", "select", (/** @type {HTMLSelectElement} */ s) =>
			this.intent("language", { code: s.value }));
		dialog.addEventListener("keydown", (/** @type {Event} */ e) => e.stopPropagation());
	}

	/** @param {any} _ @param {any} page */
	render(_, page) {
		/** @type {Course} */
		const { data, step, index, phase, animated } = this.#course = page.calm;
		setText(this.find(".current"), data.chapters[step.chapter]);
		this.find(".explore").hidden = !animated || phase === "exam" || step.id === END;
		showLanguage(this);
		const first = data.steps.findIndex(s => s.chapter === step.chapter);
		const count = data.steps.filter(s => s.chapter === step.chapter).length;
		const bars = pool(this.find(".bars"), data.chapters.length, () => element(html`<i></i>`));
		[...bars].forEach((bar, chapter) => {
			const current = chapter === step.chapter;
			setAttr(bar, "data-done", completed(chapterKey(chapter)));
			setAttr(bar, "data-current", current);
			bar.style.setProperty("--part", current ? String((index - first + 1) / count) : "");
		});
	}

	#openContents() {
		if (!this.#course) return;
		const { data, step } = this.#course;
		fill(this.find("ol"), html`${data.chapters.map((title, chapter) => html`
			<li><button type="button" class="button" aria-current="${String(chapter === step.chapter)}"
				data-index="${data.steps.findIndex(s => s.chapter === chapter)}"
				><b>${chapter + 1}</b><span>${title}</span>${tick(chapterKey(chapter))}</button></li>`)}`);
		fill(this.find(".optional"), html`${optionalLessons()}`);
		this.find("dialog").showModal();
	}
}

define("course-header", CourseHeader);
