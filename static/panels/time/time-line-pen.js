// Draws the timeline: ticks, lanes, faults, marks, the steps of a scenario, the play-head.

import { shownTerm, termColour, time, UNTIL } from "../../text/format.js";
import { spoken } from "../../text/html.js";
import { unmarked } from "../../text/opaque.js";
import { band, hatch, LEADER, tickStep } from "./lane-pen.js";

const LEFT = 36, RIGHT = 26, TOP = 22, FOOT = 20; // CSS pixels around the lanes
const CLOCK = 64;   // CSS pixels for the time beside the closed timeline
const NARROW = 200; // a narrower one omits the time
const LINE = 12;    // CSS pixels that a name needs
const BEHIND = 1e6; // microseconds that now may be behind what is known

/** scaleOf gives the place of a time and the time of a place, where lanes have a width. */
export function scaleOf({ from, to }, width, open) {
	const [left, right] = open ? [LEFT, RIGHT] : [2, width < NARROW ? 2 : CLOCK];
	const length = Math.max(1, to - from);
	const room = Math.max(1, width - left - right);
	return {
		x: t => left + room * (Math.min(to, Math.max(from, t)) - from) / length,
		t: x => Math.round(from + length * Math.min(1, Math.max(0, (x - left) / room))),
		length,
		room,
	};
}

/**
 * paint draws a view.
 * @param {CanvasRenderingContext2D} pen in CSS pixels
 * @param {object} s {w, h, view, c, steps: those of the scenario, dragged: the time under a finger}
 */
export function paint(pen, s) {
	const { w, h, view, view: { lanes } } = s;
	pen.clearRect(0, 0, w, h);
	if (lanes.nodes.length === 0) return;
	pen.font = s.c.font;
	pen.textBaseline = "middle";
	if (!s.open) return paintRow(pen, { ...s, ...scaleOf(lanes, w, false), bottom: h - 9 });
	const pitch = Math.min(20, (h - TOP - FOOT) / lanes.nodes.length);
	const on = { ...s, ...scaleOf(lanes, w, true), pitch, bottom: TOP + pitch * lanes.nodes.length };
	ticks(pen, on);
	unknown(pen, on, TOP - 4, on.bottom + 4);
	const named = Math.ceil(LINE / pitch); // on a low timeline only every second lane has its name
	lanes.nodes.forEach((lane, i) => {
		const y = TOP + pitch * (i + 0.5);
		if (i % named === 0) name(pen, on, lane.id, y);
		drawLane(pen, on, lane, y);
	});
	for (const f of lanes.faults) shade(pen, on, f);
	faultNames(pen, on);
	for (const o of lanes.outages) outage(pen, on, o);
	if (view.time.folded) torn(pen, on);
	for (const [at, kind] of lanes.marks) mark(pen, on, at, kind);
	for (const { at } of s.steps) step(pen, on, at);
	future(pen, on);
	head(pen, on);
}

// The closed timeline shows the leaders, the start of each fault, and the playback position.
function paintRow(pen, on) {
	const { w, h, x, room, c, dragged, view: { lanes, nodes, time: { at, edge } } } = on;
	const bar = (colour, left, width, inset) => {
		pen.fillStyle = colour;
		pen.beginPath();
		pen.roundRect(left, inset, width, h - 2 * inset, 4);
		pen.fill();
	};
	bar(c.page, x(lanes.from), room, 7);
	unknown(pen, on, 7, h - 7);
	const terms = lanes.nodes.flatMap(({ id, spans }) => spans.filter(span => span[3] === LEADER)
		.map(([from, to, term]) => ({ id, term, left: x(from), right: x(to < 0 ? edge : to) })))
		.sort((a, b) => a.left - b.left);
	pen.textAlign = "start";
	terms.forEach(({ id, term, left, right }, i) => {
		bar(c.terms[termColour(term)], left, right - left, 7);
		const leader = nodes.find(n => n.id === id)?.name ?? "S" + id;
		const space = Math.min(right, terms[i + 1]?.left ?? right) - left - 12;
		const label = [spoken.text(`${leader} leads term ${shownTerm(on.view, term)}`), unmarked(leader)]
			.find(text => pen.measureText(text).width < space);
		pen.fillStyle = c.ink;
		if (label) pen.fillText(label, left + 8, h / 2 + 1);
	});
	for (const [from] of lanes.faults) mark(pen, on, from, "fault");
	for (const [when, kind] of lanes.marks) mark(pen, on, when, kind);
	for (const { at: when } of on.steps) step(pen, on, when, 5);
	bar(c.accent, x(dragged ?? at) - 2, 4, 2);
	pen.fillStyle = c.ink2;
	if (w >= NARROW) pen.fillText(time(dragged ?? at, 2), w - CLOCK + 10, h / 2 + 1, CLOCK - 10);
}

