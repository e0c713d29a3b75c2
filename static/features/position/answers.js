// Words the planner's answers for the board's card and for the stage.

import { opaque, unmarked } from "../../text/opaque.js";

/** @typedef {import("./planner.js").Analysis} Analysis */
/** @typedef {import("./planner.js").Election} Election */
/** @typedef {import("./planner.js").UnsafeEntry} UnsafeEntry */

/** QUESTIONS are what the board answers, in the order of answersOf. */
export const QUESTIONS = ["Can these logs occur?", "Which servers could be elected next?", "Which entries can never be lost?"];

/** answersOf returns one answer for each question, or only the first if the logs have no history. @param {Analysis} analysis */
export function answersOf(analysis) {
	const verdict = { title: verdictTitle(analysis), reason: analysis.reason };
	if (analysis.verdict !== "possible") return [verdict];
	return [verdict, { title: winnersTitle(analysis), reason: "" }, { title: safeTitle(analysis), reason: analysis.safeWhy }];
}

/** nameOf returns the visitor's name for a server. @param {Analysis} analysis @param {number} id */
export const nameOf = ({ servers }, id) => servers[id - 1].name;

/** @param {Analysis} analysis @param {number[]} ids */
const names = (analysis, ids) => ids.map(id => nameOf(analysis, id)).join(", ");

/** @param {Analysis} analysis */
const hasUnknown = ({ servers }) => servers.some(s => s.unknown);

/** entryKey names an entry as the Inspect tab does. @param {{index: number, term: number}} entry */
export const entryKey = ({ index, term }) => `e${index}@${term}`;

/** @param {Analysis} analysis */
export function verdictTitle({ verdict, heading, servers }) {
	if (heading) return heading;
	const cluster = servers.length === 1 ? "one server" : `${servers.length} servers`;
	if (verdict === "undecided") return `No history was found with ${cluster}`;
	return verdict === "possible" ? `These logs can occur with ${cluster}` : `These logs cannot occur with ${cluster}`;
}

/** premises returns what a question assumes beyond the logs. @param {Analysis} analysis */
export function premises(analysis) {
	const { gap, indexes } = analysis;
	if (gap.node) {
		return `${nameOf(analysis, gap.node)} lacks entry ${indexes[gap.index - 1] + 1}, but has a later one. `
			+ "The entries after the gap are not drawn.";
	}
	const gone = names(analysis, analysis.servers.filter(s => s.gone).map(s => s.id));
	return gone ? `${analysis.assumptions} Permanently down: ${gone}.` : analysis.assumptions;
}

// Matches the notes that only list the lines that were read, and the one that reveals that the logs can occur.
const ONLY_FOR_THE_CARD = /are read from these lines|history was found/;

/** readingText returns the parser's notes on how it interpreted the typed logs. @param {Analysis} analysis */
export const readingText = ({ notes }) => notes.filter(note => !ONLY_FOR_THE_CARD.test(note)).join(" ");

/** unknownText says what the verdict has assumed about unknown logs. @param {Analysis} analysis */
export function unknownText(analysis) {
	const { verdict, servers, terms } = analysis, unknown = servers.filter(s => s.unknown);
	if (unknown.length === 0) return "";
	if (verdict === "impossible") return "The proof holds whatever the unknown logs are.";
	if (verdict === "undecided") return "For the unknown logs, only empty logs and prefixes of the known ones were tried.";
	const chosen = unknown.map(({ name, log }) => `${name} = [${log.map(term => terms[term]).join(" ")}]`);
	return `For the unknown logs, the run chooses: ${opaque(unmarked(chosen.join(", ")))}.`;
}

/** @param {number} first @param {number} last */
const range = (first, last) => (first === last ? `${last}` : `${first}–${last}`);

/** span returns the visitor's indexes for a drawn entry, such as "4–9". @param {Analysis} analysis @param {number} index */
export const span = ({ indexes }, index) => range(indexes[index - 1] + 1, indexes[index]);

/** @param {Analysis} analysis @param {{index: number, term: number}} entry */
export function entryTitle(analysis, { index, term }) {
	const own = span(analysis, index), ownTerm = analysis.terms[term];
	return own.includes("–") ? `Entries ${own} of term ${ownTerm}` : `Entry ${own} of term ${ownTerm}`;
}

/** drawnIndexes returns the indexes of the simulation's entries. @param {Analysis} analysis */
const drawnIndexes = ({ servers }) => Array.from({ length: Math.max(...servers.map(s => s.log.length)) }, (_, i) => i + 1);

