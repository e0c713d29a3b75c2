// One line for a class: whom this page follows, or who follows it, and the way out and back.

import { setParameter } from "../../addresses/history.js";
import { copyToClipboard } from "../../text/clipboard.js";
import { element, fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { keepEntered } from "../servers/entered-credential.js";
import { Presenter } from "./class-presenter.js";
import { Pupil } from "./class-pupil.js";

const WORDS = ["coral", "kelp", "lagoon", "pearl", "reef", "shell", "tide", "wave"];
const named = () => WORDS[Math.floor(Math.random() * WORDS.length)] + "-"
	+ (10 + Math.floor(Math.random() * 90));

const HERE = "Only this machine can open it. To let others in, start Raftarium with: raftarium run --class";

// The server that the page came from draws it. The link may have a key, so it must not be in the request's URL.
async function codeOf(link) {
	// With the page's own policy, no-referrer, a browser may send "null" as the Origin header.
	const response = await fetch("v1/qr", { method: "POST", referrerPolicy: "same-origin",
		body: new URLSearchParams({ text: link }) }).catch(() => null);
	return response?.ok ? "data:image/svg+xml," + encodeURIComponent(await response.text()) : "";
}

// A key has a smaller line of its own. Students can type the address without it to follow a simulation.
function linkMarkup(link) {
	const [address, key] = link.replace(/^https?:\/\//, "").split("#");
	return html`${address}<small>${key ? "#" + key : ""}</small>`;
}

class ClassBar extends Panel {
	#pupil = null;
	#presenter = null;
	#copied = false; // the address asks to present: it may be another one's

	build() {
		document.querySelector("page-header").after(this); // it is read there
		this.hidden = true;
		setAttr(this, "role", "region");
		setAttr(this, "aria-label", "The class");
		fill(this, html`<p role="status"><b></b> <a target="_blank" rel="noopener" translate="no"></a> <span></span></p>
			<form hidden><input class="field" name="token" type="password" autocomplete="off"
				aria-label="Link, key or token" placeholder="Link, key or token">
				<button class="button">Present with it</button></form>
			<button type="button" class="button copy">Copy the link</button>
			<button type="button" class="button code" aria-haspopup="dialog">QR code</button>
			<button type="button" class="button filled back">Back to the class <kbd>J</kbd></button>
			<button type="button" class="button leave"></button>`);
		this.listen("click", ".back", () => {
			this.intent("hush"); // what was said of one's own run
			this.back();
		});
		this.listen("click", ".leave", () => this.leave());
		this.listen("click", ".copy", () => this.#copy());
		this.listen("click", ".code", () => this.#large());
		this.find("form").addEventListener("submit", e => {
			e.preventDefault();
			const problem = keepEntered(location.href, this.find("input").value);
			this.find("input").value = "";
			if (problem) return this.intent("say", { text: problem });
			this.#presenter.connect();
			this.#show();
		});
		addEventListener("keychange", () => {
			this.#pupil?.keyChanged();
			if (this.#presenter?.asks) this.#presenter.connect();
		});
	}

	/** begin does what the page's address asks for. */
	begin() {
		const query = new URLSearchParams(location.search);
		this.#copied = query.has("teach");
		if (this.#copied) this.teach(query.get("teach"));
		else this.#follow(query.get("follow"));
	}

	#follow(name) {
		this.#presenter = null;
		this.#pupil = new Pupil(name, () => this.#show());
		this.#address("follow", name);
		this.#show();
	}

	/** teach lets a class follow this page. */
	teach(name = named()) {
		if (this.#presenter?.pupils >= 0) {
			return this.intent("say", { text: "A class follows already: its address stands at the top." });
		}
		if (this.#presenter) return this.#presenter.connect();
		this.#pupil?.close();
		this.#pupil = null;
		this.#presenter = new Presenter(name, () => this.#show());
		this.#address("teach", name);
		this.#show();
	}

	/** back leads to what the class sees. */
	back() { this.#pupil?.back(); }

	/** leave ends the class, or follows it no longer. */
	leave() {
		this.#presenter?.close();
		this.#pupil?.close();
		this.#presenter = this.#pupil = null;
		this.#address();
		this.#show();
	}

	render(view, page) {
		this.#presenter?.take(view, page);
		this.#pupil?.take(view, page);
		page.pupil = this.#pupil;
	}

	// The address keeps the class when the page is loaded again.
	#address(key, name) {
		for (const role of ["follow", "teach"]) setParameter(role, role === key ? name : null);
	}

	#show() {
		if (this.#copied && this.#presenter?.asks) return this.#follow(this.#presenter.name);
		this.hidden = !this.#pupil && !this.#presenter;
		setAttr(this, "data-role", this.#pupil ? "pupil" : "presenter");
		if (this.#presenter) this.#presents(this.#presenter);
		if (this.#pupil) this.#follows(this.#pupil);
		this.intent("refresh"); // where nothing moves there would be no view to tell of
	}

	#presents({ link, lonely, pupils, trouble, asks, notice }) {
		const on = pupils >= 0;
		const count = pupils === 1 ? "1 page follows." : `${pupils} pages follow.`;
		this.#say(on ? "The class follows at" : trouble ? "" : "The class is about to begin.",
			trouble || (on ? [count, notice, lonely && HERE].filter(Boolean).join(" ") : ""));
		this.find("a").hidden = this.find(".copy").hidden = !on;
		if (this.find("a").href !== link) fill(this.find("a"), linkMarkup(link));
		setAttr(this.find("a"), "href", link);
		setAttr(this.find("a"), "title", lonely ? HERE : null);
		this.find(".code").hidden = !on || lonely;
		setAttr(this, "data-state", on || !trouble ? "on" : "lost");
		this.find("form").hidden = !asks;
		this.find(".back").hidden = true;
		setText(this.find(".leave"), on ? "End the class" : "Leave the class");
	}

	#follows({ name, alone, away, trouble }) {
		this.#say(alone ? "You are on your own." : trouble ? "" : `You follow ${name}.`,
			trouble || (alone ? "" : away ? "Nobody presents just now."
				: "Try something, and you are on your own."));
		for (const part of ["a", ".copy", ".code", "form"]) this.find(part).hidden = true;
		setAttr(this, "data-state", alone ? "alone" : trouble || away ? "lost" : "on");
		this.find(".back").hidden = !alone;
		setText(this.find(".leave"), "Leave the class");
	}

	#say(first, more) {
		setText(this.find("b"), first);
		setText(this.find("span"), more);
	}

	// The address as large as the window, so that it can be read and scanned from the last row.
	async #large() {
		const { link } = this.#presenter, code = await codeOf(link);
		if (!code) return this.intent("say", { text: "The QR code could not be loaded." });
		if (document.querySelector(".class-code")) return; // the button was pressed twice
		const dialog = element(html`<dialog class="class-code" aria-label="The address of the class">
			<img alt="QR code of the address below" src="${code}">
			<p translate="no">${linkMarkup(link)}</p>
			<form method="dialog"><button class="button">Close</button></form></dialog>`);
		dialog.addEventListener("close", () => dialog.remove());
		document.body.append(dialog);
		dialog.showModal();
	}

	async #copy() {
		const { link, lonely } = this.#presenter;
		const said = await copyToClipboard(link) ? "Copied: the link for the class."
			: "The browser let nothing be copied.";
		this.intent("say", { text: lonely ? `${said} ${HERE}` : said });
	}
}

define("class-bar", ClassBar);
