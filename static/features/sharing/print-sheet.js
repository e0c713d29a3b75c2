// A scenario for paper: its lesson, and a picture of the cluster for each step. The pictures are
// made when the page is built, so no program is fetched.

import { absoluteLink } from "../../addresses/markdown.js";
import { scenarioQuery, SCRIPT, withScript } from "../../addresses/uri.js";
import { fill, html } from "../../text/html.js";
import { section, termColour, termLap, time } from "../../text/format.js";
import { unmarked } from "../../text/opaque.js";
import { linkedLesson, missing, printouts, tours } from "../scenarios/library.js";
import { translateLabels } from "./picture-labels.js";

/** lay replaces the page by the sheet of the scenario that its address names. */
export async function lay() {
	const query = new URLSearchParams(location.search);
	const name = query.has("script") ? SCRIPT : query.get("scenario") ?? "";
	const { dataset } = document.documentElement;
	dataset.theme = "light"; // as paper is
	const main = document.createElement("main");
	main.className = "paper-sheet";
	const [all, plates] = name === SCRIPT ? [] : await Promise.all([tours(), printouts()]);
	const wanted = name === SCRIPT ? await linkedLesson(true).catch(() => null) : all.find(t => t.name === name);
	if (wanted) sheet(main, { ...wanted, steps: (wanted.plates ?? plates[name]).map((p, i) => printed(wanted, i, p)) });
	else if (all) choice(main, name, all);
	else fill(main, await missing(name).then(({ title, text }) => html`<header><h1>${title}</h1><p>${text}</p></header>`));
	document.body.replaceChildren(main);
	dataset.ready = "";
}

// What was learned stands above all steps, and not once more in the last one.
function printed({ lesson, steps }, i, plate) {
	const { text, question } = steps[i];
	return { text: lesson && text.endsWith(lesson) ? text.slice(0, -lesson.length).trim() : text, question, ...plate };
}

function sheet(main, { name, title, lesson, section: where, bug, steps, own, claims }) {
	document.title = `${unmarked(title)} – Raftarium`;
	const back = absoluteLink(withScript(scenarioQuery({ name, uri: "" })));
	fill(main, html`<header><p class="brand">Raftarium</p>
			<h1>${bug && html`<small>An injected bug</small> `}${title}</h1>
			<p class="lesson">${lesson}</p>
			<p class="source">${source(where)}</p>
			${claims?.(true)}
			<p class="choice"><button type="button" class="button filled">Print</button>
				<label><input type="checkbox" name="blank"> without the answers</label></p></header>
		<ol>${steps.map(step)}</ol>
		<footer><p>${signs(bug, steps.flatMap(s => s.logs?.rows ?? []), own)}</p>
			<p>Watch it and experiment: <a href="${back}">${back}</a></p></footer>`);
	main.querySelector("button").addEventListener("click", () => print());
	const blank = main.querySelector("[name=blank]");
	const hide = () => main.toggleAttribute("data-blank", blank.checked);
	blank.checked = new URLSearchParams(location.search).has("blank");
	blank.addEventListener("change", hide);
	blank.closest("label").hidden = !steps.some(s => s.question);
	hide();
	const pictures = steps.filter(s => s.picture);
	for (const [i, figure] of main.querySelectorAll("figure").entries()) {
		figure.append(drawn(pictures[i].picture));
		translateLabels(figure);
	}
}

// signs tells those that the sheet has.
const signs = (bug, rows, isScript) => [isScript ? "The server with the crown is the leader."
	: "Each picture shows the result of its step. The server with the crown is the leader.",
	"A ring is an election timer, a heart is a heartbeat, and a box with a dash is a new leader’s empty entry.",
	bug && "Red shows where a promise of Raft is broken.",
	rows.length > 0 && "In the logs, each box is an entry with its term. A dark box with a tick means "
		+ "that the server knows the entry is committed.",
	rows.some(r => r.terms.includes(0)) && "A dot is an entry that has been compacted into a snapshot.",
].filter(Boolean).join(" ");

const source = where => where && (where.startsWith("thesis") ? "Ongaro’s " : "The Raft paper, ")
	+ section(where);

// A picture is read as XML, so that it never passes for markup of the page.
const drawn = text => document.importNode(
	new DOMParser().parseFromString(text, "image/svg+xml").documentElement, true);

const step = ({ text, question, at, picture, logs }) => html`<li>
	${picture && html`<figure></figure>`}
	<div><p>${text}</p>${question && answered(question)}${logs && table(logs)}
		${picture && html`<p class="at">after ${time(at)}</p>`}</div></li>`;

const answered = ({ text, answers, right, why }) =>
	html`<p class="answered"><b>${text}</b> <span class="solution">${answers[right]}. ${why}</span>
		<span class="choices">${answers.map((answer, i) => html`<span>${"ABCDEF"[i]}: ${answer}</span> `)}</span></p>`;

function table({ from: first, rows }) {
	const width = Math.max(...rows.map(r => r.terms.length));
	const columns = Array.from({ length: width }, (_, i) => i);
	return html`<table><thead><tr><th scope="col">Log</th>${columns.map(i =>
		html`<th scope="col">${first + i}</th>`)}</tr></thead>
		<tbody>${rows.map(r => html`<tr ${r.down && html`class="down"`}>
			<th scope="row" ${r.leads && html`class="leads"`}>${r.name}</th>
			${columns.map(i => cell(r, i))}</tr>`)}</tbody></table>`;
}

function cell({ terms, commit }, i) {
	if (i >= terms.length) return html`<td></td>`;
	const term = terms[i];
	if (term === 0) return html`<td title="In a snapshot">·</td>`;
	return html`<td ${i < commit && html`class="committed"`} data-t="${termColour(term)}" ${
		termLap(term) && html`data-lap`}>${term}</td>`;
}

// Who names no scenario, or none that there is, may choose one.
function choice(main, name, all) {
	fill(main, html`<header><p class="brand">Raftarium</p>
			<h1>${name ? `There is no lesson “${name.slice(0, 60)}”` : "Lessons to print"}</h1>
			<p class="lesson">Each of these has a sheet with a picture of every step.</p></header>
		<ul>${all.map(t => html`<li><a href="?print&scenario=${t.name}">${t.title}</a>
			<span>${t.lesson}</span></li>`)}</ul>`);
}
