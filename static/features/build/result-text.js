// The text of the result card for each state of a level's tests.

import { grouped } from "../../text/format.js";
import { html } from "../../text/html.js";
import { labText } from "../lab/lab-text.js";
import { verdictMarkup } from "../lab/verdict-card.js";
import { exampleMarkup } from "./example-picture.js";
import { pictureMarkup } from "./level-picture.js";
import { addressOf, FINAL, levelName } from "./levels.js";

/** @typedef {import("./build.js").Build} Build */
/** @typedef {{title: string, markup: unknown}} Text the title is what screen readers announce */

/** @param {string} title @param {unknown} body @returns {Text} */
const titled = (title, body) => ({ title, markup: html`<h2 id="lab-title">${title}</h2>${body}` });

/** @param {import("./levels.js").Level} level */
const levelLink = level => html`<a href="${addressOf(level.id)}" data-level="${level.id}">${levelName(level)}</a>`;

/** @param {number} [line] */
const lineLink = line => Boolean(line)
	&& html`<p><button type="button" data-act="goToLine" data-of="${line}">Go to line ${line}</button></p>`;

/** blameMarkup says to which earlier level a failure belongs. @param {Build} build */
export const blameMarkup = ({ earlierLevel: level, editing: { own } }) => html`${level && html`<b>${own && !own.borrowed
	? `This bug is in your code of level ${level.number}.` : `This bug is in the code of level ${level.number}.`}</b>
	<button type="button" data-act="showSection" data-of="${level.number}">Show that code</button>`}`;

/** @param {import("./lab-worker.js").Passed} result */
function triedMarkup({ traps, notChecked }) {
	const scripts = Object.entries(traps).sort(([a], [b]) => a.localeCompare(b));
	return html`<details><summary>What was tried</summary>
		<ul class="tried">${scripts.map(([name, runs]) => html`<li>${labText(name)} <b>×${runs}</b></li>`)}</ul>
		${notChecked?.length > 0 && html`<p>Not checked:</p>
			<ul class="unchecked">${notChecked.map(text => html`<li>${labText(text)}</li>`)}</ul>`}</details>`;
}

/** @param {Build} build @param {import("./lab-worker.js").Passed} result @returns {Text} */
function passText({ level, nextLevel, editing: { own } }, result) {
	const { runs, messages, simulatedSeconds, examples = 0 } = result;
	const first = examples > 0 && html`<span>All ${grouped(examples)} examples pass.</span> `;
	const totals = `The lab tried ${runs} runs with ${grouped(messages)} messages in `
		+ `${grouped(Math.round(simulatedSeconds))} simulated seconds, and found no broken rule.`;
	if (level.id !== FINAL) {
		return titled(`Level ${level.number} passed`, html`<p>${first}<span>${totals}</span></p>${triedMarkup(result)}`);
	}
	return titled(own && !own.borrowed ? "Your Raft passed the last test" : "This Raft passed the last test",
		html`<p>${first}<span>${totals}</span> <span>Other runs could still find a bug.</span></p>
		<p><span>Are you writing a real Raft, in any language?</span>
			<button type="button" class="lab">Test it with “raftarium lab”</button></p>
		${nextLevel && html`<p><span>Optional:</span> ${levelLink(nextLevel)}</p>`}${triedMarkup(result)}`);
}

/** @param {string} title @param {{text: string, line?: number}} problem @returns {Text} */
const problemText = (title, { text, line }) => titled(title, html`<p>${labText(text)}</p>${lineLink(line)}`);

/** @param {import("./lab-worker.js").Verdict} verdict @returns {Text} */
function failureText(verdict) {
	const { title, rule, example } = verdict;
	if (!example) return { title, markup: verdictMarkup(verdict, { stepsAreButtons: false }) };
	return { title, markup: html`<h2 id="lab-title">${labText(title)}</h2>
		<p class="rule">This is the smallest example that fails. Your code runs on S1.</p>
		${exampleMarkup(example)}${rule && html`<p>${labText(rule)}</p>`}
		${verdict.kind === "crash" && lineLink(verdict.story?.at(-1)?.lines?.[0]?.line)}` };
}

/** progressText says how far the tests are. @param {import("./lab-worker.js").Running} result */
export function progressText({ phase, done, total }) {
	if (total === 0) return "";
	return phase === "examples" ? `${done} of ${total} examples` : `${done} of ${total} runs`;
}

/** resultText describes the build's result. @param {Build} build @returns {Text} */
export function resultText(build) {
	const { result } = build;
	switch (result.state) {
	case "ready":
		return { title: "", markup: pictureMarkup(build.level) };
	case "loading":
		return titled("Loading the lab", html`<p>The lab runs in your browser. The code is sent nowhere.</p>`);
	case "running":
		return titled("Running the tests", html`<progress aria-labelledby="lab-title"></progress><p class="count"></p>`);
	case "held":
		return titled("The tests were not started", html`<p>The last test did not finish, either because the browser
			was closed or because the code hangs. Run the tests when you are ready.</p>`);
	case "watching":
		return titled("Watch it run", html`<p>Time is slowed down. Select a server to follow its lines, or to kill it.</p>`);
	case "failed": return failureText(result.verdict);
	case "passed": return passText(build, result);
	case "invalid": return problemText("The code cannot run", result);
	case "inconclusive": return problemText("The lab could not judge this code", result);
	case "stopped": return problemText("The lab has stopped", result);
	}
}
