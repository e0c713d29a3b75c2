// Saves the branches of a simulation for a reload and the Back button. viz/restore.go replays them.

import { isStartingRun } from "../addresses/opening.js";
import { report, reported } from "./checkpoint.js";
import { board, page, send, tell } from "./page.js";

/** @type {(string | undefined)[]} by branch; requested in advance, because pagehide cannot wait */
let links = [];

/** linkOf returns a link to the end of a branch, if it fits into one. @param {number} branch */
async function linkOf(branch) {
	if (branch === 0 && page.uri.includes("run=") && !isStartingRun(page.uri)) return page.uri;
	return (await tell({ type: "share", whole: true, branch })).link;
}

/**
 * noteLink asks the stage for the link of the branch that is shown. The engine reports links itself,
 * but it does not know which branch was chosen.
 */
export async function noteLink() {
	const { uri } = page, before = reported(uri);
	if (!uri.startsWith("sim:")) return;
	const link = await linkOf(Math.max(0, board.view.branches.findIndex(b => b.on)));
	if (link && reported(uri) === before) report(uri, { link });
}

/** noteBranches must be called when another branch is shown. The others cannot change until the next call. */
export function noteBranches() {
	if (!page.uri.startsWith("sim:")) return;
	const fresh = /** @type {typeof links} */ ([]); // a late answer must not change a newer list
	links = fresh;
	board.view.branches.forEach(async ({ on }, i) => { if (!on) fresh[i] = await linkOf(i); });
}

/** savedBranches returns the fields of a savedBranch in viz/restore.go for each branch, or null if a link is missing. */
export function savedBranches() {
	const { branches } = board.view, tree = page.ask("tree");
	if (tree?.length !== branches.length) return null;
	const rows = branches.map(({ on, what, undone = "" }, i) =>
		[on ? reported(page.uri)?.link : links[i], what, undone, tree[i].from, tree[i].at, tree[i].edge, tree[i].head]);
	return rows.every(([link]) => link) ? { rows, shown: branches.findIndex(b => b.on) } : null;
}

/** restoreBranches returns the stage's answer. @param {{rows: any[][], shown: number}} saved */
export async function restoreBranches({ rows, shown }) {
	const text = rows.map(row => row.map(field => String(field).replace(/[\t\n]/g, " ")).join("\t")).join("\n");
	const answer = await send("restore", [shown, 0, 0, text]);
	if (answer.accepted) report(page.uri, { link: rows[shown][0] });
	return answer;
}
