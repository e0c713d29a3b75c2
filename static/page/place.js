// Describes what the page shows as a Place, and opens a Place again. Loading the page, a reload, Back,
// Forward and the Simulation button all use openPlace. addresses/history.js stores the places.

import { addEntry, lastSimulation, revisited, savedPlace, whileOpening } from "../addresses/history.js";
import { EXPLORE_URI } from "../addresses/opening.js";
import { isBuildRun, isLabRun, linkedTour, liveUri, mannered, toQuery, tourIn, withoutManners } from "../addresses/uri.js";
import { fetched } from "../start/on-demand.js";
import { restoreBranches, savedBranches } from "./branches.js";
import { reported } from "./checkpoint.js";
import { readAddress } from "./layout.js";
import { addressedUri, addressTo, ask, board, modes, page, tell, tellLayout, toast } from "./page.js";
import { returnToWelcome } from "./welcome.js";

/**
 * @typedef {object} Place
 * @property {string} uri the source, without a token
 * @property {string} frame the layout (Mode.frame)
 * @property {boolean} [presenting]
 * @property {{type: string, [state: string]: any}} [mode] what a mode in RESUMERS needs to resume
 * @property {string} [link] replays the shown branch of a simulation, including the visitor's commands
 * @property {false | {saved: ReturnType<typeof savedBranches>}} [branched] all branches, if there are several
 * @property {number} [at] the playback position in microseconds
 * @property {number} [events] the number of events before that position, since several can have the same time
 * @property {boolean} [playing]
 * @property {number} [speed] the playback speed, unless it is automatic
 * @property {boolean} [lost] the simulation's commands do not fit into a link
 * @property {boolean} [unsaved] the visitor has changes that cannot be restored
 */
/**
 * Restoration is passed to a mode's function resume, which enters the mode and then calls openRun.
 * @typedef {{signal: AbortSignal, openRun: () => Promise<boolean>}} Restoration
 */

/** @type {Record<string, string>} the module that exports resume, for each type of Place.mode */
const RESUMERS = { lesson: "scenarios/guide", dare: "dare/dare", position: "position/position" };

/** The layouts whose modes open their own addresses (Mode.reopen). */
const REOPENING_FRAMES = ["course", "build", "lab"];

const NOT_RESTORED = "The run that you were watching could not be restored.";
const NO_RECORDING = "The recording is no longer open. Open its file again.";
const TOO_LONG = "This run had too many actions to be restored, so it starts again.";

let started = false; // whether the stage can open a source

/** @returns {Place | null} what the page shows. It waits for nothing, so it works in pagehide. */
export function currentPlace() {
	if (!started) return null;
	const { uri, mode } = page, { time: { at, events, playing, auto, speed }, nodes, branches } = board.view;
	const place = { uri, frame: mode.frame, presenting: modes.presenting, at, events, playing, speed: auto ? undefined : speed };
	if (isLabRun(uri)) return { ...place, frame: modes.first.frame, unsaved: !mode.calm && (isBuildRun(uri) || branches.length > 1) };
	if (uri.startsWith("sim:") && !uri.includes("store=browser") && nodes.length > 0) {
		const { link = uri } = reported(uri) ?? {};
		Object.assign(place, { link: link ?? uri, lost: link === null, branched: branches.length > 1 && { saved: savedBranches() } });
	}
	return { ...place, ...mode.toPlace() };
}

/**
 * openPlace shows the place of the current history entry, or else what its URL names.
 * @param {boolean} [loading] is set for the first call, once the stage runs
 * @returns {Promise<boolean>} whether something was opened
 */
export function openPlace(loading = false) {
	started ||= loading;
	const place = savedPlace(), query = new URLSearchParams(location.search);
	const reopensFirstMode = !loading && REOPENING_FRAMES.includes(modes.first.frame) && query.has(modes.first.frame);
	return whileOpening(async signal => {
		if (!loading && !reopensFirstMode && !canShow(place)) return reload();
		if (!loading && place?.frame === "welcome") returnToWelcome(place);
		readAddress();
		await present(Boolean(place?.presenting) || query.has("present"));
		if (started) tellLayout();
		if (reopensFirstMode) await modes.first.reopen().catch(error => signal.aborted || toast.say(error.message));
		if (reopensFirstMode || (loading && await page.mode.open(place))) {
			if (place?.unsaved) toast.say(NOT_RESTORED);
			return true;
		}
		if (place && await restore(place, signal)) return true;
		if (signal.aborted) return true;
		const opened = await openAddress(signal);
		if (!signal.aborted) reportLoss(place);
		return opened || signal.aborted;
	});
}

/** reportLoss shows a message if the entry had a run that its URL does not restore. @param {Place | null} place */
function reportLoss(place) {
	const hadRun = place ? place.link || place.mode || place.unsaved : revisited && page.uri.startsWith("sim:");
	if (place?.uri.startsWith("rec:")) toast.say(NO_RECORDING);
	else if (hadRun) toast.say(NOT_RESTORED);
}

