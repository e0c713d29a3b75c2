// Draws the messages of the space-time diagram: lines from lane to lane, with what they are at their
// ends.

import { courseOf } from "./space-time-weave.js";

/** PALE is how much is seen of what is not in the cone. */
export const PALE = 0.13;

const COUNT = 36;  // CSS pixels that a number of entries takes
const DENSE = 500; // messages in sight; with more their heads are dots

/** STYLE is how messages of a class are drawn: colour, width, and the sign at the end. */
const STYLE = {
	heartbeat: { colour: "ink", width: 1, head: "heartbeat" },
	append: { colour: "ink", width: 1.7, head: "append" },
	appendReply: { colour: "ink3", width: 0.8 },
	preVote: { colour: "ink", width: 1.5, head: "preVote" },
	preVoteReply: { colour: "ink3", width: 0.8 },
	vote: { colour: "ink", width: 1.8, head: "vote" },
	voteReply: { colour: "ink3", width: 0.8 },
	snapshot: { colour: "ink", width: 2.4, head: "snapshot" },
	snapshotReply: { colour: "ink3", width: 0.8 },
	transfer: { colour: "ink", width: 1.6, head: "transfer" },
	read: { colour: "ink", width: 1.5, head: "eye" },
	readReply: { colour: "ink3", width: 0.8 },
	client: { colour: "ink2", width: 1.3, head: "client" },
	other: { colour: "ink3", width: 1 },
};

/** messages draws all of one style in one go, what is in the cone last. */
export function messages(pen, s, hit) {
	const until = s.from + s.length;
	const lanes = new Map(s.rows.map(r => [r.id, r]));
	const seen = [];
	s.counted = new Map();
	for (const m of s.weave.messages) {
		const [from, to] = [lanes.get(m.from), lanes.get(m.to)];
		if (!from || !to || from.hidden || to.hidden || m.at > until || s.hides(m)) continue;
		const { end, part } = courseOf(m, s.edge);
		if (end < s.from) continue;
		if (m.beat && !s.beats && !s.cone?.has(m.k) && m.fate !== "died") {
			tick(pen, s, m, from, to, end);
			continue;
		}
		const down = Math.sign(to.y - from.y) || 1;
		const [y1, y2] = [from.y + down * (from.thick + 0.5), to.y - down * (to.thick + 0.5)];
		seen.push({ m, x1: s.x(m.at), y1, x2: s.x(end), y2: y1 + (y2 - y1) * part,
			open: part < 1 && !m.fate, strong: !s.cone || s.cone.has(m.k) });
	}
	pen.globalAlpha = 1;
	const simple = seen.length > DENSE;
	for (const strong of [false, true]) {
		const drawn = seen.filter(l => l.strong === strong);
		pen.globalAlpha = strong ? 1 : PALE;
		for (const [cls, style] of Object.entries(STYLE)) {
			strokes(pen, s, drawn.filter(l => l.m.cls === cls), style, strong && s.cone);
		}
		if (simple && s.cone && !strong) continue;
		for (const l of drawn) point(pen, s, l, simple);
	}
	const chosen = seen.find(l => l.m.k === s.cone?.k);
	if (chosen) {
		pen.strokeStyle = s.c.accent;
		pen.lineWidth = 2.4;
		pen.beginPath();
		pen.arc(chosen.x1, chosen.y1, 6, 0, 7);
		pen.stroke();
	}
	pen.globalAlpha = 1;
	hit.lines = s.cone ? [...seen.filter(l => l.strong), ...seen.filter(l => !l.strong)] : seen;
}

function tick(pen, s, m, from, to, end) {
	pen.globalAlpha = s.cone ? PALE : 0.6;
	pen.fillStyle = s.c.ink2;
	const down = Math.sign(to.y - from.y);
	pen.fillRect(s.x(m.at), from.y + down * (from.thick + 1) + (down < 0 ? -4 : 0), 1, 4);
	if (m.fate === "arrived") {
		pen.fillRect(s.x(end), to.y - down * (to.thick + 1) + (down > 0 ? -4 : 0), 1, 4);
	}
}

function strokes(pen, s, lines, style, bold) {
	if (lines.length === 0) return;
	pen.strokeStyle = s.c[style.colour];
	pen.lineWidth = style.width + (bold ? 0.8 : 0);
	pen.beginPath();
	for (const l of lines) {
		pen.moveTo(l.x1, l.y1);
		pen.lineTo(l.x2, l.y2);
	}
	pen.stroke();
}

/** point draws the end of a message: what it is, what it says, or that it died. */
function point(pen, s, { m, x1, y1, x2, y2, open }, simple) {
	const { c } = s;
	const style = STYLE[m.cls];
	if (m.fate === "died") {
		pen.strokeStyle = c.ink;
		pen.lineWidth = 1.8;
		pen.beginPath();
		pen.moveTo(x2 - 4, y2 - 4);
		pen.lineTo(x2 + 4, y2 + 4);
		pen.moveTo(x2 + 4, y2 - 4);
		pen.lineTo(x2 - 4, y2 + 4);
		pen.stroke();
		return;
	}
	const away = Math.hypot(x2 - x1, y2 - y1) || 1;
	const back = open ? 0 : 7;
	const [x, y] = [x2 - (x2 - x1) * back / away, y2 - (y2 - y1) * back / away];
	if (simple) {
		pen.fillStyle = c[style.colour];
		pen.fillRect(x - 1.5, y - 1.5, 3, 3);
		return;
	}
	if (m.yes || m.no) return verdict(pen, c, x, y, m.yes);
	if (!style.head) {
		pen.fillStyle = c[style.colour];
		pen.beginPath();
		pen.arc(x, y, 2.5, 0, 7);
		pen.fill();
		return;
	}
	pen.fillStyle = c.card;
	pen.beginPath();
	pen.arc(x, y, m.beat ? 3.5 : 5, 0, 7);
	pen.fill();
	s.signs.draw(pen, style.head, x, y, m.beat ? 9 : 12, c);
	const last = s.counted.get(y) ?? -COUNT; // where a number stands on this lane
	if (m.entries > 1 && m.cls === "append" && Math.abs(x - last) >= COUNT) {
		s.counted.set(y, x);
		pen.fillStyle = c.ink2;
		pen.textAlign = "end";
		pen.fillText("×" + m.entries, x - 8, y);
	}
}

function verdict(pen, c, x, y, yes) {
	pen.fillStyle = c.card;
	pen.strokeStyle = c.ink;
	pen.lineWidth = 1.2;
	pen.beginPath();
	pen.arc(x, y, 5, 0, 7);
	pen.fill();
	pen.stroke();
	pen.beginPath();
	if (yes) {
		pen.moveTo(x - 2.3, y + 0.2);
		pen.lineTo(x - 0.6, y + 2);
		pen.lineTo(x + 2.4, y - 1.8);
	} else {
		pen.moveTo(x - 1.8, y - 1.8);
		pen.lineTo(x + 1.8, y + 1.8);
		pen.moveTo(x + 1.8, y - 1.8);
		pen.lineTo(x - 1.8, y + 1.8);
	}
	pen.stroke();
}
