// Puts the page together: the stage, the source, the panels, the keys and the public API. It comes
// when the poster is shown (start/begin.js), and what it wires acts for itself from then on.

import "./addresses/address-key.js"; // first, because other modules read the address
import { trackPlaces } from "./addresses/history.js";
import { inspectedIn, liveUri, placeOf, settingIn, tourIn } from "./addresses/uri.js";
import { watchClicks } from "./commands/clicked.js";
import { guardDoublePresses } from "./commands/double-press.js";
import { guardRangeInputs } from "./panels/sliders.js";
import { watchEscape } from "./commands/escape.js";
import { Carrier } from "./connection/carrier.js";
import { noteBranches, noteLink } from "./page/branches.js";
import { report, reported, settingsOf } from "./page/checkpoint.js";
import { takeDrops } from "./page/file-drops.js";
import { renderHint } from "./page/click-hint.js";
import { confirmHint, hover, press, putAway, reopenFaults, tapped } from "./page/gestures.js";
import { watchMessage } from "./page/inspecting.js";
import { carryOut, files, guide } from "./page/page-intents.js";
import { acts, answers, ask, board, find, modes, notice, page, send, stage, stageBox, tellLook, tellPicture, tellSize, toast }
	from "./page/page.js";
import { currentPlace, openPlace } from "./page/place.js";
import * as theme from "./page/theme.js";
import * as welcome from "./page/welcome.js";
import { offerReturn } from "./panels/layout/course-return.js";
import { Panel } from "./panels/panel.js";
import { adopt, clearCanvas, contextLost, drawable } from "./stage/canvas.js";
import { recoverContext, texturesLost } from "./stage/context-loss.js";
import { install, wake } from "./stage/frames.js";
import { label, measure, textWidth } from "./stage/labels.js";
import { listen } from "./stage/pointer.js";
import { copyForPrinting } from "./stage/printing.js";
import { checkReadback } from "./stage/readback.js";
import { watchZoom } from "./stage/zoom.js";
import { fetched, summon } from "./start/on-demand.js";
import { start } from "./start/programs.js";
import { api, built, compiled } from "./start/ready.js";
import { setAttr, setText, spoken } from "./text/html.js";

import "./panels/events/check-list.js";
import "./panels/events/event-list.js";
import "./panels/events/why-line.js";
import "./panels/help/help-sheet.js";
import "./panels/help/welcome-screen.js";
import "./panels/layout/cluster-menu.js";
import "./panels/layout/cluster-status.js";
import "./panels/layout/details-sheet.js";
import "./panels/layout/more-menu.js";
import "./panels/layout/more-sheet.js";
import "./panels/layout/page-header.js";
import "./panels/layout/source-note.js";
import "./panels/layout/tab-set.js";
import "./panels/notices/alert-banner.js";
import "./panels/notices/quick-toast.js";
import "./panels/notices/stage-notice.js";
import "./panels/servers/link-menu.js";
import "./panels/servers/log-panel.js";
import "./panels/servers/node-layer.js";
import "./panels/servers/node-menu.js";
import "./panels/servers/node-table.js";
import "./panels/servers/restart-buttons.js";
import "./panels/servers/side-badges.js";
import "./panels/time/branch-list.js";
import "./panels/time/time-line.js";
import "./panels/time/transport-bar.js";
import "./panels/tools/action-bar.js";
import "./panels/tools/write-box.js";

/** The module whose start() enters the first mode, by the data-bare that start/before-paint.js has set. */
const FIRST_MODES = {
	welcome: () => welcome,
	course: () => fetched("course/course-start", false),
	lesson: () => fetched("scenarios/calm-lesson", false),
	lab: () => fetched("lab/lab", false),
	build: () => fetched("build/build-start"),
	script: () => fetched("script/editing", false),
	present: () => fetched("classroom/presentation", false),
	embed: () => fetched("sharing/embed", false),
};

