// The side of those who follow: shows the run that the presenter shows, near to the same moment,
// until somebody does something here.

import { setAddress } from "../../addresses/history.js";
import { home, liveUri } from "../../addresses/uri.js";
import { upper } from "../../text/format.js";
import { ClassLine } from "./class-line.js";
import { modes } from "../../page/page.js";
import { showCaptions } from "../scenarios/guide.js";
import { tourNamed } from "../scenarios/library.js";

const OFTEN = 250; // milliseconds between two looks at the play-head
const BEHIND = 300; // and that it is behind, so that it never shows what the presenter stops before
const NEAR = 0.15; // seconds of watching that it may be ahead or behind
const FAR = 2;     // from there on it jumps
const LEAST = 1 / 1000, MOST = 10; // the range of the speed

/** What only looks at the run: who does that still follows. */
const LOOKS = ["select", "selectEvent", "inspect", "tool", "filter", "focus", "log", "escape", "card", "share",
	"layout", "cover", "spotlight", "captions", "slowMotion"];

const ASK_FOR_KEY = "The class is watching the live cluster. To see it, ask the presenter for the QR code, or for the "
	+ "link that ends with “#key=watch…”.";

/** Pupil keeps this page at what a presenter shows. */
export class Pupil {
	name;
	keys = { j: { type: "class", act: "back" } };
	alone = false; // somebody went another way here
	away = false;  // nobody presents just now
	#lost = "Looking for the class.";
	#why = "";     // the run cannot be shown here
	#line;
	#changed;
	#view = null;
	#page = null;
	#run = null;   // that the class looks at
	#shown = null; // and the one of these that was opened here
	#mark = "";    // how the page stood then; empty until that is seen
	#moment = null;
	#heard = 0;    // when, of performance.now()
	#aim = -1;     // the moment that was sought last
	#was = -1;     // where the play-head was then
	#busy = false;
	#opening = false;
	#timer;

