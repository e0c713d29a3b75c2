// The timeline. It is one row that shows the leaders, and opens into a lane for each server.

import { onSlide } from "../sliders.js";
import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { span, time } from "../../text/format.js";
import { raf } from "../../stage/frames.js";
import { fit, palette } from "./lane-pen.js";
import { paint, scaleOf } from "./time-line-pen.js";

const REDRAW_MILLIS = 200; // the minimum time between two drawings during playback

class TimeLine extends Panel {
	#view = null;
	#steps = []; // of the scenario
	#colours = null;
	#dragged = null;  // the time under a finger that drags
	#asked = null;    // the next seek, sent once a frame
	#resume = false;
	#open = false;
	#drawnAt = 0;
	#size = { width: 0, height: 0 }; // cached, because measuring would force a layout in every frame

	build() {
		fill(this, html`<div class="lanes"><canvas aria-hidden="true"></canvas>
				<div class="track" role="slider" tabindex="0" aria-label="Time"></div>
				<div class="tip" hidden></div></div>
			<button type="button" class="quiet opens"></button>`);
		this.#listenTrack(this.find(".track"));
		this.listen("click", "button", () => this.intent("toggleTimeline"));
		new ResizeObserver(([{ contentRect }]) => {
			this.#size = contentRect;
			this.#draw();
		}).observe(this.find(".lanes"));
	}

	render(view, { mode: { tour }, timeline }) {
		this.#view = view;
		this.#open = timeline;
		setAttr(this, "data-open", timeline);
		setAttr(this.find("button"), "aria-expanded", String(timeline));
		setText(this.find("button"), view.branches.length > 1 ? `${view.branches.length} branches` : "Timeline");
		this.#steps = tour?.uri === view.source.uri.split("#")[0] ? tour.steps : [];
		const track = this.find(".track");
		setAttr(track, "aria-valuemin", view.time.start);
		setAttr(track, "aria-valuemax", view.time.edge);
		setAttr(track, "aria-valuenow", view.time.at);
		setAttr(track, "aria-valuetext", time(view.time.at) + (view.time.live ? ", now" : ""));
	}

	// Without a GPU, each repaint here enlarges the area that the browser composites with the stage.
	settle() {
		if (this.#view.time.playing && performance.now() < this.#drawnAt + REDRAW_MILLIS) return;
		this.#drawnAt = performance.now();
		this.#draw();
	}

	#draw() {
		const { width: w, height: h } = this.#size;
		if (!this.#view || w === 0 || h === 0) return;
		this.#colours = palette(this, this.#colours);
		paint(fit(this.find("canvas"), w, h), { w, h, view: this.#view, c: this.#colours,
			steps: this.#steps, dragged: this.#dragged, open: this.#open });
	}

	#listenTrack(track) {
		const at = e => scaleOf(this.#view.lanes, this.#size.width, this.#open)
			.t(e.clientX - e.target.getBoundingClientRect().left);
		const slide = e => {
			if (!this.#view) return;
			if (this.#dragged === null) {
				this.#resume = this.#view.time.playing;
				if (this.#resume) this.intent("hold");
			}
			this.#drag(at(e));
		};
		const drop = () => {
			if (this.#dragged === null) return;
			this.#dragged = null;
			if (this.#resume) raf(() => this.intent("play")); // after the last seek
			this.#draw();
		};
		onSlide(track, slide, drop);
		track.addEventListener("pointermove", e => {
			if (this.#view && this.#dragged === null) this.#tip(e, at(e));
		});
		track.addEventListener("pointerleave", () => { this.find(".tip").hidden = true; });
		track.addEventListener("keydown", e => this.#key(e));
	}

	#drag(moment) {
		const { start, edge } = this.#view.time;
		this.#dragged = Math.max(start, Math.min(edge, moment));
		this.find(".tip").hidden = true;
		this.#draw();
		const pending = this.#asked !== null;
		this.#asked = this.#dragged;
		if (pending) return;
		raf(() => {
			this.intent("seek", { time: this.#asked });
			this.#asked = null;
		});
	}

	#tip(e, moment) {
		const { start, edge } = this.#view.time;
		const tip = this.find(".tip");
		tip.hidden = e.pointerType === "touch" || moment < start || moment > edge;
		const out = this.#view.lanes.outages.some(([from, to]) => from <= moment && moment < to);
		setText(tip, out ? `${time(moment)}: no write can be committed`
			: moment === edge ? time(moment) : `${time(moment)}, ${span(edge - moment)} ago`);
		const x = e.clientX - e.target.getBoundingClientRect().left;
		tip.style.translate = `calc(${Math.max(60, Math.min(this.#size.width - 60, x))}px - 50%) 0`;
	}

	#key(e) {
		if (!this.#view) return;
		const { at, start, edge } = this.#view.time;
		const leap = Math.max(1, Math.round((edge - start) / 20));
		const seek = t => this.intent("seek", { time: Math.max(start, Math.min(edge, t)) });
		const acts = {
			ArrowLeft: () => this.intent("step", { by: e.shiftKey ? "change" : "event", back: true }),
			ArrowRight: () => this.intent("step", { by: e.shiftKey ? "change" : "event" }),
			PageUp: () => seek(at + leap),
			PageDown: () => seek(at - leap),
			Home: () => seek(start),
			End: () => this.intent("now"),
		};
		if (!acts[e.key]) return;
		e.preventDefault();
		acts[e.key]();
	}
}

define("time-line", TimeLine);
