// The Inspect tab. It shows the stage's report about the selected message, server, entry or event. In
// a mode without the side column, it is a card over the stage, for the selection in data-opened.

import { lacking, lastRoleChange } from "../../commands/actions.js";
import { hasTabs } from "../../page/inspecting.js";
import { ask, board, toast } from "../../page/page.js";
import { loadAskLinks } from "../../panels/help/answer-links.js";
import { define, Panel } from "../../panels/panel.js";
import { summon } from "../../start/on-demand.js";
import { standing, time } from "../../text/format.js";
import { fill, html, icon, setAttr, setIcon, setText } from "../../text/html.js";
import { arrival, messageActions } from "./message-actions.js";
import { membership, part, renderChecks, renderGroups, renderLines, renderList } from "./report.js";
import { renderDefinitions, variableOf } from "./variables.js";

/** @typedef {import("./report.js").Report} Report */

/** The buttons that lead to another selection or time, by the `rel` of the report's link. */
const LINKS = { cause: "Its cause", previous: "Previous entry", next: "Next entry", arrival: "Its arrival",
	reply: "The reply" };

/** @param {keyof typeof LINKS} rel */
const linkButton = rel => html`<button type="button" class="button" data-rel="${rel}">${LINKS[rel]}</button>`;

const MAX_LOOKAHEAD_MICROS = 256000;

/** @param {string | undefined} rel */
const linkTo = rel => board.view.inspect?.links.find(link => link.rel === rel);

/** @param {number} micros */
const seek = micros => Promise.all([ask({ type: "hold" }), ask({ type: "seek", time: micros })]);

class InspectPanel extends Panel {
	#key = ""; // of the report that is shown
	#variable = ""; // whose definition is shown
	/** @type {import("./variables.js").Definitions} */ #definitions = {};

