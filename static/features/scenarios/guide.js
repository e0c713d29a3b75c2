// The guide through the scenarios of the library: takes the page to one, puts its captions away and
// brings them back, and tells others the way.

import { api, built } from "../../start/ready.js";
import { fetched } from "../../start/on-demand.js";
import { args } from "../../commands/intents.js";
import { ask, board, modes, notice, page, send, toast } from "../../page/page.js";
import { editionOf, engineOf, scenarioQuery, sharedQuery, variedUri, withLinkedFixes } from "../../addresses/uri.js";
import { inspectedQuery } from "../../page/inspecting.js";
import { sequenceParameters } from "../../page/layout.js";
import { behindFreezeFrame, untilView } from "../course/freeze-frame.js";
import { Lesson, loadCard } from "./lesson.js";
import { missing, tourNamed, tours } from "./library.js";

const OTHERWISE = "The link comes from another version, which plays this lesson differently. "
	+ "You may not see what the sender saw.";

/** showCaptions enters the lesson mode, unless it is current, and sets its lesson. */
export function showCaptions(tour) {
	const lesson = page.mode instanceof Lesson ? page.mode : new Lesson();
	lesson.tour = tour;
	modes.switchTo(lesson);
	board.refresh();
}

/** offer shows the library in the header, once there is time for it. */
export async function offer() {
	page.tours = await tours();
	board.refresh();
}

/** lead takes the page to the scenario that its address names, and to the moment; where there is
 * none such it says which there are, and gives false. */
export async function lead(name, signal) {
	const query = new URLSearchParams(location.search);
	const edition = query.get("edition") ?? "";
	if (await take(name, { at: Number(query.get("at")) || 0, edition, link: location.search, signal })) {
		if (edition && edition !== editionOf(page.mode.tour?.uri ?? "")) toast.say(OTHERWISE, 12000);
		return true;
	}
	const { title, text } = await missing(name);
	if (signal.aborted) return false;
	modes.explore(); // the message refers to the full view's menu
	api.fail(`${title} ${text}`);
	notice.show({ title, text });
	return false;
}

/** named finds a scenario: in the edition that a link names, if this page or an earlier version has it. */
async function named(name, edition) {
	const found = await tourNamed(name).catch(() => null);
	if (!edition || edition === editionOf(found?.uri ?? "")) return found;
	const programs = await built;
	if (programs.earlier.length === 0) return found;
	const earlier = await fetched("sharing/earlier", false).then(m => m.edition(name, edition, programs))
		.catch(() => null);
	return earlier ?? found;
}

/** take begins a scenario, at its first caption or a moment; false if there is none such. link is
 * the query that has led to the scenario, if any. */
export async function take(name, { at = 0, edition = "", link = "", search = location.search, signal }) {
	const [found] = await Promise.all([named(name, edition), loadCard()]);
	if (!found || signal.aborted) return false;
	const uri = variedUri(withLinkedFixes(found, link), search);
	return behindFreezeFrame(() => open({ ...found, uri, opening: true }, at));
}

// Opens the run of a lesson. Its card waits until the stage has reached the moment that it describes.
async function open(tour, at) {
	const before = page.mode, tourBefore = before.tour;
	showCaptions(tour);
	const { accepted, why } = await send("open", args({ type: "open", uri: tour.uri }));
	if (page.mode.tour !== tour) return true; // somebody has chosen again
	if (!accepted) {
		before.tour = tourBefore;
		modes.switchTo(before);
		board.refresh();
		toast.say(why);
		return false;
	}
	page.mode.showAddress(scenarioQuery(tour));
	const from = at || tour.steps[0].at;
	if (from > 0) await Promise.all([ask({ type: "hold" }), ask({ type: "seek", time: from })]);
	await untilView(({ time, source }) => page.mode.tour !== tour || !time.seeking || Boolean(source.error));
	tour.opening = false;
	return true;
}

/**
 * resume restores a lesson. forked is the time at which the shown branch diverged from the lesson. It
 * is used if the other branches cannot be restored.
 * @param {{name: string, uri: string, left?: number, forked?: number, closed?: boolean}} state
 * @param {import("../../page/place.js").Restoration} restoration
 */
export async function resume({ name, uri, left, forked = left, closed }, { signal, openRun }) {
	const [found] = await Promise.all([named(name, left === undefined ? editionOf(uri) : ""), loadCard()]);
	signal.throwIfAborted();
	const tour = found && { ...found, opening: true };
	if (tour && !closed) showCaptions(tour);
	else modes.explore(tour);
	if (!await openRun()) return false;
	if (tour) Object.assign(tour, { uri: page.uri, left: board.view.branches.length > 1 ? left : forked, opening: false });
	else toast.say("The lesson could not be loaded, so its run is shown without captions.");
	board.refresh();
	return true;
}

/** reopen shows the captions that the visitor has closed. */
export function reopen() {
	if (page.mode.closedTour) return showCaptions(page.mode.closedTour);
	toast.say("No lesson is open. Choose one from the menu at the top.");
}

/** shared asks for what leads others to what is seen: {query}, or why there is nothing. */
export async function shared() {
	if (page.mode.sharedQuery) return { query: page.mode.sharedQuery, address: page.mode.sharedQuery };
	const { accepted, why, link } = await send("share", args({ type: "share" }));
	if (!accepted) return { why };
	const { tour, closedTour, shareParameters } = page.mode;
	const { sequence } = board.view;
	const query = sharedQuery(link, tour ?? closedTour, board.view) + (sequence ? sequenceParameters() : shareParameters)
		+ inspectedQuery();
	return { query, address: !inspectedQuery() && !sequence && shownAt(tour) || query };
}

// A site has a small page for each scenario and bug, of which chat programs show a picture. It leads to
// the beginning.
function shownAt(tour) {
	const { time, branches } = board.view;
	const begins = tour && !tour.own && time.at <= tour.steps[0].at && branches.length < 2 && !tour.name.endsWith("-right");
	return document.documentElement.dataset.site && begins && !engineOf(tour.uri) ? `show/${tour.name}.html` : undefined;
}