const carrier = new Carrier(built, {
	open: (stream, key, relayed) => stage.connected(stream, key, relayed),
	frame: (bytes, stream) => stage.feed(bytes, stream),
	lost: (text, stream) => stage.disconnected(text, stream),
	file: uri => files().then(desk => desk.bytes(uri)),
	told: (uri, about) => files().then(desk => desk.told(uri, about)),
	run: report,
	moment(uri) {
		carryOut({ type: "copyNote" });
		return fetched("what-if/what-if", false).then(m => m.momentOf(uri));
	},
	aside(uri, told, stream) {
		// A new stream may lead to a different cluster at the same address, which may have only one group.
		if (told.groups || stream > page.groups.stream) page.groups = { of: placeOf(uri), stream, names: told.groups ?? [] };
		for (const event of told.past ?? []) stage.history(Object.entries(event).flat().map(String), stream);
		if (!told.measured) return;
		fetched("incident/metrics", false).then(m => m.take(uri, stream, told.measured, board))
			.catch(error => toast.say(error.message));
	},
	earlier: (rules, programs) => fetched("sharing/earlier", false).then(m => m.engine(rules, programs, toast)),
});

// A link with a key was pasted into the address bar. It is for the open token card, or for the shown cluster.
addEventListener("keychange", ({ detail: server }) => {
	const card = find("token-card"), uri = card?.open ? card.address : page.uri;
	if (!stage.alive || !/^wss?:/.test(uri) || placeOf(uri) !== placeOf(server)) return;
	card?.close();
	carryOut({ type: "open", uri: liveUri(uri) });
});

api.attach(() => board.view, send, page.why);
for (const panel of document.querySelectorAll(":defined")) if (panel instanceof Panel) board.add(panel);
board.add({ render: watchMessage });
board.add({ render: renderHint });
for (const type of ["focusin", "focusout"]) find("#theatre").addEventListener(type, () => board.refresh());
document.addEventListener("intent", e => carryOut(e.detail));
guardDoublePresses();
watchClicks();
guardRangeInputs();
watchEscape(() => page.mode.allowsShortcut({ type: "dismiss" }) && carryOut({ type: "dismiss" }));
document.addEventListener("keydown", press);
document.addEventListener("pointerdown", putAway, true);
stageBox.addEventListener("click", reopenFaults);
find(".skip").addEventListener("click", e => {
	e.preventDefault(); // following the link would add a history entry
	stageBox.focus();
});
find("#click-hint").addEventListener("click", confirmHint);
takeDrops(file => carryOut({ type: "file", wish: "open", file }),
	() => summon("files/file-drop", document.body, board));
theme.onChange(tellLook);
offerReturn();
trackPlaces(currentPlace, () => openPlace().catch(error => toast.say(error.message)));
addEventListener("beforesiteupdate", e => currentPlace()?.lost && e.preventDefault());
begin().catch(cannotBegin);

// Starting ---------------------------------------------------------------------------------------

async function begin() {
	const { bare, site } = document.documentElement.dataset;
	const isSim = bare !== "lab" && bare !== "build" && page.uri.startsWith("sim:");
	if (isSim && bare !== "script") carrier.warm(page.uri);
	if (tourIn(location.search)) guide().catch(() => {}); // it comes while the stage starts
	if (bare) await (await FIRST_MODES[bare]()).start();
	const canvas = adopt(stageBox, tellSize, gl => recoverContext(gl, notice));
	offer();
	await Promise.all([document.fonts.ready, compiled]);
	const restoreFrames = install({ before: canvas.check, after: turns => drawn(turns), blocked: contextLost });
	stage.attach(await start(compiled, died).finally(restoreFrames));
	if (dead) return;
	canvas.canvas();
	copyForPrinting(stageBox);
	checkReadback(text => toast.say(text));
	tellSize();
	tellLook();
	tellPicture();
	watchZoom(stageBox, ask);
	listen(stageBox, stage, tapped);
	for (const type of ["pointermove", "pointerleave"]) find("#theatre").addEventListener(type, hover);
	setText(find("#load-text"), isSim ? "Starting the cluster" : "Connecting");
	if (!isSim) reveal(); // for another choice, while nobody answers
	page.branchShown = noteBranches;
	page.switched = noteLink;
	acts.done = () => reported(page.uri)?.settings || noteLink();
	// Opening the source rewrites the address.
	const key = inspectedIn(location.search), setting = isSim && !bare && settingIn(location.search);
	if (!await openPlace(true) && board.view.nodes.length === 0) {
		reveal();
		api.fail(`${page.uri} was not opened: ${board.view.source.error}`);
	}
	const shown = key && { type: "inspect", key } || setting && { type: "showSetting", setting };
	if (shown) carryOutOnArrival(shown).catch(error => toast.say(error.message));
	modes.enclosing?.opened();
	if (/[?&](follow|teach)=/.test(location.search)) carryOut({ type: "class", act: "begin" });
	guide().then(g => g.offer()).catch(error => toast.say(error.message));
	// In a frame of another page browsers keep it apart, for that page alone.
	if (site && bare !== "embed") keepSite();
}

