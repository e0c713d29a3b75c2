// The promises of Raft, each judged on the events while you watch.

import { element, fill, html, pool, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { section, time } from "../../text/format.js";
import { addressVisitor } from "./address-visitor.js";

const SIGNS = { holds: "✓", broken: "✗", notObservable: "–", partial: "◐" };
const SAID = { holds: "holds", broken: "broken", notObservable: "not checked", partial: "partly checked" };

/** verdict says how the clients' history stands, in parts: {status, sign, word, said, text,
 * evidence}. */
export function verdict({ source, checks, receipts }, { judged }) {
	if (source.lab) {
		const found = checks.broken.find(b => b.check === "linearizable");
		if (found) {
			return { status: "broken", sign: SIGNS.broken, word: SAID.broken, evidence: [], said: SAID.broken, text: found.text };
		}
		return { status: "notObservable", sign: SIGNS.notObservable, word: "", evidence: [], said: SAID.notObservable,
			text: "Not checked: the lab sees only the program's messages." };
	}
	// Real servers report requests, but not which client sent them or what that client received.
	if (source.looked || source.epoch) {
		return { status: "notObservable", sign: SIGNS.notObservable, word: "", evidence: [], said: SAID.notObservable,
			text: "Not checked: what the clients of real servers receive cannot be seen here." };
	}
	const now = judged?.uri === source.uri ? judged : { evidence: [],
		text: "Is there one order of all requests that explains what every client was told?" };
	const { operations, at } = now;
	const evidence = now.evidence.map(e => ({ ...e, text: addressVisitor(e.text, receipts, [e]) }));
	const found = operations === 0 ? "" : now.verdict ?? "";
	const text = operations === 0 ? "No client has received an answer yet."
		: found === "open" ? `Some requests before ${time(at)} could not be checked. ${now.text}`
		: found !== "holds" ? addressVisitor(now.text, receipts, evidence)
		: operations === 1 ? "One request was answered, and the answer can be explained."
		: `Up to ${time(at)}, one order of the ${operations} requests explains every answer that the clients received.`;
	const status = found === "open" ? "partial" : found || "notObservable";
	const word = SAID[found] ?? "";
	return { status, sign: SIGNS[status], word, text, evidence,
		said: word || (found ? "partly checked" : "not checked yet") };
}

class CheckList extends Panel {
	#followed = false;

	build() {
		fill(this, html`<p class="none">No checks yet.</p><p class="note" hidden></p>
			<p class="sampled" hidden>The servers are busy and report only a sample of their events.</p>
			<div class="clients"><i aria-hidden="true"></i><div>
				<b>The clients’ history is linearizable</b> <small>§8</small><p></p><ol></ol></div>
				<em class="said" aria-live="polite"></em></div><ul></ul>`);
		this.listen("click", ".because", b => this.intent("because", { of: "violation", text: b.value }));
		this.listen("click", ".clients li button", b => {
			this.intent("seek", { time: Number(b.dataset.at) });
			this.intent("selectEvent", { event: Number(b.dataset.event) });
		});
	}

	render(view, page) {
		this.#clients(view, page);
		const { list, broken, note } = view.checks;
		this.find(".sampled").hidden = !view.source.sampled;
		this.find(".note").hidden = !note;
		setText(this.find(".note"), note);
		this.find(".none").hidden = list.length > 0;
		const items = pool(this.find("ul"), list.length, () => element(html`
			<li><i aria-hidden="true"></i><div><b></b> <small></small><p></p><p class="why"></p>
				<button type="button" class="because">Explain</button></div><em></em></li>`));
		list.forEach((check, i) => {
			const item = items[i];
			const what = broken.find(b => b.check === check.name);
			setAttr(item, "data-status", check.status);
			setText(item.querySelector("i"), SIGNS[check.status] ?? "");
			setText(item.querySelector("b"), check.title);
			setText(item.querySelector("small"), section(check.section));
			setText(item.querySelector("p"), what ? what.text : check.text);
			setText(item.querySelector(".why"), check.why ?? "");
			item.querySelector(".because").hidden = !what;
			item.querySelector(".because").value = what?.text ?? "";
			setText(item.querySelector("em"), SAID[check.status] ?? check.status);
		});
	}

	// What clients were told is judged as long as it is shown here (features/why/clients.js).
	#clients(view, page) {
		const box = this.find(".clients");
		box.hidden = view.nodes.length === 0;
		if (page.tab === "Checks" && !box.hidden && !view.source.lab && !this.#followed) {
			this.#followed = true;
			this.intent("clients");
		}
		const { status, sign, said, text, evidence } = verdict(view, page);
		setAttr(box, "data-status", status);
		setText(box.querySelector("i"), sign);
		setText(box.querySelector("p"), text);
		setText(box.querySelector(".said"), said);
		const items = pool(box.querySelector("ol"), evidence.length, () => element(html`
			<li><button type="button"><span></span> <em></em></button></li>`));
		evidence.forEach((e, i) => {
			const button = items[i].firstElementChild;
			Object.assign(button.dataset, { at: e.at, event: e.event });
			setText(button.querySelector("span"), time(e.at));
			setText(button.querySelector("em"), e.text);
		});
	}
}

define("check-list", CheckList);