/** legendLines returns the notes that list merged entries and skipped terms. @param {Analysis} analysis */
export function legendLines(analysis) {
	const { terms, term } = analysis;
	const merged = drawnIndexes(analysis).map(index => span(analysis, index)).filter(text => text.includes("–"));
	const omitted = terms.slice(1, term + 1).flatMap((own, i) => (own > terms[i] + 1 ? [range(terms[i] + 1, own - 1)] : []));
	return [merged.length > 0 ? `Merged entries, each range in one box: ${merged.join(", ")}` : "",
		omitted.length > 0 ? `Skipped terms, which have no entries: ${omitted.join(", ")}` : ""].filter(Boolean);
}

/**
 * renumberingLines maps the visitor's indexes and terms to the simulation's, as in "10 → 1, 11 → 2", and
 * optionally the names too. It returns no lines if they are the same.
 * @param {Analysis} analysis @param {boolean} withNames
 */
export function renumberingLines(analysis, withNames) {
	const { servers, terms, term } = analysis;
	/** @param {string[][]} pairs */
	const arrows = pairs => pairs.filter(([own, drawn]) => own !== drawn).map(p => p.join("\u00a0→\u00a0")).join(", ");
	const drawn = {
		servers: withNames ? arrows(servers.map(({ id, name }) => [unmarked(name), `S${id}`])) : "",
		entries: arrows(drawnIndexes(analysis).map(index => [span(analysis, index), `${index}`])),
		terms: arrows([...new Set([...servers.flatMap(s => s.log), term])].sort((a, b) => a - b).map(t => [`${terms[t]}`, `${t}`])),
	};
	return [drawn.servers && `The simulation calls your servers: ${opaque(drawn.servers)}`,
		drawn.entries && `The simulation numbers your entries: ${opaque(drawn.entries)}`,
		drawn.terms && `The simulation numbers your terms: ${opaque(drawn.terms)}`].filter(Boolean);
}

/**
 * labelDirectives returns the annotation lines that make the stage use the visitor's names and numbers
 * (see scene.ParseAnnotation).
 * @param {Analysis} analysis
 */
export function labelDirectives({ servers, indexes, terms }) {
	const names = servers.map(s => unmarked(s.shortName));
	const differs = (/** @type {number[]} */ table) => table.some((own, i) => own !== i);
	const lines = names.some((name, i) => name !== `S${i + 1}`) ? names.map(name => `name ${name}`) : [];
	if (differs(indexes)) lines.push(`indexes ${indexes.join(" ")}`);
	if (differs(terms)) lines.push(`termNumbers ${terms.join(" ")}`);
	return lines.join("\n");
}

/** @param {Analysis} analysis */
export function winnersTitle(analysis) {
	const { canWin, elections } = analysis;
	const undecided = names(analysis, elections.filter(e => e.undecided).map(e => e.candidate));
	if (canWin.length === 0) {
		return undecided ? `The known logs do not decide who can win: perhaps ${undecided}` : "No server can win the next election";
	}
	const first = names(analysis, canWin.slice(0, -1)), last = names(analysis, canWin.slice(-1));
	if (!first) return undecided ? `${last} can win the next election, and perhaps ${undecided}` : `Only ${last} can win the next election`;
	return undecided ? `${first} or ${last} can win next, and perhaps ${undecided}` : `${first} or ${last} can win next`;
}

/** @param {Analysis} analysis */
export function safeTitle(analysis) {
	const { safe, safeWhy, unsafe, indexes, terms } = analysis, first = indexes[0] + 1, last = indexes[safe];
	if (safe === 0 && safeWhy) return "The cluster has lost its majority";
	if (safe === 0 && hasUnknown(analysis)) return "No entry is known to be safe";
	if (safe === 0) return first > 1 ? "None of these entries is safe yet" : "No entry is safe yet";
	// If some log has another entry at one of these indexes, the index alone is ambiguous.
	if (unsafe.some(e => e.index <= safe)) return `Safe up to entry ${last} of term ${terms[safeTerms(analysis)[safe - 1]]}`;
	if (first === last) return `Entry ${last} is safe`;
	return first + 1 === last ? `Entries ${first} and ${last} are safe` : `Entries ${first} to ${last} are safe`;
}

/** mostCopiedUnsafe returns the unsafe entry that most servers have, if there is one. @param {Analysis} analysis */
export function mostCopiedUnsafe({ unsafe }) {
	const copies = Math.max(...unsafe.map(e => e.holders.length));
	return unsafe.find(e => e.holders.length === copies);
}

