// Sets up the page for "Build your own Raft" (/?build): its controller and its panels.
// build-start.css lays them out.

import { isStepKey } from "../../commands/keys.js";
import { board, find, modes } from "../../page/page.js";
import { focusOnEntry } from "../../panels/main-button.js";
import { fetched } from "../../start/on-demand.js";
import { fill, html } from "../../text/html.js";
import { LabSource } from "../lab/lab-source.js";
import { Build } from "./build.js";
import { findLevel, levelName, loadLevels } from "./levels.js";
import { followScreenKeyboard } from "./screen-keyboard.js";

const PANELS = ["level-menu", "level-task", "code-editor", "run-output", "level-help", "run-bar", "work-menu",
	"result-card", "api-reference", "explore-bar", "level-actions"];

/** start shows the level's task, code and picture. The stage and the lab load meanwhile. */
export async function start() {
	const [levels] = await Promise.all([loadLevels(), fetched("lab/verdict-card"), fetched("lab/story-diagram"),
		fetched("build/level-menu"), fetched("build/level-task"), fetched("build/code-editor"), fetched("build/run-output"),
		fetched("build/level-help"), fetched("build/run-bar"), fetched("build/work-menu"), fetched("build/result-card"),
		fetched("build/api-reference"), fetched("build/explore-bar"), fetched("build/level-actions")]);
	const template = document.createElement("template");
	fill(template, html`<div class="workbench"><level-menu></level-menu><level-task></level-task>
			<div class="code"><code-editor></code-editor><run-output></run-output><level-help></level-help></div>
			<run-bar></run-bar></div>
		<result-card></result-card><api-reference></api-reference>`);
	find("page-header").after(template.content);
	find("#context").prepend(document.createElement("explore-bar"));

	const editor = find("code-editor"), workMenu = find("work-menu");
	const build = new Build(levels, editor, workMenu);
	build.source = new LabSource(editor);
	modes.start(build);
	attachWorkMenu(build, workMenu);
	listen(build);
	followScreenKeyboard(editor.find(".listing"));
	await build.reopen();
	for (const tag of PANELS) board.add(find(tag));
	focusOnEntry(find(build.watching ? "result-card .filled:not([hidden])" : "run-bar .run"));
}

/** @param {Build} build @param {any} workMenu */
function attachWorkMenu(build, workMenu) {
	workMenu.attach({
		work: build.work,
		current: () => ({ level: build.level.id, code: build.editor.value,
			seed: build.result.state === "failed" && !build.stale ? build.result.seed : undefined }),
		download: () => build.download(),
		show: (/** @type {string} */ id) => build.go(id),
		title(/** @type {string} */ id) {
			const level = findLevel(build.levels, id);
			return level ? levelName(level) : id;
		},
	});
}

/** These listeners also apply in Explore, which can show the editor. @param {Build} build */
function listen(build) {
	addEventListener("pagehide", () => build.unload());
	build.editor.addEventListener("run", () => build.runTests());
	build.editor.addEventListener("navigate", () => build.story?.stop());
	// Once the visitor operates the stage or the story, the editor shows the lines that belong to it.
	for (const kind of ["pointerdown", "keydown", "click"]) {
		document.addEventListener(kind, e => {
			const steps = e instanceof KeyboardEvent && isStepKey(e);
			const elsewhere = steps ? ".listing, level-menu" : ".listing, level-menu, level-task, level-help, run-bar";
			if (!/** @type {Element} */ (e.target).closest(elsewhere)) build.editor.pinned = false;
		}, true);
	}
	// The panels keep their keys from the page's shortcuts, so listen in the capture phase.
	document.addEventListener("keydown", e => {
		const elsewhere = /** @type {Element} */ (e.target).closest("code-editor .listing, dialog");
		const isShortcut = e.key === "Enter" && (e.ctrlKey || e.metaKey);
		if (!isShortcut || e.repeat || elsewhere) return;
		if (modes.current !== build && !find("run-bar").offsetParent) return; // the editor is closed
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
