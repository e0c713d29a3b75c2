// A web worker that encodes an animated GIF. The page first sends {begin} with sample frames for
// the palette. It then sends each frame as {picture, delay}, and the worker replies {taken: bytes
// so far}. Finally it sends {end: true}, and the worker replies {done: file}.

import { GIFEncoder, nearestColorIndex, quantize } from "./encoders/gifenc-1.0.3/gifenc.js";

const TRANSPARENT = 255; // palette index for pixels unchanged since the previous frame

const encoder = GIFEncoder();
/** @type {number[][]} */
let palette = [];
/** @type {Uint8Array | null} */
let previous = null;
const nearest = new Int16Array(1 << 21).fill(-1); // caches palette indexes by 7-bit RGB

/** @param {{samples: Uint8ClampedArray[], colours: number[][]}} of */
function begin({ samples, colours }) {
	const all = new Uint8ClampedArray(samples.reduce((sum, s) => sum + s.length, 0));
	let at = 0;
	for (const sample of samples) {
		all.set(sample, at);
		at += sample.length;
	}
	// Add the required colours, because the samples may miss those that appear only briefly.
	palette = [...quantize(all, TRANSPARENT - colours.length), ...colours];
}

// Maps pixels to palette indexes. gifenc's applyPalette uses only 5 bits per channel, which causes
// banding in gradients.
/** @param {Uint8ClampedArray} data */
function indexed(data) {
	const indexes = new Uint8Array(data.length / 4);
	for (let i = 0, at = 0; i < indexes.length; i++, at += 4) {
		const key = data[at] >> 1 << 14 | data[at + 1] >> 1 << 7 | data[at + 2] >> 1;
		if (nearest[key] < 0) {
			nearest[key] = nearestColorIndex(palette, [data[at], data[at + 1], data[at + 2]]);
		}
		indexes[i] = nearest[key];
	}
	return indexes;
}

/** table returns the global colour table, padded so that it includes the index TRANSPARENT. */
const table = () => Array.from({ length: TRANSPARENT + 1 }, (_, i) => palette[i] ?? [0, 0, 0]);

/** @param {ImageData} picture @param {number} delay in milliseconds */
function add({ data, width, height }, delay) {
	const indexes = indexed(data);
	const changed = indexes.slice();
	if (previous) {
		for (let i = 0; i < changed.length; i++) if (indexes[i] === previous[i]) changed[i] = TRANSPARENT;
	}
	encoder.writeFrame(changed, width, height, { palette: previous ? null : table(), delay,
		transparent: previous !== null, transparentIndex: TRANSPARENT, dispose: 1 });
	previous = indexes;
	postMessage({ taken: encoder.bytesView().length });
}

onmessage = ({ data }) => {
	if (data.begin) begin(data.begin);
	else if (data.picture) add(data.picture, data.delay);
	else {
		encoder.finish();
		const file = encoder.bytes();
		postMessage({ done: file }, { transfer: [file.buffer] });
	}
};
