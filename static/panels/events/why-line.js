// The headline: what matters most at this moment, and where the paper says so.

import { fill, html, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { section, source } from "../../text/format.js";
import { asks as waitsFor, ASKS_FIRST, whyIsSilent } from "../help/tour-progress.js";
import { renderSettingButton } from "./setting-button.js";

/** ASKS are the questions that features/why/why-card.js answers, as they stand on buttons. */
export const ASKS = { leader: "Why no leader?", commit: "Why not committed?",
	read: "Why is the read waiting?", words: "What is a term?" };

class WhyLine extends Panel {
	/** @type {{title: string, facts: {text: string, kind?: string, section?: string, blamed?: boolean, vital?: boolean}[], setting?: string}[]} by preference */
	#choices = [];
	#shown = "";

	build() {
		fill(this, html`<button type="button" class="button ask" title="Ask why (Y)"></button>
			<p><b></b> <span class="facts"></span></p>
			<button type="button" class="button to-setting" hidden></button>
			<a target="_blank" rel="noopener noreferrer"></a>`);
		this.listen("click", ".ask", b => this.intent("why", { question: b.value || undefined }));
		this.listen("click", ".to-setting", b => this.intent("showSetting", { setting: b.value }));
		new ResizeObserver(() => this.#fit()).observe(this);
	}

	render(view, page) {
		const silent = whyIsSilent(view, page.mode.tour);
		setAttr(this, "data-silent", silent);
		const question = !silent && openQuestions(view, page).at(-1) || "";
		setAttr(this.find(".ask"), "value", question);
		setText(this.find(".ask"), ASKS[question] ?? "Ask why");
		const told = silent ? blank : waitsFor(page.mode.tour, view.time) ? waits : why(view);
		// The cluster's headline takes the place of an event that does not fit.
		const choices = [told, ...(told === view.why.event ? [view.why] : [])].map(choice => ({
			title: choice.title, facts: choice.facts ?? [choice], setting: choice.setting }));
		renderSettingButton(this.find(".to-setting"), view, told.setting);
		const shown = JSON.stringify([choices, question, document.documentElement.lang]);
		if (shown === this.#shown) return;
		this.#shown = shown;
		this.#choices = choices;
		this.#fit();
	}

	/**
	 * fit shows the first choice that fits into the box with its first sentence, if necessary in
	 * smaller type. It also uses smaller type to keep the reason for an outage and the obstacle of a
	 * request. A vital fact, which says whether a live cluster commits, is never left out. If no
	 * choice fits, it shows the last title with only such facts.
	 */
	#fit() {
		const box = this.find("p"), overflows = () => box.scrollHeight > box.clientHeight + 1;
		for (const { title, facts } of this.#choices) {
			const first = Math.min(1, facts.length);
			const reason = Math.max(first, facts.findLastIndex(fact => fact.blamed || fact.kind === "reach.cutsToo") + 1);
			const obstacle = Math.max(reason, facts.findIndex(fact => fact.kind?.startsWith("wait.")) + 1);
			for (const [least, small] of [...new Set([obstacle, reason, first])].flatMap(n => [[n, false], [n, true]])) {
				setAttr(this, "data-small", small);
				for (let n = facts.length; n >= least; n--) {
					// Blamed faults are a reason only together, so they are never shown in part.
					if (facts[n - 1]?.blamed && facts[n]?.blamed) continue;
					this.#show(title, facts.filter((fact, i) => i < n || fact.vital));
					if (overflows()) continue;
					setAttr(this, "data-small", small || this.#isUnderTabs());
					return;
				}
			}
		}
		const last = this.#choices.at(-1);
		this.#show(last?.title ?? "", last?.facts.filter(fact => fact.vital) ?? []);
	}

	/** On a phone the box has no fixed height, and its end can be hidden by the row of tabs. */
	#isUnderTabs() {
		const tabs = this.parentElement.querySelector("tab-set > .top")?.getBoundingClientRect();
		const last = this.querySelector(".to-setting:not([hidden])") ?? this.find("p");
		return tabs?.height > 0 && last.getBoundingClientRect().bottom > tabs.top;
	}

	#show(title, facts) {
		setAttr(this, "data-sentence", /^[a-z]/.test(facts[0]?.text ?? "")); // the title is only its subject
		setText(this.find("b"), title);
		const sentences = pool(this.find(".facts"), facts.length, () => document.createElement("span"));
		facts.forEach(({ text }, i) => setText(sentences[i], text + " "));
		const places = [...new Set(facts.flatMap(fact => fact.section?.split(", ") ?? []))].filter(Boolean).join(", ");
		setAttr(this.find("a"), "href", places ? source(places) : null);
		setText(this.find("a"), places ? section(places) : "");
		this.style.setProperty("--link-width", `${this.find("a").offsetWidth}px`); // a phone shows it in the last line
	}
}

/** openQuestions returns the questions that make sense now, the most specific last. */
export const openQuestions = (view, page) => (waitsFor(page.mode.tour, view.time) ? [] : view.why.questions);

// What the scenario asks is not to be answered here.
const waits = { title: "What do you think?", text: ASKS_FIRST, section: "" };

const blank = { title: "", text: "", section: "" };

const nothing = { title: "Nothing to explain yet", section: "",
	text: "“raftarium run” starts a cluster on this machine; “Simulation” simulates one." };

/** why returns the headline of a view: the event at which a step has stopped, or else the cluster's. */
export const why = ({ why, source, nodes }) => why.event ?? (source.error && nodes.length === 0 ? nothing : why);

define("why-line", WhyLine);
