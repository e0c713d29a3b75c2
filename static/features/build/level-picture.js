// The picture with which a level opens. It illustrates the level's rule with two or three servers, and
// does not depend on the visitor's code.

import { html } from "../../text/html.js";
import { entryMarkup } from "./example-picture.js";

/**
 * Server is a lane of the picture. `log` has the term of each entry, and `committed` is the commit index.
 * @typedef {{id: number, role: string, log?: number[], committed?: number, note?: string}} Server
 */
/** @typedef {{arrow: "↓" | "↑", text: string}} Arrow what passes between the lanes above and below it */

const LEADER = "Leader", FOLLOWER = "Follower", CANDIDATE = "Candidate";
const VOTE_REQUEST = "Vote for me in term 1?";

/** @type {Record<string, (Server | Arrow)[]>} by the level's ID */
const PICTURES = {
	"heartbeats": [
		{ id: 1, role: LEADER },
		{ arrow: "↓", text: "Heartbeat" },
		{ id: 2, role: FOLLOWER, note: "must restart its election timer" }],
	"ask-for-votes": [
		{ id: 1, role: CANDIDATE, note: "must ask for votes" },
		{ arrow: "↓", text: VOTE_REQUEST },
		{ id: 2, role: FOLLOWER }],
	"grant-votes": [
		{ id: 1, role: CANDIDATE },
		{ arrow: "↓", text: VOTE_REQUEST },
		{ id: 2, role: FOLLOWER, note: "may vote for only one" },
		{ arrow: "↑", text: VOTE_REQUEST },
		{ id: 3, role: CANDIDATE }],
	"terms": [
		{ id: 1, role: LEADER, note: "term 1" },
		{ arrow: "↓", text: "Heartbeat" },
		{ id: 2, role: FOLLOWER, note: "is in term 3, and must refuse" }],
	"append": [
		{ id: 1, role: LEADER, log: [1, 1, 1] },
		{ arrow: "↓", text: "Entries 2 and 3" },
		{ id: 2, role: FOLLOWER, log: [1] }],
	"repair": [
		{ id: 1, role: LEADER, log: [1, 3] },
		{ arrow: "↓", text: "Entry 2 of term 3" },
		{ id: 2, role: FOLLOWER, log: [1, 2, 2] }],
	"commit": [
		{ id: 1, role: LEADER, log: [1, 1], committed: 1 },
		{ id: 2, role: FOLLOWER, log: [1] },
		{ id: 3, role: FOLLOWER, note: "unreachable" }],
	"who-may-lead": [
		{ id: 1, role: CANDIDATE, log: [1, 1, 1] },
		{ arrow: "↓", text: "Vote for me in term 3?" },
		{ id: 2, role: FOLLOWER, log: [1, 2], note: "must refuse" }],
	"save": [
		{ id: 1, role: FOLLOWER, log: [1], note: "voted for S2" },
		{ arrow: "↓", text: "Crash and restart" },
		{ id: 1, role: FOLLOWER, log: [1], note: "voted for S2" }],
	"figure-8": [
		{ id: 1, role: LEADER, log: [2, 4], note: "must not commit yet" },
		{ id: 2, role: FOLLOWER, log: [2] },
		{ id: 3, role: FOLLOWER, log: [3] }],
	"final": [
		{ id: 1, role: LEADER, log: [1, 2, 2], committed: 3 },
		{ id: 2, role: FOLLOWER, log: [1, 2, 2], committed: 3 },
		{ id: 3, role: FOLLOWER, log: [1, 2, 2], committed: 3 }],
	"snapshots": [
		{ id: 1, role: LEADER },
		{ arrow: "↓", text: "Snapshot" },
		{ id: 2, role: FOLLOWER, log: [1], note: "is far behind" }],
	"reads": [
		{ id: 1, role: LEADER, log: [1], committed: 1, note: "must not answer" },
		{ id: 2, role: LEADER, log: [1, 2], committed: 2 }],
};

/** @param {Server} server @param {(index: number, term: number) => string} commandOf */
const serverMarkup = ({ id, role, log = [], committed = 0, note }, commandOf) => html`<div class="server">
	<dt><span translate="no">S${id}</span> <span>${role}</span></dt>
	<dd>${log.length > 0 && html`<span class="entries">${log.map((term, i) =>
		entryMarkup({ index: i + 1, term, command: commandOf(i + 1, term), committed: i < committed }))}</span>`}
		${note && html`<span>${note}</span>`}</dd></div>`;

/** @param {Arrow} arrow */
const arrowMarkup = ({ arrow, text }) => html`<div class="arrow"><dt>${arrow}</dt><dd>${text}</dd></div>`;

/** pictureMarkup returns the picture of a level. @param {import("./levels.js").Level} level */
export function pictureMarkup({ id, title }) {
	/** @type {Map<string, string>} */
	const letters = new Map();
	/** Entries with the same index and term have the same command. @param {number} index @param {number} term */
	const commandOf = (index, term) => {
		const key = `${index} ${term}`, letter = letters.get(key) ?? String.fromCharCode("a".charCodeAt(0) + letters.size);
		letters.set(key, letter);
		return letter;
	};
	return html`<h2 id="lab-title" class="unseen">${title}</h2>
		<dl class="example level-picture">${PICTURES[id].map(part => ("arrow" in part ? arrowMarkup(part) : serverMarkup(part, commandOf)))}</dl>`;
}
