// The front page of Ask. It searches while the visitor types, and keeps the text in the address.

import { fill, html, setText } from "../../text/html.js";
import { absolute, ASK, find, language, withLooks } from "./page.js";
import { onSearch, searchAddress, searchBox as input, textInAddress } from "./search-box.js";
import { MAX_QUERY_LENGTH, Search } from "./search.js";

/** @typedef {import("./search.js").Result} Result */

/** @type {Record<string, string>} */
const LABELS = { answer: "Answer", term: "Definition", chapter: "Course", lesson: "Lesson", exhibit: "Bug",
	setting: "Setting", board: "Analysis board" };

const CLOSEST = "No answer clearly matches. These are the closest subjects.";
const NOTHING = "Nothing here fits that. Try other words, or choose a topic.";
const TOO_LONG = "The text has more than 100,000 characters. Paste only the question.";

/** The search box grows with its text, up to this many lines. */
const MAX_ROWS = 4;

/** @type {Promise<Search> | null} */
let loading = null;

function loadIndex() {
	loading ??= fetch(ASK + "index.json").then(async response => new Search(await response.json())).catch(error => {
		loading = null; // the next search tries again
		throw new Error("The search could not be loaded. Check your connection, and try again.", { cause: error });
	});
	return loading;
}

/** @type {Map<string, Promise<Element[]>>} */
const covers = new Map();

/** COVER selects the first run's picture in both themes, and the texts that say what was simulated. */
const COVER = ".cannot, #run-1 h2 span, #run-1 [data-cover] .wide";

/** coverOf fetches an answer's page for its picture. @param {string} link */
function coverOf(link) {
	const cover = covers.get(link) ?? fetch(link).then(response => response.text())
		.then(text => [...new DOMParser().parseFromString(text, "text/html").querySelectorAll(COVER)])
		.catch(() => []);
	covers.set(link, cover);
	return cover;
}

/** @param {Result} result */
const card = ({ title, summary, rest, link }) => html`<article><div class="cover" aria-hidden="true"></div>
	<div><h2><a href="${withLooks(link)}" translate="no">${title}</a></h2><p translate="no"><b>${summary}</b> ${rest}</p>
		<a class="button filled" href="${withLooks(link)}" tabindex="-1">See why</a></div></article>`;

/** The index has its own translations, except of the board's result. @param {Result} result */
const row = ({ kind, title, summary, link }) => html`<li><small>${LABELS[kind]}</small>
	<p translate="${kind === "board" ? "yes" : "no"}"><a href="${withLooks(link)}">${title}</a> <span>${summary}</span></p></li>`;

/** @param {Result[]} results */
const list = results => (results.length > 0 ? html`<ol>${results.map(row)}</ol>` : "");

/** @param {import("./search.js").Findings} findings @param {string} [emptyStatus] is shown if there are no results */
async function show({ results: all, isStrong, closest }, emptyStatus = NOTHING) {
	const results = closest ?? all;
	const box = find("#results"), best = isStrong && results[0].kind === "answer" ? results[0] : null;
	const caveat = !isStrong && !closest && results.length > 0 ? html`<h2 class="closest">${CLOSEST}</h2>` : "";
	setText(find("#status"), results.length > 0 ? `Results: ${results.length}` : emptyStatus);
	find("#status").classList.toggle("unseen", results.length > 0);
	box.hidden = results.length === 0;
	find("#browse").hidden = !box.hidden;
	fill(box, html`${best ? card(best) : caveat}${list(results.slice(best ? 1 : 0))}`);
	if (!best) return;
	const cover = box.querySelector(".cover"), pictures = await coverOf(best.link);
	cover.hidden = pictures.length === 0;
	cover.append(...pictures.map(picture => document.importNode(picture, true)));
}

async function update() {
	const text = input.value;
	input.rows = 1;
	while (input.rows < MAX_ROWS && input.scrollHeight > input.clientHeight) input.rows++;
	if (!text.trim()) return show({ results: [] }, "");
	if (text.length > MAX_QUERY_LENGTH) return show({ results: [] }, TOO_LONG);
	try {
		const findings = (await loadIndex()).find(text, language);
		if (text === input.value) show(findings);
	} catch (error) {
		show({ results: [] }, /** @type {Error} */ (error).message);
	}
}

/** search implements raftarium.search. @param {string} text */
async function search(text) {
	if (typeof text !== "string") throw new TypeError(`search: the text must be a string, not ${typeof text}`);
	return (await loadIndex()).find(text, language).results
		.map(({ title, kind, link }) => ({ title, kind, link: absolute(link).href }));
}

Object.assign(globalThis, { raftarium: { search } });
input.addEventListener("input", update);
// Safari allows only a few changes of the address per second, so it is set after a pause.
let addressTimer = 0;
input.addEventListener("input", () => {
	clearTimeout(addressTimer);
	addressTimer = setTimeout(showAddress, 300);
});
const showAddress = () => history.replaceState(null, "", withLooks(`./${searchAddress()}`));
find("#results").addEventListener("click", showAddress);
onSearch(async () => {
	await update();
	showAddress();
	find("#results a")?.focus();
});
find("main").addEventListener("keydown", (/** @type {KeyboardEvent} */ e) => {
	if (e.target === input && input.rows > 1 && input.selectionStart < input.value.length) return; // the key moves the caret
	const stops = [input, ...document.querySelectorAll("#results a:not(.button)")], at = stops.indexOf(/** @type {Element} */ (e.target));
	const next = at >= 0 && !e.isComposing && stops[at + ({ ArrowDown: 1, ArrowUp: -1 }[e.key] ?? NaN)];
	if (!(next instanceof HTMLElement)) return;
	e.preventDefault();
	next.focus();
});
input.value ||= textInAddress();
if (location.hash) document.getElementById(location.hash.slice(1))?.querySelector("details")?.setAttribute("open", "");
else if (matchMedia("(pointer: fine)").matches) input.focus();
loadIndex().catch(() => {}); // update reports the error
update();
