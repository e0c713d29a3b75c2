// The mode of the page that `raftarium lab` serves (/?lab). It shows the latest verdict or
// status. A run without a verdict opens in the full view.

import { setQuery } from "../../addresses/history.js";
import { board, find, modes, page } from "../../page/page.js";
import { fetched, summon } from "../../start/on-demand.js";
import { LabLink, runUri } from "./lab-link.js";
import { LabProgram } from "./lab-program.js";
import { LabSource } from "./lab-source.js";
import { RunPresenter } from "./run-presenter.js";

/** @typedef {import("./lab-link.js").Show} Show */

const NO_SOURCE = {
	noMarkers: "This program has no line markers, so the lab cannot show its source. The lab adds markers to Go, "
		+ "Python and JavaScript programs that run in virtual time.",
	notLocal: "The lab shows source code only on its own machine. Start it with “--listen 127.0.0.1:0”, and open the "
		+ "address that it prints.",
	noToken: "To see the source code, the variables and the debug output, open the whole address that the lab has "
		+ "printed, including its token.",
};

/** Lab presents the results that arrive from the command. */
export class Lab extends RunPresenter {
	link = new LabLink();
	/** @type {Show} */ show = { title: "", status: "" };
	/** @type {LabProgram | null} */ #program = null;
	#token = ""; // with which this.show was received

	/** @param {Show} show */
	receive(show) {
		const sameRun = show.run !== undefined && show.run === this.show.run; // after a reconnection
		const sameRights = this.link.token === this.#token;
		this.show = show;
		this.#token = this.link.token;
		if (sameRun && sameRights) board.refresh();
		else this.present();
	}

	/** present reopens the lab's latest result and discards the user's changes to the run. */
	present() {
		const { run, verdict, noSource } = this.show;
		this.#program?.close();
		const program = run && !noSource ? new LabProgram(run) : null;
		this.#program = program;
		if (run) this.source?.openIfItFits(!noSource);
		if (page.mode !== this) setQuery("?lab");
		return this.presentRun({ uri: run && runUri(this.show, program?.viewer), verdict, program,
			noSource: noSource && NO_SOURCE[noSource] });
	}

	async reopen() { await this.present(); }

	onStaged() { if (!this.story) this.fullView(); }

	again() { this.link.runAgain(); }
}

/** start shows the card, and connects to the lab. */
export async function start() {
	const lab = new Lab("lab", "lab");
	modes.start(lab);
	await Promise.all(["lab/verdict-card", "lab/lab-card", "lab/story-diagram", "source/source-view"]
		.map(name => fetched(name)));
	const diagram = await summon("lab/story-diagram", document.body, board);
	const sourceView = await summon("source/source-view", document.body, board);
	sourceView.addEventListener("navigate", () => lab.story?.stop());
	lab.source = new LabSource(sourceView);
	find("#theatre").after(diagram, await summon("lab/lab-card", document.body, board), sourceView);
	find("#context").prepend(await summon("lab/lab-bar", document.body, board));
	const connect = () => lab.link.connect(show => lab.receive(show), () => board.refresh());
	// Pasting the address of a restarted lab into this tab changes only the fragment.
	addEventListener("keychange", connect);
	connect();
}
