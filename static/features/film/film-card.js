// The dialog that exports part of a run as an animated GIF or a video. It cannot copy the film,
// because the clipboard API of Chromium and Firefox accepts neither format.

import { Card } from "../../panels/card.js";
import { stepAt } from "../../panels/help/tour-progress.js";
import { define } from "../../panels/panel.js";
import { empty } from "../../panels/view.js";
import { fill, html, icon, setText } from "../../text/html.js";
import { saveFile } from "../files/save-file.js";
import { captions, film, SECONDS, videos } from "./film.js";

/** @typedef {import("./film.js").Film} Film */

/** @param {Blob} blob */
const size = blob => `${(blob.size / 1e6).toFixed(1)} MB`;

const NOTE = "An animation of the servers and their logs, with captions, for chats and slides.";
const GIF_ONLY = "This browser can make a GIF, but no video.";

class FilmCard extends Card {
	#view = empty;
	/** @type {any} */
	#page = null;
	/** @type {AbortController | null} */
	#controller = null;
	/** @type {Film | null} */
	#result = null;
	#name = ""; // file name without extension

	build() {
		super.build();
		fill(this, html`<form role="dialog" aria-labelledby="film-title">
			<header><h2 id="film-title">Make a film</h2>
				<button type="button" class="close" aria-label="Close">${icon("close")}</button>
			</header>
			<p>${NOTE}</p>
			<p class="gif-only" hidden>${GIF_ONLY}</p>
			<label class="pick"><select name="part" aria-label="Part of the run">
				<option value="last">The last ${SECONDS} seconds, as you saw them</option>
				<option value="lesson">The whole lesson</option>
				<option value="step">This step of the lesson</option>
				<option value="span">A time range</option></select></label>
			<div class="span" hidden>
				<label for="film-from">Starts at</label>
				<input class="field" id="film-from" name="from" type="number" min="0"
					step="any">
				<button type="button" class="button" value="from">This moment</button>
				<label for="film-to">Ends at</label>
				<input class="field" id="film-to" name="to" type="number" min="0" step="any">
				<button type="button" class="button" value="to">This moment</button>
				<small>Times are in seconds of the run.</small>
			</div>
			<button class="button filled make">Make the film</button>
			<div class="work" hidden>
				<progress max="1" aria-label="The film is being made"></progress>
				<button type="button" class="button stop">Cancel</button></div>
			<p class="estimate"></p>
			<p class="told" role="status"></p>
			<div class="made" hidden><img alt="The film">
				<div class="ways">
					<button type="button" class="button filled save">Save as GIF</button>
					<button type="button" class="button video">Save as video</button>
					<button type="button" class="button send">Send …</button></div></div></form>`);
		this.find("form").addEventListener("submit", (/** @type {Event} */ e) => {
			e.preventDefault();
			this.#make();
		});
		this.find("select").addEventListener("change", () => this.#choose());
		this.listen("click", ".span button",
			(/** @type {HTMLButtonElement} */ b) => this.#setToNow(b.value));
		this.listen("click", ".stop", () => this.#controller?.abort());
		this.listen("click", ".save", () => this.#save(this.#result?.film, ".gif"));
		this.listen("click", ".video", () => this.#save(this.#result?.video, ".mp4"));
		this.listen("click", ".send", () => this.#send());
	}

	/** @param {View} view @param {Page} page */
	render(view, page) {
		this.#view = view;
		this.#page = page;
		const chosen = this.find("select");
		for (const part of ["lesson", "step"]) {
			const option = this.find(`[value=${part}]`);
			option.disabled = captions().length < 2;
			option.hidden = option.disabled;
			if (option.disabled && chosen.value === part) chosen.value = "last";
		}
	}

	/** toggle opens or closes the dialog. */
	toggle() {
		if (this.open) return this.close();
		const part = this.find("select");
		if (part.value === "last" && captions().length > 1) part.value = "lesson";
		this.enter(this.find(".make"));
		this.intent("refresh"); // the sequence diagram gives way to the stage, which the film shows
		videos().then(can => { this.find(".gif-only").hidden = can; });
	}

	close() {
		if (this.open) this.intent("refresh");
		super.close();
	}

	#choose() {
		const chosen = this.find("select").value === "span";
		this.find(".span").hidden = !chosen;
		if (!chosen || this.find("[name=to]").value) return;
		const { start, at } = this.#view.time;
		this.find("[name=from]").value = (Math.max(start, at - 1e6) / 1e6).toFixed(3);
		this.#setToNow("to");
	}

	/** @param {string} end */
	#setToNow(end) {
		this.find(`[name=${end}]`).value = (this.#view.time.at / 1e6).toFixed(3);
	}

	/** Returns the selected time range as options for film(). */
	#part() {
		const part = this.find("select").value;
		if (part === "span") {
			const [from, to] = ["from", "to"].map(name => this.find(`[name=${name}]`).value * 1e6);
			return { from, to };
		}
		if (part === "last") return { seconds: SECONDS };
		const steps = captions(), last = steps.length - 1;
		if (part === "lesson") return { from: steps[0].at, to: steps[last].at };
		// The last step has no duration, so export the step before it instead.
		const step = Math.min(stepAt(steps, this.#view.time.at), last - 1);
		return { from: steps[step].at, to: steps[step + 1].at };
	}

	async #make() {
		if (this.#controller) return;
		this.#controller = new AbortController();
		this.#setBusy(true);
		const { source } = this.#view;
		this.#name = "raftarium-" + (this.#page.mode.tour?.name
			?? (source.kind === "simulation" ? `seed-${source.seed}` : source.kind));
		try {
			this.#result = await film({ ...this.#part(), signal: this.#controller.signal, onProgress: this.#progressCallback() });
			await this.#show(this.#result);
		} catch (error) {
			const stopped = this.#controller.signal.aborted;
			setText(this.find(".told"), stopped ? "" : /** @type {Error} */ (error).message);
			if (!stopped) console.info("raftarium: no film:", error);
		} finally {
			this.#controller = null;
			this.#setBusy(false);
		}
	}

	/** Returns a callback that updates the progress bar and the estimated time remaining. */
	#progressCallback() {
		/** @type {{at: number, part: number} | null} */
		let first = null;
		return (/** @type {number} */ part, /** @type {number} */ seconds) => {
			this.find("progress").value = part;
			first ??= { at: performance.now(), part };
			const spent = (performance.now() - first.at) / 1000;
			const left = 5 * Math.ceil(spent * (1 - part) / (part - first.part) / 5);
			setText(this.find(".estimate"), `The film will last ${seconds.toFixed(0)} s.`
				+ (spent > 1 && left > 0 ? ` It will be ready in about ${left} s.` : ""));
		};
	}

	/** @param {boolean} on */
	#setBusy(on) {
		setText(this.find(".estimate"), "");
		this.find("progress").value = 0;
		this.find(".work").hidden = !on;
		this.find(".make").hidden = on;
		if (on) this.find(".made").hidden = true;
		if (on) setText(this.find(".told"), "You can keep using the page.");
		if (!this.open) return;
		const whenIdle = this.find(".made").hidden ? ".make" : ".save";
		this.find(on ? ".stop" : whenIdle).focus();
	}

	/** @param {Film} made */
	async #show({ film: gif, video, seconds }) {
		const length = `${seconds.toFixed(0)} s`;
		setText(this.find(".told"), video
			? `It lasts ${length}. GIF: ${size(gif)}. Video: ${size(video)}.`
			: `It lasts ${length}. GIF: ${size(gif)}.`);
		this.find("img").src = await new Promise(done => {
			const reader = new FileReader();
			reader.onload = () => done(reader.result);
			reader.readAsDataURL(gif);
		});
		this.find(".made").hidden = false;
		if (!this.open) this.intent("say", { text: "The film is ready. Choose “Make a film” again to save it." });
		this.find(".video").hidden = !video;
		this.find(".send").hidden = !navigator.canShare?.({ files: [this.#file()] });
	}

	#file() {
		const gif = /** @type {Blob} */ (this.#result?.film);
		return new File([gif], `${this.#name}.gif`, { type: gif.type });
	}

	/** @param {Blob | null | undefined} blob @param {string} ending */
	#save(blob, ending) { if (blob) saveFile(blob, this.#name + ending); }

	// navigator.share rejects if the user cancels, which is not an error.
	#send() { navigator.share({ files: [this.#file()] }).catch(() => {}); }
}

define("film-card", FilmCard);
