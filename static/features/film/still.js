// The picture of now as a file, with what the page says of it.

import { stepAt, strayed } from "../../panels/help/tour-progress.js";
import { why } from "../../panels/events/why-line.js";
import { board, page, stage, stageBox } from "../../page/page.js";
import { pixels } from "../../stage/canvas.js";
import { afterFrame } from "../../stage/frames.js";
import { painted, Press } from "./picture.js";

const WIDE = 1920; // pixels across, at least

/** still returns what is seen now as PNG or SVG. @param {"png" | "svg"} as */
export async function still(as) {
	const tour = /** @type {any} */ (page.tour);
	const { time } = board.view;
	const drawing = stage.ask("picture", 0, 0, 0);
	if (!drawing && as === "svg") throw new Error("This picture is too complex for SVG. Save it as PNG.");
	const bitmap = drawing ? null : await copied();
	const svg = drawing ?? `<svg width="${bitmap?.width}" height="${bitmap?.height}"></svg>`;
	const [width, height] = ["width", "height"].map(side =>
		Number(new RegExp(` ${side}="([\\d.]+)"`).exec(svg)?.[1]));
	const told = tour && !strayed(board.view, tour)
		? { caption: tour.steps[stepAt(tour.steps, time.at)].text, title: "", text: "" }
		: { caption: "", ...why(board.view) };
	const picture = new Press(width, pixels.scale * page.zoom).print({ svg, width, height }, told);
	const wide = Math.max(WIDE, width);
	if (as === "svg") {
		const high = Math.round(wide * picture.height / width);
		return new Blob([picture.svg.replace(/width="[^"]*" height="[^"]*"/,
			`width="${wide}" height="${high}"`)], { type: "image/svg+xml" });
	}
	const canvas = Object.assign(document.createElement("canvas"), { width: wide });
	await painted(picture, canvas);
	// Safari may leave out a bitmap that is embedded in an SVG, so it is drawn directly.
	if (bitmap) canvas.getContext("2d")?.drawImage(bitmap, 0, 0, wide, wide * height / width);
	return new Promise((done, failed) => canvas.toBlob(blob => (blob ? done(blob)
		: failed(new Error("The browser does not allow the page to read the picture.")))));
}

// What there is too much of for a drawing is taken from the stage's canvas, which holds its picture
// only until the browser has shown it.
/** @returns {Promise<HTMLCanvasElement>} */
const copied = () => new Promise(done => afterFrame(() => {
	const canvas = /** @type {HTMLCanvasElement} */ (stageBox.querySelector("canvas"));
	const { width, height } = canvas;
	const copy = Object.assign(document.createElement("canvas"), { width, height });
	copy.getContext("2d")?.drawImage(canvas, 0, 0);
	done(copy);
}));
