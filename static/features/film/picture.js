// A picture to send on: the stage as the page draws it, and below it the scenario's caption, the
// line that says why, and where the picture comes from. Films are made of such pictures, too.

import { escaped, spoken } from "../../text/html.js";

/** What is said of a moment. @typedef {{caption: string, title: string, text: string}} Told */
/** A drawing as SVG, in pixels. @typedef {{svg: string, width: number, height: number}} Drawing */
/** @typedef {{text: string, bold: boolean}} Word */

const EDGE = 20; // in CSS pixels, as all that follows
const BRAND = 100; // what the name takes at the right
const GAP = 7;
const CAPTION = { size: 16, high: 22 };
const WHY = { size: 14, high: 20 };

const pen = /** @type {CanvasRenderingContext2D} */ (
	document.createElement("canvas").getContext("2d"));

const plain = (/** @type {string} */ text) => text.replace(/&(amp|lt|gt|quot);/g,
	(_, name) => ({ amp: "&", lt: "<", gt: ">", quot: '"' })[/** @type {"amp"} */ (name)]);

// No line begins with a Chinese comma or full stop.
const WORD = /[\u2e80-\uffef][、。，：；！？”）]*|[^\s\u2e80-\uffef]+\s*|\s+/g;

/** Press puts captions below drawings, in the page's font, colours and language of this moment. */
export class Press {
	#style = getComputedStyle(document.documentElement);
	#colours = new Map();
	#family = getComputedStyle(document.body).fontFamily;
	#room = { caption: 0, why: 0 };
	#scale;
	#width;

	/**
	 * @param {number} width of the drawings
	 * @param {number} scale how many of their pixels a CSS pixel has
	 */
	constructor(width, scale) {
		this.#width = width;
		this.#scale = scale;
	}

	/**
	 * reserve keeps room for whatever is said in a film, so that its pictures have one size.
	 * @param {Told[]} all
	 */
	reserve(all) {
		for (const told of all) {
			const { caption, why } = this.#lines(told);
			this.#room.caption = Math.max(this.#room.caption, caption.length);
			this.#room.why = Math.max(this.#room.why, why.length);
		}
	}

