// The client of internal/learn/board, which runs in the kit (wasm/kit/position.go). One worker
// analyses texts. A second one plans runs and serves them to the stage, so that a long run never delays
// the answers.

import { unmarked } from "../../text/opaque.js";
import { KitWorker } from "../kit/kit-worker.js";

/**
 * Analysis is the planner's answer about a position. Unless the verdict is "possible", it has no
 * elections and no safe or unsafe entries. Its sentences use the visitor's names and numbers, and its
 * other fields those of the stage.
 * @typedef {object} Analysis
 * @property {string} text a text that is read as this position
 * @property {string} query the logs that the stage draws, as address parameters
 * @property {string} givenQuery the same without the logs that the run chose for unknown ones
 * @property {boolean} plain whether query describes the position completely
 * @property {number[]} indexes for each drawn index, the last of the visitor's indexes that it stands for
 * @property {number[]} terms for each drawn term, the visitor's term
 * @property {string[]} notes how the text was read
 * @property {{label: string, text: string}[]} alternatives other readings of the text
 * @property {number} term the current term
 * @property {number} leader 0 if none is named
 * @property {{id: number, name: string, shortName: string, log: number[], down: boolean, gone: boolean,
 *   unknown: boolean}[]} servers
 * with the visitor's names, marked as data; shortName is for the picture and for buttons;
 * the log of an unknown server is the one that the run chose
 * @property {"possible" | "impossible" | "undecided"} verdict
 * @property {string} heading replaces "cannot occur" if the logs may occur with another term, leader or size
 * @property {string} reason
 * @property {number} laterTerm the current term with which the logs would be possible, or 0
 * @property {string} laterText the text with that term
 * @property {{node: number, index: number}[]} marked the entries that the proof is about
 * @property {number[]} canWin
 * @property {Election[]} elections
 * @property {number} safe the number of entries that can never be lost
 * @property {string} safeWhy
 * @property {UnsafeEntry[]} unsafe
 * @property {string} assumptions
 * @property {{node: number, index: number}} gap a missing entry, at which its log is cut; node is 0 if there is none
 */
/** @typedef {{voter: number, grants: boolean, undecided: boolean, why: string}} Vote */
/** @typedef {{candidate: number, wins: boolean, undecided: boolean, votes: Vote[]}} Election */
/** @typedef {{index: number, term: number, holders: number[], why: string, commit: string}} UnsafeEntry */
/**
 * Run is a simulation that reaches a position. All times are in microseconds.
 * @typedef {object} Run
 * @property {string} uri
 * @property {number} position the time at which the servers have the position's logs
 * @property {number} end the time at which the last caption's events are over
 * @property {{at: number, text: string, spotlight: string}[]} steps the captions
 */

const analyser = new KitWorker("analysed"), runner = new KitWorker("analysed");

/** startPlanner loads both workers at the same time. */
export const startPlanner = () => [analyser, runner].forEach(worker => worker.start());

/**
 * analyse rejects with the line and the cause if the text is not a position.
 * @param {string} text
 * @param {boolean} [link] keeps the reading that the text has in released links
 * @returns {Promise<Analysis>}
 */
export const analyse = (text, link = false) => analyser.ask({ position: text, link });

/**
 * plan returns the run that leads to a possible position. With an entry, the run goes on to erase it.
 * @param {Analysis} analysis @param {{index: number, term: number}} [entry] @returns {Promise<Run>}
 */
export const plan = ({ text }, entry) =>
	runner.ask({ position: text, run: entry ? "erase" : "history", index: entry?.index, term: entry?.term });

/** linkAt returns the link to a moment of a run. @param {Run} run @param {number} time */
export const linkAt = ({ uri }, time) => uri.replace(/&at=\d+/, "").replace(/&run=|$/, `&at=${time}$&`);

/** serve makes the stage get a source from the planner's worker. @param {string} uri */
export const serve = uri => runner.serve(uri);

/** summarize implements raftarium.position. @param {string} text */
export async function summarize(text) {
	try {
		/** @type {Analysis} */
		const analysis = await analyser.ask({ position: text, call: true });
		const { verdict, reason, canWin, safe } = analysis;
		const run = verdict === "possible" ? await plan(analysis) : null;
		return { verdict, reason: unmarked(reason), canWin, safe, link: run && linkAt(run, run.position),
			servers: analysis.servers.map(({ name }) => unmarked(name)), notes: analysis.notes };
	} catch (error) {
		throw new Error(unmarked(/** @type {Error} */ (error).message), { cause: error });
	}
}
