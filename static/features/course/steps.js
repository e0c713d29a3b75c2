// Loads the course's steps, which scripts/internal/course compiles, and appends the closing steps.

/**
 * @typedef {object} Step one screen; see Step in scripts/internal/course for the fields
 * @property {string} id
 * @property {number} chapter
 * @property {number} run
 * @property {string} title
 * @property {string} text
 * @property {number} at
 * @property {number} until
 * @property {number} seconds
 * @property {string} [button]
 * @property {{type: string, taps: number[], groups?: number[][]}} [action]
 * @property {string[]} [answers]
 * @property {number} right
 * @property {string} [verdict]
 * @property {string} layout
 * @property {string[]} hidden
 * @property {string} spotlight
 * @property {Record<string, number>} terms
 * @property {string} [picture] the ID of another step whose static picture is reused
 */

/** @typedef {{uri: string, ruleOff?: string}} Run */
/** @typedef {{chapters: string[], messages: string[], runs: Run[], steps: Step[]}} Data */

/**
 * EXAM is the ID of the final exam, which is the game in features/dare. END is the ID of the last
 * step.
 */
export const EXAM = "exam", END = "end";

/** OPTIONAL lists the lessons that are offered after the course. */
export const OPTIONAL = [
	{ name: "snapshot", title: "Snapshots" },
	{ name: "learner", title: "Membership" },
	{ name: "read", title: "Reads" },
	{ name: "returning", title: "Pre-vote" },
];

/**
 * chapterKey returns the key under which panels/progress.js stores a chapter's completion.
 * @param {number} chapter
 */
export const chapterKey = chapter => `course-${chapter + 1}`;

/**
 * fetchJSON fetches dist/NAME.json, which scripts/build-wasm generates.
 * @param {string} name
 */
export async function fetchJSON(name) {
	const response = await fetch(new URL(`../../dist/${name}.json`, import.meta.url));
	if (!response.ok) throw new Error(`fetching ${name}.json: status ${response.status}`);
	return response.json();
}

/**
 * loadCourse fetches the compiled course and appends the exam and the last step.
 * @returns {Promise<Data>}
 */
export async function loadCourse() {
	/** @type {Data} */
	const data = await fetchJSON("course");
	const last = data.steps[data.steps.length - 1];
	const closing = { ...last, picture: last.id, spotlight: "", terms: {} };
	data.steps.push(
		{ ...closing, id: "exam-intro", title: "The final exam", button: "Take the exam",
			text: "You have broken Raft four times, each time with a rule switched off. Can you make it "
				+ "lose a confirmed write with all rules on?" },
		{ ...closing, id: EXAM, title: "The final exam",
			text: "The exam needs WebGL 2, which this browser does not offer. You can take it later in "
				+ "another browser." },
		{ ...closing, id: END, title: "You know how Raft works", button: "Send it to a friend",
			text: "Vote once per term. Need a majority. Compare logs before voting. Count only own-term "
				+ "entries. To go further:" });
	return data;
}

/**
 * findStep returns the index of the step with the given ID, or of the first step of the given
 * chapter number. It returns -1 if there is none.
 * @param {Step[]} steps
 * @param {string} name
 */
export function findStep(steps, name) {
	const wanted = name.trim().toLowerCase();
	return steps.findIndex(s => s.id === wanted || String(s.chapter + 1) === wanted);
}