/** returnToSimulation opens the simulation that was left for a live cluster or a recording. */
export function returnToSimulation() {
	const { frame } = page.mode, last = lastSimulation();
	// Explore can show a run from any layout. The first screen can show only a run that started there.
	if (last && (frame === "" || frame === last.place.frame)) {
		const { search, hash } = new URL(last.href);
		const query = frame === last.place.frame ? withoutManners(search) : toQuery(last.place.uri);
		addEntry(mannered(query, location.search) + hash, { ...last.place, frame, presenting: false });
	} else addEntry(mannered(`?${frame || "explore"}`, location.search), { uri: "", frame });
	return openPlace();
}

/** canShow reports whether a place can be opened without loading the page again. @param {Place | null} place */
function canShow(place) {
	const staysInLesson = place?.frame === "lesson" && page.mode.frame === "lesson";
	const isSimulatedWelcome = place?.frame === "welcome" && !/^wss?:/.test(place.uri);
	return started && (place?.frame === "" || staysInLesson || isSimulatedWelcome);
}

/** @returns {Promise<boolean>} never resolves, so that the entry's record is not overwritten */
const reload = () => new Promise(() => location.reload());

/** @param {boolean} on */
async function present(on) {
	if (on) await (await fetched("classroom/presentation", false)).start();
	else if (modes.presenting) modes.enclose(null);
}

/**
 * restore returns false if the place has no run, or if its run cannot be opened.
 * @param {Place} place @param {AbortSignal} signal
 */
async function restore(place, signal) {
	const leavesMode = page.mode.calm ? place.frame === "" : !place.mode;
	if (leavesMode) modes.explore();
	const restoration = { signal, openRun: () => openRun(place, signal) };
	try {
		if (!place.mode) return await restoration.openRun();
		return await (await fetched(RESUMERS[place.mode.type], false)).resume(place.mode, restoration);
	} catch (error) {
		if (!signal.aborted) console.info("raftarium: restoring a place:", error);
		return false;
	}
}

/**
 * openRun opens the simulation or recording of a place, at its playback position. It throws if the
 * signal is aborted.
 * @param {Place} place @param {AbortSignal} signal
 */
async function openRun({ uri, link, branched, at, events = Infinity, playing, speed, lost }, signal) {
	if (!link && !page.recordings[uri]) return false;
	const { behindFreezeFrame, untilView } = await fetched("course/freeze-frame", false);
	/** @param {string} source @param {() => Promise<{accepted: boolean}>} request */
	const tryToOpen = async (source, request = () => tell({ type: "open", uri: source })) => {
		signal.throwIfAborted();
		page.restoring = source;
		const { accepted } = await request();
		if (page.restoring === source) page.restoring = "";
		signal.throwIfAborted();
		return accepted;
	};
	// The stage retains the last simulation while it shows another kind of source.
	const last = lastSimulation()?.place, suspended = link && link === last?.link && at === last.at;
	if (suspended && await tryToOpen(uri, () => tell({ type: "reopen", uri }))) return true;
	return behindFreezeFrame(async () => {
		const saved = branched && branched.saved;
		const whole = saved && await tryToOpen(saved.rows[0][0], () => restoreBranches(saved));
		if (!whole && !await tryToOpen(link ? linkAt(link, lost ? 0 : at) : uri)) return false;
		if (!link) await Promise.all([tell({ type: "hold" }), tell({ type: "seek", time: at })]);
		await untilView((/** @type {View} */ { time, source }) => !time.seeking || Boolean(source.error));
		while (!playing && !lost && board.view.time.at === at && board.view.time.events > events) {
			if (!(await tell({ type: "step", by: "event", back: true })).accepted) break;
		}
		signal.throwIfAborted();
		if (speed) tell({ type: "speed", factor: speed });
		if (playing) tell({ type: "play" });
		if (lost) toast.say(TOO_LONG);
		else if (branched && !whole) toast.say("The other branches could not be restored.");
		return true;
	});
}

/** @param {string} link @param {number} [time] */
function linkAt(link, time) {
	const query = new URLSearchParams(link.replace(/^sim:/, ""));
	query.set("at", String(time));
	return time === undefined ? link : "sim:?" + query;
}

/** openAddress opens what the URL names, and reports whether that worked. @param {AbortSignal} signal */
async function openAddress(signal) {
	const { search } = location, query = new URLSearchParams(search), uri = addressedUri();
	if (!page.mode.calm) modes.explore();
	if (query.has("dare")) return (await fetched("dare/dare", false)).openAddress(uri);
	if (query.has("logs")) return (await fetched("position/position", false)).openAddress(signal);
	if (tourIn(search)) return (await fetched("scenarios/guide", false)).lead(tourIn(search), signal);
	const left = linkedTour(search);
	if (left) return restore({ uri, link: uri, frame: page.mode.frame, mode: { type: "lesson", uri, ...left } }, signal);
	const opened = await ask({ type: "open", uri: uri.startsWith("sim:") ? uri : liveUri(uri) });
	if (opened && uri === EXPLORE_URI) tell({ type: "play" }); // a link opens paused
	if (!opened && !signal.aborted && page.uri !== uri) addressTo(toQuery(page.uri)); // the previous source is still shown
	return opened;
}
