// The header's status in Explore: whether the checks hold, and whether the cluster accepts writes.

import { fill, html, setAttr, setText } from "../../text/html.js";
import { define, Panel } from "../panel.js";

const NOT_YET = ["service.starting", "service.unknown", "health.blindSince"];

class ClusterStatus extends Panel {
	#live = false;

	build() {
		fill(this, html`<button type="button" class="verdict quiet" title="Show the checks">
			<span class="available"></span> <span class="safe"></span>
			<span class="unseen"><span class="count"></span> <span class="words"></span></span></button>`);
		this.addEventListener("click", e => {
			if (this.#asksAboutWrites(/** @type {Element} */ (e.target))) {
				this.intent(this.#live ? "incident" : "why", { question: "leader" });
			} else this.intent("showTab", { name: "Checks" });
		});
	}

	/** With the keyboard, a broken check takes precedence over an outage. @param {Element} target */
	#asksAboutWrites(target) {
		const button = this.find("button");
		if (!button.matches("[data-down], [data-new]")) return false;
		if (target.matches(".available")) return true;
		return !target.matches(".safe") && !button.matches("[data-broken]");
	}

	/** @param {View} view */
	render(view) {
		this.#live = view.source.kind === "live" && !view.source.lab;
		this.find("button").hidden = view.nodes.length === 0;
		this.#showSafety(view);
		this.#showAvailability(view);
	}

	/** @param {View} view */
	#showSafety({ checks: { holds, broken: { length: broken }, list }, source, nodes, service: { harm } }) {
		const lost = harm !== ""; // a request can come to harm although no check fails
		const complete = nodes.length > 0 && holds === list.length && !lost;
		const mostly = !source.lab && holds > list.length / 2;
		setAttr(this.find("button"), "data-broken", broken > 0 || lost);
		setAttr(this.find("button"), "data-incomplete", !complete && !lost);

		let verdict = "partly checked";
		if (broken) verdict = `✗ ${broken} broken`;
		else if (lost) verdict = harm;
		else if (complete) verdict = "✓ Safe so far";
		else if (mostly) verdict = "no violations";
		setText(this.find(".safe"), verdict);
		setAttr(this.find(".safe"), "title", mostly && !complete && !broken && !lost
			&& `No check has failed. ${holds} of ${list.length} checks can be made in full here.`);

		let count = "", words = "";
		if (broken) {
			count = `✗ ${broken}`;
			words = "broken";
		} else if (complete) {
			count = `✓ ${holds}`;
			words = holds === 1 ? "check holds" : "checks hold";
		}
		setText(this.find(".count"), count);
		setText(this.find(".words"), words);
	}

	/** @param {View} view */
	#showAvailability({ source, service: { kind, text, problem } }) {
		const isAvailable = kind === "service.available";
		const isFailing = !isAvailable && !NOT_YET.includes(kind);
		// A live cluster is shown without a remark only if it is known to have no problem.
		const isDoubtful = source.epoch > 0 && (!isAvailable || Boolean(problem));
		setAttr(this.find("button"), "data-down", isFailing || isDoubtful);
		setAttr(this.find("button"), "data-new", NOT_YET.includes(kind));
		setAttr(this.find(".available"), "title", (isFailing || kind === "service.starting") && "Why are writes failing?");
		setText(this.find(".available"), isAvailable && problem ? problem : text);
	}
}

define("cluster-status", ClusterStatus);