/** carryOutOnArrival carries out an intent once the run has reached the link's moment. */
async function carryOutOnArrival(intent) {
	const { untilView } = await fetched("course/freeze-frame", false);
	await untilView(({ time, nodes, source }) => nodes.length > 0 && !time.seeking || Boolean(source.error));
	carryOut(intent);
}

/** keepSite keeps the page for when there is no network, once nothing else is to be done. */
async function keepSite() {
	await api.ready;
	setTimeout(() => fetched("offline/offline", false).then(m => m.keep())
		.catch(error => console.info("raftarium: it is not kept:", error.message)), 2000);
}

/** offer is what the stage's program finds of the page. */
function offer() {
	const buffer = new Uint8Array(1 << 20);
	globalThis.raftariumPage = {
		buffer,
		send: (bytes, stream) => carrier.send(bytes, stream),
		open: (uri, stream, after) => carrier.open(uri, stream, after),
		close: stream => carrier.close(stream),
		keyRefused: stream => carrier.keyRefused(stream),
		view: (bytes, n) => board.take(bytes, n),
		wake,
		clearCanvas,
		texturesLost,
		label,
		measure,
		textWidth,
		translate: text => spoken.text(text),
		cursor: name => { stageBox.style.cursor = name; },
		died,
		settings: () => settingsOf(page.uri), // for the page that compares two runs
		leadership: () => board.view.story.leadership, // for the same page
	};
}

// The poster goes when there is something to see in its place.
function drawn(turns) {
	const { nodes, source } = board.view;
	if (turns < 3 || !(nodes.length > 0 || source.error) || "drawn" in stageBox.dataset) return;
	stageBox.dataset.drawn = "";
	find("#poster").dataset.gone = "";
	reveal();
}

/** reveal shows the panels (poster.css). */
const reveal = () => setAttr(document.documentElement, "data-ready", true);

// When it cannot go on ---------------------------------------------------------------------------

class Notice extends Error {
	constructor(title, text, details = "") {
		super(text);
		Object.assign(this, { title, details });
	}
}

function cannotBegin(error) {
	if (drawable()) console.error("raftarium:", error);
	api.fail(error.message);
	const unread = new Notice("The page could not start",
		"A part of it could not be loaded or compiled. Check the connection and reload the page.",
		String(error.stack ?? error));
	const { title, message, details } = error instanceof Notice ? error : unread;
	notice.show({ title, text: message, details, undrawable: !drawable() });
}

let dead = false;

/** died: the stage's program has ended; what was shown last stays. */
function died(text) {
	if (dead) return;
	dead = true;
	stage.die();
	carrier.close();
	answers.refuse("The picture has stopped.");
	if (!drawable()) return cannotBegin(new Notice("The picture cannot be drawn here",
		"The animated cluster needs WebGL 2, which is not available in this browser. Turn on hardware "
		+ "acceleration to see it. The course and the printable lessons work without it."));
	api.fail("The picture has stopped.");
	notice.show({ title: "The picture has stopped",
		text: "This is a bug in the page, not in your cluster. Reload the page to continue. The "
			+ "details help us to fix it.", details: text.trim() });
}
