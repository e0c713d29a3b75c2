// The page: what it knows itself, and how it speaks with the stage, which knows all else. Whatever
// acts for a visitor does it through this.

import { Answers } from "../commands/api.js";
import { api, built } from "../start/ready.js";
import { Stage } from "../stage/bridge.js";
import { pixels } from "../stage/canvas.js";
import { fetched, summon } from "../start/on-demand.js";
import { Acts } from "./acts.js";
import { closeTools } from "../commands/escape.js";
import { isCommand } from "../commands/commands.js";
import { repair } from "../commands/repair.js";
import { args } from "../commands/intents.js";
import { classesOf } from "../commands/filters.js";
import * as layouts from "./layout.js";
import { Modes } from "./modes.js";
import * as theme from "./theme.js";
import { zone } from "../text/format.js";
import { loadOpened } from "./opened.js";
import { receiptReader } from "./receipts.js";
import { narrator } from "./screen-reader.js";
import { EXPLORE_URI, OPENING_URI } from "../addresses/opening.js";
import { setQuery } from "../addresses/history.js";
import { fromPage, home, isBuildRun, isLabRun, liveUri, namesNoSource, toQuery } from "../addresses/uri.js";
import { Board } from "../panels/view.js";

/** find is the first element that matches. */
export const find = selector => document.querySelector(selector);
export const stageBox = find("#stage");
export const [menu, links, toast, notice, help] =
	["node-menu", "link-menu", "quick-toast", "stage-notice", "help-sheet"].map(find);

export const stage = new Stage();
zone.utc = "utc" in document.documentElement.dataset;

/** addressedUri returns the source that the page's URL names. */
export function addressedUri() {
	const { bare, live } = document.documentElement.dataset;
	if (!bare && namesNoSource(location.search)) return EXPLORE_URI;
	if (bare !== "welcome") return fromPage(location.search);
	return live === undefined ? OPENING_URI : liveUri(home()).split("#")[0];
}

export const modes = new Modes(modeChanged);

/** @typedef {{alone: boolean, keys: import("./mode.js").Keys, asked: (intent: {type: string}) => void}} Pupil */

/** What only the page knows; all else is in the view. */
export const page = { tool: "point", theme: theme.chosen(), ...loadOpened(),
	get mode() { return modes.current; },
	get firstMode() { return modes.first; },
	get zoom() { return (modes.enclosing?.zoom ?? 1) * modes.current.zoom; },
	pupil: /** @type {Pupil | null} */ (null), // set while the page follows a class, in any mode
	restoring: "", // the source that place.js is opening for a mode, whose address is already set
	uri: addressedUri(), tours: /** @type {import("./mode.js").Tour[]} */ ([]),
	recordings: /** @type {Record<string, any>} by URI */ ({}),
	.../** @type {{rules?: number, etcd?: object}} set when the manifest has loaded */ ({}),
	judged: null, acts: 0, groups: { of: "", stream: 0, names: /** @type {string[]} */ ([]) },
	switched: () => {}, // the visitor has chosen another of the branches
	branchShown: () => {}, // also called for a new branch or another run
	ask: (...question) => stage.ask(...question),
	why: async (question, about) => {
		const { title, facts } = (await fetched("why/explain", false)).explain(page, question, about);
		return { title, facts: facts.map(({ text, section }) => ({ text, section })) };
	} };

export const answers = new Answers();
export const board = new Board(page, urgent);
board.add({ render: view => page.mode.render(view) });
let restartButtons = false; // the stage leaves space for them
board.add({ render: renderFreePlay });
export const acts = new Acts((hint, echo = "") => page.mode.calm || opening > 0 || toast.announce(echo, hint));
built.then(({ rules, etcd }) => { Object.assign(page, { rules, etcd }); }, () => {});
const narrate = narrator(find("#summary"));
const readReceipts = receiptReader(find("#receipts"));

// What the stage is asked ------------------------------------------------------------------------

let requestedUri = ""; // of the latest "open" intent
let opening = 0; // the number of such intents that have no answer yet

