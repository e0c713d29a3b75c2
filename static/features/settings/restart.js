// Starts a new run with changed settings.

import { withHistoryEntry } from "../../addresses/history.js";
import { keysOf, newRunUri, settingsAt, withDependencies } from "../../addresses/new-run.js";
import { carryOut } from "../../page/page-intents.js";
import { ask, board, page } from "../../page/page.js";
import { conflict } from "./choices.js";

/** @typedef {import("../../addresses/new-run.js").Keys} Keys */

const NEW_RUN = "This is a new run. The browser’s Back button returns to the previous one.";

/** @type {Record<string, string>} */
const ENGINE_NOTICES = {
	"": "The servers now run Raftarium’s own Raft core.",
	etcd: "The servers now run etcd’s Raft library, with the same network, disks and checks. Its leader "
		+ "announces each commit at once, so you will see more messages. “Compare” shows both engines.",
};

/** A lesson can be replayed with other values for these. */
const LESSON_KEYS = ["engine", "preVote", "checkQuorum", "leaseReads"];

/** @type {Keys} the changes of a run that is still loading, which a further change must keep */
let pending = {};

/**
 * restart opens a new run with the given change, and all other settings of the playback position.
 * @param {Keys} change
 */
export async function restart(change) {
	const changes = { ...pending, ...withDependencies(change) };
	const notice = { type: "say", text: ENGINE_NOTICES[change.engine] ?? NEW_RUN };
	const { uri, mode: { tour, closedTour } } = page, settings = settingsAt(board.view);
	const refusal = change.store && conflict(keysOf(uri, settings), "store", change.store);
	if (refusal) return carryOut({ type: "say", text: refusal });

	const lesson = tour ?? ("engine" in change ? closedTour : null);
	if (lesson && Object.keys(changes).every(key => LESSON_KEYS.includes(key))) {
		const query = new URLSearchParams({ ...Object.fromEntries(new URLSearchParams(location.search)), ...changes });
		carryOut(notice);
		return carryOut({ type: "tour", name: lesson.name, search: "?" + query });
	}
	pending = changes;
	const opened = await withHistoryEntry(() => ask({ type: "open", uri: newRunUri(uri, settings, changes) }));
	if (pending === changes) pending = {};
	if (!opened) return;
	carryOut(notice);
	// These presets ignore the number of clients in the address.
	if (settings && /scenario=(away|quiet)/.test(uri) && board.view.settings?.clients !== settings.clients) {
		await ask({ type: "set", setting: "clients", count: settings.clients });
	}
}
