// Exports the current cluster picture, with its caption, as an image file.

import { stepAt, strayed } from "../../panels/help/tour-progress.js";
import { why } from "../../panels/events/why-line.js";
import { board, page, stage, stageBox } from "../../page/page.js";
import { pixels } from "../../stage/canvas.js";
import { afterFrame } from "../../stage/frames.js";
import { rasterize, Captioner } from "./picture.js";

const MIN_WIDTH = 1920; // in pixels

/**
 * still returns the current picture as a PNG or SVG Blob.
 * @param {"png" | "svg"} as
 */
export async function still(as) {
	const drawing = stage.ask("picture", 0, 0, 0);
	if (!drawing && as === "svg") throw new Error("This picture is too complex for SVG. Save it as PNG.");
	if (!drawing && board.view.sequence) throw new Error("Switch to Ring or Rows to save a picture of this cluster.");
	const bitmap = drawing ? null : await copyCanvas();
	const svg = drawing ?? `<svg width="${bitmap?.width}" height="${bitmap?.height}"></svg>`;
	const [width, height] = ["width", "height"].map(side =>
		Number(new RegExp(` ${side}="([\\d.]+)"`).exec(svg)?.[1]));
	const picture = new Captioner(width, pixels.scale * page.zoom).print({ svg, width, height }, texts());
	const outWidth = Math.max(MIN_WIDTH, width);
	if (as === "svg") {
		const outHeight = Math.round(outWidth * picture.height / width);
		return new Blob([picture.svg.replace(/width="[^"]*" height="[^"]*"/,
			`width="${outWidth}" height="${outHeight}"`)], { type: "image/svg+xml" });
	}
	const canvas = Object.assign(document.createElement("canvas"), { width: outWidth });
	await rasterize(picture, canvas);
	// Safari may leave out a bitmap that is embedded in an SVG, so it is drawn directly.
	if (bitmap) canvas.getContext("2d")?.drawImage(bitmap, 0, 0, outWidth, outWidth * height / width);
	return new Promise((done, failed) => canvas.toBlob(blob => (blob ? done(blob)
		: failed(new Error("The browser does not allow the page to read the picture.")))));
}

/** @returns {import("./picture.js").Texts} */
function texts() {
	const { tour } = page.mode, { view } = board;
	/** @type {import("../../page/mode.js").Slide | null} */
	const slide = page.mode.slide;
	if (slide?.question) return { caption: [...slide.headings, slide.text, ...slide.legend], title: slide.question, text: "" };
	if (slide) return { caption: [...slide.headings, ...slide.legend], title: "", text: slide.text };
	if (!tour || strayed(view, tour)) return { caption: "", ...why(view) };
	return { caption: tour.steps[stepAt(tour.steps, view.time.at)].text, title: "", text: "" };
}

// Copies the WebGL canvas, for scenes too complex for SVG. The copy must be made right after a
// frame is drawn, because the browser clears the buffer once it has displayed it.
/** @returns {Promise<HTMLCanvasElement>} */
const copyCanvas = () => new Promise(done => afterFrame(() => {
	const canvas = /** @type {HTMLCanvasElement} */ (stageBox.querySelector("canvas"));
	const { width, height } = canvas;
	const copy = Object.assign(document.createElement("canvas"), { width, height });
	copy.getContext("2d")?.drawImage(canvas, 0, 0);
	done(copy);
}));