/** pendingUri returns the source that is being opened, or "". */
export const pendingUri = () => (opening > 0 ? requestedUri : "");

/** send asks the stage; the promise is its answer. */
export function send(type, values) {
	if (type === "film") return fetched("film/film", false).then(m => m.answer(values));
	const ticket = stage.intent(type, ...values);
	if (ticket === 0) return Promise.resolve({ accepted: false, why: "The picture is not running." });
	if (!["open", "reopen", "restore"].includes(type)) return answers.wait(ticket);
	[requestedUri] = values[3].split("\t"); // the text of "restore" starts with the URI
	toast.hush(); // it is about the previous cluster
	opening++;
	return answers.wait(ticket).then(answer => {
		opening--;
		if (!answer.accepted) return answer;
		notice.hidden = true;
		closeTools(); // they were opened for the previous source, and must not act on this one
		return answer;
	});
}

/**
 * ask sends an intent to the stage, says why it was refused, and reports whether it was accepted. If the
 * intent has a function `settled`, that receives the reason instead, or "" if there is none to show.
 */
export async function ask(detail) {
	page.pupil?.asked(detail);
	const values = args(detail);
	// raftarium.do does not pass through here, and so never starts slow motion.
	if (board.view.source.kind === "live" && isCommand(detail.type)) send("control", args({ type: "control" }));
	const { accepted, why, interrupted, denied, needsKey } = await send(detail.type, values);
	const superseded = detail.type === "open" && values[3] !== requestedUri // the visitor has chosen another source
		|| interrupted; // by another key
	const told = superseded || detail.type === "open" && why === board.view.source.error; // by the banner
	detail.settled?.(accepted || superseded || denied ? "" : why ?? "");
	if (detail.type === "open" && denied) askForToken({ uri: detail.uri, why, needsKey });
	else if (!accepted && why && !told && !detail.settled) toast.say(why);
	return accepted;
}

/** askForToken opens the token prompt for a cluster that has denied access. */
export async function askForToken({ uri, why, needsKey }) {
	if (isLabRun(uri)) return; // the lab's card explains a denial
	await summon("servers/token-card", find("page-header"), board)
		.then(card => card.prompt(uri, why, needsKey), error => toast.say(error.message));
}

let picked = 0; // the node that was chosen last, until the stage has answered

/** choose selects a node; keys that follow mean it at once, also before the stage has answered. The
 * focus goes along, if it is on another. */
export function choose(node) {
	picked = node;
	if (focused()) find(`node-layer [data-node="${node}"]`)?.focus();
	ask({ type: "select", node }).finally(() => { if (picked === node) picked = 0; });
}

/** focused is the number of the node that has the focus; 0 for none. */
export const focused = () => Number(document.activeElement?.closest("node-layer button")?.dataset.node ?? 0);

/** chosen is the node that keys mean; undefined for none. */
export function chosen() {
	const id = picked || focused();
	return board.view.nodes.find(n => (id ? n.id === id : n.selected));
}

/** tellSize says how large the picture is. */
export function tellSize() {
	const { w, h, scale } = pixels;
	stage.resize(w, h, scale * page.zoom, 0, 0, 0, 0);
}

/**
 * tell sends an intent that is not the visitor's own: it shows no refusal, and a student keeps following the teacher.
 * @param {import("./mode.js").Intent} intent
 */
export const tell = intent => send(intent.type, args(intent));

/** tellLayout sends the stage the mode's layout, or else the one that was chosen or suggested. */
export function tellLayout() {
	tell({ type: "layout", layout: page.mode.layout ?? layouts.wanted() });
	if (layouts.wantsSequence()) tell({ type: "layout", layout: "sequence" });
}

/** tellFilters sends the stage the parts of the picture that the mode or the visitor has hidden. */
export const tellFilters = () => tell({ type: "filter", hidden: page.mode.hidden ?? classesOf(page.hidden) });

