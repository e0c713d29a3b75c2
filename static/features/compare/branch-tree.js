// The run and its branches as a tree over time, with a picture of each where one stands in it.

import { Card } from "../../panels/card.js";
import { element, fill, html, icon, pool, setAttr, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { time } from "../../text/format.js";

const ROW = 34; // CSS pixels, as in the sheet
const [WIDE, HIGH] = [300, 220]; // of a picture

// Without the soft shadows, which are styles within the text: the page takes none.
const drawn = text => document.importNode(new DOMParser()
	.parseFromString(text.replace(/\sstyle="[^"]*"/g, ""), "image/svg+xml").documentElement, true);

class BranchTree extends Card {
	#view = null;
	#page = null;
	#shown = -1; // whose picture it is
	#told = "";

	build() {
		super.build();
		fill(this, html`<section role="dialog" aria-labelledby="tree-title">
			<header><h2 id="tree-title">Branches</h2>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button></header>
			<div class="rows"></div>
			<figure><div></div><figcaption><b></b> <span></span></figcaption></figure></section>`);
		this.listen("click", ".rows button", b =>
			this.intent("branch", { index: [...this.find(".rows").children].indexOf(b) }));
		for (const kind of ["pointerover", "focusin"]) {
			this.find(".rows").addEventListener(kind, e => {
				const row = e.target.closest("button");
				if (row) this.#show([...row.parentElement.children].indexOf(row));
			});
		}
	}

	/** toggle opens it at what is watched, or closes it. */
	toggle() {
		if (this.open) return this.close();
		const { branches } = this.#view;
		if (branches.length < 2) {
			return this.intent("say", { text: "There are no branches yet. Go back in time and "
				+ "change something there." });
		}
		this.enter();
		this.#told = "";
		this.render(this.#view, this.#page);
	}

	render(view, page) {
		this.#view = view;
		this.#page = page;
		if (this.hidden) return;
		const text = JSON.stringify([view.branches, view.time.at, view.time.edge]);
		const { branches } = view;
		if (branches.length < 2) return this.close();
		if (text === this.#told) return;
		this.#told = text;
		this.#rows(page.ask("tree") ?? [], branches);
		this.#show(this.#shown < 0 ? branches.findIndex(b => b.on) : this.#shown);
	}

	// Each begins where it left another one, on the same scale of time.
	#rows(tree, branches) {
		const end = Math.max(1, ...tree.map(t => t.edge));
		const part = at => `${(100 * at / end).toFixed(2)}%`;
		const rows = pool(this.find(".rows"), tree.length, () => element(html`
			<button type="button"><i></i><u></u><span></span></button>`));
		tree.forEach((t, i) => {
			const [stem, bar, name] = rows[i].children;
			setAttr(rows[i], "aria-pressed", String(branches[i].on));
			stem.style.insetInlineStart = bar.style.insetInlineStart = part(t.at);
			stem.style.height = `${ROW * Math.max(0, i - t.from) * (t.from < 0 ? 0 : 1)}px`;
			bar.style.width = part(Math.max(t.edge - t.at, end / 100));
			setText(name, branches[i].what || "The run");
			setAttr(rows[i], "title", `${time(t.at, 2)} to ${time(t.edge, 2)}`);
		});
		this.#tree = tree;
	}

	#tree = [];

	#show(k) {
		this.#shown = k;
		const twig = this.#tree[k];
		if (!twig) return;
		const svg = this.#page.ask("picture", k, WIDE, HIGH);
		this.find("figure div").replaceChildren(...(svg ? [drawn(svg)] : []));
		for (const label of this.querySelectorAll("figure text")) setText(label, label.textContent);
		setText(this.find("figcaption b"), `${time(twig.head, 2)}:`);
		setText(this.find("figcaption span"), `${twig.title}${twig.text ? ": " + twig.text : "."}`);
	}
}

define("branch-tree", BranchTree);
