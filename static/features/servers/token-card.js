// Asks for the token of a live cluster that may only be watched without it.

import { Card } from "../../panels/card.js";
import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { define } from "../../panels/panel.js";
import { keepToken, liveUri, tokenFor } from "../../addresses/uri.js";

// What is pasted may have invisible characters around it.
const plain = text => text.replace(/^[\s\p{Cf}]+|[\s\p{Cf}]+$/gu, "");

class TokenCard extends Card {
	#address = "";

	build() {
		super.build();
		setAttr(this, "role", "dialog");
		setAttr(this, "aria-labelledby", "token-card-title");
		fill(this, html`
			<form>
				<header><h2 id="token-card-title">You are watching only</h2>
					<button type="button" class="close" aria-label="Close">${icon("close")}</button>
				</header>
				<p class="why"></p>
				<label>Token of this cluster
					<input class="field" name="token" type="password" autocomplete="off"></label>
				<p class="hint">It stays in this tab. raftarium run writes it to DIR/token.</p>
				<button class="button">Reconnect with it</button>
			</form>`);
		this.find("form").addEventListener("submit", e => this.#keep(e));
		this.closeBeside("source-note .watching");
	}

	toggle() {
		if (this.open) return this.close();
		const field = this.find("[name=token]");
		field.value = tokenFor(this.#address);
		this.enter(field);
	}

	render({ source }) {
		this.#address = source.uri.split("#")[0];
		setText(this.find(".why"), source.why || "This cluster can only be watched.");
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
