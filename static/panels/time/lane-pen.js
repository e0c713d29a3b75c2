// How a node's time is drawn wherever time goes to the right: bands coloured by term, framed by what
// the node was.

import { termColour, termLap } from "../../text/format.js";

/** What a node was in a span of a lane, beside follower (viz/panel/lanes.go). */
export const LEADER = 1;
const CANDIDATE = 2, DOWN = 3, PAUSED = 4, UNKNOWN = 5;

const TICK = 104; // CSS pixels between ticks, at least
const ROUND = [1, 2, 5];

/** tickStep is a round length of time, such that ticks are not crowded. */
export function tickStep(length, room) {
	const least = length / Math.max(1, Math.floor(room / TICK));
	const power = 10 ** Math.floor(Math.log10(Math.max(1, least)));
	return power * (ROUND.find(s => s * power >= least) ?? 10);
}

/** fit gives a canvas as many pixels as its place has, and a pen that counts in CSS pixels. */
export function fit(canvas, w, h) {
	const k = devicePixelRatio;
	if (canvas.width !== Math.round(w * k) || canvas.height !== Math.round(h * k)) {
		canvas.width = Math.round(w * k);
		canvas.height = Math.round(h * k);
	}
	const pen = canvas.getContext("2d");
	pen.setTransform(k, 0, 0, k, 0, 0);
	return pen;
}

const NAMES = { ink: "ink", ink2: "ink-2", ink3: "ink-3", card: "card", page: "page",
	hairline: "hairline", hatch: "hatch", broken: "broken", accent: "accent", onTerm: "on-term" };

/**
 * palette reads the colours of the theme in force, as a canvas knows no custom properties; it gives
 * the last one back while the theme is the same.
 */
export function palette(element, last) {
	const style = getComputedStyle(element);
	const of = name => style.getPropertyValue("--" + name).trim();
	const key = of("page") + of("ink") + style.fontFamily;
	if (key === last?.key) return last;
	const c = Object.fromEntries(Object.entries(NAMES).map(([name, css]) => [name, of(css)]));
	return { ...c, key, of, font: `12px ${style.fontFamily}`, family: style.fontFamily,
		terms: [of("fog"), ...[1, 2, 3, 4, 5, 6, 7, 8].map(i => of("term-" + i))] };
}

/** band draws a span of a lane: {left, right, y, height, term, kind}, in CSS pixels. */
export function band(pen, c, { left, right, y, height, term, kind }) {
	const width = Math.max(kind === LEADER ? 3 : 1, right - left);
	const box = () => {
		pen.beginPath();
		pen.roundRect(left, y - height / 2, width, height, Math.min(3, width / 2));
	};
	box();
	pen.lineWidth = kind === LEADER ? 1.5 : 1;
	pen.strokeStyle = kind === LEADER ? c.ink : c.hatch;
	if (kind === DOWN || kind === UNKNOWN) {
		pen.fillStyle = kind === DOWN ? c.ink3 : c.card;
		pen.fill();
	} else {
		pen.fillStyle = c.terms[termColour(term)];
		pen.fill();
		if (kind === PAUSED || termLap(term)) {
			hatch(pen, kind === PAUSED ? c.ink3 : c.hatch, left, width, y, height);
			box();
		}
	}
	if (kind === CANDIDATE) pen.strokeStyle = c.ink2;
	pen.stroke();
}

export function hatch(pen, colour, left, width, y, height) {
	pen.save();
	pen.clip();
	pen.strokeStyle = colour;
	pen.lineWidth = 1.2;
	pen.beginPath();
	for (let x = left - height; x < left + width; x += 5) {
		pen.moveTo(x, y + height / 2);
		pen.lineTo(x + height, y - height / 2);
	}
	pen.stroke();
	pen.restore();
}
