// Runs that need another engine than today's of Raftarium: etcd's, or that of the version of the
// simulation that made the run of a link (in earlier/). They are fetched when such a run is opened.

import { editionOf } from "../../addresses/uri.js";
import { exhibitNamed } from "../scenarios/exhibits.js";

/** @typedef {{rules: number, earlier: number[], etcd: ?{url: string}}} Programs from programs() of start/programs.js */

/** at is the address of a file of an earlier version.
 * @type {(rules: number, file: string) => string} */
const at = (rules, file) => new URL(`../../earlier/${rules}/${file}`, import.meta.url).href;

/**
 * engine returns what engine-worker.js is to start for a version or for "etcd", and null where a
 * version is missing. Then today's engine plays the run as far as it comes out the same.
 * @param {number | "etcd"} rules
 * @param {Programs} programs
 * @param {{say(text: string, shown?: number): void}} toast
 */
export function engine(rules, programs, toast) {
	if (rules === "etcd") {
		if (!programs.etcd) throw new Error("This page was built without etcd’s engine.");
		return { engine: programs.etcd.url };
	}
	if (!programs.earlier.includes(rules)) {
		toast.say(`This link was made with version ${rules} of the simulation, which this page does not have. Version ${programs.rules} plays it up to the first difference.`, 12000);
		return null;
	}
	toast.say(`This run is played by version ${rules} of the simulation, which created it.`);
	return { engine: at(rules, "kit.bin"), glue: at(rules, "wasm_exec.js") };
}

/**
 * edition finds a scenario as an earlier version had it, by the edition that a link names.
 * @param {string} name
 * @param {string} wanted
 * @param {Programs} programs
 */
export async function edition(name, wanted, { earlier }) {
	for (const rules of earlier.toReversed()) {
		const [tours, museum] = await Promise.all(["scenarios.json", "museum.json"].map(async file =>
			(await fetch(at(rules, file))).json()));
		const found = tours.find((/** @type {{name: string}} */ t) => t.name === name)
			?? exhibitNamed(museum, name);
		if (found && editionOf(found.uri) === wanted) return found;
	}
	return null;
}
