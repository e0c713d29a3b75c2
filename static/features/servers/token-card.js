// Prompts for a link, a key or a token when a live cluster denies access, or grants only read access
// that one of them can extend. Otherwise it explains what would allow commands.

import { Card } from "../../panels/card.js";
import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { upper } from "../../text/format.js";
import { define } from "../../panels/panel.js";
import { keepToken, liveUri, placeOf, tokenFor } from "../../addresses/uri.js";
import { keepEntered } from "./entered-credential.js";

const ANY_CREDENTIAL = "Link, key or token";
const WHICH_LINK = "If you started Raftarium, use the first URL that it printed. Otherwise ask for a link that ends with "
	+ "“#key=…”, such as the link for viewers.";
const WHERE_KEPT = "A key stays in this browser, and a token in this tab. raftarium run writes the token to DATA/token.";

class TokenCard extends Card {
	#address = "";
	#source = null;  // of the latest view
	#denied = false; // the card is about a denial, whose cluster may not be the one on the stage
	#usesKeys = "";  // the place of the last cluster that has asked for a key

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
				<label><span></span>
					<input class="field" name="token" type="password" autocomplete="off"></label>
				<p class="problem" role="alert" hidden></p>
				<p class="hint"></p>
				<button class="button">Reconnect with it</button>
			</form>`);
		this.find("form").addEventListener("submit", e => this.#keep(e));
		this.closeBeside("source-note .watching");
	}

	/** address is the URI of the cluster that the card is about. */
	get address() { return this.#address; }

	toggle() {
		if (this.open) return this.close();
		this.#denied = false;
		const { uri, why, unowned } = this.#source;
		this.#show(uri, "You are watching only", why || "This cluster can only be watched.",
			unowned ? "" : WHERE_KEPT);
	}

	/** prompt asks for the credential of a cluster that has denied access. */
	prompt(uri, why, needsKey) {
		this.#denied = true;
		// A refused token would be sent again after a reload, even if the cluster then needs none.
		if (tokenFor(uri)) keepToken(uri, "");

		// The denial of a wrong token does not say whether the cluster uses keys.
		if (needsKey) this.#usesKeys = placeOf(uri);
		if (this.#usesKeys === placeOf(uri)) this.#show(uri, "Enter a link", why, WHICH_LINK);
		else this.#show(uri, "Enter a token", why, "It stays in this tab. The read-only token is enough.", "Token of this cluster");
	}

	// An empty hint means that no token would help. The card then hides the token field and shows only the reason.
	#show(uri, title, why, hint, label = ANY_CREDENTIAL) {
		this.#address = uri.split("#")[0];
		setText(this.find("h2"), title);
		setText(this.find(".why"), upper(why));
		setText(this.find(".hint"), hint);
		setText(this.find("label span"), label);
		this.showOnly({ ".problem": false, label: hint, ".hint": hint, "form > .button": hint });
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
		const field = this.find("[name=token]"), problem = keepEntered(this.#address, field.value);
		field.value = "";
		setText(this.find(".problem"), problem);
		this.showOnly({ ".problem": problem });
		if (problem) return;

		this.close();
		this.intent("open", { uri: liveUri(this.#address) });
	}
}

define("token-card", TokenCard);