	build() {
		setAttr(this, "tabindex", -1);
		fill(this, html`<p class="empty">Select a message, a server, an entry or an event.
				<span>With the keyboard: M for a message, 1 to 9 for a server, Shift E for an entry.</span></p>
			<div class="report">
				<header><h2><b></b> <span></span></h2>
					<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
				<div class="groups"></div>
				<ul class="outcome"></ul>
				<ul class="notices"></ul>
				<h3 class="heading"></h3><ol class="checks"></ol>
				<div class="actions" role="group" aria-label="What to do with it"></div>
				<h3 class="why"></h3><ul class="causes"></ul>
				<p class="times"><span>sent</span> <b class="sent"></b>
					<span class="flight"> · <span class="moving">arrives</span> <b class="arrives"></b></span></p>
				<footer>${linkButton("cause")}${linkButton("previous")}
					<button type="button" class="button to-code">Go code</button>
					${linkButton("next")}${linkButton("arrival")}${linkButton("reply")}</footer>
			</div>`);
		this.listen("click", ".close", () => this.intent("dismissSelection"));
		this.listen("click", "[data-key]", (/** @type {HTMLElement} */ b) => this.intent("inspect", { key: b.dataset.key }));
		this.listen("click", "[data-rel]", (/** @type {HTMLElement} */ b) => this.#follow(b.dataset.rel));
		this.listen("click", "[data-act]", (/** @type {HTMLElement} */ b) => this.#act(b.dataset.act));
		this.listen("click", ".to-code", () => this.#showCode());
		this.listen("click", "dt button", (/** @type {HTMLElement} */ b) => this.#toggleDefinition(b));
		loadAskLinks().then(({ variables }) => {
			this.#definitions = variables;
			board.refresh();
		});
	}

	/** @param {HTMLElement} button the name of a variable */
	#toggleDefinition(button) {
		this.#variable = button.ariaExpanded === "true" ? "" : variableOf(button);
		this.render(board.view);
		this.find(".definition p:not([hidden])")?.scrollIntoView({ block: "nearest" });
	}

	/** @param {View} view */
	render(view) {
		if (this.parentElement?.id === "theatre" && hasTabs()) part(document.body, "#panel-inspect").append(this);
		const floating = this.parentElement?.id === "theatre";
		setAttr(this, "hidden", floating && !(view.inspect && this.dataset.opened === view.inspect.key));
		if (this.hidden || this.parentElement?.hidden) return;
		const hadFocus = this.contains(document.activeElement);
		const report = view.inspect;
		this.showOnly({ ".empty": !report, ".report": report });
		setAttr(this, "data-kind", report?.kind);
		if (this.#key !== report?.key) this.#variable = "";
		if (report) this.#renderReport(report, view);
		if (this.#key !== (report?.key ?? "")) this.scrollTop = 0;
		this.#key = report?.key ?? "";
		const focused = document.activeElement;
		if (hadFocus && !(this.contains(focused) && focused?.getClientRects().length)) this.focus({ preventScroll: true });
	}

	/** @param {Report} report @param {View} view */
	#renderReport(report, view) {
		const { kind, links, code } = report;
		const server = kind === "server" ? view.nodes.find(n => n.selected) : undefined;
		const message = kind === "message" ? view.message : null;
		setText(this.find("h2 b"), report.title);
		const subtitle = kind === "event" ? time(report.at, 3) : report.subtitle;
		setText(this.find("h2 span"), server ? server.down || standing(server) : subtitle);
		renderGroups(this.find(".groups"), report.groups);
		renderDefinitions(this.find(".groups"), report, this.#definitions, this.#variable);
		renderLines(this.find(".outcome"), report.outcome);
		const notices = [...report.notices, server && (server.notVisible ?? membership(server, view)), message?.waits,
			message && message.took < 0 && lacking(view, "message") && "Messages can be held and dropped only in a simulated cluster.",
			message?.rest && view.time.playing && "Time is paused while you read."];
		renderList(this.find(".notices"), notices.filter(Boolean), html`<li></li>`, setText);
		setText(this.find(".heading"), report.heading);
		renderChecks(this.find(".checks"), report.checks);
		this.#renderActions(view, message);
		setText(this.find(".why"), kind === "message" ? "Why it was sent" : "It follows from");
		renderLines(this.find(".causes"), report.causes);
		setText(this.find(".sent"), time(report.at, 3));
		setText(this.find(".arrives"), message ? arrival(message) : "");
		for (const rel of Object.keys(LINKS)) {
			setAttr(this.find(`[data-rel=${rel}]`), "hidden", !links.some(l => l.rel === rel) && !(server && rel === "cause"));
		}
		this.showOnly({ ".why": report.causes.length > 0, ".times": kind === "message", ".flight": message,
			".moving": !message?.held && !message?.waits, ".to-code": code });
	}

	/** @param {View} view @param {View["message"]} message */
	#renderActions(view, message) {
		const actions = message && !lacking(view, "message") ? messageActions(view, message) : [];
		renderList(this.find(".actions"), actions, html`<button type="button" class="button">${icon("hand")}<span></span></button>`,
			(button, action) => {
				setAttr(button, "data-act", action.act);
				setAttr(button, "aria-disabled", action.why ? "true" : null);
				setAttr(button, "title", action.why || action.note);
				setIcon(button, action.icon);
				setText(part(button, "span"), action.text);
			});
	}

	/** @param {string | undefined} act */
	#act(act) {
		const { view } = board, { message } = view;
		const action = message && messageActions(view, message).find(a => a.act === act);
		if (!message || !action) return;
		if (action.why) return toast.say(action.why);
		const { node, boot, n, copy } = message;
		this.intent("message", { act, node, boot, n, copy, byMicros: action.byMicros ?? 0 });
	}

	/** @param {string | undefined} rel */
	async #follow(rel) {
		const { nodes, time: { at } } = board.view, server = nodes.find(n => n.selected);
		if (server && board.view.inspect?.kind === "server") return this.intent("because", lastRoleChange(server));
		// A reply can wait for the disk, so simulate ahead until it is sent.
		for (let ahead = 1000; linkTo(rel)?.key === "" && ahead <= MAX_LOOKAHEAD_MICROS; ahead *= 2) await seek(at + ahead);
		const link = linkTo(rel);
		if (!link?.key) return toast.say("No reply has been sent.");
		if (rel === "arrival" || link.at >= at) await seek(link.at);
		this.intent("inspect", { key: link.key });
	}

	async #showCode() {
		const code = board.view.inspect?.code;
		try {
			if (code) await (await summon("go-code/go-code", document.body, board)).show(code);
		} catch (error) {
			toast.say(/** @type {Error} */ (error).message);
		}
	}
}

define("inspect-panel", InspectPanel);
