// The menu "More" of a level: the editor's less common commands, further reading, and other views.

import { LOOKS, mannered } from "../../addresses/uri.js";
import { isStepKey } from "../../commands/keys.js";
import { find } from "../../page/page.js";
import { connectMenu, menuItem } from "../../panels/menu.js";
import { define, Panel } from "../../panels/panel.js";
import { section, source } from "../../text/format.js";
import { fill, html, setAttr } from "../../text/html.js";

/** @typedef {import("./build.js").Build} Build */

const root = document.documentElement;

/** @param {string} href @param {string} text */
const link = (href, text) => html`<a class="item" href="${href}" target="_blank" rel="noopener noreferrer">${text}</a>`;

/** @param {Build} build */
function readingMarkup({ level, result }) {
	const exhibit = result.state === "failed" && result.verdict.exhibit;
	return html`${link(mannered(`?course=${level.courseStep}`, location.search, LOOKS), "In the course")}
		${link(source(level.paperSection), `Paper ${section(level.paperSection)}`)}
		${exhibit && link(mannered(`?museum=${encodeURIComponent(exhibit)}`, location.search, LOOKS), "A similar bug in the museum")}`;
}

class LevelActions extends Panel {
	/** @type {Build | null} */ #build = null;

	build() {
		fill(this, html`<button type="button" class="quiet opens">More</button><div class="drop-down">
			${menuItem("api", "API reference")}${menuItem("explore", "Explore this moment")}
			${menuItem("stepping", "Step through the lines")}${menuItem("lab", "Test yours")}
			<div class="editing">${menuItem("section", "Where to write")}
				<div data-stay>${menuItem("undo", "Undo the last edit")}${menuItem("redo", "Redo the edit")}</div>
				${menuItem("restart", "Start over")}</div>
			<div class="reading"></div></div>`);
		connectMenu(this, () => this.#build && fill(this.find(".reading"), readingMarkup(this.#build)));
		/** @type {Record<string, (build: Build) => void>} by the class of the item */
		const actions = {
			api: () => find("api-reference").toggle(this.find(".opens")),
			explore: build => build.fullView(),
			stepping: build => {
				root.toggleAttribute("data-stepping");
				build.showPane("code");
			},
			lab: () => this.intent("labIntro"),
			section: build => build.showSection(build.level.number),
			undo: build => build.editor.stepHistory("undo"),
			redo: build => build.editor.stepHistory("redo"),
			restart: build => build.edit("askToRestart"),
		};
		for (const [name, act] of Object.entries(actions)) this.listen("click", `.${name}`, () => this.#build && act(this.#build));
		this.addEventListener("keydown", e => isStepKey(e) || e.stopPropagation());
	}

	/** @param {any} _ @param {{firstMode: Build}} page */
	render(_, { firstMode: build }) {
		this.#build = build;
		const { level, staged, watching, editing } = build, stepping = root.hasAttribute("data-stepping");
		this.find(".explore").hidden = !staged;
		this.find(".stepping").hidden = watching || (!staged && !stepping);
		setAttr(this.find(".stepping"), "aria-pressed", String(stepping));
		this.find(".editing").hidden = !editing.own;
		this.find(".section").hidden = !level.section;
	}
}

define("level-actions", LevelActions);
