// Makes films: a part of the run, drawn frame by frame from the timeline while the page goes on. So
// a film plays smoothly, however long its making takes.

import { ask, board, page, stage } from "../../page/page.js";
import { stepAt, strayed } from "../../panels/help/tour-progress.js";
import { Gif } from "./gif.js";
import { painted, Press } from "./picture.js";
import { encodes, Video } from "./video.js";

/** SECONDS is how long a film is unless somebody says otherwise. */
export const SECONDS = 10;

const FRAME = 40; // milliseconds that a picture stands
const LAST = 1500; // and the last one, before the film begins again
const [WIDE, HIGH] = [800, 500]; // of the stage, in CSS pixels
const SMALL = 960; // pixels across of the animated picture
const LARGE = 1920; // and of the video
const SAMPLES = 6; // pictures that the colours are chosen from
const SHADES = 24;
const READING = 45; // milliseconds for each letter of a new caption, for which its picture stands

/** What must keep its colour in 256 of them (tokens.css). */
const COLOURS = ["card", "ink", "append", "vote", "snapshot", "read", "fault", "committed",
	"broken", "accent", "term-1", "term-2", "term-3", "term-4", "term-5", "term-6", "term-7",
	"term-8"];

/**
 * What to film: from one moment to another in microseconds, or the last seconds of watching before
 * the moment that is shown. told receives the part that is done, from 0 to 1, and the film's length
 * in seconds; signal cancels.
 * @typedef {{from?: number, to?: number, seconds?: number,
 *	told?: (part: number, seconds: number) => void, signal?: AbortSignal}} Wish
 */

/** A film as it was made. @typedef {{film: Blob, video: Blob | null, seconds: number}} Film */

let busy = false; // the stage draws one film at a time

/** videos reports whether the browser can make videos of films as well. */
export const videos = () => encodes({ width: LARGE, height: LARGE * HIGH / WIDE });

/** film makes an animated picture, and a video where the browser can. @param {Wish} wish */
export async function film(wish) {
	if (busy) throw new Error("A film is already being made.");
	busy = true;
	try {
		return await made(wish);
	} finally {
		busy = false;
	}
}

/** @param {Wish} wish @returns {Promise<Film>} */
async function made({ from, to, seconds = SECONDS, told = () => {}, signal }) {
	const { at } = board.view.time, steps = captions();
	if (from !== undefined && (to ?? at) <= from) throw new Error("The end must be after the start.");
	if (steps.length > 0 && to) await simulate(Math.min(to, steps[steps.length - 1].at), signal);
	const plan = from === undefined ? stage.ask("film", seconds * 1e6, at, 1000 * FRAME, "last")
		: stage.ask("film", from, to ?? at, 1000 * FRAME);
	if (!plan) throw new Error("There is nothing to see yet.");
	const frames = plan.moments.length;
	if (frames === 0) {
		throw new Error("At this speed the film would last more than two minutes: choose a shorter "
			+ "part, or a higher speed.");
	}
	if (frames < 2) {
		throw new Error((from ?? 0) >= board.view.time.edge ? "The run has not reached that part yet."
			: "That part is too short for a film. Choose a longer one, or a lower speed.");
	}
	const reel = new Reel(plan, steps);
	const length = reel.delays.reduce((sum, delay) => sum + delay) / 1000;
	const [large, small] = [LARGE, SMALL].map(width =>
		Object.assign(document.createElement("canvas"), { width }));
	/** @type {ImageData[]} */
	const samples = [];
	for (let i = 0; i < SAMPLES; i++) {
		signal?.throwIfAborted();
		await painted(reel.picture(Math.round(i * (frames - 1) / (SAMPLES - 1))), small);
		samples.push(pixels(small));
	}
	large.height = LARGE * small.height / small.width;
	pen(small).imageSmoothingQuality = "high"; // a canvas forgets it with its size
	const gif = new Gif(frames, samples, reel.colours());
	const video = await Video.begin(large);
	try {
		for (let i = 0; i < frames; i++) {
			signal?.throwIfAborted();
			const delay = reel.delays[i];
			await painted(reel.picture(i), video ? large : small);
			if (video) pen(small).drawImage(large, 0, 0, small.width, small.height);
			await Promise.all([gif.add(pixels(small), delay), video?.add(delay)]);
			told((i + 1) / frames, length);
		}
		return { film: await gif.end(), video: await video?.end() ?? null, seconds: length };
	} finally {
		gif.close();
		await video?.close();
		stage.ask("frame", frames); // there is none: the stage lets go of the film
	}
}

