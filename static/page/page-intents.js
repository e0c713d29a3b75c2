// Carries out what panels and keys ask for. Intents that concern the page alone are in the table
// `own`; all others go to the stage.

import { built } from "../start/ready.js";
import { fetched, summon } from "../start/on-demand.js";
import { nearestSpeed, SPEEDS } from "../text/format.js";
import { args, known } from "../commands/intents.js";
import { dismissSelection, hasTabs, inspect, loadInspect, showInspect } from "./inspecting.js";
import * as layouts from "./layout.js";
import { saveOpened } from "./opened.js";
import { copyRunLink } from "./share-link.js";
import { openLayer } from "../commands/escape.js";
import * as theme from "./theme.js";
import { ask, askForToken, board, choose, find, focused, help, links, menu, modes, page, pendingUri, send, stage,
	stageBox, tellFilters, tellLayout, tellLook, toast } from "./page.js";
import { withHistoryEntry } from "../addresses/history.js";
import { returnToSimulation } from "./place.js";
import { isolated, lacking, leaderOf } from "../commands/actions.js";
import { asks, ASKS_FIRST } from "../panels/help/tour-progress.js";
import { engineOf, LOOKS, mannered } from "../addresses/uri.js";

/** carryOut does what a panel or a key asks. */
export function carryOut(detail) {
	if (modes.takes(detail)) return;
	if (detail.type === "layout") return chooseLayout(detail.layout);
	if (detail.type === "inspect") return void inspect(detail.key);
	if (detail.type === "selectEvent" && !detail.keepTab) return void inspectEvent(detail);
	if (detail.type === "walk" && hasTabs()) showInspect({ scroll: false });
	if (own[detail.type]) {
		Promise.resolve(own[detail.type](detail)).catch(error => toast.say(error.message));
	} else if (known(detail.type)) ask(detail);
}

/** inspectEvent selects an event and shows it. Selecting it again in the Inspect tab deselects it. */
async function inspectEvent(detail) {
	const hiddenSelection = page.tab !== "Inspect" && board.view.events.chosen === detail.event;
	if ((hiddenSelection || await ask(detail)) && hasTabs()) showInspect();
}

/** setOpened changes what is open in Explore, and remembers it for the next visit. */
function setOpened(change) {
	saveOpened(Object.assign(page, change));
	board.refresh();
}

function chooseLayout(layout) {
	layouts.choose(layout);
	tellLayout();
}

function showSequence(on) {
	layouts.chooseSequence(on);
	tellLayout();
}

/** beginOnStage enters a mode that is played on the stage. */
const beginOnStage = (feature, argument) => withHistoryEntry(async signal => {
	if (board.view.sequence) showSequence(false);
	return (await fetched(feature, false)).begin(argument, signal);
});

/** What to do with a tool that is taken in the hand. */
const HINTS = {
	cut: "Draw a line across links to cut them. Hold Shift to cut one direction only.",
	lasso: "Draw around servers to cut them off from the others, or press their numbers and then Enter.",
};

/** The capability that each tool needs. */
const TOOL_NEEDS = { cut: "cut", lasso: "cut", write: "propose" };

