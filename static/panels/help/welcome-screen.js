// The welcome screen: buttons that act on a running cluster, a sentence that describes the
// result, and a link to the course. Its markup is in index.html, so that it is painted before the
// WebAssembly loads. With ?live in the address, the cluster is the one that serves the page.

import { OPENING_MICROS, OPENING_TERMS } from "../../addresses/opening.js";
import { mannered } from "../../addresses/uri.js";
import { anyCut, leaderOf, NEEDS_LEADER, votersOf } from "../../commands/actions.js";
import { snapshotRefusal } from "../../commands/snapshots.js";
import { setAttr, setIcon, setText, spoken } from "../../text/html.js";
import { captionNodes } from "../caption.js";
import { setRefusal } from "../menu.js";
import { define, Panel } from "../panel.js";
import { PresentClick, showsLivePast } from "../present-click.js";
import { rememberedStep } from "../progress.js";
import { halves } from "./halves.js";
import { terminalCommand } from "./live-facts.js";
import { replayStory } from "./welcome-story.js";

const isLive = () => "live" in document.documentElement.dataset; // set by start/before-paint.js

const TITLE = "Five servers, the same data";
const STORY_TITLE = "What is happening now";
const INTRODUCTION = "Raft keeps copies of data identical through crashes and network splits. Kubernetes relies on it. Try to break it.";
const LIVE_INTRODUCTION = "Nothing here is simulated. Heartbeats show that the leader is alive. Without them, an election starts.";
const SINGLE_SERVER_INTRODUCTION = "Nothing here is simulated: each server is a running program. Kill one, and its process really ends.";
const ABOUT_SNAPSHOTS = "A snapshot is a copy of the data that replaces old log entries.";
const MOVE_WAITS = "Your move comes as soon as there is one.";

/**
 * obstacle returns why the buttons cannot act on a live cluster, or an empty string. Only the local
 * cluster of `raftarium run` can be killed; any other may hold real data, and gets no test writes.
 * @param {View} view
 */
function obstacle({ source, nodes }) {
	if (source.error) return "The page is not connected to the cluster, so it cannot tell what the servers are doing.";
	if (nodes.length === 0) return "Connecting";
	return source.caps.includes("kill") ? ""
		: "This is a real cluster, but this screen can only watch it. “Explore” shows more.";
}

class WelcomeScreen extends Panel {
	/** @type {View | null} */ #view = null; // the last view of the present, never one from a replay
	#text = ""; // the sentence that is shown, translated
	#refused = false; // a button that needs a leader was pressed during this outage
	#pending = ""; // the button that was pressed while there was no leader
	/** @type {string | undefined} */ #storyAtSnapshot; // until the story changes, the screen explains snapshots
	#writes = 0;
	#replacement = 0; // of the latest view's source
	#clicks = new PresentClick(() => this.intent("now"));

