// The index page of the museum of bugs (?museum). Each card links to a run that demonstrates one
// bug.

import { mannered } from "../../addresses/uri.js";
import { focusOnEntry } from "../../panels/main-button.js";
import { fill, html, spoken } from "../../text/html.js";
import { translateLabels } from "../sharing/picture-labels.js";
import { section } from "../../text/format.js";
import { museum, starters } from "./library.js";

/** @typedef {Record<string, string>} Bug an exhibit of museum.json */
/** @typedef {{name: string, light: string, dark: string}} Starter */

/** @param {string} query */
export const linkTo = query => mannered(query, location.search);

/** lay replaces the page's content with the museum's index. */
export async function lay() {
	/** @type {[Bug[], Starter[]]} */
	const [all, first] = await Promise.all([museum(), starters()]);
	/** @param {string} origin */
	const count = origin => all.filter(bug => bug.origin === origin).length;
	const main = document.createElement("main");
	main.className = "museum-hall";
	fill(main, html`<header><h1>The museum of bugs</h1>
		<p><span>Here are ${all.length} ways to get Raft wrong.</span>
			<span>${count("reported")} come from public reports about real systems, ${count("common")} are
				mistakes for which no report is cited, and ${count("own")} were found in Raftarium itself.</span>
			<span>Each exhibit rebuilds one bug in Raftarium, shows a short run in which it breaks a promise
				of Raft, and states the right rule.</span></p>
		<p class="more"><a class="button filled" href="${linkTo("?dare")}">Make a cluster lose a write</a>
			<a class="button" href="${linkTo("?course")}">Learn Raft in 10 minutes</a>
			<a class="button" href="${linkTo("?lessons")}">All lessons</a></p>
		<input class="field" type="search" placeholder="Search, for example etcd" aria-label="Search the bugs">
		</header>
		<section class="start"><h2>Start here</h2>
			<ul>${first.flatMap(s => all.filter(b => b.name === s.name)).map(b => card(b, true))}</ul></section>
		${[...new Set(all.map(({ room }) => room))].map(room => html`<section><h2>${room}</h2>
			<ul>${all.filter(b => b.room === room).map(b => card(b, false))}</ul></section>`)}`);
	main.querySelectorAll("figure").forEach((figure, i) => draw(figure, first[i]));
	showHall(main, "The museum of bugs");
}

/**
 * showHall replaces the page's content with a list of cards that has a search field.
 * @param {HTMLElement} main @param {string} title
 */
export function showHall(main, title) {
	main.querySelector("input")?.addEventListener("input", e =>
		filterCards(main, /** @type {HTMLInputElement} */ (e.target).value));
	document.title = `${spoken.text(title)} \u2013 Raftarium`;
	document.body.querySelectorAll(":scope > :not(page-header, .sprite)").forEach(panel => panel.remove());
	document.body.append(main);
	document.documentElement.dataset.ready = "";
	focusOnEntry(main.querySelector("a.filled"));
}

/**
 * draw inserts the SVGs for both themes, of which CSS shows one. They are parsed as XML, not as
 * HTML.
 * @param {HTMLElement} figure @param {Starter} starter
 */
function draw(figure, starter) {
	for (const theme of /** @type {const} */ (["light", "dark"])) {
		const svg = new DOMParser().parseFromString(starter[theme], "image/svg+xml").documentElement;
		svg.classList.add(theme);
		figure.append(document.importNode(svg, true));
	}
	translateLabels(figure);
}

/**
 * filterCards hides the cards that do not contain every search word.
 * @param {HTMLElement} main @param {string} words
 */
function filterCards(main, words) {
	const all = words.toLowerCase().split(/\s+/);
	for (const section of main.querySelectorAll("section")) {
		const cards = [...section.querySelectorAll("li")];
		for (const li of cards) {
			const text = li.textContent?.toLowerCase() ?? "";
			li.hidden = !all.every(word => text.includes(word));
		}
		// Hide the starter section during a search, because its cards also appear in the other
		// sections.
		const repeats = section.matches(".start") && words.trim() !== "";
		section.hidden = repeats || cards.every(li => li.hidden);
	}
}

/** @param {Bug} bug @param {boolean} pictured */
const card = ({ name, heading, title, rule, section: where, source, origin }, pictured) => html`<li>
	<a href="${linkTo(`?museum=${name}&calm`)}">${pictured && html`<figure aria-hidden="true"></figure>`}
		<b>${heading}</b><span>${title}</span>
		<span class="rule"><b>The rule:</b> <span>${rule}</span></span>
		<small>${section(where)} · <i translate="${origin === "reported" ? "no" : "yes"}">${source}</i></small></a></li>`;