const own = {
	refresh: () => board.refresh(),
	say: ({ text }) => toast.say(text),
	hush: ({ text }) => toast.hush(text),
	help: () => help.toggle(board.view?.source.unowned),

	// Scenarios
	// A lesson keeps the engine of the run before it, but not its settings.
	async tour({ name, search = "?engine=" + engineOf(location.search) }) {
		const { take } = await guide();
		await withHistoryEntry(signal => take(name, { search, signal }));
		board.refresh();
	},
	dare: ({ level = "" }) => beginOnStage("dare/dare", level),
	position: ({ text }) => beginOnStage("position/position", text),
	museum: () => location.assign(mannered("?museum", location.search)), // a page of its own
	course: () => location.assign(mannered("?course", location.search, LOOKS)),
	labIntro: () => toggle(summon("lab/lab-intro", document.body, board)),
	tourNext: async () => (await guide()).reopen(),
	stepOn: () => ask({ type: "step", by: "change" }),
	stepBack: () => ask({ type: "step", by: "change", back: true }),

	open(detail) {
		const reconnects = /^wss?:/.test(page.uri) && detail.uri.split("#")[0] === page.uri;
		return sharedIn(detail.uri) || (reconnects ? ask(detail) : withHistoryEntry(() => ask(detail)));
	},
	switchSource: ({ mode }) => find("cluster-menu").switchSource(mode, page.uri, pendingUri()),
	stay: () => send("reopen", args({ type: "reopen", uri: page.uri })), // cancels the pending "open"
	attach() {
		carryOut({ type: "fullView" });
		find("connect-form").ask();
	},
	returnToSimulation,
	newRun: async ({ change }) => (await fetched("settings/restart", false)).restart(change),

	// What is fetched when it is first asked for
	files: () => toggle(summon("files/file-menu", find("page-header"), board)),
	file: ({ wish, ...rest }) => files().then(desk => desk.do(wish, rest))
		.catch(error => toast.say(error.message, 12000)),
	editScript: () => own.file({ wish: "edit" }),
	shareCard: () => toggle(summon("sharing/share-card", find("page-header"), board), shared),
	filmCard: () => toggle(summon("film/film-card", find("page-header"), board)),
	addMember: () => toggle(summon("servers/member-card", find("page-header"), board)),
	token: () => toggle(summon("servers/token-card", find("page-header"), board)),
	askForToken,
	async wipeDisks({ uri }) {
		await (await fetched("offline/kept-disks", false)).wipe();
		ask({ type: "open", uri });
	},
	compare: () => toggle(summon("compare/compare-card", find("page-header"), board),
		of => send("share", args({ type: "share", ...of }))),
	tree: () => toggle(summon("compare/branch-tree", document.body, board)),
	why({ question }) {
		if (asks(page.mode.tour, board.view.time)) return toast.say(ASKS_FIRST);
		find("details-sheet").close(); // it would hide the answer
		return toggle(summon("why/why-card", find("#side"), board), question);
	},
	servers: () => (board.view.source.lab ? toast.say("The lab cannot change the members of a cluster.")
		: toggle(summon("servers/server-tray", find("#theatre"), board))),
	source: () => toggle(summon("source/source-view", document.body, board)),
	incident: () => toggle(summon("incident/incident-view", document.body, board)),
	zone: async () => (await fetched("incident/incident", false)).toggleUTC(board),
	async whatIf() {
		if (board.view.source.lab) return toast.say("A copy would run Raftarium’s own Raft core, and not your program.");
		const moment = stage.moment();
		if (!moment) return toast.say("Nothing is shown yet.");
		const { begin } = await fetched("what-if/what-if", false);
		return own.open({ type: "open", uri: begin(board.view, moment) });
	},
	copyNote: () => summon("what-if/copy-note", find("#context"), board),
	class: async ({ act }) => (await summon("classroom/class-bar", document.body, board))[act](),
	share: () => copyRunLink(shared()),
	clients: async () => (await fetched("why/clients", false)).follow(page, board, stage, await built),

	/** because chooses the newest event that a search finds: what it follows from is told with it. */
	because({ of, node, signs, text }) {
		const found = page.ask("search", 0, 0, 0, of)?.rows ?? [];
		const row = found.findLast(r => r.at <= board.view.time.at && (!node || r.node === node)
			&& (!signs || signs.includes(r.icon)) && (!text || r.text === text));
		if (row) inspectEvent({ type: "selectEvent", event: row.k });
		else toast.say("No event in this run matches.");
	},

	// How the page stands and looks
	present: async () => (await fetched("classroom/presentation", false)).start(),
	translated: tellLook, // the picture has words as well
	theme() {
		page.theme = theme.next(page.theme);
		theme.choose(page.theme);
		tellLook();
	},
	toggleSequence() {
		showSequence(!board.view.sequence);
		if (!board.view.sequence) stageBox.focus({ preventScroll: true }); // the diagram takes the focus from it
	},
	suggestLayout({ layout }) {
		layouts.suggest(layout);
		tellLayout();
	},
	showTab({ name }) {
		setOpened({ tab: name });
		find("tab-set").reveal();
	},
	loadSettings: () => summon("settings/settings-tab", find("#panel-settings"), board),
	async showSetting({ setting }) {
		carryOut({ type: "fullView" });
		own.showTab({ name: "Settings" });
		const tab = await own.loadSettings();
		for (const panel of [find("tab-set"), tab]) panel.render(board.view, page); // a hidden control cannot take the focus
		tab.reveal(setting);
	},
	toggleTimeline: () => setOpened({ timeline: !page.timeline }),
	find() {
		own.showTab({ name: "Events" });
		find("event-list").seek();
	},

	// Tools and nodes
	tool({ tool }) {
		const refusal = TOOL_NEEDS[tool] && lacking(board.view, TOOL_NEEDS[tool]);
		if (refusal) return toast.say(refusal);
		page.tool = tool;
		openLayer("tool", () => own.tool({ tool: "point" }), () => page.tool !== "point");
		if (HINTS[tool]) toast.say(HINTS[tool]);
		board.refresh();
		ask({ type: "tool", tool });
	},
	toggleClass({ name }) {
		if (!page.hidden.delete(name)) page.hidden.add(name);
		setOpened({ hidden: page.hidden });
		tellFilters();
	},
	async nextMessage() {
		if (await ask({ type: "walk" })) own.messageCard();
	},
	messageCard() {
		if (board.view.message) ask({ type: "card", open: true });
		showInspect({ focus: true });
	},
	previousEntry({ server = leaderOf(board.view) ?? board.view.nodes[0] }) {
		const shown = board.view.inspect;
		if (shown?.kind === "entry") return inspect(shown.links.find(l => l.rel === "previous")?.key ?? shown.key);
		return server?.lastIndex ? inspect(`e${server.lastIndex}@${server.lastTerm}`) : toast.say("The log is empty.");
	},
	loadInspect,
	dismissSelection,
	menu({ node, keyboard = true, entry = "" }) {
		if (keyboard && page.tool === "lasso") return; // the key has put it into the lasso
		choose(node);
		if (hasTabs()) showInspect({ scroll: false });
		menu.show(node, board.view, keyboard, entry);
	},
	isolate: ({ node }) => eachLink(node, isolated(board.view, node) ? "heal" : "cut"),
	rejoin: ({ node }) => eachLink(node, "heal"),
	links({ node }) {
		const other = board.view.nodes.find(n => n.id !== node && !n.gone);
		if (other) links.show(node, other.id, board.view, true);
	},
	write({ node }) {
		own.tool({ tool: "write" });
		if (page.tool === "write") find("write-box").aim(node);
	},

	// Time
	toStart: () => ask({ type: "seek", time: board.view.time.start }),
	slower: () => own.pace(-1),
	faster: () => own.pace(1),
	pace(step) {
		const place = nearestSpeed(board.view.time.speed || 1) + step;
		ask({ type: "speed", factor: SPEEDS[Math.max(0, Math.min(SPEEDS.length - 1, place))] });
	},

	/** dismiss is what Escape does when nothing is open. */
	dismiss() {
		if (document.activeElement?.closest(".editable")) return; // Tab now leaves the editor
		if (document.activeElement?.matches("input, textarea")) return stageBox.focus({ preventScroll: true });
		if (focused()) stageBox.focus({ preventScroll: true }); // which hides that server's tooltip
		dismissSelection();
		find("transport-bar").showActions();
	},
};

// A link that was put into the field for a cluster's address is opened as what it is.
function sharedIn(uri) {
	const [, query] = /^wss?:[^?#]*(\?[^#]*\b(?:run|scenario|nodes|attach)=[^#]*)/.exec(uri) ?? [];
	if (query) location.assign(query);
	return query;
}

/** guide is who knows the scenarios, fetched when first asked for. */
export const guide = () => fetched("scenarios/guide", false);

/** shared returns a link to what is shown. */
export const shared = async () => (await guide()).shared();

const toggle = async (panel, ...more) => (await panel).toggle(...more);

const eachLink = (node, type) => board.view.nodes.filter(n => n.id !== node && !(n.gone && board.view.source.unowned))
	.forEach(n => ask({ type, from: node, to: n.id, both: true }));

/** files is who has to do with recordings. */
export const files = () => fetched("files/file-desk", false).then(m => m.deskOf({ board, page, stage,
	send, say: (text, shown) => toast.say(text, shown),
	kit: async () => (await built).kit.url }));