// Hatching marks the times at which it is not known whether a live cluster could commit.
function unknown(pen, { x, c, view: { lanes, service, time: { edge } } }, top, bottom) {
	const middle = (top + bottom) / 2;
	for (const [from, to] of lanes.unknown) {
		const left = x(from);
		const width = Math.max(2, x(to) - left);
		pen.beginPath();
		pen.rect(left, top, width, bottom - top);
		hatch(pen, c.hatch, left, width, middle, bottom - top);

		const isCurrent = to >= Math.max(edge, lanes.to) && service.unknownSince !== undefined;
		const labels = [isCurrent && service.text, "unknown", "?"].filter(Boolean).map(text => spoken.text(text));
		const label = labels.find(text => pen.measureText(text).width < width - 12);
		if (!label) continue;

		const labelWidth = pen.measureText(label).width;
		pen.fillStyle = c.page;
		pen.fillRect(left + (width - labelWidth) / 2 - 3, middle - 7, labelWidth + 6, 14);
		pen.fillStyle = c.ink;
		pen.textAlign = "center";
		pen.fillText(label, left + width / 2, middle + 1);
	}
}

function ticks(pen, { x, length, room, c, view: { lanes: { from, to }, time: { edge }, source } }) {
	if (source.epoch) to = Math.min(to, edge); // the time after a lost connection is not to scale
	const apart = tickStep(length, room);
	const digits = apart >= 1e6 ? 0 : Math.min(3, Math.ceil(6 - Math.log10(apart)));
	pen.fillStyle = c.ink3;
	pen.textAlign = "center";
	for (let t = Math.ceil(from / apart) * apart; t <= to; t += apart) {
		pen.fillText(time(t, digits), x(t), 10);
	}
}

function name(pen, { c, view }, id, y) {
	const node = view.nodes.find(n => n.id === id);
	pen.fillStyle = node?.selected ? c.accent : c.ink2;
	pen.textAlign = "start";
	pen.fillText(unmarked(node?.name ?? "S" + id), 4, y);
}

// A time as leader is drawn last, over what is beside it.
function drawLane(pen, { x, pitch, c, view: { time: { edge } } }, { spans }, y) {
	const thin = Math.max(4, Math.min(8, pitch * 0.42));
	const thick = Math.max(8, Math.min(15, pitch * 0.8));
	const inOrder = [...spans].sort((a, b) => (a[3] === LEADER) - (b[3] === LEADER));
	for (const [from, to, term, kind] of inOrder) {
		const height = kind === LEADER ? thick : thin;
		band(pen, c, { left: x(from), right: x(to < 0 ? edge : to), y, height, term, kind });
	}
}

function shade(pen, { x, bottom, c, view: { time: { edge } } }, [from, to]) {
	const left = x(from);
	pen.fillStyle = pen.strokeStyle = c.ink2;
	pen.globalAlpha = 0.11;
	pen.fillRect(left, TOP - 4, Math.max(1, x(to < 0 ? edge : to) - left), bottom - TOP + 8);
	pen.globalAlpha = 1;
	pen.lineWidth = 1.2;
	pen.beginPath();
	pen.moveTo(left, TOP - 4);
	pen.lineTo(left, bottom + 4);
	pen.stroke();
}

