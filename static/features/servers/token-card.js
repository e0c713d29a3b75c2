// Prompts for a token when a live cluster denies access, or grants only read access that a token can
// extend. Otherwise it explains what would allow commands.

import { Card } from "../../panels/card.js";
import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { upper } from "../../text/format.js";
import { define } from "../../panels/panel.js";
import { keepToken, liveUri, tokenFor } from "../../addresses/uri.js";

// What is pasted may have invisible characters around it.
const plain = text => text.replace(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, "");

class TokenCard extends Card {
	#address = "";
	#source = null;  // of the latest view
	#denied = false; // the card is about a denial, whose cluster may not be the one on the stage

	build() {
		super.build();
		setAttr(this, "role", "dialog");
		setAttr(this, "aria-labelledby", "token-card-title");
		fill(this, html`
			<form>
				<header><h2 id="token-card-title"></h2>
					<button type="button" class="close" aria-label="Close">${icon("close")}</button>
				</header>
				<p class="why"></p>
				<label>Token of this cluster
					<input class="field" name="token" type="password" autocomplete="off"></label>
				<p class="hint"></p>
				<button class="button">Reconnect with it</button>
			</form>`);
		this.find("form").addEventListener("submit", e => this.#keep(e));
		this.closeBeside("source-note .watching");
	}

	toggle() {
		if (this.open) return this.close();
		this.#denied = false;
		const { uri, why, unowned } = this.#source;
		this.#show(uri, "You are watching only", why || "This cluster can only be watched.",
			unowned ? "" : "It stays in this tab. raftarium run writes it to DIR/token.");
	}

	/** prompt asks for the token of a cluster that has denied access. */
	prompt(uri, why) {
		this.#denied = true;
		this.#show(uri, "Enter a token", why, "It stays in this tab. The read-only token is enough.");
	}

	// An empty hint means that no token would help. The card then hides the token field and shows only the reason.
	#show(uri, title, why, hint) {
		this.#address = uri.split("#")[0];
		setText(this.find("h2"), title);
		setText(this.find(".why"), upper(why));
		setText(this.find(".hint"), hint);
		this.showOnly({ label: hint, ".hint": hint, "form > .button": hint });
		if (this.open) return;
		const field = this.find("[name=token]");
		field.value = this.#denied || !hint ? "" : tokenFor(this.#address);
		this.enter(hint ? field : this.find(".close"));
	}

	render({ source }) {
		this.#source = source;
		if (this.#denied) return;
		this.#address = source.uri.split("#")[0];
		if (source.caps.length > 0 || source.kind !== "live") this.close();
	}

	#keep(e) {
		e.preventDefault();
		keepToken(this.#address, plain(this.find("[name=token]").value));
		this.close();
		this.intent("open", { uri: liveUri(this.#address) });
	}
}

define("token-card", TokenCard);