	/** changed is called when something else is to be said about it. */
	constructor(name, changed) {
		this.name = name;
		this.#changed = changed;
		this.#line = new ClassLine(name, {
			opened: () => {},
			heard: frame => this.#hear(frame),
			lost: (why, seconds) => this.#say(`${upper(why)}. The next try is in ${seconds} s.`),
			refused: why => this.#say(why),
		});
		this.#timer = setInterval(() => this.#keep(), OFTEN);
	}

	/** trouble is what is in the way, a sentence; empty for nothing. */
	get trouble() { return this.#lost || this.#why; }

	/** close follows no longer. */
	close() {
		this.#line.close();
		clearInterval(this.#timer);
	}

	/** take looks at a view. */
	take(view, page) {
		[this.#view, this.#page] = [view, page];
		if (this.#opening) return;
		this.#mark ||= this.#place();
		if (this.#mark !== this.#place() || view.message?.rest) this.#leave();
	}

	/** asked is called with each of the visitor's own intents. */
	asked({ type }) { if (!LOOKS.includes(type)) this.#leave(); }

	/** back follows again. */
	back() {
		this.alone = false;
		if (this.#why || this.#mark !== this.#place()) this.#shown = null;
		this.#changed();
		this.#keep();
	}

	/** keyChanged opens the class's run again if that has failed. */
	keyChanged() { if (this.#why) this.#shown = null; }

	#leave = () => {
		if (this.alone || !this.#shown) return;
		this.alone = true;
		this.#changed();
	};

	// How the connection stands; empty when it does.
	#say(lost) {
		this.#lost = lost;
		this.#changed();
	}

	// Another run, a branch and whatever was done here are not what the class sees.
	#place() {
		const { source, branches } = this.#view;
		return [source.uri, branches.findIndex(b => b.on), this.#page.acts].join("|");
	}

	#hear({ run, moment, away = false }) {
		if (run && JSON.stringify(run) !== JSON.stringify(this.#run)) this.#run = run;
		if (moment) [this.#moment, this.#heard] = [moment, performance.now()];
		this.#turn();
		const told = this.#lost || this.away !== away;
		this.away = away;
		if (told) this.#say("");
		this.#keep();
	}

	// The caption that is read is the presenter's.
	#turn() {
		const tour = this.#page?.mode.tour;
		if (this.alone || !tour || !this.#moment || tour.played === this.#moment.played) return;
		tour.played = this.#moment.played;
		this.#changed();
	}

	async #keep() {
		if (this.#busy || this.alone || !this.#run || !this.#moment || !this.#view) return;
		this.#busy = true;
		try {
			if (this.#shown !== this.#run) await this.#open(this.#run);
			else if (!this.#why) await this.#near(this.#view.time);
		} finally {
			this.#busy = false;
		}
	}

	async #open(run) {
		this.#shown = run;
		this.#why = run.live || run.uri?.startsWith("sim:") ? ""
			: `What the class looks at cannot be followed: ${run.why}.`;
		if (this.#why) return this.#changed();
		const tour = run.tour && await tourNamed(run.tour).catch(() => null);
		const uri = run.live ? liveUri(home())
			: run.uri.replace(/([?&]at=)\d+/, (_, key) => key + this.#goal());
		if (tour) showCaptions({ ...tour, uri, left: run.left, played: this.#moment.played });
		else modes.explore();
		this.#opening = true;
		const { accepted, why, needsKey } = await raftarium.do({ type: "open", uri });
		this.#why = accepted ? "" : why;
		if (needsKey) this.#why = ASK_FOR_KEY;
		[this.#opening, this.#mark, this.#aim] = [false, "", -1];
		const query = new URLSearchParams(location.search);
		for (const key of [...query.keys()]) {
			if (!["follow", "theme", "present", "embed"].includes(key)) query.delete(key);
		}
		setAddress("?" + query);
		this.#changed();
	}

	// Where to be by now; a moment that is old is not spun out.
	#goal() {
		const { at, playing, speed } = this.#moment;
		const since = Math.min(1000, performance.now() - this.#heard) - BEHIND;
		return playing ? Math.max(0, Math.round(at + 1000 * since * speed)) : at;
	}

	async #near(time) {
		const { playing, speed, live } = this.#moment;
		const goal = Math.max(time.start, this.#goal()); // who came late has no more of a live one
		if (this.#run.live && live) { // a running cluster is at its edge by itself
			if (!time.live) await raftarium.do({ type: "seek", time: time.edge + 1e6 });
			return;
		}
		const ahead = (time.at - goal) / speed / 1e6;
		if (!playing) return this.#stop(time, goal, ahead);
		if (Math.abs(ahead) > FAR) await this.#seek(goal, time.at);
		if (!time.playing) await raftarium.do({ type: "play" });
		const pace = speed * (ahead > NEAR ? 0.6 : ahead < -NEAR ? 1.6 : 1);
		const factor = Math.min(MOST, Math.max(LEAST, pace));
		if (Math.abs(Math.log(factor / time.speed)) > 0.05) {
			await raftarium.do({ type: "speed", factor });
		}
	}

	// The presenter stands: what is left up to there is played.
	async #stop(time, goal, ahead) {
		if (time.playing && ahead < 0 && ahead > -FAR) {
			if (this.#aim !== goal) await raftarium.do({ type: "playTo", time: goal });
			this.#aim = goal;
			return;
		}
		if (time.playing) await raftarium.do({ type: "hold" });
		if (time.at !== goal) await this.#seek(goal, time.at);
	}

	// A long way is gone in steps: one that is under way is left alone.
	async #seek(to, at) {
		const goes = at < this.#aim && this.#aim <= to && at !== this.#was;
		this.#was = at;
		if (goes) return;
		this.#aim = to;
		await raftarium.do({ type: "seek", time: to });
	}
}
