// Keeps the last picture on the screen while the stage opens or seeks a run, so that a card never
// stands beside a cluster that it does not describe.

import { board, stage, stageBox } from "../../page/page.js";
import { afterFrame, raf } from "../../stage/frames.js";
import { api } from "../../start/ready.js";

/** @type {HTMLCanvasElement | null} */
let cover = null;
let changes = 0; // the calls of behindFreezeFrame that have not finished

/**
 * behindFreezeFrame covers the stage with a copy of its picture, which also blocks the pointer, and
 * calls change. The copy is removed in the frame in which the panels show the result.
 * @template T
 * @param {() => Promise<T>} change
 */
export async function behindFreezeFrame(change) {
	changes++;
	try {
		if (!cover && stage.alive && board.view.nodes.length > 0) await new Promise(done => afterFrame(() => done(freeze())));
		else if (!cover) addCover();
		return await change();
	} finally {
		board.refresh();
		raf(() => {
			if (--changes > 0) return;
			cover?.remove();
			cover = null;
		});
	}
}

function addCover() {
	cover ??= Object.assign(document.createElement("canvas"), { id: "freeze-frame" });
	stageBox.after(cover);
	return cover;
}

// A WebGL canvas can be read only directly after it was drawn.
function freeze() {
	const picture = stageBox.querySelector("canvas");
	if (!picture?.width || !picture.height) return;
	Object.assign(addCover(), { width: picture.width, height: picture.height }).getContext("2d")?.drawImage(picture, 0, 0);
}

/**
 * untilView resolves as soon as the current view satisfies a condition.
 * @param {(view: any) => boolean} holds
 * @returns {Promise<void>}
 */
export function untilView(holds) {
	return new Promise(resolve => {
		const check = () => {
			if (!holds(board.view)) return;
			off();
			resolve();
		};
		const off = api.on("view", check);
		check();
	});
}
