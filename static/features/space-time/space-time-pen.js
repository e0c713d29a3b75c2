// Draws the space-time diagram: lanes, marks, the play-head, and by space-time-messages.js what goes
// from lane to lane. It knows times and places, and nothing of the page but its colours and signs.

import { termColour, time } from "../../text/format.js";
import { band, DOWN, LEADER, tickStep, UNKNOWN } from "../../panels/time/lane-pen.js";
import { messages, PALE } from "./space-time-messages.js";
import { CLIENTS } from "./space-time-weave.js";

const SIGN = 14; // CSS pixels of a mark

/**
 * paint draws a scene and gives what can be hit: {lines: [{x1, y1, x2, y2, m}], marks: [{x, y, mark}]}.
 * @param {CanvasRenderingContext2D} pen in CSS pixels
 * @param {object} s {w, h, top, from, length, x, rows, weave, cone, head, edge, beats, hides, c, signs}
 */
export function paint(pen, s) {
	pen.clearRect(0, 0, s.w, s.h);
	pen.textBaseline = "middle";
	pen.font = s.c.font;
	const hit = { lines: [], marks: [] };
	ticks(pen, s);
	pen.save();
	pen.beginPath();
	pen.rect(0, s.top, s.w, s.h - s.top);
	pen.clip();
	s.weave.faults.forEach(f => shade(pen, s, f));
	const placed = places(s);
	const labels = s.rows.flatMap(row => lane(pen, s, row, placed));
	messages(pen, s, hit);
	for (const l of labels) label(pen, s, l);
	for (const p of placed) disc(pen, s, p, hit);
	pen.globalAlpha = 1;
	future(pen, s);
	pen.restore();
	head(pen, s);
	return hit;
}

function ticks(pen, s) {
	const step = tickStep(s.length, s.w);
	const digits = step >= 1e6 ? 0 : Math.min(6, Math.ceil(6 - Math.log10(step)));
	pen.textAlign = "center";
	for (let t = Math.ceil(s.from / step) * step; t <= s.from + s.length; t += step) {
		pen.fillStyle = s.c.hairline;
		pen.fillRect(Math.round(s.x(t)), s.top, 1, s.h - s.top);
		pen.fillStyle = s.c.ink3;
		const x = s.x(t);
		if (x > 26 && x < s.w - 26) pen.fillText(time(t, digits), x, 11);
	}
}

function shade(pen, s, [from, to]) {
	const left = s.x(from);
	pen.fillStyle = pen.strokeStyle = s.c.ink2;
	pen.globalAlpha = 0.07;
	pen.fillRect(left, s.top, s.x(to < 0 ? s.edge : to) - left, s.h - s.top);
	pen.globalAlpha = 1;
	pen.lineWidth = 1.4;
	pen.setLineDash([5, 4]);
	pen.beginPath();
	for (const t of to < 0 ? [from] : [from, to]) {
		pen.moveTo(s.x(t), s.top);
		pen.lineTo(s.x(t), s.h);
	}
	pen.stroke();
	pen.setLineDash([]);
}

function lane(pen, s, row, placed) {
	if (row.hidden || row.id === CLIENTS) {
		pen.strokeStyle = s.c.hairline;
		pen.lineWidth = 1.5;
		pen.setLineDash(row.hidden ? [2, 4] : []);
		pen.beginPath();
		pen.moveTo(0, row.y);
		pen.lineTo(s.w, row.y);
		pen.stroke();
		pen.setLineDash([]);
		return [];
	}
	const spans = s.weave.lanes.find(l => l.id === row.id)?.spans ?? [];
	const marks = placed.filter(p => p.row === row.id && p.level === 0).map(p => p.x);
	return spans.map(span => stretch(pen, s, row, span, marks)).filter(Boolean);
}

// A lane's term is read before what crosses it.
function label(pen, s, { x, y, half, term, bold }) {
	pen.fillStyle = s.c.terms[termColour(term)];
	pen.font = `${bold ? 650 : 400} 12px ${s.c.family}`;
	const text = "t" + term;
	pen.fillRect(x + 2, y - half + 1, pen.measureText(text).width + 6, 2 * half - 2);
	pen.fillStyle = s.c.ink;
	pen.textAlign = "start";
	pen.fillText(text, x + 5, y + 0.5);
	pen.font = s.c.font;
}

