// Fills in the times of the statements about a live cluster, and finds the faults before an outage.

import { clock, second, zone } from "../../text/format.js";

const BEFORE_MICROS = 30e6;  // faults this long before an outage are listed as causes
// faults this long after an outage starts are listed too, to allow for clock skew
const AFTER_MICROS = 1e6;
const MAX_CAUSES = 5;

/**
 * incident returns the texts of the incident view at the playback position.
 * @param {View} view
 */
export function incident({ incident: told, source: { epoch }, events }) {
	const { title = "", text = "", began = "", beganAt = 0, earlier = false, summary = "", since = 0,
		trouble = false, health = "unknown" } = told ?? {};
	const before = (events.episodes ?? []).filter(r => began && r.fault && r.at < beganAt + AFTER_MICROS
		&& (earlier || r.at > beganAt - BEFORE_MICROS));
	return { title, text, trouble, health, before: before.slice(-MAX_CAUSES),
		began: began.replace("{clock}", clock(epoch + beganAt)),
		summary: summary.replace("{clock}", second(epoch + since)) };
}

/**
 * toggleUTC switches displayed times between UTC and local time, and persists the choice.
 * @param {{reformat: () => void}} board
 */
export function toggleUTC(board) {
	zone.utc = !zone.utc;
	try {
		if (zone.utc) localStorage.setItem("raftarium.utc", "yes");
		else localStorage.removeItem("raftarium.utc");
	} catch {
		// Storage is blocked, so the choice lasts for this visit only.
	}
	board.reformat();
}
