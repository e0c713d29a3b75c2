// Sets up the page for "Build your own Raft" (/?build): its controller, its panels and the browser's
// history. build-start.css lays them out.

import { board, find, page as untypedPage } from "../../page/page.js";
import { fetched } from "../../start/on-demand.js";
import { api } from "../../start/ready.js";
import { element, html } from "../../text/html.js";
import { LabSource } from "../lab/lab-source.js";
import { Build } from "./build.js";
import { findLevel, levelName, loadLevels } from "./levels.js";

const page = /** @type {any} */ (untypedPage);

/** The panels of the column beside the stage, from the top. */
const WORKBENCH = ["level-task", "code-editor", "run-output", "level-help", "run-bar"];

/** start shows the level's task and code, and starts its tests. The stage and the lab load meanwhile. */
export async function start() {
	const tags = ["build-header", "result-card", "api-reference", "work-menu", "explore-bar", ...WORKBENCH];
	const [levels] = await Promise.all([loadLevels(), fetched("lab/verdict-card"), fetched("lab/story-diagram"),
		...tags.map(tag => fetched(`build/${tag}`))]);
	const workbench = /** @type {HTMLElement} */ (element(html`<div class="workbench"></div>`));
	const panels = tags.map(tag => /** @type {any} */ (document.createElement(tag)));
	const [header, card, reference, workMenu, exploreBar, ...column] = panels;
	workbench.append(...column);
	document.body.prepend(header, workbench, card, reference);
	find("run-bar .status").before(workMenu);
	find("page-header .end").prepend(exploreBar);

	const editor = find("code-editor");
	const build = page.lab = page.calm = new Build(levels, editor, workMenu);
	build.source = new LabSource(editor);
	attachWorkMenu(build, workMenu);
	listen(build);
	await build.openAddress();
	for (const panel of panels) board.add(panel);
}

/** @param {Build} build @param {any} workMenu */
function attachWorkMenu(build, workMenu) {
	workMenu.attach({
		work: build.work,
		current: () => ({ level: build.level.id, code: build.editor.value,
			seed: build.result.state === "failed" && !build.stale ? build.result.seed : undefined }),
		show: (/** @type {string} */ id) => build.go(id),
		title(/** @type {string} */ id) {
			const level = findLevel(build.levels, id);
			return level ? levelName(level) : id;
		},
	});
}

/** @param {Build} build */
function listen(build) {
	api.on("view", () => build.observe());
	addEventListener("popstate", () => build.openAddress());
	build.editor.addEventListener("run", () => build.runTests());
	build.editor.addEventListener("navigate", () => build.story?.stop());
	// Once the visitor operates the stage or the story, the editor shows the lines that belong to it.
	for (const kind of ["pointerdown", "keydown", "click"]) {
		document.addEventListener(kind, e => {
			if (!/** @type {Element} */ (e.target).closest(".listing, level-task, level-help, run-bar")) build.editor.pinned = false;
		}, true);
	}
	// The panels keep their keys from the page's shortcuts, so listen in the capture phase.
	document.addEventListener("keydown", e => {
		const elsewhere = /** @type {Element} */ (e.target).closest("code-editor .listing, dialog");
		if (e.key !== "Enter" || !e.ctrlKey && !e.metaKey || e.repeat || elsewhere) return;
		e.preventDefault();
		build.runTests();
	}, true);
	// Links to levels work without loading the page again.
	document.addEventListener("click", e => {
		const id = /** @type {Element} */ (e.target).closest("a[data-level]")?.getAttribute("data-level");
		if (!id || e.ctrlKey || e.metaKey || e.shiftKey || e.altKey) return;
		e.preventDefault();
		build.go(id);
	});
}
