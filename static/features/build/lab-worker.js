// Tests the visitor's code with the lab, which runs in a Web Worker (wasm/lab), and makes its runs
// available to the stage.

import { transports } from "../../connection/carrier.js";
import { LabThread } from "./lab-thread.js";

/** @typedef {import("../lab/lab-link.js").Verdict & {example?: import("./example-picture.js").Example}} Verdict */
/** @typedef {import("../source/follower.js").Program} Program */

/**
 * Shown is a run that can be put on the stage with ask({type: "open", uri}). A failing run opens
 * paused at its violation. `program` is for the source view's attach. The worker retains the run
 * that is on the stage and the eight most recent ones.
 * @typedef {{uri: string, program: Program}} Shown
 */

/** @typedef {{state: "loading"}} Loading the lab is being downloaded or started */
/** @typedef {{state: "running", phase?: "examples" | "cluster" | "shrinking", done: number, total: number}} Running */
/** @typedef {{state: "invalid", line: number, column: number, text: string}} Invalid line may be 0 */
/**
 * Failed is reported at once, and again when the run is shrunk. `seed` is absent if the code fails
 * only in the shrunk run of its previous failure, which no seed reproduces. `trap` names the run's
 * fault scripts. `earlierLevel` is the ID of the earlier level to which the bug belongs.
 * A failing example has no run, and is reported again once `earlierLevel` is known.
 * @typedef {Partial<Shown> & {state: "failed", shrunk: boolean, verdict: Verdict, seed?: string, done: number,
 *   total: number, trap: string, earlierLevel?: string}} Failed
 */
/**
 * Passed means that no run broke a rule. `traps` has the number of runs of each fault script, and
 * `hash` is the hash of all runs, as `raftarium lab --json` prints it.
 * @typedef {Shown & {state: "passed", runs: number, traps: Record<string, number>, messages: number,
 *   simulatedSeconds: number, notChecked: string[], hash: string, examples?: number}} Passed
 */
/** @typedef {{state: "inconclusive", text: string}} Inconclusive the lab could not judge the code */
/**
 * Stopped means that the worker could not be loaded or had to be ended. It can follow a final
 * update, if the code hangs while its run is on the stage.
 * @typedef {{state: "stopped", text: string, line?: number, neverRan?: boolean}} Stopped
 */
/** @typedef {Loading | Running | Invalid | Failed | Passed | Inconclusive | Stopped} Update */

/**
 * Job is one call of test or play.
 * @typedef {object} Job
 * @property {{type: "test" | "play", id: number, code: string, level: string, seed?: string,
 *   skipExamples?: boolean}} request
 * @property {(update: Update) => void} onUpdate
 * @property {"sent" | "started" | "finished"} phase
 */

/** If a superseded job keeps the worker busy for this long, the worker is replaced, so that the new job can start. */
const START_MILLIS = 2000;

const REPLACED = "This run kept the lab busy, so it was ended to start the new test.";
const RELEASED = "The lab no longer has this run. Run your code again.";

let lastId = 0;

/** LabWorker owns the worker, and starts another one whenever it has been ended. */
export class LabWorker {
	/** @type {LabThread | null} */ #thread = null;
	/** @type {Map<number, Job>} the latest test, and the runs requested with play */ #jobs = new Map();
	/** @type {Map<string, string>} the last failing seed by level, which survives the worker */ #seeds = new Map();

