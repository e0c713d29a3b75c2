// The texts that a presentation and an exported picture show below the board's logs.

import { stepAt } from "../../panels/help/tour-progress.js";
import { answersOf, legendLines, mostCopiedUnsafe, nameOf, premises, QUESTIONS, readingText, supporters, unsafeText } from "./answers.js";

/** @typedef {import("../../page/mode.js").Slide} Slide */
/** @typedef {import("./planner.js").Analysis} Analysis */

/**
 * answersSlide returns the answers that are revealed, the reason for the last one, and the next question.
 * @param {Analysis} analysis @param {number} revealed the number of answers @returns {Slide}
 */
export function answersSlide(analysis, revealed) {
	const all = answersOf(analysis), shown = all.slice(0, revealed);
	const legend = [readingText(analysis), ...legendLines(analysis)].filter(Boolean);
	if (revealed === 0) return { headings: [QUESTIONS[0]], text: premises(analysis), legend };
	return { headings: shown.map(answer => answer.title), text: reasons(analysis)[shown.length - 1] || premises(analysis),
		question: revealed < all.length ? QUESTIONS[revealed] : "", legend };
}

/** reasons returns a short explanation of each answer, which may be empty. @param {Analysis} analysis */
function reasons(analysis) {
	const votes = analysis.elections.filter(e => analysis.canWin.includes(e.candidate))
		.map(e => `${nameOf(analysis, e.candidate)} can get votes from ${supporters(analysis, e)}.`);
	const entry = mostCopiedUnsafe(analysis);
	const risk = entry ? unsafeText(analysis, { ...entry, commit: "" }) : "";
	return [analysis.reason, votes.join(" "), `${analysis.safeWhy} ${risk}`.trim()];
}

/**
 * storySlide returns the caption of a planned run at a time.
 * @param {Analysis} analysis @param {import("./planner.js").Run["steps"]} steps @param {number} time
 * @returns {Slide}
 */
export function storySlide(analysis, steps, time) {
	const step = stepAt(steps, time);
	return { headings: [steps[step].text], text: "", legend: legendLines(analysis), step, steps: steps.length };
}
