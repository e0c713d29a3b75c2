// The space-time diagram: a lane for each node, time to the right, messages slanted. What is
// clicked shows its causal cone: what it follows from, and what follows from it.

import { openLayer } from "../../commands/escape.js";
import { fill, html, icon, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../../panels/panel.js";
import { raf } from "../../stage/frames.js";
import { verdict } from "../../panels/events/check-list.js";
import { Gestures } from "./space-time-gestures.js";
import { hides, Sheet } from "./space-time-sheet.js";
import { AGAIN, Weave } from "./space-time-weave.js";
import { headAt, TimeWindow } from "./space-time-window.js";
import { hint, inSight, label, told } from "./space-time-words.js";

const FIRST = 400;       // microseconds of a CSS pixel at first, of what runs by itself more
const LIVE = 2500;
const ZOOM = 1.5;

class SpaceTime extends Panel {
	#view = null;
	#page = null;
	#came = 0;             // when the view came
	#window = new TimeWindow();
	#weave = new Weave();
	#sheet;
	#gestures;
	#beats = false;        // heartbeats are lines
	#order = false;        // the cone is of all that can have had influence
	#cone = null;
	#dragged = null;       // where a hand has the play-head
	#sought = false;       // that is about to be told
	#moving = false;
	#later = 0;

	build() {
		this.hidden = true;
		setAttr(this, "role", "region");
		setAttr(this, "aria-label", "Space-time diagram");
		fill(this, html`
			<header><h2>Space-time</h2><p class="what"></p>
				<div class="segments" role="group" aria-label="What a click shows">
					<button type="button" data-order="" title="Its direct causes, and the events that it caused">reasons</button>
					<button type="button" data-order="all" title="Everything that could have influenced it or been
						influenced by it, including earlier events on the same server">influence</button>
				</div>
				<button type="button" class="button beats" title="Draw heartbeats and their answers as
					lines">${icon("heartbeat")}<span>heartbeats</span></button>
				<div class="group" role="group" aria-label="Window">
					<button type="button" class="button only-icon" data-do="out" aria-label="Zoom out"
						title="Zoom out (−)">−</button>
					<button type="button" class="button only-icon" data-do="in" aria-label="Zoom in"
						title="Zoom in (+)">+</button>
					<button type="button" class="button" data-do="fit" title="The whole run (0)">all</button>
					<button type="button" class="button follow" data-do="follow"
						title="Follow the play-head">follow</button>
				</div>
				<button type="button" class="button beside" title="Leave room for the logs and the
					events">logs</button>
				<button type="button" class="button only-icon close" aria-label="Close"
					title="Close (D)">${icon("close")}</button></header>
			<div class="sheet"><div class="names"></div>
				<canvas tabindex="0" role="application" aria-roledescription="diagram"></canvas>
				<div class="tip" hidden></div></div>
			<footer><p class="hint" aria-live="polite"></p></footer>`);
		setAttr(this, "data-beside", true);
		const sheet = this.find(".sheet");
		this.#sheet = new Sheet(sheet);
		this.#gestures = new Gestures(this, this.find("canvas"), this.#sheet, this.#window);
		this.#listen();
		new ResizeObserver(() => this.#redraw()).observe(sheet);
	}

	#listen() {
		const on = (selector, f) => this.listen("click", selector, b => { f(b); this.#moved(); });
		on("[data-order]", b => { this.#order = b.dataset.order !== ""; });
		on(".beats", () => { this.#beats = !this.#beats; });
		on(".beside", () => this.toggleAttribute("data-beside"));
		this.listen("click", "[data-do]", b => this.act(b.dataset.do));
		this.listen("click", ".close", () => this.toggle());
		this.listen("click", ".names button", b => {
			this.#sheet.fold(Number(b.dataset.id));
			this.#redraw();
		});
	}

	/** toggle opens or closes it. */
	toggle() {
		this.hidden = !this.hidden;
		if (this.hidden) return document.querySelector("#stage").focus();
		openLayer(this, () => this.toggle());
		this.intent("clients");
		this.#window.follows = true;
		this.#weave.forget();
		if (this.#view) this.render(this.#view, this.#page);
		this.find("canvas").focus({ preventScroll: true });
	}

	get open() { return !this.hidden; }

	render(view, page) {
		const began = this.#view === null || this.#view.source.uri !== view.source.uri;
		this.#view = view;
		this.#page = page;
		this.#came = performance.now();
		if (this.hidden) return;
		if (began || this.#window.length === 0) {
			this.#window.length = this.#sheet.width * (view.source.kind === "live" ? LIVE : FIRST);
			this.#window.follows = true;
		}
		setAttr(this, "data-many", view.nodes.length > 6);
		this.#show();
		this.#run();
	}

	// What is seen ------------------------------------------------------------------------------

	#show() {
		this.#follow();
		this.#reach();
		this.#cone = this.#weave.cone(this.#view.events.chosen, this.#order, this.#page.ask);
		this.#say();
		this.#redraw();
	}

	/** head is where the play-head is now. */
	get head() {
		return this.#dragged ?? headAt(this.#view.time, performance.now() - this.#came);
	}

	#follow() {
		if (!this.#gestures.busy) this.#window.follow(this.head, this.#view.time);
	}

	// While time runs the picture glides, a little at each frame.
	#run() {
		if (this.#moving || this.hidden) return;
		const { playing, frozen } = this.#view.time;
		if (!playing || frozen) return;
		this.#moving = true;
		raf(() => {
			this.#moving = false;
			if (this.hidden) return;
			this.#follow();
			this.#redraw();
			this.#run();
		});
	}

	#reach() {
		if (this.#weave.reach(this.#window, this.#view, this.#page.ask)) return;
		clearTimeout(this.#later);
		this.#later = setTimeout(() => this.#moved(), AGAIN);
	}

	#say() {
		const shown = m => !hides(this.#page.hidden, m) && ![m.from, m.to].some(n => this.#sheet.folds(n));
		setText(this.find(".what"), inSight(this.#window, this.#weave.messages.filter(shown)));
		setText(this.find(".hint"), hint(this.#cone, this.#weave.thin));
		setAttr(this.find("canvas"), "aria-label", label(this.#view));
		const press = (button, on) => setAttr(button, "aria-pressed", String(on));
		press(this.find(".beats"), this.#beats);
		press(this.find(".follow"), this.#window.follows);
		press(this.find(".beside"), this.hasAttribute("data-beside"));
		for (const b of this.querySelectorAll("[data-order]")) {
			press(b, (b.dataset.order !== "") === this.#order);
		}
	}

	#redraw() {
		if (this.hidden || !this.#view) return;
		const { nodes, time: { edge } } = this.#view;
		this.#sheet.draw({ nodes, edge, head: this.head, weave: this.#weave, window: this.#window,
			cone: this.#cone, beats: this.#beats, off: this.#page.hidden,
			judged: verdict(this.#view, this.#page) });
	}

	// What gestures ask for ---------------------------------------------------------------------

	/** act does what a button of the window says. */
	act(what) {
		if (what === "in") return this.zoom(1 / ZOOM);
		if (what === "out") return this.zoom(ZOOM);
		if (what === "fit") this.#window.fit(this.#view.time);
		else this.#window.follows = !this.#window.follows;
		this.#moved();
	}

	/** zoom shows so many times as much, around a place or the play-head. */
	zoom(factor, x = null) {
		const moment = x === null ? this.head : this.#window.at(x, this.#sheet.width);
		this.#window.zoom(factor, moment, this.#view.time);
		if (x !== null) this.#window.follows = false;
		this.#moved();
	}

	/** pan goes on in time, or back. */
	pan(by) {
		this.#window.pan(by, this.#view.time);
		this.#moved();
	}

	#moved() {
		this.#sheet.tip();
		this.#show();
	}

	/** seek takes the play-head to a place, until it is dropped there. */
	seek(x) {
		const { start, edge, playing } = this.#view.time;
		if (playing) this.intent("hold");
		this.#window.follows = false;
		const moment = this.#window.at(x, this.#sheet.width);
		this.#dragged = Math.round(Math.max(start, Math.min(edge, moment)));
		if (!this.#sought) {
			this.#sought = true;
			raf(() => {
				this.#sought = false;
				if (this.#dragged !== null) this.intent("seek", { time: this.#dragged });
			});
		}
		this.#redraw();
	}

	/** drop lets go of the play-head. */
	drop() { this.#dragged = null; }

	/** tell says what a mark or a message is. */
	tell(it) { return told(it, this.#view.nodes); }

	/** choose shows the cone of a mark or a message; of nothing it lets go what was chosen. */
	choose(it) {
		const { events: { chosen }, time: { playing } } = this.#view;
		if (!it) return chosen >= 0 && this.intent("selectEvent", { event: chosen, keepTab: true });
		if (playing) this.intent("hold");
		if (it.k !== chosen) this.intent("selectEvent", { event: it.k });
	}

	/** chosen is the mark or the message whose cone is shown. */
	get chosen() { return this.#weave.find(this.#view.events.chosen); }

	/** go takes the play-head to a mark or a message. */
	go(it) {
		if (!it) return;
		this.intent("seek", { time: it.at });
		this.intent("selectEvent", { event: it.k });
	}

	/** walk goes to the next mark, or the one before, from what is chosen or the play-head. */
	walk(step) {
		const from = this.chosen ?? { at: this.head, k: this.#weave.next };
		const seen = m => !this.#sheet.folds(m.node) && !hides(this.#page.hidden, m);
		const to = this.#weave.beside(from, step, seen);
		if (!to) return;
		this.choose(to);
		const x = this.#window.x(to.at, 1);
		if (x < 0.05 || x > 0.95) this.pan(to.at - this.#window.from - this.#window.length / 2);
		this.intent("say", { text: this.tell(to) });
	}
}

define("space-time", SpaceTime);
