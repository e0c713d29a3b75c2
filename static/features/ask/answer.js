// The page of one answer. Its steps work without a script. This module adds Play and the other
// controls. Play uncovers a diagram step by step, or animates the logs in a frame (player.js).

import { setAttr, setText } from "../../text/html.js";
import { offerCopy } from "./copy.js";
import { find, language, withLooks } from "./page.js";
import { searchOnFrontPage } from "./search-box.js";
import { restoreSelection, saveSelection } from "./selection.js";

const CANNOT_PLAY = "The simulation could not start here. Choose a step to see its picture.";
const DIAGRAM_STEP_MILLIS = 4000;

/** @type {(() => void) | null} null unless a run is playing */
let cancelPlayback = null;

/** @param {string} text */
const say = text => setText(find("#status"), text);

/** selectedRun returns the run on which the buttons act. @returns {HTMLElement} */
const selectedRun = () => find(`#${find("[name=run]:checked")?.value ?? "run-1"}`);

/** inRun returns the first element of the selected run that matches. @param {string} selector */
const inRun = selector => find(`#${selectedRun().id} ${selector}`);

/** stepButtons returns the radio buttons of the selected run's steps. @returns {HTMLInputElement[]} */
const stepButtons = () => Array.from(selectedRun().querySelectorAll(".steps input"));

/** highlight returns the rectangle around the current step's rows, if the run shows a diagram. */
const highlight = () => [...selectedRun().querySelectorAll("[data-section]")].find(e => e.getBoundingClientRect().width > 0);

/** revealStep scrolls to the current step, because the runs may be taller than the window. */
const revealStep = () => (highlight() ?? inRun(".stage")).scrollIntoView({ block: "nearest" });

function stop() {
	cancelPlayback?.();
	cancelPlayback = null;
	setText(find(".play"), "Play");
	say("");
}

function play() {
	setText(find(".play"), "Stop");
	if (highlight()) playDiagram(stepButtons());
	else playLogs();
}

/** playDiagram selects each step in turn, and uncovers its rows from the top. @param {HTMLInputElement[]} steps */
function playDiagram([step, ...later]) {
	step.checked = true;
	revealStep();
	const diagram = inRun(".diagram"), whole = diagram.getBoundingClientRect();
	const rows = highlight()?.getBoundingClientRect() ?? whole;
	const [start, end] = [rows.top, rows.bottom + 1].map(y => `inset(0 0 ${100 * (whole.bottom - y) / whole.height}%)`);
	const reducesMotion = matchMedia("(prefers-reduced-motion: reduce)").matches;
	const animation = diagram.animate({ clipPath: [reducesMotion ? end : start, end, end], offset: [0, 0.3, 1] }, DIAGRAM_STEP_MILLIS);
	animation.onfinish = () => (later.length > 0 ? playDiagram(later) : stop());
	cancelPlayback = () => animation.cancel();
}

function playLogs() {
	const frame = document.createElement("iframe");
	cancelPlayback = () => frame.remove();
	const fail = () => {
		stop();
		say(CANNOT_PLAY);
	};
	setAttr(frame, "title", "A run of a real Raft");
	frame.dataset.tour = inRun(".tour").textContent;
	frame.src = withLooks(`../../?embed=answer&lang=${language}`);
	frame.addEventListener("load", () => frame.contentDocument?.querySelector("#stage") || fail());
	frame.addEventListener("failed", fail);
	frame.addEventListener("step", e => {
		const isStarting = !("started" in frame.dataset);
		frame.dataset.started = "";
		if (isStarting) revealStep(); // it has grown
		say("");
		const steps = stepButtons(), remaining = /** @type {CustomEvent<number>} */ (e).detail;
		(steps.at(-remaining) ?? steps[0]).checked = true; // the start of a diagram belongs to its first step
	});
	inRun(".stage").append(frame);
	revealStep();
	say("Loading the simulation…");
}

/**
 * select makes the clicked run the selected one. Choosing a run, a step or a layout stops the player.
 * @param {Event} e
 */
function select(e) {
	const target = /** @type {Element} */ (e.target), run = target.closest(".run");
	if (run && run !== selectedRun()) find(`#${run.id} [name=run]`).click();
	if (!(target instanceof HTMLInputElement)) return;
	stop();
	if (target.closest(".steps")) highlight()?.scrollIntoView({ block: "nearest" });
	saveSelection();
}

/**
 * stepByKey lets Left and Right choose a step from the page, a button or a link. The radio buttons of
 * the steps and the search box handle these keys themselves.
 * @param {KeyboardEvent} e
 */
function stepByKey(e) {
	const by = { ArrowLeft: -1, ArrowRight: 1 }[e.key], at = /** @type {Element} */ (e.target);
	if (!by || e.ctrlKey || e.metaKey || e.altKey || e.shiftKey) return;
	if (!at.matches("body, main, button, a, summary") || at.closest("[popover], dialog")) return;
	const steps = stepButtons();
	steps[steps.findIndex(step => step.checked) + by]?.click();
}

searchOnFrontPage();
if (find(".runs")) {
	if (restoreSelection()) revealStep();
	document.addEventListener("keydown", stepByKey);
	find(".runs").addEventListener("click", select);
	find(".play").addEventListener("click", () => (cancelPlayback ? stop() : play()));
	offerCopy(selectedRun, say);
}
