// What can stand beside the run that is seen: the same faults with another switch, the rule that a
// historical bug broke, or another branch. Each is a page of its own.

import { Card } from "../../panels/card.js";
import { fill, html, icon } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { engineOf, mannered, toQuery } from "../../addresses/uri.js";
import { settingsOf } from "../../page/checkpoint.js";
import { withLayout } from "../../page/layout.js";
import { choices } from "./choices.js";

const NEEDS_PROGRAM = "A run of your own program cannot be compared.";

/** OTHER is what the other engine is called, by the one that plays the run. */
const OTHER = {
	"": ["engine=etcd", "With etcd’s engine", "Replay these faults on etcd’s Raft library."],
	etcd: ["engine=", "With Raftarium’s engine", "Replay these faults on Raftarium’s own Raft core."],
};

/** beside is the page's query that shows a run and one with something else. */
const beside = (query, other) => withLayout(mannered(`${query}&compare=${encodeURIComponent(other)}`,
	location.search, ["theme", "lang"]));

/** own keeps of a link what tells it from others of the same cluster. */
function own(link) {
	const query = new URLSearchParams(toQuery(link));
	return new URLSearchParams(["at", "run"].map(k => [k, query.get(k) ?? ""])).toString();
}

/** parting is a moment up to which a branch and the one that is shown are the same. */
const parting = (branches, i) => Math.min(...[branches[i], branches.find(b => b.on)]
	.filter(b => b?.what).map(b => b.at));

class CompareCard extends Card {
	#view = null;
	#page = null;

	build() {
		super.build();
		this.closeBeside(".compare");
		this.listen("click", "a", () => this.close()); // it opens a page of its own
	}

	render(view, page) {
		this.#view = view;
		this.#page = page;
	}

	/** toggle offers what there is, or closes. share asks for a link, of a branch by its place. */
	async toggle(share) {
		if (this.open) return this.close();
		if (this.#view.source.lab) return this.intent("say", { text: NEEDS_PROGRAM });
		if (this.#view.source.kind !== "simulation") {
			return this.intent("say", { text: "Only simulations can be compared." });
		}
		const { accepted, why, link } = await share({});
		if (!accepted) return this.intent("say", { text: why });
		const { branches } = this.#view;
		const others = await Promise.all(branches.map((b, branch) => (b.on ? {} : share({ branch }))));
		const query = toQuery(link);
		fill(this, html`<section role="dialog" aria-labelledby="compare-title">
			<header><h2 id="compare-title">The same faults, side by side</h2>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			${this.#switches(query).map(({ other, name, note }) => offer(beside(query, other), name, note))}
			${this.#other(query)}
			${this.#twin()}
			${branches.map((b, i) => others[i].link && offer(beside(query, own(others[i].link)
				+ `&from=${parting(branches, i)}`),
				b.what ? `Branch: ${b.what}` : "The original run", ""))}</section>`);
		this.enter();
	}

	// The swarm chooses its settings by the seed, whatever an address says.
	#switches(query) {
		return query.includes("scenario=swarm") ? [] : choices(settingsOf(this.#page.uri), engineOf(query));
	}

	#other(query) {
		if (!this.#page.etcd || /[?&](bug=|store=(browser|moment))/.test(query)) return "";
		const [other, name, note] = OTHER[engineOf(query)];
		return offer(beside(query, other), name, note);
	}

	// A lesson and the bug that shows why its rule is there.
	#twin() {
		const { tour } = this.#page.mode;
		return tour?.twin && offer(beside("?scenario=" + tour.name, "scenario=" + tour.twin),
			tour.bug ? "With the correct rule" : "With the bug", "");
	}
}

const offer = (href, name, note) => html`<a href="${href}" target="_blank" rel="noopener">
	<b>${name}</b><small>${note}</small></a>`;

define("compare-card", CompareCard);
