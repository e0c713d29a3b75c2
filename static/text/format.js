// How numbers are said to people.

const WALL = 1e14; // microseconds: later than this a time is a date, not a run's own clock
const LONG = 432e5; // milliseconds

/** How times of day are said: in UTC, or in the reader's zone. */
export const zone = { utc: false };

const dated = micros => {
	const at = new Date(micros / 1000);
	return new Date(at - (zone.utc ? 0 : at.getTimezoneOffset() * 6e4)).toISOString();
};

/** time says a moment: "4.812 s" in a run, "12:03:07.250" on a wall clock. */
export const time = (micros, digits = 3) => (micros < WALL ? (micros / 1e6).toFixed(digits) + " s"
	: dated(micros).slice(11, digits ? 20 + digits : 19));

/** clock says a moment of a wall clock, with the date instead of fractions if it is long ago. */
export const clock = micros => (Date.now() - micros / 1000 < LONG ? time(micros)
	: dated(micros).slice(5, 19).replace("T", " "));

/** second formats a moment of a wall clock in whole seconds. */
export const second = micros => clock(micros).replace(/\.\d+/, "");

/** span says a length of time with the unit that fits. */
export function span(micros) {
	if (micros < 1000) return micros + " µs";
	if (micros < 1e6) return +(micros / 1000).toFixed(micros < 1e4 ? 1 : 0) + " ms";
	if (micros < 6e7) return +(micros / 1e6).toFixed(1) + " s";
	return Math.round(micros / 6e7) + " min";
}

/** grouped writes 4812 as "4 812", with spaces that do not break. */
export const grouped = n => String(n).replace(/\B(?=(\d{3})+(?!\d))/g, "\u202f");

/** section says where in the paper or the thesis a rule stands: "§5.2, thesis §9.6". */
export const section = text => (text ? text.split(", ").map(place =>
	place.startsWith("thesis") ? "thesis §" + place.slice(6).trim() : "§" + place).join(", ") : "");

const PAPER = "https://raft.github.io/raft.pdf";
const THESIS = "https://web.stanford.edu/~ouster/cgi-bin/papers/OngaroPhD.pdf";

/** @type {Record<string, number>} The page on which each section of the paper starts. */
const SECTION_PAGES = {
	"1": 1, "2": 1, "3": 2, "4": 3, "5": 3, "5.1": 5, "5.2": 5, "5.3": 6, "5.4": 8,
	"5.4.1": 8, "5.4.2": 8, "5.4.3": 9, "5.5": 10, "5.6": 10, "6": 10, "7": 11, "8": 13,
	"9": 13, "9.1": 13, "9.2": 14, "9.3": 15, "10": 15, "11": 16, "12": 16,
};

/**
 * source returns a link to the first of the given sections. The thesis has named destinations.
 * @param {string} text sections, such as "5.2, thesis 9.6"
 * @returns {string}
 */
export function source(text) {
	const number = text.match(/^(?:thesis )?(\d+(?:\.\d+){0,2})/)?.[1] ?? "";
	if (!text.startsWith("thesis")) return `${PAPER}#page=${SECTION_PAGES[number] ?? 1}`;
	const level = ["chapter", "section", "subsection"][number.split(".").length - 1];
	return number ? `${THESIS}#${level}.${number}` : THESIS;
}

/** Speeds offered, slowest first; 1 is real time. */
export const SPEEDS = [
	...[1000, 700, 500, 300, 200, 150, 100, 80, 60, 50, 40].map(n => 1 / n),
	...[30, 20, 15, 10, 7, 5, 3, 2].map(n => 1 / n),
	1, 2, 3, 5, 10,
];

/** speed says a factor as people do: "×1/60", "×2". */
export function speed(factor) {
	if (!(factor > 0)) return "–";
	if (factor >= 0.95) return "×" + +factor.toFixed(factor < 10 ? 1 : 0);
	return "×1/" + Math.round(1 / factor);
}

/**
 * upper begins a text as a sentence does. It changes only an ordinary word, and not an address, a path,
 * a setting, a command or a name such as n0.
 */
export const upper = text => text.replace(/^(?!raftarium\b)\p{Ll}(?=[\p{L}'’-]*[,:;.!?]?(?: |$))/u, c => c.toUpperCase());

/** UNTIL is what time can run to, by the names of the page's API. */
export const UNTIL = { moment: "anything notable", leader: "a leader is elected",
	noLeader: "nobody leads", term: "a new term begins", commit: "an entry is committed",
	config: "the members have changed", truncate: "a log is truncated", fault: "something fails",
	violation: "a promise is broken" };

/** nearestSpeed is the place in SPEEDS closest to a factor, by ratio. */
export function nearestSpeed(factor) {
	let best = 0;
	SPEEDS.forEach((s, i) => {
		if (Math.abs(Math.log(s / factor)) < Math.abs(Math.log(SPEEDS[best] / factor))) best = i;
	});
	return best;
}

/** shownTerm maps a term of the simulation to the one that was typed on the analysis board. @param {View} view @param {number} term */
export const shownTerm = ({ termLabels }, term) => termLabels?.[term] ?? term;

/** shownIndex is like shownTerm. For a merged entry, it returns the last index. @param {View} view @param {number} index */
export const shownIndex = ({ indexLabels }, index) => indexLabels?.[index] ?? index;

/** termColour is the number, 1 to 8, of a term's colour; 0 for no term. */
export const termColour = term => (term > 0 ? (term - 1) % 8 + 1 : 0);

/** termLap reports whether a term's colour is used again, so that it is hatched. */
export const termLap = term => term > 8 && Math.floor((term - 1) / 8) % 2 === 1;

const ROLES = { preCandidate: "pre-candidate" };

/** role is a role's name in words. */
export const role = name => ROLES[name] ?? name;

/** unresponsive reports whether a server's events have stopped for no known reason. Its state is stale. */
export const unresponsive = node => Boolean(node.silent && !node.notVisible && !node.paused);

/** standing is what a node is now: its role, or what keeps it from one. */
export function standing(node) {
	if (unresponsive(node)) return "not responding";
	if (!node.known) return node.notVisible ? "not visible from here" : "unknown";
	if (!node.alive) return node.gone ? "removed" : "down";
	const name = node.member === false ? "not a member" : role(node.role);
	return [name, node.paused && "paused", node.doubtful && "in doubt"].filter(Boolean).join(", ");
}
