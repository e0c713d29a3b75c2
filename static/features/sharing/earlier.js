// Loads alternative simulation engines on demand: etcd's Raft core, or the older engine version (in
// earlier/) that created a shared link.

import { editionOf } from "../../addresses/uri.js";
import { fetchPart } from "../../start/parts.js";
import { exhibitNamed } from "../scenarios/exhibits.js";

/** @typedef {{rules: number, earlier: number[], etcd: ?{url: string}}} Programs from programs() of start/programs.js */

/**
 * fileUrl returns the URL of a file that belongs to an earlier engine version.
 * @type {(rules: number, file: string) => string}
 */
const fileUrl = (rules, file) => new URL(`../../earlier/${rules}/${file}`, import.meta.url).href;

/**
 * engine returns the URLs that engine-worker.js must load for a version of the simulator, or for
 * "etcd". It returns null if that version is unavailable. The current simulator then replays the
 * run up to the first event that differs from the original.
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
	return { engine: fileUrl(rules, "kit.bin"), glue: fileUrl(rules, "wasm_exec.js") };
}

/**
 * edition searches earlier versions of the simulator for the named lesson. wanted is the checksum
 * of the lesson's run, taken from a shared link. It returns null if no version has a matching
 * lesson.
 * @param {string} name
 * @param {string} wanted
 * @param {Programs} programs
 */
export async function edition(name, wanted, { earlier }) {
	for (const rules of earlier.toReversed()) {
		const [tours, museum] = await Promise.all(["scenarios.json", "museum.json"].map(async file =>
			(await fetchPart(fileUrl(rules, file))).json()));
		const found = tours.find((/** @type {{name: string}} */ t) => t.name === name)
			?? exhibitNamed(museum, name);
		if (found && editionOf(found.uri) === wanted) return found;
	}
	return null;
}