/** unsafeText explains an entry that is not safe. @param {Analysis} analysis @param {UnsafeEntry} [entry] */
export function unsafeText(analysis, entry) {
	const { safe, safeWhy, servers } = analysis;
	if (entry) return [hasUnknown(analysis) && "This holds for the chosen logs.", entry.why, entry.commit].filter(Boolean).join(" ");
	if (safe === 0 && safeWhy) return "";
	if (servers.some(s => s.log.length > safe)) return "The board cannot tell whether the other entries are safe.";
	return hasUnknown(analysis) ? "" : "These logs have no other entry.";
}

/** electionOf returns undefined for a server that is down. @param {Analysis} analysis @param {number} id */
export const electionOf = ({ elections, servers }, id) => elections.find(e => e.candidate === id && !servers[id - 1].down);

/** tally returns the outcome of an election with its count. @param {Analysis} analysis @param {Election} election */
function tally({ servers }, { candidate, wins, undecided, votes }) {
	if (servers[candidate - 1].down) return "Cannot campaign";
	const count = `${votes.filter(v => v.grants).length} of ${servers.length} votes`;
	if (wins) return `Can win: ${count}`;
	return undecided ? `Undecided: ${count}` : `Cannot win: ${count}`;
}

/** @param {Analysis} analysis @param {Election} election @param {Election["votes"][number]} vote */
function ballotTitle(analysis, election, { voter, grants, undecided }) {
	const { candidate } = election;
	if (voter === candidate) return tally(analysis, election);
	if (analysis.servers[voter - 1].down) return "Cannot vote";
	if (undecided) return "Its vote is unknown";
	return grants ? `Would vote for S${candidate}` : `Would refuse S${candidate}`;
}

/** supporters lists the servers that would grant their votes. @param {Analysis} analysis @param {Election} election */
export const supporters = (analysis, { votes }) => names(analysis, votes.filter(v => v.grants).map(v => v.voter));

/** @param {Analysis} analysis @param {Election} election */
export const votersText = (analysis, election) => `${tally(analysis, election)}, from ${supporters(analysis, election)}.`;

/**
 * ballots returns one row for each server in the election of a candidate. The titles are for the stage, which relabels them.
 * @param {Analysis} analysis @param {Election} election
 * @returns {{id: number, grants: boolean, undecided: boolean, title: string, detail: string}[]}
 */
export function ballots(analysis, election) {
	return election.votes.map(vote => {
		const { voter: id, grants, undecided, why } = vote;
		return { id, grants, undecided, title: ballotTitle(analysis, election, vote), detail: why };
	});
}

/**
 * annotation returns the directives with which the stage shows the answers (see scene.ParseAnnotation).
 * @param {Analysis} analysis
 * @param {number} candidate the selected server, or 0
 * @param {number} revealed the number of answers to show
 */
export function annotation(analysis, candidate, revealed) {
	const marked = revealed > 0 ? analysis.marked : [];
	const lines = ["terms", ...marked.map(({ node, index }) => `mark S${node} ${index}`)];
	const unknown = analysis.servers.filter(s => s.unknown).map(s => s.id);
	if (analysis.verdict !== "possible" || revealed < 2) {
		// Empty notes select the same layout as the answers do.
		return [...lines, ...analysis.servers.map(s => `note S${s.id} ${s.unknown ? "Unknown log" : ""}|`)].join("\n");
	}
	const election = electionOf(analysis, candidate);
	const notes = election
		? ballots(analysis, election).map(({ id, title, detail }) => `note S${id} ${title}|${detail}`)
		: analysis.elections.map(e => `note S${e.candidate} ${unknown.includes(e.candidate) ? "Unknown log" : tally(analysis, e)}|`);
	// The brackets say that all other entries can be erased.
	if (revealed > 2 && unknown.length === 0 && (analysis.safe > 0 || !analysis.safeWhy)) {
		lines.push(["safe", analysis.safe, ...safeTerms(analysis)].join(" "));
	}
	return [...lines, ...election ? [`focus S${candidate}`] : [], ...notes].join("\n");
}

/** safeTerms returns the terms of the safe entries. @param {Analysis} analysis */
function safeTerms({ servers, safe, unsafe }) {
	const holder = servers.find(({ log }) => log.length >= safe
		&& !unsafe.some(entry => entry.index <= safe && log[entry.index - 1] === entry.term));
	return holder?.log.slice(0, safe) ?? [];
}