// Names stand below, and give way to the one before them, and to the play-head.
function faultNames(pen, { x, bottom, c, dragged, view: { time: { at }, lanes: { faults } } }) {
	pen.fillStyle = c.ink2;
	pen.textAlign = "start";
	const dot = x(dragged ?? at);
	let free = LEFT;
	for (const [from, , english] of faults) {
		const text = spoken.text(english);
		const width = pen.measureText(text).width;
		let left = Math.max(LEFT, x(from) - 6 - width);
		if (left < dot + 8 && left + width > dot - 8) left = dot - 10 - width;
		if (left < free) continue;
		pen.fillText(text, left, bottom + 11);
		free = left + width + 8;
	}
}

// A line below the lanes shows when no write could be committed.
function outage(pen, { x, bottom, c }, [from, to]) {
	pen.fillStyle = c.ink2;
	pen.fillRect(x(from), bottom + 1, Math.max(2, x(to) - x(from)), 3);
}

// What was before is folded together: the lanes begin as a torn page does.
function torn(pen, { x, bottom, c, view: { time: { start } } }) {
	pen.strokeStyle = c.ink3;
	pen.lineWidth = 1.2;
	pen.beginPath();
	for (let y = TOP - 4, i = 0; y <= bottom + 4; y += 4, i++) pen.lineTo(x(start) - 3 * (i % 2), y);
	pen.stroke();
}

function mark(pen, { x, bottom, c }, at, kind) {
	pen.fillStyle = kind === "violation" ? c.broken : c.ink2;
	pen.beginPath();
	pen.moveTo(x(at), bottom + 1);
	pen.lineTo(x(at) - 5, bottom + 9);
	pen.lineTo(x(at) + 5, bottom + 9);
	pen.fill();
}

// A step of the scenario is a ring, and full when it has been reached.
function step(pen, { x, c, view }, at, y = TOP - 3) {
	if (at > view.lanes.to) return;
	pen.beginPath();
	pen.arc(x(at), y, 3, 0, 2 * Math.PI);
	pen.fillStyle = at <= view.time.at ? c.accent : c.card;
	pen.strokeStyle = c.accent;
	pen.lineWidth = 1.4;
	pen.fill();
	pen.stroke();
}

// What lies behind the play-head in time is known but not now: it pales.
function future(pen, { x, bottom, c, view: { time: { at, edge } } }) {
	if (at >= edge) return;
	pen.fillStyle = c.card;
	pen.globalAlpha = 0.5;
	pen.fillRect(x(at), TOP - 2, x(edge) - x(at) + 2, bottom - TOP + 4);
	pen.globalAlpha = 1;
}

function head(pen, { w, x, bottom, c, view, dragged }) {
	const place = x(dragged ?? view.time.at);
	const y = bottom + 11;
	pen.fillStyle = pen.strokeStyle = c.accent;
	pen.lineWidth = 2;
	pen.beginPath();
	pen.moveTo(place, 18);
	pen.lineTo(place, y);
	pen.stroke();
	pen.beginPath();
	pen.arc(place, y, 6, 0, 2 * Math.PI);
	pen.fill();
	const text = spoken.text(words(view, dragged));
	const room = pen.measureText(text).width;
	const leftward = place + 12 + room > w - 4;
	pen.fillStyle = c.card;
	pen.fillRect(leftward ? place - 16 - room : place + 8, y - 8, room + 8, 16);
	pen.fillStyle = c.accent;
	pen.textAlign = leftward ? "end" : "start";
	pen.fillText(text, leftward ? place - 12 : place + 12, y);
}

function words({ source: { epoch }, time: { live, at, edge, seeking, goal, until } }, dragged) {
	const wall = epoch ? " · " + time(epoch + (dragged ?? at), 0) : "";
	if (dragged !== null) return time(dragged) + wall;
	if (until) return `${time(at)}, until ${UNTIL[until]}`;
	if (seeking) return `${time(at)}, on the way to ${time(goal)}`;
	return time(at) + wall + (live && edge - at < BEHIND ? " · now" : "");
}