	constructor() {
		transports.build = () => {
			if (!this.#thread) throw new Error(RELEASED);
			return this.#thread.transport();
		};
	}

	/** preload downloads and starts the lab. If that fails, the next test or play tries again. */
	preload() {
		this.#thread ??= new LabThread({ update: (id, update) => this.#update(id, update),
			ended: (text, culprit) => this.#ended(text, culprit) });
	}

	/**
	 * test tests code at a level, and cancels the previous test, whose onUpdate is not called again.
	 * The level's last failing run is rerun first, or else the run of `seed`.
	 * @param {{code: string, level: string, seed?: string | number | null, skipExamples?: boolean}} what
	 *   level is an ID
	 * @param {(update: Update) => void} onUpdate
	 */
	test({ code, level, seed, skipExamples }, onUpdate) {
		this.cancel();
		const first = seed ? String(seed) : this.#seeds.get(level);
		this.#begin({ type: "test", id: ++lastId, code, level, seed: first, skipExamples }, onUpdate);
	}

	/**
	 * play returns a run of the code without faults, in which a client writes regularly. If there is
	 * none, it rejects with an Error whose property `update` is an Invalid, Inconclusive or Stopped.
	 * @param {{code: string, level: string}} what
	 * @param {(update: Stopped) => void} [onStopped] is called if the code hangs later, on the stage
	 * @returns {Promise<Shown>}
	 */
	play({ code, level }, onStopped = () => {}) {
		this.#forget(job => job.request.type === "play" && job.phase === "finished");
		return new Promise((resolve, reject) => {
			let playing = false;
			this.#begin({ type: "play", id: ++lastId, code, level }, update => {
				if ("uri" in update && update.uri && update.program) {
					playing = true;
					resolve({ uri: update.uri, program: update.program });
				} else if (update.state === "stopped" && playing) {
					onStopped(update);
				} else if ("text" in update) {
					reject(Object.assign(new Error(update.text), { update }));
				}
			});
		});
	}

	/** cancel stops the current test. Its onUpdate is not called again, and its runs stay available. */
	cancel() {
		this.#forget(job => job.request.type === "test");
		this.#thread?.send({ type: "cancel" });
	}

	/** @param {(job: Job) => boolean} matches */
	#forget(matches) {
		for (const [id, job] of this.#jobs) if (matches(job)) this.#jobs.delete(id);
	}

	/** @param {Job["request"]} request @param {Job["onUpdate"]} onUpdate */
	#begin(request, onUpdate) {
		/** @type {Job} */ const job = { request, onUpdate, phase: "sent" };
		this.#jobs.set(request.id, job);
		this.preload();
		const thread = /** @type {LabThread} */ (this.#thread);
		thread.send(request);
		if (!thread.ready) return onUpdate({ state: "loading" });
		setTimeout(() => {
			const blocker = this.#jobs.get(thread.runningJob);
			const waits = this.#jobs.has(request.id) && job.phase === "sent";
			if (waits && thread.runningJob && (!blocker || blocker.phase === "finished")) {
				this.#jobs.delete(thread.runningJob);
				thread.end(REPLACED, thread.runningJob);
			}
		}, START_MILLIS);
	}

	/** @param {number} id @param {any} message an Update whose run is still a URI, or {state: "started"} */
	#update(id, { final, ...update }) {
		const job = this.#jobs.get(id), thread = this.#thread;
		if (!job || !thread) return;
		job.phase = final ? "finished" : "started";
		if (update.state === "started") return;
		const { code, level } = job.request;
		if (update.state === "failed" && update.seed) this.#seeds.set(level, update.seed);
		if (update.state === "passed") this.#seeds.delete(level);
		if (update.uri) {
			/** @type {Program} */
			const program = { text: async () => code,
				lines: (query, branch) => thread.lines(update.uri, query, branch) };
			update.program = program;
		}
		job.onUpdate(update);
	}

	/**
	 * ended reports the end of the worker to the job whose code caused it, and repeats the other
	 * unfinished jobs in a new worker.
	 * @param {string} text @param {number} culprit the job's ID, or 0 if all unfinished jobs fail
	 */
	#ended(text, culprit) {
		const jobs = [...this.#jobs.values()].filter(job => job.phase !== "finished" || job.request.id === culprit);
		const stopped = jobs.filter(job => !culprit || job.request.id === culprit);
		const neverRan = !this.#thread?.ready;
		this.#thread = null;
		this.#jobs.clear();
		for (const job of jobs) if (!stopped.includes(job)) this.#begin(job.request, job.onUpdate);
		for (const job of stopped) job.onUpdate({ state: "stopped", text, neverRan });
	}
}
