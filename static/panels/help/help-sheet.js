// Help: what the signs mean, what to try first, and every key.

import { fill, html, icon } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { KEYS } from "../../commands/keys.js";

const SIGNS = [
	["leader", "Leader", "a crown and a filled header"],
	["follower", "Follower", "the arc around its name counts down to its election timeout"],
	["heartbeat", "Heartbeat", "it refills the timer of a follower"],
	["vote", "Vote", "a request is a question mark, and a granted vote is a circle with the voter's name"],
	["append", "Entries", "they travel from the leader's log to the others"],
	["commit", "Seats", "each vote or saved copy takes a seat beside the server that counts it; the marked seats are a majority"],
	["snapshot", "Snapshot", "a block that replaces old entries; a large one is sent in numbered pieces"],
	["transfer", "Hand-over", "a bolt: the leader asks a server to replace it"],
	["eye", "Read", "an eye: a server asks the leader which entries it must apply before it answers a read"],
	["doubt", "In doubt", "it may have lost data that it had acknowledged"],
	["cut", "Network", "a dashed line is a cut"],
];

const LOGS = [
	["unsaved", "x = 5", "Hollow: the server has the entry, but has not saved it to disk yet."],
	["saved", "x = 5", "Pale: saved, but this server does not know it to be committed."],
	["committed", "x = 5 ✓", "Solid, with a tick: committed. Only a committed entry cannot be lost."],
	["lost", "x = 5 ✗", "Red: committed, and then lost. A promise of Raft is broken."],
	["committed noop", "–", "A new leader starts its term with an entry that changes nothing."],
];

const LOG_PANEL = "In the Logs tab, the vertical line marks the last committed entry, and underlined entries have "
	+ "been applied. An arrow below a row shows entries on their way, and a crossed corner marks a replaced entry.";

const TRIES = [
	["Kill the leader.", "Click it and choose Kill. The others miss its heartbeats, and one of them starts an election."],
	["Cut the network.", "Press X and draw a line across the links. The smaller side can no "
		+ "longer commit."],
	["Degrade a link.", "Tap it to make it slow, lossy or clogged, in one direction or both."],
	["Go back.", "Drag the line at the bottom. Everything you see is computed from the recorded "
		+ "events."],
	["Change the past.", "Go back and kill another server. That starts a branch and keeps the "
		+ "original run. Share copies a link to it."],
];

// Replaces TRIES for real servers that the page controls but cannot kill.
const TRIES_UNOWNED = [
	["Isolate the leader.", "Press the button below the picture. The others miss its heartbeats, and one of them starts an election."],
	TRIES[1], TRIES[3],
];

const tries = list => list.map(([what, why]) => html`<li><b>${what}</b> ${why}</li>`);
const groups = [...new Set(KEYS.map(k => k.group))];
const row = k => html`<dt><kbd>${k.name}</kbd></dt><dd>${k.text}</dd>`;

class HelpSheet extends Panel {
	build() {
		fill(this, html`
			<dialog aria-labelledby="help-title" tabindex="-1">
				<header><h2 id="help-title">How to read and play</h2>
					<button type="button" class="button only-icon close" aria-label="Close">
						${icon("close")}</button></header>
				<div class="body">
					<section><h3>Try this first</h3><ol class="tries"></ol>
						<h3>The signs</h3>
						<p><b>A term is a numbered period with one leader at most.</b> Each election begins a
							new one.</p>
						<p>Colour shows the term. Red is harm, green is a confirmed answer, and grey is a server that is down.</p>
						<ul>${SIGNS.map(([sign, name, text]) => html`
							<li>${icon(sign)}<span><b>${name}</b>: ${text}</span></li>`)}</ul>
						<h3>The logs</h3>
						<ul>${LOGS.map(([look, sample, text]) => html`
							<li><i class="cell ${look}" aria-hidden="true" translate="no">${sample}</i>
								<span>${text}</span></li>`)}</ul>
						<ul class="plain"><li>${LOG_PANEL}</li></ul>
					</section>
					<section>${groups.map(g => html`<h3>${g}</h3>
						<dl>${KEYS.filter(k => k.group === g).map(row)}</dl>`)}</section>
				</div>
				<footer>This page runs a real Raft implementation, compiled from Go for the browser. The same code runs on servers. <a href="https://raft.github.io/raft.pdf" target="_blank"
					rel="noopener noreferrer">The paper ↗</a></footer>
			</dialog>`);
		const dialog = this.find("dialog");
		this.listen("click", ".close", () => dialog.close());
		dialog.addEventListener("click", e => { if (e.target === dialog) dialog.close(); });
	}

	/** toggle opens or closes it. @param {boolean} [unowned] the page cannot kill the servers */
	toggle(unowned) {
		const dialog = this.find("dialog");
		fill(this.find(".tries"), html`${tries(unowned ? TRIES_UNOWNED : TRIES)}`);
		if (dialog.open) return dialog.close();
		dialog.showModal();
		dialog.focus(); // and not its first button, which Space would press
	}

	get open() { return this.find("dialog").open; }
}

define("help-sheet", HelpSheet);