/** tellPicture applies the mode's declarations to the picture. Without a previous mode, it sends all. */
export function tellPicture(previous) {
	const { mode } = page;
	if (mode === previous) return;
	tell({ type: "spotlight", spotlight: mode.spotlight });
	if (!previous || previous.calm || previous.layout !== mode.layout) tellLayout();
	if (!previous || previous.hidden !== mode.hidden) tellFilters();
}

/** renderFreePlay updates the Paused sign and the Restart buttons, which only the first screen and Explore have. */
function renderFreePlay(view) {
	const { bare } = document.documentElement.dataset, { playing, frozen, seeking } = view.time;
	const free = view.nodes.length > 0 && (bare ? bare === "welcome" : !page.mode.hasOwnActions);
	find("#paused").toggleAttribute("hidden", !free || seeking || playing && !frozen);
	const on = free && view.nodes.some(n => repair(view, n));
	if (on !== restartButtons) tell({ type: "restartButtons", on });
	restartButtons = on;
}

function modeChanged(previous) {
	menu.close();
	links.close();
	find("#summary").ariaLive = page.mode.announcesSummary ? "polite" : "off";
	tellPicture(previous);
	tellSize();
	board.refresh();
}

/** tellLook says how the page looks now. */
export function tellLook() {
	stage.look(...theme.now());
	board.refresh();
}

// What the stage tells ---------------------------------------------------------------------------

/** urgent is called for each view, also for those that are never shown. */
function urgent(view) {
	for (const n of view.nodes) for (const k of ["x", "y", "r", "left", "top", "width", "height"]) n[k] *= page.zoom;
	if (view.message) for (const k of ["x", "y"]) view.message[k] *= page.zoom;
	answers.take(view.answers);
	page.mode.observe(view);
	api.publish(view);
	page.acts += view.acts.length;
	if (view.source.uri) follow(view.source.uri);
	const { denied, needsKey, replacement } = view.source;
	if (replacement > lastReplacement) forgetCluster();
	lastReplacement = Math.max(lastReplacement, replacement);
	if (denied && !wasDenied) askForToken({ uri: view.source.uri, why: view.source.error, needsKey });
	wasDenied = denied;
	if (view.source.kind === "live") replayPanels ??= loadReplayPanels();
	if (view.sequence && !hadSequence) loadSequence();
	hadSequence = view.sequence;
	narrate(view);
	readReceipts(view.receipts);
	acts.take(view);
	const on = view.branches.findIndex(b => b.on);
	if (on !== branch.on && view.branches.length === branch.of) page.switched();
	if (on !== branch.on || page.uri !== branch.uri) page.branchShown();
	Object.assign(branch, { uri: page.uri, on, of: view.branches.length });
}

/** forgetCluster closes what was opened for a cluster that another one has replaced at its address. */
function forgetCluster() {
	closeTools();
	menu.close();
	links.close();
	toast.hush();
}

const loadReplayPanels = () => Promise.all([summon("replay/replay-bar", find("#theatre"), board),
	summon("replay/replay-steps", find("welcome-screen .words"), board)]).catch(error => toast.say(error.message));

const loadSequence = () => summon("sequence/sequence-view", find("#theatre"), board)
	.catch(error => toast.say(error.message));

let hadSequence = false; // in the previous view
let replayPanels = null; // a promise, once a live cluster has been shown
let lastReplacement = 0; // the highest source.replacement so far
let wasDenied = false; // in the previous view
const branch = { uri: "", on: -1, of: 0 }; // the index of the branch that is shown, and how many there are

// The page's address asks for what is shown, so that reloading or sharing it gives the same.
function follow(uri) {
	const bare = uri.split("#")[0];
	if (bare === page.uri) return;
	page.uri = bare;
	// A source that was requested earlier can arrive while the mode waits for its own.
	if ([bare, requestedUri].some(source => source === page.restoring || page.mode.owns(source))) return;
	modes.explore();
	if (!isBuildRun(bare)) addressTo(toQuery(bare));
}

/** addressTo lets the page's address ask for something else, in the same manner. Calm modes
 * keep their own addresses. */
export const addressTo = query => page.mode.calm || setQuery(query);
