// A notice about a broken promise, or about a source that is lost, was replaced or cannot recover.

import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";
import { section, time, upper } from "../../text/format.js";
import { isBuildRun, liveUri, placeOf } from "../../addresses/uri.js";
import { brokenPromise, mainViolation, strayed } from "../help/tour-progress.js";

class AlertBanner extends Panel {
	#at = 0;
	#uri = "";
	#denial = null; // {uri, why, needsKey} while the cluster denies access
	#replacement = 0; // of the latest view
	#acknowledged = 0; // the replacement for which the visitor has pressed OK

	build() {
		this.hidden = true;
		fill(this, html`<div role="alert"><p><b></b><span></span></p>
			<button type="button" class="button"></button></div>`);
		this.listen("click", "button", () => {
			if (this.dataset.kind === "part") this.intent("file", { wish: "know" });
			else if (this.dataset.kind === "replaced") this.#acknowledge();
			else if (this.dataset.kind === "lost" && this.#denial) this.intent("askForToken", this.#denial);
			else if (this.dataset.kind === "lost") this.intent("open", { uri: this.#uri });
			else this.intent("seek", { time: this.#at });
		});
	}

	render(view, page) {
		const { uri, error, denied, needsKey } = view.source;
		this.#denial = denied ? { uri, why: error, needsKey } : null;
		const lost = page.recordings[view.source.uri]?.lost;
		this.#replacement = view.source.replacement;
		const kind = this.#kind(view, page);
		this.hidden = kind === "";
		if (kind === "") return;
		setAttr(this, "data-kind", kind);
		if (kind === "part") this.#part(lost);
		else if (kind === "broken") this.#broken(view, page);
		else if (kind === "dead-end") this.#deadEnd(view);
		else if (kind === "replaced") this.#replaced(view);
		else this.#lost(view, page);
	}

	/** kind returns the most important notice that applies, or "". */
	#kind({ checks, source, story }, page) {
		// Lessons and games have their own texts, and only raftarium run never restarts an empty server.
		const freePlay = page.mode.frame === "welcome" || (page.mode.frame === "" && !page.mode.tour && !page.mode.hasOwnActions);
		const deadEnd = story.deadEnd && freePlay && source.caps.includes("kill");

		if (checks.broken.length > 0) return "broken";
		if (source.error) return "lost";
		if (page.recordings[source.uri]?.lost) return "part";
		if (deadEnd) return "dead-end";
		return source.replacement > this.#acknowledged ? "replaced" : "";
	}

	#deadEnd({ source, story, nodes }) {
		const liveAdvice = nodes.some(n => n.store === "memory") ? "For a new cluster, stop raftarium run and start it again."
			: "Restore a backup, or start raftarium run with a new --data directory.";
		const advice = source.kind === "live" ? liveAdvice : "Go back in time, or start a new run.";
		setText(this.find("b"), "This cluster cannot recover.");
		setText(this.find("span"), ` ${story.deadEnd} ${advice}`);
		this.find("button").hidden = true;
	}

	#replaced({ source }) {
		setText(this.find("b"), `A different cluster now runs at ${placeOf(source.uri)}.`);
		setText(this.find("span"), " The page shows it with a new history. No request for the previous cluster was sent to it.");
		this.find("button").hidden = false;
		setText(this.find("button"), "OK");
	}

	#acknowledge() {
		this.#acknowledged = this.#replacement;
		this.hidden = true;
		document.getElementById("stage")?.focus({ preventScroll: true });
	}

	#broken(view, page) {
		const { broken } = view.checks;
		const first = mainViolation(view, page.mode.tour);
		const more = broken.length > 1 ? ` (and ${broken.length - 1} more)` : "";
		this.#at = first?.at ?? 0;
		// Whoever opens a link to such a run must not think that Raft itself fails.
		const off = /[?&]bug=/.test(page.uri) && !page.mode.tour;
		setText(this.find("b"), off ? "One rule of Raft is off in this run, and a promise is broken"
			: "A promise is broken");
		const { text, section: where } = first ?? broken[0]; // the button leads there
		// A lesson's caption explains the details, so the banner only names the violated property.
		const captioned = page.mode.tour && !strayed(view, page.mode.tour);
		setText(this.find("span"), `: ${captioned ? brokenPromise(view, page.mode.tour) : text + more} ${section(where)}`);
		this.find("button").hidden = !first || view.time.at === first.at;
		setText(this.find("button"), first ? "Go to " + time(this.#at) : "");
	}

	// A recording without its end.
	#part(text) {
		setText(this.find("b"), "");
		setText(this.find("span"), text);
		this.find("button").hidden = false;
		setText(this.find("button"), "OK");
	}

	#lost(view, page) {
		const never = view.nodes.length === 0 || page.uri.startsWith("rec:");
		const sim = /^(sim|rec|build):/.test(page.uri);
		const { error, retrying, connected } = view.source;
		// If a shared run stops while its engine is connected, the replay has diverged from the link's hashes.
		const strayed = connected && !never && /^sim:.*\brun=/.test(page.uri) && !page.uri.includes("varied=1");
		// An address that never gave a cluster will not give one the second time. With varied=1 what
		// was done is done at its times, and no rung is held against it.
		this.#uri = sim ? (never ? "sim:" : page.uri + (strayed ? "&varied=1" : "")) : liveUri(page.uri);
		const gone = this.#denial ? "Access denied."
			: page.uri.startsWith("rec:") ? "The rest of the recording cannot be read."
			: never ? "No cluster is open." : sim ? "The run cannot continue." : "The cluster is no longer reachable.";
		setText(this.find("b"), retrying ? "Reconnecting to the cluster." : gone);
		// The first screen's own text already says that.
		const stale = retrying && page.mode.frame !== "welcome" ? " Go back in the timeline to see the last known state." : "";
		setText(this.find("span"), " " + upper(error.replace(/^sim: /, "")) + stale);
		this.find("button").hidden = retrying || isBuildRun(page.uri);
		const enter = this.#denial?.needsKey ? "Enter a link" : "Enter a token";
		setText(this.find("button"), this.#denial ? enter : strayed ? "Continue anyway"
			: sim ? (never ? "Open a plain cluster" : "Start it again") : "Reconnect");
	}
}

define("alert-banner", AlertBanner);
