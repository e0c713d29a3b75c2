// Why there is no leader, why something is not committed, why a read waits, why a node cannot win:
// answered from what is shown, and anew when that changes.

import { Card } from "../../panels/card.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { section, source } from "../../text/format.js";
import { ASKS, openQuestions } from "../../panels/events/why-line.js";
import { renderSettingButton } from "../../panels/events/setting-button.js";
import { explain } from "./explain.js";

import "../../panels/help/answer-links.js";

/** What the words of the page mean, for those who have just come. */
const WORDS = { title: "A term is a numbered period with one leader at most.", facts: [
	{ text: "Each election begins a new term. A server that hears of a higher term moves on to it.", section: "5.1" },
	{ text: "A majority is more than half of the servers that vote: three of five.", section: "5.2" },
	{ text: "When a majority has saved an entry from the leader’s current term, the leader commits it and every entry before it. Committed entries are never lost.", section: "5.3" },
	{ text: "With pre-vote, a server first asks whether it would win, and begins a new term only if it would.",
		section: "thesis 9.6" },
] };

const OFTEN = 200; // milliseconds between two answers while time goes on

class WhyCard extends Card {
	#view = null;
	#page = null;
	#question = "leader";
	#told = "";    // what the answer was about: there is no other one
	#next = 0;     // not before is it asked again
	#scrollBefore = 0; // how far the page of a phone was scrolled when the card opened

	build() {
		super.build();
		document.querySelector("why-line").before(this);
		setAttr(this, "role", "dialog");
		setAttr(this, "aria-label", "Why");
		fill(this, html`<button type="button" class="close" aria-label="Close">${icon("close")}</button>
			<div class="answer" aria-live="polite"><h2></h2><ul></ul><answer-links data-max="1"></answer-links>
				<button type="button" class="button to-setting" hidden></button></div>
			<div class="segments" role="group" aria-label="Question"></div>`);
		this.listen("click", ".to-setting", b => this.intent("showSetting", { setting: b.value }));
		this.listen("click", ".segments > button", b => this.#ask(b.value));
	}

	/** toggle answers a question, or without one the first that makes sense; or closes. */
	toggle(question) {
		const same = question === undefined || question === this.#question;
		if (this.open && same) return this.close();
		if (!this.open) {
			this.#scrollBefore = scrollY;
			this.enter();
		}
		this.#ask(question ?? openQuestions(this.#view, this.#page)[0] ?? "leader");
		this.scrollIntoView({ block: "nearest" });
	}

	close() {
		if (this.open) scrollTo(0, this.#scrollBefore);
		super.close();
	}

	#ask(question) {
		this.#question = question;
		this.#told = "";
		this.find(".answer").scrollTop = 0;
		this.render(this.#view, this.#page);
	}

	render(view, page) {
		if (view.source.uri !== this.#view?.source.uri) this.close(); // the question was about another cluster
		this.#view = view;
		this.#page = page;
		if (this.hidden) return;
		const node = view.nodes.find(n => n.selected);
		if (!node && this.#question === "win") this.#question = "leader";
		const asks = Object.entries(node ? { ...ASKS, win: `Can ${node.name} win?` } : ASKS);
		const buttons = pool(this.find(".segments"), asks.length,
			() => element(html`<button type="button"></button>`));
		asks.forEach(([question, text], i) => {
			buttons[i].value = question;
			setText(buttons[i], question === "leader" && view.group.leaderRuns
				? "Who leads?" : text);
			setAttr(buttons[i], "aria-pressed", String(question === this.#question));
		});
		this.#answer(this.#question, this.#question === "win" ? node.id : 0);
	}

	#answer(question, about) {
		const { time: { at, events } } = this.#view;
		const key = [question, about, at, events, this.#view.time.hash].join();
		if (key === this.#told) return;
		const wait = this.#told && this.#view.time.playing && this.#next - performance.now();
		if (wait > 0) return void setTimeout(() => this.render(this.#view, this.#page), wait);
		this.#told = key;
		this.#next = performance.now() + OFTEN;
		try {
			this.#show(question === "words" ? WORDS : explain(this.#page, question, about));
		} catch (error) {
			this.#show({ title: error.message, facts: [] });
		}
	}

	#show({ title, facts, kind, setting = "" }) {
		const kinds = [kind, ...facts.map(fact => fact.kind)].filter(Boolean);
		setAttr(this.find("answer-links"), "data-subjects", kinds.map(name => "kind:" + name).join(" "));
		renderSettingButton(this.find(".to-setting"), this.#view, setting);
		setText(this.find("h2"), title);
		const rows = pool(this.find("ul"), facts.length, () => element(html`<li><span></span>
			<a target="_blank" rel="noopener noreferrer"></a></li>`));
		facts.forEach(({ text, section: place }, i) => {
			setText(rows[i].firstChild, text + " ");
			const link = rows[i].lastElementChild;
			setAttr(link, "href", place ? source(place) : null);
			setText(link, section(place));
		});
	}
}

define("why-card", WhyCard);