/** captions returns the steps of the lesson that is shown. @returns {{at: number, text: string}[]} */
export function captions() {
	const tour = /** @type {any} */ (page.tour);
	return tour && !strayed(board.view, tour) ? tour.steps : [];
}

/**
 * simulate runs a lesson up to a moment that was not played yet, and then returns the play-head.
 * @param {number} until @param {AbortSignal} [signal]
 */
async function simulate(until, signal) {
	const { time: { at, edge }, source: { uri } } = board.view;
	if (edge >= until) return;
	await ask({ type: "hold" });
	while (board.view.time.edge < until && !signal?.aborted) {
		// Asking again resumes a seek that the visitor has interrupted.
		const sought = board.view.source.uri === uri && await ask({ type: "seek", time: until });
		if (!sought || board.view.source.error) throw new Error("The lesson was closed before it was filmed.");
		await new Promise(done => setTimeout(done, 200));
	}
	await ask({ type: "seek", time: at });
}

/**
 * answer makes a film for the page's API. from, to and seconds are 0 if they are not given.
 * @param {[number, number, number]} values
 */
export async function answer([from, to, seconds]) {
	const part = from > 0 || to > 0 ? { from, to: to || undefined }
		: { seconds: seconds || SECONDS };
	return film(part).then(made => ({ accepted: true, ...made }),
		error => ({ accepted: false, why: error.message }));
}

/** @param {HTMLCanvasElement} canvas */
const pen = canvas => /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d",
	{ willReadFrequently: true }));

/** @param {HTMLCanvasElement} canvas */
const pixels = canvas => pen(canvas).getImageData(0, 0, canvas.width, canvas.height);

/** Reel has the pictures of a film by their number. */
class Reel {
	press = new Press(WIDE, 1);
	#told;

	/**
	 * @param {{moments: number[], texts: [number, string, string][]}} plan see viz/film.go
	 * @param {{at: number, text: string}[]} steps of the lesson, in place of the WHY line
	 */
	constructor({ moments, texts }, steps) {
		let k = 0;
		this.#told = moments.map((at, i) => {
			while (texts[k + 1]?.[0] <= i) k++;
			const [, title, text] = texts[k];
			return steps.length > 0 ? { caption: steps[stepAt(steps, at)].text, title: "", text: "" }
				: { caption: "", title, text };
		});
		this.press.reserve(this.#told);
		/** How long each picture stands, in milliseconds. */
		this.delays = this.#told.map(({ caption }, i, all) => Math.max(i + 1 < all.length ? FRAME : LAST,
			caption === all[i - 1]?.caption ? 0 : FRAME * Math.round(READING * caption.length / FRAME)));
	}

	/** colours are those that must not be missing: with so many shades the ground is smooth. */
	colours() {
		const [centre, rim, ...others] = ["stage-centre", "stage-rim", ...COLOURS].map(name =>
			[1, 3, 5].map(i => Number.parseInt(this.press.colour(name).slice(i, i + 2), 16)));
		const shades = Array.from({ length: SHADES }, (_, i) =>
			centre.map((c, k) => Math.round(c + (rim[k] - c) * i / (SHADES - 1))));
		return [...shades, ...others];
	}

	/** picture draws a frame; one that stands is not caught in an animation. @param {number} i */
	picture(i) {
		// The first frame is drawn after the colour samples, and must not animate from the last of them.
		const settled = i === 0 || this.delays[i] > FRAME;
		const svg = stage.ask("frame", i, WIDE, HIGH, settled ? "settled" : "");
		if (!svg) throw new Error("The picture is too complex for a film.");
		return this.press.print({ svg, width: WIDE, height: HIGH }, this.#told[i]);
	}
}
