// The base of the modes that play a run step by step, and do not let the visitor change it: an answer
// of Ask, and the editor of scripts. features/sharing/embed-bar.js has their controls.

import { isCommand } from "../../commands/commands.js";
import { Mode } from "../../page/mode.js";
import { carryOut } from "../../page/page-intents.js";
import { board, tell, tellFilters } from "../../page/page.js";
import { untilView } from "../course/freeze-frame.js";
import { TourStage } from "./tour-stage.js";

/** Watching applies the pace, the layout and the highlights of this.tour. */
export class Watching extends Mode {
	announcesSummary = false;
	hidden = ["sides"];
	#stage = new TourStage((type, detail) => carryOut({ type, ...detail }), hidden => {
		this.hidden = ["sides", ...hidden];
		tellFilters();
	});

	/** pauseAt resolves when the stage shows a moment. @param {number} time */
	async pauseAt(time) {
		await Promise.all([tell({ type: "hold" }), tell({ type: "seek", time })]);
		await untilView(view => !view.time.seeking || Boolean(view.source.error));
	}

	leave() { this.#stage.update(null, board.view); }

	clickAction() { return ""; }

	/** @param {import("../../page/mode.js").Intent} intent */
	takes({ type }) {
		if (type === "menu" || isCommand(type)) return true; // a fault would make the captions false
		if (type !== "stepOn" && type !== "stepBack") return false;
		const { at } = board.view.time, steps = this.tour?.steps ?? [];
		const step = type === "stepOn" ? steps.find(s => s.at > at) : steps.findLast(s => s.at < at);
		this.pauseAt(step?.at ?? (type === "stepOn" ? at : this.start));
		return true;
	}

	/** start is the earliest moment that the visitor can step back to. */
	get start() { return 0; }

	allowsShortcut() { return false; }

	/** @param {View} view */
	render(view) { if (this.tour) this.#stage.update(this.tour, view); }
}
