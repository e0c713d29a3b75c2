// The mode of /?script: the stage shows the run of the text in the editor (script-editor.js), at the
// moment of the cursor's line.

import { args } from "../../commands/intents.js";
import { board, find, modes, page, send, tell, toast } from "../../page/page.js";
import { summon } from "../../start/on-demand.js";
import { behindFreezeFrame, untilView } from "../course/freeze-frame.js";
import { Watching } from "../scenarios/watching.js";
import { run, serve, startRunner, tourOf } from "./runner.js";

/** @typedef {import("./runner.js").Result} Result */

/** The stage shows this run until a text has one. */
const EMPTY = "title Empty";

/** Editing runs the newest text. It skips those that the visitor has typed past. */
export class Editing extends Watching {
	/** @type {Result | null} of the text that ran last */ result = null;
	#text = "";
	#line = Infinity; // of the cursor
	/** @type {Result | null} whose run is on the stage */ #shown = null;
	#queue = Promise.resolve();
	#stageReady = false;

	constructor() { super("script", "script"); }

	get keys() { return { " ": { type: "playExcerpt" }, arrowright: { type: "stepOn" }, arrowleft: { type: "stepBack" } }; }

	// The panels can be removed, because going back to the editor loads the page again.
	leave() {
		super.leave();
		for (const tag of ["embed-bar", "script-editor"]) board.remove(find(tag));
	}

	/** @param {string} uri */
	owns(uri) { return uri.startsWith("sim:"); }

	/** @param {import("../../page/mode.js").Intent} intent */
	takes(intent) {
		if (intent.type !== "playExcerpt") return super.takes(intent);
		/** @type {any} */ (document.querySelector("embed-bar")).toggle();
		return true;
	}

	/** @param {import("../../page/place.js").Place | null} saved */
	async open(saved) {
		this.#stageReady = true;
		await this.edit(this.#text);
		if (saved?.at !== undefined) await this.pauseAt(saved.at);
		return true;
	}

	/** edit runs a text, and shows its run. @param {string} text */
	edit(text) {
		this.#text = text;
		return this.#enqueue(async () => {
			if (text !== this.#text) return;
			if (text !== this.result?.text) this.result = { ...await run(text), text };
			board.refresh();
			if (text === this.#text && this.#stageReady) await this.#show(this.result.lesson ? this.result : this.#shown ?? await run(EMPTY));
		});
	}

	/** select shows the moment of a line. @param {number} line */
	select(line) {
		this.#line = line;
		this.#enqueue(() => line === this.#line && this.#shown && this.pauseAt(this.#momentIn(this.#shown)));
	}

	/** @param {Result} result */
	#momentIn({ steps }) { return steps.findLast(step => step.line <= this.#line)?.at ?? 0; }

	/** @param {Result} result */
	async #show(result) {
		const tour = tourOf(result), at = this.#momentIn(result);
		if (tour.uri !== this.tour?.uri) {
			await behindFreezeFrame(async () => {
				const uri = tour.uri.replace(/&at=\d+/, `&at=${at}`);
				this.tour = null;
				serve(uri);
				const { accepted, why } = await send("open", args(/** @type {any} */ ({ type: "open", uri })));
				if (!accepted) throw new Error(why);
				await untilView(({ time, source }) => !time.seeking || Boolean(source.error));
			});
		}
		[this.#shown, this.tour] = [result, tour];
		await tell({ type: "seek", time: at });
		board.refresh();
	}

	/** @param {() => unknown} work */
	#enqueue(work) {
		this.#queue = this.#queue.then(async () => { if (page.mode === this) await work(); })
			.catch(error => toast.say(error.message));
		return this.#queue;
	}
}

/** start sets up the layout. The editor works while the stage is still loading. */
export async function start() {
	startRunner();
	const mode = new Editing();
	const [bar, editor] = await Promise.all([summon("sharing/embed-bar", document.body, board),
		summon("script/script-editor", document.body, board)]);
	bar.showWithoutLink();
	modes.start(mode);
	await editor.attach(mode);
}