	/**
	 * print returns a drawing of the stage with what is told below it. The strip is a multiple of 10
	 * pixels high: so a film of any size has whole pixels, and its lines and words are sharp.
	 * @param {Drawing} stage
	 * @param {Told} told
	 * @returns {Drawing}
	 */
	print(stage, told) {
		const { caption, why } = this.#lines(told);
		const rows = { caption: Math.max(this.#room.caption, caption.length),
			why: Math.max(this.#room.why, why.length) };
		const first = EDGE * 0.7;
		const second = first + rows.caption * CAPTION.high + (rows.caption * rows.why > 0 ? GAP : 0);
		const below = 10 * Math.ceil((second + rows.why * WHY.high + first) * this.#scale / 10);
		const said = [
			...caption.map((line, i) => this.#line(line, EDGE, first + i * CAPTION.high, CAPTION)),
			...why.length > 0 ? [this.#tag(second)] : [],
			...why.map((line, i) =>
				this.#line(line, EDGE + this.#indent, second + i * WHY.high, WHY)),
			this.#brand(),
		].join("");
		const { width } = stage, height = stage.height + below;
		const drawn = stage.svg.slice(stage.svg.indexOf(">") + 1, stage.svg.lastIndexOf("</svg>"))
			.replace(/<text([^>]*)>([^<]*)<\/text>/g,
				(_, look, text) => this.#word(look, plain(text)));
		return { width, height, svg: `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" `
			+ `height="${height}" viewBox="0 0 ${width} ${height}" `
			+ `font-family="${escaped(this.#family)}">`
			+ `<rect width="100%" height="100%" fill="${this.colour("card")}"/>`
			+ `<svg width="${width}" height="${stage.height}">${drawn}</svg>`
			+ `<g transform="translate(0 ${stage.height}) scale(${this.#scale})">`
			+ `<path d="M0 0.5H${width / this.#scale}" stroke="${this.colour("hairline")}"/>`
			+ `${said}</g></svg>` };
	}

	/** colour returns that of a token (tokens.css) as #rrggbb. @param {string} name */
	colour(name) {
		if (!this.#colours.has(name)) {
			this.#colours.set(name, this.#style.getPropertyValue(`--${name}`).trim());
		}
		return this.#colours.get(name);
	}

	// The stage's words are English until here. Longer translations are drawn narrower.
	/** @param {string} look @param {string} english */
	#word(look, english) {
		const text = spoken.text(english);
		if (text === english) return `<text${look}>${escaped(text)}</text>`;
		const size = Number(/font-size="([\d.]+)"/.exec(look)?.[1] ?? 12);
		this.#font(size, /font-weight/.test(look));
		const room = 1.15 * pen.measureText(english).width + size;
		const narrow = pen.measureText(text).width > room
			? ` textLength="${room.toFixed(1)}" lengthAdjust="spacingAndGlyphs"` : "";
		return `<text${look}${narrow}>${escaped(text)}</text>`;
	}

	/** @param {number} size @param {boolean} bold */
	#font(size, bold) { pen.font = `${bold ? 650 : 400} ${size}px ${this.#family}`; }

	get #indent() {
		this.#font(12, true);
		return pen.measureText(spoken.text("WHY")).width + 28;
	}

	/** @param {Told} told */
	#lines({ caption, title, text }) {
		const room = this.#width / this.#scale - 2 * EDGE - BRAND;
		const joint = title && text && !title.endsWith("?") && !/^[a-z]/.test(text) ? ":" : "";
		const why = [...words(title && spoken.text(title) + joint + " ", true),
			...words(spoken.text(text), false)];
		return { why: this.#broken(why, room - this.#indent, WHY.size),
			caption: this.#broken(words(spoken.text(caption), false), room, CAPTION.size) };
	}

	/**
	 * broken puts words into lines.
	 * @param {Word[]} all @param {number} room @param {number} size
	 */
	#broken(all, room, size) {
		/** @type {Word[][]} */
		const lines = [];
		let left = 0;
		for (const word of all) {
			this.#font(size, word.bold);
			const wide = pen.measureText(word.text.trimEnd()).width;
			if (wide > left || lines.length === 0) {
				lines.push([]);
				left = room;
			}
			lines[lines.length - 1].push(word);
			left -= pen.measureText(word.text).width;
		}
		return lines;
	}

	/**
	 * @param {Word[]} line @param {number} x @param {number} y
	 * @param {{size: number, high: number}} look
	 */
	#line(line, x, y, { size, high }) {
		const bold = line.filter(w => w.bold).map(w => w.text).join("");
		const rest = line.filter(w => !w.bold).map(w => w.text).join("");
		return `<text xml:space="preserve" x="${x}" y="${(y + high * 0.72).toFixed(1)}" `
			+ `font-size="${size}" fill="${this.colour("ink")}">`
			+ `<tspan font-weight="650">${escaped(bold)}</tspan>${escaped(rest)}</text>`;
	}

	/** @param {number} y */
	#tag(y) {
		return `<rect x="${EDGE}" y="${y + 0.5}" width="${this.#indent - 10}" height="19" rx="6" `
			+ `fill="${this.colour("accent-bg")}"/><text x="${EDGE + 9}" y="${y + 14.2}" `
			+ `font-size="12" font-weight="700" fill="${this.colour("accent")}">`
			+ `${escaped(spoken.text("WHY"))}</text>`;
	}

	#brand() {
		const x = this.#width / this.#scale - EDGE, y = EDGE * 0.7;
		const logo = document.querySelector("#i-logo")?.innerHTML ?? "";
		return `<g transform="translate(${x - 82} ${y + 1}) scale(0.7)" `
			+ `color="${this.colour("accent")}">${logo}</g><text x="${x}" y="${y + 14}" `
			+ `font-size="13" text-anchor="end" fill="${this.colour("ink-2")}">raftarium</text>`;
	}
}

/**
 * words splits a text where a line may end: after spaces, and between Chinese characters.
 * @param {string} text @param {boolean} bold
 * @returns {Word[]}
 */
const words = (text, bold) => (text.match(WORD) ?? []).map(word => ({ text: word, bold }));

/**
 * painted draws a picture into a canvas, which gets its proportions.
 * @param {Drawing} drawing
 * @param {HTMLCanvasElement} canvas as wide as it is
 */
export async function painted({ svg, width, height }, canvas) {
	const high = 2 * Math.round(canvas.width * height / width / 2); // videos have even sides
	if (canvas.height !== high) canvas.height = high;
	const image = new Image();
	// Its own size is that of the canvas, so that browsers draw it as sharp as that is.
	image.src = "data:image/svg+xml;charset=utf-8," + encodeURIComponent(
		svg.replace(/width="[^"]*" height="[^"]*"/, `width="${canvas.width}" height="${high}"`));
	await image.decode();
	canvas.getContext("2d")?.drawImage(image, 0, 0, canvas.width, high);
}
