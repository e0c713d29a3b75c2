// Validates intents: the user actions that panels, shortcut keys and the public API send to the
// stage, which is the Go program that draws the cluster. An intent is passed to Go either as the
// call intent(type, a, b, c, text, text2), with three numbers and two strings, or as an encoded
// command.

import { flag, malformed, node, number, oneOf, text } from "./arguments.js";
import { command, isCommand } from "./commands.js";
import { UNTIL } from "../text/format.js";

/** @typedef {Record<string, (d: Record<string, any>) => (number | string)[]>} Table */

/** @param {string} type @param {any} value */
function uri(type, value) {
	if (text(type, "uri", value).length > 16384) {
		throw malformed(type, "uri is longer than 16384 characters");
	}
	return value;
}

/** @param {Record<string, any>} d */
function speed(d) {
	if (d.auto === undefined) return [number("speed", "factor", d.factor, 1e-6)];
	if (d.auto !== true || d.factor !== undefined) {
		throw malformed("speed", "takes a factor, or auto: true");
	}
	return [0, 0, 0, "auto"];
}

const none = () => [];
const STEPS = ["event", "message", "change"];
const LAYOUTS = ["ring", "rows", "sequence", "auto"];
const TOOLS = ["point", "cut", "lasso", "write"];

/** @type {Table} intents that the public API accepts */
const open = {
	play: none,
	hold: none,
	speed,
	seek: d => [number("seek", "time", d.time, 0)],
	playTo: d => [number("playTo", "time", d.time, 0)],
	step: d => [flag("step", "back", d.back, false) ? -1 : 1, 0, 0,
		oneOf("step", "by", d.by, STEPS)],
	runUntil: d => [node("runUntil", d.node ?? 0, 0), number("runUntil", "value", d.value ?? 0, 0),
		flag("runUntil", "back", d.back, false) ? 1 : 0,
		oneOf("runUntil", "what", d.what, Object.keys(UNTIL))],
	open: d => [0, 0, 0, uri("open", d.uri)],
	undo: none,
	layout: d => [0, 0, 0, oneOf("layout", "layout", d.layout, LAYOUTS)],
	zoom: d => [number("zoom", "factor", d.factor, 0), // x and y default to the centre
		...[d.x ?? -1, d.y ?? -1].map(v => number("zoom", "x or y", v, -1))],
	pan: d => [d.x, d.y].map(v => number("pan", "x or y", v, -1e6)),
	share: d => [flag("share", "whole", d.whole, false) ? 1 : 0,
		d.branch === undefined ? 0 : 1 + number("share", "branch", d.branch, 0)],
	branch: d => [number("branch", "index", d.index, 0)],
	film: d => [d.from ?? 0, d.to ?? 0, d.seconds ?? 0].map(v =>
		number("film", "from, to or seconds", v, 0)),
};

/** @type {Table} intents that only the page itself sends */
const internal = {
	reopen: d => [0, 0, 0, uri("reopen", d.uri)],
	toggle: none,
	now: none,
	replay: d => [number("replay", "term", d.term ?? 0, 0)],
	slowMotion: d => [flag("slowMotion", "on", d.on, true) ? 1 : 0],
	control: none,
	cover: d => [flag("cover", "on", d.on, true) ? 1 : 0],
	restartButtons: d => [flag("restartButtons", "on", d.on, true) ? 1 : 0],
	select: d => [node("select", d.node, 0)],
	selectEvent: d => [number("selectEvent", "event", d.event, 0)],
	inspect: d => [0, 0, 0, text("inspect", "key", d.key)],
	tool: d => [0, 0, 0, oneOf("tool", "tool", d.tool, TOOLS)],
	filter: d => [0, 0, 0, d.hidden.join(",")],
	spotlight: d => [0, 0, 0, d.spotlight ? text("spotlight", "spotlight", d.spotlight) : ""],
	annotate: d => [0, 0, 0, d.annotation ? text("annotate", "annotation", d.annotation) : ""],
	captions: d => [0, 0, 0, d.times.join(",")],
	focus: d => [node("focus", d.node, 0)],
	log: d => [number("log", "from", d.from, 0)],
	escape: none,
	walk: d => [flag("walk", "back", d.back, false) ? -1 : 1],
	card: d => [flag("card", "open", d.open, true) ? 1 : 0],
};

/**
 * args converts an intent {type, ...} to the arguments of the Go call: [a, b, c, text, text2], or
 * an encoded command.
 * @param {{type: string}} detail the intent
 * @param {boolean} [isPublic] accept only the intents of the public API
 * @throws {TypeError} if the intent is malformed
 */
export function args(detail, isPublic = false) {
	const type = detail?.type;
	if (isCommand(type)) return [command(detail)];
	const table = isPublic ? open : { ...internal, ...open };
	if (!Object.hasOwn(table, type)) throw malformed("do", `there is no type ${type}`);
	const [a = 0, b = 0, c = 0, text1 = "", text2 = ""] = table[type](detail);
	return [a, b, c, text1, text2];
}

/**
 * known reports whether the Go program handles an intent type. JavaScript handles all others.
 * @param {string} type
 */
export const known = type => isCommand(type) || Object.hasOwn(open, type)
	|| Object.hasOwn(internal, type);