	build() {
		for (const a of this.querySelectorAll("a")) a.href = mannered(a.search, location.search);
		const offerContinue = () => rememberedStep() && setText(this.find(".learn"), "Continue the course");
		offerContinue();
		addEventListener("pageshow", offerContinue); // the Back button can restore this page unchanged
		if (isLive()) {
			setText(this.find("h2"), "Live cluster");
			this.#say("Connecting");
		}
		this.listen("click", "[data-step]", (/** @type {HTMLElement} */ b) =>
			(b.ariaDisabled ? this.intent("say", { text: b.dataset.refusal }) : this.#clicks.run(b, () => this.#press(b.dataset.step ?? ""))));
		this.listen("click", ".toggle", () => this.intent("toggle"));
		this.listen("click", ".attach", () => this.intent("attach"));
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		if (document.documentElement.dataset.bare !== "welcome") return this.#forgetMove();
		const toggle = this.find(".toggle"), label = view.time.playing ? "Pause" : "Play";
		setIcon(toggle, label.toLowerCase());
		setAttr(toggle, "aria-label", label);
		setAttr(toggle, "title", label + " (Space)");
		if (!(isLive() ? this.#renderLive(view) : this.#renderSimulation(view))) return;

		// A live cluster can have a story about something that happened before the visitor came.
		const hasActed = isLive() ? page.acts > 0 : Boolean(view.story.text) && !view.story.example;
		if (hasActed) this.#showTitle(STORY_TITLE);
		else this.#showTitle(isLive() ? "These are real processes" : TITLE);

		setAttr(this, "data-arrived", true);
		this.#view = view;
		if (this.#pending && (leaderOf(view) || view.story.refusal)) this.#press(this.#pending);
		this.#labelButtons(view);
		if (!this.#pending) this.#narrate(view);
	}

	/** showTitle sets the heading. Under STORY_TITLE, the story is the largest text. @param {string} title */
	#showTitle(title) {
		setText(this.find("h2"), title);
		setAttr(this, "data-story-first", title === STORY_TITLE);
	}

	/** renderSimulation returns false until the run has reached its opening moment. @param {View} view */
	#renderSimulation({ source, time }) {
		this.find(".terminal").hidden = true;
		return source.kind === "simulation" && time.at >= OPENING_MICROS && !time.seeking;
	}

	/**
	 * renderLive updates the controls that only a live cluster has. It returns false if the
	 * usual story does not apply, because a replay is running or the page cannot control the cluster.
	 * @param {View} view
	 */
	#renderLive(view) {
		const replaced = view.source.replacement !== this.#replacement; // a hidden page may have missed the outage
		this.#replacement = view.source.replacement;
		const why = obstacle(view), replaying = Boolean(view.time.replay?.playing);
		const invitesWrite = !replaying && !view.story.refusal && !view.story.urgent;
		const command = invitesWrite ? terminalCommand(view) : "";
		const code = this.find(".terminal code");
		this.find(".terminal").hidden = !command;
		if (code.textContent !== command) code.textContent = command;
		if (why || replaced) this.#forgetMove();
		if (!why && !replaying) return true;

		const [title, sentence] = replaying ? replayStory(view) : ["Live cluster", why];
		this.#showTitle(title);
		this.#labelButtons(view);
		const warns = view.story.urgent && !replaying && !view.source.error;
		this.#say(warns ? view.story.text : sentence);
		return false;
	}

	/** forgetMove drops a move that waits for a leader, because the next leader may be in another cluster. */
	#forgetMove() {
		this.#pending = "";
		this.#refused = false;
		this.#storyAtSnapshot = undefined;
	}

	/** @param {View} view */
	#narrate(view) {
		const { refusal, urgent, example, text } = view.story;
		this.#refused &&= refusal !== "";
		if (text && !example && text !== this.#storyAtSnapshot) this.#storyAtSnapshot = undefined;
		if (urgent) this.#say(text);
		else if (this.#refused) this.#say(refusal);
		else if (this.#storyAtSnapshot !== undefined && !text.includes(ABOUT_SNAPSHOTS)) this.#say(ABOUT_SNAPSHOTS);
		else if (text) this.#say(example ? `Raft keeps data safe. Another client writes. ${text}` : text);
		else if (isLive()) this.#say(view.nodes.length > 1 ? LIVE_INTRODUCTION : SINGLE_SERVER_INTRODUCTION);
		else this.#say(INTRODUCTION);
	}

	/** @param {View} view */
	#labelButtons(view) {
		const cut = this.find("[data-step=cut]");
		setText(cut, anyCut(view) ? "Heal the network" : "Cut the network");
		setAttr(cut, "data-suggested", anyCut(view));
		setAttr(this.find("[data-step=snapshot]"), "data-suggested", view.story.offersSnapshot);
		const refusals = { write: "", snapshot: snapshotRefusal(view),
			kill: leaderOf(view) || showsLivePast(view) ? "" : NEEDS_LEADER,
			cut: votersOf(view).length > 1 || anyCut(view) ? "" : "There is no other server to cut it off from." };
		for (const [step, why] of Object.entries(refusals)) setRefusal(this.find(`[data-step=${step}]`), (isLive() && obstacle(view)) || why);
		this.#clicks.update(view);
	}

	/** @param {string} step */
	#press(step) {
		const view = this.#view, leader = view && leaderOf(view);
		this.#pending = "";
		this.#storyAtSnapshot = step === "snapshot" ? view?.story.text : undefined;
		if (step === "cut" && view && anyCut(view)) return this.intent("healAll");
		if (step === "snapshot") return this.intent("snapshot", { node: 0 });
		if (!leader) return this.#waitForLeader(step);
		if (step === "kill") return this.intent("kill", { node: leader.id });
		if (step === "cut") return this.intent("partition", { groups: halves(view, leader) });
		this.intent("propose", { key: "a", value: String(++this.#writes), node: leader.id });
	}

	/** @param {string} step */
	#waitForLeader(step) {
		const blocked = Boolean(this.#view?.story.refusal);
		this.#pending = blocked ? "" : step;
		this.#refused = blocked;
		if (!this.#view) return; // it is not known yet whether there is a leader
		if (blocked) this.#narrate(this.#view);
		else this.#say(`${this.#view.story.leadership} ${MOVE_WAITS}`);
	}

	/** @param {string} sentence empty to keep the current one */
	#say(sentence) {
		/** @type {{key: string, value: string, term: number}[]} */
		const receipts = this.#view?.receipts ?? [], text = spoken.text(sentence);
		if (!text || text === this.#text) return;
		this.#text = text;
		const terms = Object.fromEntries(receipts.map(r => [`${r.key} = ${r.value}`, r.term || -1]));
		setAttr(this.find(".story"), "data-translated", true); // as a whole, not node by node
		this.find(".story").replaceChildren(...captionNodes(text, { ...OPENING_TERMS, ...terms }, true));
	}
}

define("welcome-screen", WelcomeScreen);
