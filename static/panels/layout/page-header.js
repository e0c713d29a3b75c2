// The header of every part. Its markup is in index.html, so that it is painted at once. It does not
// depend on app.js, which the lists of lessons and exhibits do not load.

import { setParameter } from "../../addresses/history.js";
import { askAddress, LOOKS, mannered } from "../../addresses/uri.js";
import { ownServerIsDown, RESTART_RUN } from "../../connection/own-server.js";
import { fetched } from "../../start/on-demand.js";
import { fill, html, setAttr } from "../../text/html.js";
import { define, Panel } from "../panel.js";

const root = document.documentElement;

/** @type {Record<string, string>} the link that is current for each value of data-bare */
const PARTS = { "": "explore", compare: "explore", script: "explore", course: "learn", lessons: "learn", lesson: "learn",
	build: "build", lab: "build", museum: "ask" };

/** currentPart returns the data-part of the current link. Ask includes the exhibits and the analysis board. */
function currentPart() {
	const { bare = "", board, ready } = root.dataset, query = new URLSearchParams(location.search);
	const onBoard = !bare && (ready === undefined ? query.has("logs") : board !== undefined);
	return onBoard || bare === "lesson" && query.has("museum") ? "ask" : PARTS[bare];
}

/** @param {string} code */
const languageName = code => new Intl.DisplayNames([code], { type: "language" }).of(code) ?? code;

/** @param {string} query */
const linkTo = query => mannered(query, location.search, LOOKS);

class PageHeader extends Panel {
	build() {
		const codes = document.querySelector("[data-languages]")?.getAttribute("data-languages") ?? "en";
		const languages = this.find("[name=language]");
		fill(languages, html`${codes.split(" ").map(code => html`<option value="${code}">${languageName(code)}</option>`)}`);
		languages.addEventListener("change", () => this.#chooseLanguage(languages.value));
		this.find("[data-part=explore]").addEventListener("click", (/** @type {MouseEvent} */ e) => this.#explore(e));
		this.listen("click", "[data-mode]", (/** @type {HTMLElement} */ { dataset: { mode }, ariaPressed }) => {
			if (!root.dataset.bare) this.intent("switchSource", { mode });
			else if (ariaPressed !== "true") this.#ifServed(() => this.#loadMode(mode));
		});
		document.addEventListener("click", e => this.#followLink(e));
		new MutationObserver(() => this.#update()).observe(root, { attributeFilter: ["data-bare", "data-board", "data-live", "data-ready", "lang"] });
		this.#update();
	}

	/** showMode sets the source switch. @param {string} mode "sim", "live", or another for neither */
	showMode(mode) {
		for (const name of ["sim", "live"]) setAttr(this.find(`[data-mode=${name}]`), "aria-pressed", String(name === mode));
		setAttr(this, "data-lab", mode === "lab");
	}

	/** loadMode switches the source outside Explore. For a live cluster, it loads the page again. @param {string | undefined} mode */
	#loadMode(mode) {
		if (mode === "sim" && "ready" in root.dataset) this.intent("returnToSimulation");
		else location.assign(linkTo(mode === "live" ? "?live" : "?welcome"));
	}

	/** followLink handles the header's links, and those to the live cluster anywhere in the page. @param {MouseEvent} e */
	#followLink(e) {
		const link = /** @type {Element} */ (e.target).closest?.('page-header nav a, page-header .brand a[href], a[href^="?live"]');
		const opensElsewhere = e.ctrlKey || e.metaKey || e.shiftKey || e.altKey;
		if (!(link instanceof HTMLAnchorElement) || opensElsewhere || e.defaultPrevented || root.dataset.site) return;
		e.preventDefault();
		link.closest("dialog")?.close(); // it would cover the message
		this.#ifServed(() => location.assign(link.href));
	}

	/**
	 * ifServed leaves the page only if its server is running. Otherwise the browser would replace it
	 * with an error page. A copy on a static host is not checked, because it also works offline.
	 * @param {() => void} leave
	 */
	async #ifServed(leave) {
		if (!root.dataset.site && await ownServerIsDown()) this.intent("say", { text: `No connection to ${location.host}. ${RESTART_RUN}` });
		else leave();
	}

	#update() {
		const { lang, dataset: { bare = "" } } = root;
		if (bare) this.showMode("live" in root.dataset ? "live" : "sim");
		const part = currentPart();
		for (const link of this.find("nav").children) {
			link.href = link.dataset.part === "ask" ? askAddress() : linkTo(link.search.split("&")[0]);
			setAttr(link, "aria-current", link.dataset.part === part && "page");
		}
		setAttr(this.find(".brand a"), "href", bare !== "welcome" && linkTo("?welcome"));
		const name = languageName(lang);
		this.find(".language b").textContent = name.length <= lang.length ? name : lang; // 中文, but DE
		this.find("[name=language]").value = lang;
	}

	/** @param {string} code */
	async #chooseLanguage(code) {
		const remember = () => {
			try {
				localStorage.setItem("raftarium.language", code);
				setParameter("lang", null);
			} catch {
				setParameter("lang", code); // storage is blocked
			}
		};
		// If a deployment has removed the translations, the new page must open in this language.
		addEventListener("beforesiteupdate", remember);
		try {
			await (await fetched("languages/language", false)).choose(code);
			remember();
			this.intent("translated");
		} catch (error) {
			this.intent("say", { text: /** @type {Error} */ (error).message });
		}
		removeEventListener("beforesiteupdate", remember);
		this.#update();
	}

	/** Explore keeps the cluster of the first screen, a lesson or the board. @param {MouseEvent} e */
	#explore(e) {
		const { bare = "", ready } = root.dataset;
		if (e.ctrlKey || e.metaKey || e.shiftKey || ready === undefined || !["", "welcome", "lesson"].includes(bare)) return;
		e.preventDefault();
		this.intent("fullView", { byHeader: true });
	}
}

define("page-header", PageHeader);
