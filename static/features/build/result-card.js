// The card below the stage. It shows the progress of the tests and their result: a verdict with its
// story, a problem in the code, or a pass. Before the first test it shows the level's picture. There is no
// run to animate for that picture or for a failing example, so the card then covers the stage.

import { define } from "../../panels/panel.js";
import { element, fill, html, icon, setAttr, setText } from "../../text/html.js";
import { VerdictCard } from "../lab/verdict-card.js";
import { addressOf, FINAL } from "./levels.js";
import { blameMarkup, progressText, resultText } from "./result-text.js";

/** @typedef {import("./build.js").Build} Build */

const STALE = "This result belongs to the code before your last change. Run the tests again.";
const SHRINKING = "The lab is looking for a shorter run that fails in the same way.";

class ResultCard extends VerdictCard {
	/** @type {unknown} the result that is shown; only the state while the tests are running */ #shown = null;

	build() {
		this.buildCard(html`<a class="button filled next" data-level=""></a>
			<button type="button" class="button filled" data-act="fullView">Kill, cut and rewind it</button>
			<button type="button" class="button" data-act="download">Download it</button>
			<button type="button" class="button only-icon" data-act="back" title="Step back" aria-label="Step back">${icon("back")}</button>
			<button type="button" class="button only-icon" data-act="forward" title="Step forward" aria-label="Step forward">${icon("on")}</button>
			<button type="button" class="button" data-act="play"></button>
			<button type="button" class="button sequence" title="Sequence diagram (D)">Sequence</button>
			<button type="button" class="button again">Try again</button>`);
		this.find(".words").tabIndex = 0; // on a small screen it scrolls, and may contain no control
		this.find(".words").after(element(html`<p class="blame" role="status"></p>`));
		this.listen("click", ".lab", () => this.intent("labIntro"));
		this.listen("click", ".again", () => this.intent("lab", { act: "reopen" }));
	}

	/** @param {View} view @param {{firstMode: Build}} page */
	render(view, page) {
		const build = page.firstMode, { result, run, staged, stale, example } = build;
		const shown = result.state === "running" ? result.state : result;
		if (shown !== this.#shown) {
			const { title, markup } = resultText(build);
			this.showText(markup, title);
			fill(this.find(".blame"), blameMarkup(build));
		}
		this.#shown = shown;
		if (result.state === "running") {
			Object.assign(this.find("progress"), { max: result.total || 1, value: result.done });
			setText(this.find(".count"), progressText(result));
		}
		setAttr(this, "data-state", result.state);
		setAttr(this, "data-stale", stale);
		setAttr(this, "data-staged", staged);
		setAttr(this, "data-example", Boolean(example));
		// The stage stays covered until there is a new run, so that it does not flash between two examples.
		const covers = Boolean(example) || result.state === "ready" || view.nodes.length === 0;
		setAttr(this, "data-alone", !run.uri && (covers || this.hasAttribute("data-alone")));
		const shrinking = result.state === "running" && result.phase === "shrinking";
		const runNote = (staged && view.source.error) || (shrinking ? SHRINKING : "");
		setText(this.find(".note"), stale ? STALE : runNote);
		this.#renderButtons(build, view);
		this.renderStory(view, page);
	}

	/** @param {Build} build @param {View} view */
	#renderButtons({ result, level, levels, nextLevel, watching, story, staged, editing }, view) {
		const passed = result.state === "passed";
		// The last test and the last optional level end with the visitor's Raft in their own hands.
		const finished = passed && (level.id === FINAL || !nextLevel);
		const next = watching ? levels[0] : passed && !finished && editing.own && nextLevel;
		const link = this.find(".next");
		link.hidden = !next;
		if (next) {
			const onward = next.id === FINAL ? "Take the last test" : "Next level";
			setText(link, watching ? "Build your own" : onward);
			setAttr(link, "href", addressOf(next.id));
			setAttr(link, "data-level", next.id);
		}
		const shown = { fullView: finished, download: finished, back: story, forward: story, play: "uri" in result && !finished };
		for (const [act, visible] of Object.entries(shown)) {
			const button = this.find(`.buttons [data-act=${act}]`);
			button.hidden = !visible;
			setAttr(button, "aria-disabled", !staged && act !== "download" && "true");
		}
		this.find(".sequence").hidden = !story || !staged;
		this.find(".again").hidden = !watching || result.state !== "stopped";
		const playing = story ? story.phase === "playing" : staged && view.time.playing;
		setText(this.find("[data-act=play]"), playing ? "Pause" : "Play it");
	}
}

define("result-card", ResultCard);
