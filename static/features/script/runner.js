// The client of wasm/script, which runs a visitor's script in a worker of its own.

import { fetched } from "../../start/on-demand.js";
import { opaque } from "../../text/opaque.js";
import { KitWorker } from "../kit/kit-worker.js";
import { fragmentFor, scriptIn } from "./link.js";

/** @typedef {import("../../page/mode.js").Tour} Tour */
/**
 * Result is script.Result of internal/learn/script.
 * @typedef {object} Result
 * @property {string} text
 * @property {{line: number, text: string}[]} problems
 * @property {{line: number, at: number, expects: boolean, holds: boolean, text: string}[]} steps
 * @property {number} expectations
 * @property {boolean} refused
 * @property {Record<string, any> | null} lesson
 * @property {object[] | null} plates the pictures for paper, if they were asked for
 */

/** A larger file is cut off here. That is beyond the limit on a script in every encoding. */
const MAX_BYTES = 200_000;

const worker = new KitWorker("ran", "script");

/** startRunner starts the download of the program. */
export const startRunner = () => void worker.start();

/** serve makes the stage get a run from the same worker, which saves starting another. @param {string} uri */
export const serve = uri => worker.serve(uri);

/** run runs a text or a file. @param {string | Blob} source @returns {Promise<Result>} */
export async function run(source, print = false) {
	const script = await new Blob([source]).slice(0, MAX_BYTES).arrayBuffer();
	return JSON.parse((await worker.ask({ script, print })).json);
}

/** problemText returns a problem with its line, or "" for none. @param {{line: number, text: string}} [problem] */
export const problemText = problem => (problem ? `Line ${problem.line}: ${opaque(problem.text)}` : "");

/** tallyOf returns a sentence about how many expectations hold. @param {Result} result */
export function tallyOf({ steps, expectations, problems }) {
	const held = steps.filter(step => step.expects && step.holds).length;
	if (expectations === 0) return "No expectations are checked.";

	let sign = "";
	if (problems.length === 0) sign = "✓ ";
	else if (held < expectations) sign = "✗ ";
	return `${sign}Expectations that hold: ${held} of ${expectations}.`;
}

/** defaultCaption returns the text of a step that has none. @param {number} index */
const defaultCaption = index => (index === 0 ? "The run starts here." : "The run ends here.");

/** tourOf returns the lesson of a result. The author's texts are never translated. @param {Result} result @returns {Tour} */
export function tourOf(result) {
	const { lesson } = result, { title, steps, section } = /** @type {any} */ (lesson);
	return { .../** @type {any} */ (lesson), own: true, museum: false, plates: result.plates,
		title: opaque(title), lesson: opaque(lesson?.lesson),
		section: /^(thesis )?\d+(\.\d+)*$/.test(section) ? section : "", // it becomes a link
		steps: steps.map((/** @type {any} */ { text, question, ...step }, /** @type {number} */ i) => ({ ...step,
			text: text ? opaque(text) : defaultCaption(i),
			question: question && { ...question, text: opaque(question.text), answers: question.answers.map(opaque),
				why: opaque(question.why) } })) };
}

/** linkedLesson returns the lesson in the page's address, or throws an error that says why it cannot. */
export async function linkedLesson(print = false) {
	const [result, { claimsOf }] = await Promise.all([run(await scriptIn(location.hash), print), fetched("script/claims")]);
	if (!result.lesson) throw new Error(problemText(result.problems[0]));
	return { ...tourOf(result), claims: (/** @type {boolean} */ open) => claimsOf(result, open) };
}

/** lessonLink returns the address that opens a script as a lesson. @param {string} text */
export const lessonLink = async (text, parameters = "") => new URL(`?script${parameters}${await fragmentFor(text)}`, location.href).href;

/** summarize implements raftarium.script. @param {string} text */
export async function summarize(text) {
	const { problems, refused } = await run(text);
	return { ok: problems.length === 0, problems, link: refused ? null : await lessonLink(text) };
}
