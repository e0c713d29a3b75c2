// What to try first, for those who are here for the first time: one press each.

import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { anyCut, leaderOf, votersOf } from "../../commands/actions.js";
import { mannered } from "../../addresses/uri.js";
import { halves } from "./halves.js";

const KEY = "raftarium.tried";

const STEPS = [
	{ step: "kill", text: "Kill the leader" },
	{ step: "cut", text: "Cut the network" },
	{ step: "write", text: "Write a value" },
];

class FirstSteps extends Panel {
	#view = null;
	#closed = "tried" in document.documentElement.dataset; // start/before-paint.js

	build() {
		this.hidden = this.#closed;
		fill(this, html`<p><span>These servers keep identical copies of one log.</span><span> Once an entry is
			committed, it cannot be lost.</span> <button
			type="button" class="because" data-dare>Try to lose an entry</button><span> · </span><a
			class="because" href="${mannered("?course", location.search)}">Learn Raft in 10 minutes</a></p><div role="group" aria-labelledby="first-steps">
			<b id="first-steps">Try</b>${STEPS.map(s => html`
			<button type="button" class="button" data-step="${s.step}">${s.text}</button>`)}
			<button type="button" class="close" aria-label="Hide these suggestions"
				title="Hide">×</button></div>`);
		this.listen("click", "[data-step]", b => this.#take(b));
		this.listen("click", "[data-dare]", () => this.intent("dare"));
		this.listen("click", ".close", () => {
			this.#closed = this.hidden = true;
			keep();
		});
	}

	render(view, page) {
		this.#view = view;
		this.hidden = this.#closed || !page.uri.startsWith("sim:") || /bug=|store=moment/.test(page.uri);
		if (this.hidden) return;
		const cut = this.find("[data-step=cut]");
		if (anyCut(view)) setAttr(cut, "data-done", null); // to heal it is what comes then
		setText(cut, anyCut(view) ? "Heal the network" : "Cut the network");
		cut.hidden = votersOf(view).length === 1;
		const kill = this.find("[data-step=kill]"), down = this.#restartable();
		if (down) setAttr(kill, "data-done", null);
		setText(kill, down ? `Restart ${down.name}` : "Kill the leader");
	}

	#restartable() {
		return this.#view.nodes.find(n => !n.alive && !n.gone && n.canRestart !== false);
	}

	#take(button) {
		const { step } = button.dataset;
		const leader = leaderOf(this.#view);
		const down = this.#restartable();
		if (step === "kill" && down) return this.intent("restart", { node: down.id });
		if (step === "kill" && !leader) {
			return this.intent("say", { text: "There is no leader right now. Play until one is elected." });
		}
		setAttr(button, "data-done", true);
		if (step === "write") return this.intent("tool", { tool: "write" });
		if (step === "cut" && anyCut(this.#view)) return this.intent("healAll");
		if (step === "kill") return this.intent("kill", { node: leader.id });
		return this.intent("partition", { groups: halves(this.#view, leader ?? this.#view.nodes[0]) });
	}
}

function keep() {
	try {
		localStorage.setItem(KEY, "yes");
	} catch {
		// A browser that keeps nothing is told again.
	}
}

define("first-steps", FirstSteps);