/** stretch draws a span of a lane, and gives where its term is to be written, if there is room. */
function stretch(pen, s, row, [from, to, term, kind], marks) {
	const left = Math.max(-8, s.x(from));
	const right = Math.min(s.w + 8, s.x(to));
	if (right < 0 || left > s.w) return null;
	const half = kind === LEADER ? row.thick : row.thin;
	band(pen, s.c, { left, right, y: row.y, height: 2 * half, term, kind });
	if (half < 7 || kind === DOWN || kind === UNKNOWN) return null;
	let seen = Math.max(left, 0);
	for (const x of marks) if (x > seen - SIGN && x < seen + 30) seen = x + SIGN / 2 + 1;
	if (right - seen < 26) return null;
	return { x: seen, y: row.y, half: Math.min(half, 9), term, bold: kind === LEADER };
}

/** places finds where marks stand: on their lane, or where that is taken right above or below. */
function places(s) {
	const rows = new Map(s.rows.map(r => [r.id, { ...r, taken: [-99, -99, -99] }]));
	const placed = [];
	for (const mark of s.weave.marks) {
		const x = s.x(mark.at);
		if (x < -SIGN || x > s.w + SIGN || s.hides(mark)) continue;
		const strong = !s.cone || s.cone.has(mark.k);
		if (mark.node === CLIENTS && mark.icon !== "client") {
			placed.push({ x, y: s.top + 9, mark, strong, level: 1 });
			continue;
		}
		const row = rows.get(mark.node);
		if (!row || row.hidden) continue;
		const free = row.taken.findIndex(last => x - last > SIGN);
		if (free < 0 && !(s.cone && strong)) continue;
		const level = Math.max(0, free);
		row.taken[level] = x;
		const away = Math.min(row.thin + 9, row.pitch * 0.36);
		placed.push({ x, y: row.y + [0, -away, away][level], mark, strong, level, row: row.id });
	}
	return placed;
}

function disc(pen, s, { x, y, mark, strong }, hit) {
	const chosen = s.cone?.k === mark.k;
	pen.globalAlpha = strong ? 1 : PALE;
	pen.fillStyle = s.c.card;
	pen.beginPath();
	pen.arc(x, y, SIGN / 2 + 1.5, 0, 7);
	pen.fill();
	pen.lineWidth = chosen ? 2.4 : 1;
	pen.strokeStyle = chosen ? s.c.accent : s.c.hatch;
	pen.stroke();
	s.signs.draw(pen, mark.icon, x, y, SIGN - 2, s.c);
	hit.marks.push({ x, y, mark });
}

// What lies behind the play-head in time is known but not now: it pales.
function future(pen, s) {
	const x = s.x(s.head);
	if (s.head >= s.edge || x >= s.w) return;
	pen.fillStyle = s.c.card;
	pen.globalAlpha = 0.45;
	pen.fillRect(Math.max(0, x), s.top, Math.min(s.w, s.x(s.edge) + 2) - Math.max(0, x), s.h - s.top);
	pen.globalAlpha = 1;
}

function head(pen, s) {
	const x = s.x(s.head);
	if (x < -8 || x > s.w + 8) return;
	pen.fillStyle = pen.strokeStyle = s.c.accent;
	pen.lineWidth = 2;
	pen.beginPath();
	pen.moveTo(x, 20);
	pen.lineTo(x, s.h);
	pen.stroke();
	const text = time(s.head);
	const room = pen.measureText(text).width + 12;
	const left = Math.min(s.w - room, Math.max(0, x - room / 2));
	pen.beginPath();
	pen.roundRect(left, 1, room, 20, 10);
	pen.fill();
	pen.fillStyle = s.c.card;
	pen.textAlign = "center";
	pen.fillText(text, left + room / 2, 11.5);
}
