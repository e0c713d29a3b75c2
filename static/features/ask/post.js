// Splits a post into passages, and weighs them by how much each says about the post's subject.

import { hasLogs } from "./pasted-logs.js";

/** @typedef {{text: string, weight: number}} Passage */

const WEIGHTS = { title: 1, question: 0.4, prose: 0.2, output: 0.05 };
/** A longer line is a paragraph, not a short question or a title. */
const MAX_QUESTION_LENGTH = 140;

/** Links, HTML tags, and the dates, times, values and hexadecimal IDs of a program's output. */
const NOISE = /https?:\/\/[!-~]+|<\/?\w+>|\b\d+(?:[-/:]\d\d){2}[\d.]*|: ?\d+(?=[,\]])|\b(?=[a-f]*\d)[\da-f]{8,}\b/g;
/** A line of a program's output, of a stack trace or of code. */
const OUTPUT = /\d:\d\d:\d\d|\b(?:INFO|WARN|DEBUG|ERROR)\b|\w\.\w{1,4}:\d|[{}]$|\);$|:=|^[{$]/;
/** The headings, checkboxes and version lines of an issue template. */
const TEMPLATE = /^#+ |^\*\*[^*]+\*\*:?$|^- \[[ x]\]|^.{0,30}\bversion\b.{0,30}:/i;
const SENTENCE_END = /(?<=[.?!])\s|(?<=[。？！])/;
const SECOND_SENTENCE = /\n|(?:[?!] |[。？！]|(?<!\b(?:vs|figs?|abb|sec|etc|bzw|[a-z]))\. ) *[\p{L}\d]/iu;
const QUESTION = /[?？]|请问|为什么|是否|\b(?:my question|wonder|why|warum)/i;
/** Names such as S1, single letters, and numbers, except in "Figure 8", "5.4.2" and "2 nodes". */
const EXAMPLE_DETAILS = /\b[a-z]\d*\b|(?<!(?:fig(?:ure|\.)?|abbildung|图) ?|\d\.?)\d+(?!\.?\d|[ -]?(?:nodes?|servers?|knoten|个))/gi;
const NUMBER = String.raw`(?:\d{1,9}|two|three|four|five|six|seven|zwei|drei|vier|fünf)`;
/** One or more numbers, as in "3, 4 or 5" and "2 out of 3". */
const NUMBERS = new RegExp(String.raw`(?<![\w+]|\d\.)${NUMBER}(?:(?:[ ,/、或和]|还是|and|or|to|vs\.?|out|of|und|oder|von){1,5}${NUMBER}){0,9}(?![\w+%]|\.\d)|[三四五]个|(?<=\b(?:[a-z]|term|index|entry|node|server))\d+\b`, "gi");
/** A number after one of these words identifies something. */
const LABEL = /(?:\b(?:terms?|entry|entries|eintrag|node|server|follower|step|[a-z])|index|任期|索引|条目|日志)(?: is|[为是])?[ :=#]*$/i;
const FIGURE = /(?:fig(?:ure|\.)?|abbildung|图) ?$/i;
const SIZE = /\b(?:cluster (?:of|from|size)|size (?:of|is)|(?:grow|scal|shrink)\w* (?:from|to)|factor|why(?: not)?|than|instead of) $/i;
const SERVERS = /^[ -]?(?:(?:raft|etcd|voting|more) )?(?:node|server|member|replica|voter|machine|peer|instance|leader|follower|candidate|fail|(?:are )?(?:down|dead)|knoten|台|个? ?(?:节点|服务器|副本|成员|领导|leader))/i;
/** The answer about the cluster's size has these numbers among its keywords. */
const LIKE_A_SIZE = /[3-79三四五]|100|three|four|five|six|seven|drei|vier|fünf/i;
/** A post that starts with a greeting or a statement has no title. */
const NO_TITLE = /^.{200}|[,，]$|\b(?:I|we|ich|wir)\b.*[.:]$/i;

/**
 * withoutStrayNumbers removes the numbers that could be mistaken for a number of servers, such as those of
 * terms and entries. It keeps those of figures and sections.
 * @param {string} text
 */
export function withoutStrayNumbers(text) {
	return text.replace(NUMBERS, (numbers, start) => {
		const before = text.slice(Math.max(0, start - 20), start), after = text.slice(start + numbers.length);
		const hasNoWords = !before && !/\p{L}/u.test(after);
		if (FIGURE.test(before) || hasNoWords) return numbers;

		const isLabel = LABEL.test(before) && !/\ba $/i.test(before) && !/^[01]$/.test(numbers);
		if (isLabel) return " ";

		const countsServers = SERVERS.test(after) || (SIZE.test(before) && !/^ \p{L}+s\b/u.test(after));
		const looksLikeSize = LIKE_A_SIZE.test(numbers) || numbers === "2";
		return countsServers || !looksLikeSize ? numbers : " ";
	});
}

/** isPost reports whether a text is long, has several sentences or lines, or contains logs. @param {string} text */
export const isPost = text => text.length > MAX_QUESTION_LENGTH || SECOND_SENTENCE.test(text) || hasLogs(text);

/** passagesOf returns the passages of a text. A short question has only one. @param {string} text @returns {Passage[]} */
export function passagesOf(text) {
	if (!isPost(text)) return [{ text: withoutStrayNumbers(text.replace(NOISE, " ")), weight: WEIGHTS.title }];
	/** @type {Map<string, number>} the weight of each passage; a repeated one counts once */
	const weights = new Map();
	let inCode = false;
	for (const line of text.split("\n").map(untrimmed => untrimmed.trim()).filter(Boolean)) {
		if (/^```[^`]*$/.test(line)) {
			inCode = !inCode;
			continue;
		}
		const isOutput = inCode || OUTPUT.test(line) || TEMPLATE.test(line);
		const clean = line.replace(NOISE, " "), isHeadline = weights.size === 0 && clean.length <= MAX_QUESTION_LENGTH;
		for (const sentence of isHeadline ? [clean] : clean.split(SENTENCE_END)) {
			const inProse = QUESTION.test(sentence) ? WEIGHTS.question : WEIGHTS.prose;
			const inBody = isOutput ? WEIGHTS.output : inProse;
			const isTitle = weights.size === 0 && !NO_TITLE.test(sentence);
			if (!weights.has(sentence)) weights.set(sentence, isTitle ? WEIGHTS.title : inBody);
		}
	}
	return [...weights].map(([passage, weight]) => ({ text: withoutStrayNumbers(passage).replace(EXAMPLE_DETAILS, " "), weight }));
}

/** mentionsCluster reports whether a text may be about several servers. @param {string} text */
export const mentionsCluster = text =>
	/[ck]onsens|leader|follower|[ck]andidat|learner|node|knoten|server|peer|member|cluster|repli[ck]|majorit|mehrheit|wahl|\b(?:terms?\b|elect|vot)|heartbeat|snapshot|lineari|state machine|partition|client|\p{sc=Han}/iu.test(text);

/**
 * usesRaftJargon reports whether a text is about consensus. Words such as "commit", "election" and "node"
 * do not show that, because posts about git, politics and Kubernetes have them too. Boats and 3D prints are
 * rafts as well, so in a long text that name needs a word about distributed systems.
 * @param {string} text
 */
export function usesRaftJargon(text) {
	const context = /consens|konsens|leader|follower|node|knoten|server|peer|cluster|\b(?:log|term|elect|vot)|commit|snapshot|distribut|paper|\p{sc=Han}/iu;
	if (/(?<![cdgk])raft(?!ing|er\b)/i.test(text) && (text.length <= MAX_QUESTION_LENGTH || context.test(text))) return true;
	const names = /etcd|consul\b|paxos|dledger|quorum|\bfsm\b|多数派|状态机/i;
	const identifiers = /appendentr|requestvote|installsnapshot|votedfor|pre-?vote|(?:commit|match|next|log|read)index/i;
	if (names.test(text) || identifiers.test(text)) return true;
	return /leader|领导[者人]/i.test(text) && /follower|node|\blogs?\b|knoten|节点|日志/i.test(text);
}
