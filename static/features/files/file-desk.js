// Recordings: saves what is shown, opens files, makes other files of a run. What costs more than
// copying is done by the kit (wasm/kit), in a Worker of its own for each wish.

import { args } from "../../commands/intents.js";
import { withHistoryEntry } from "../../addresses/history.js";
import { strayed } from "../../panels/help/tour-progress.js";
import { fetched } from "../../start/on-demand.js";
import { startWorker } from "../../start/parts.js";
import { saveFile } from "./save-file.js";
import { opaque } from "../../text/opaque.js";

const MOST = 256; // MB of a file

/** What a run can be made into by the kit: the file's ending, and whether it must be run again. */
const SUFFIXES = { trace: ".raftrace", ndjson: ".ndjson", scenario: ".txt", gotest: "_test.go",
	shiviz: ".shiviz.log", perfetto: ".perfetto.json" };

let desk = null;

/** deskOf gives the page's one desk; the first time it takes what it needs of the page. */
export const deskOf = needs => desk ??= new FileDesk(needs);

class FileDesk {
	#page; #board; #stage; #send; #say; #kit;
	#files = new Map(); // by uri

	constructor({ page, board, stage, send, say, kit }) {
		this.#page = page;
		this.#board = board;
		this.#stage = stage;
		this.#send = send;
		this.#say = say;
		this.#kit = kit;
	}

	/** bytes gives what a recording that was opened holds. */
	async bytes(uri) {
		const file = this.#files.get(uri);
		if (!file) throw new Error("This page no longer has that file. Open it again.");
		return file.arrayBuffer();
	}

	/** told takes what the kit says of a recording that it opens: {why, lost, run, kind}. */
	told(uri, about) {
		this.#page.recordings[uri] = { name: this.#files.get(uri)?.name ?? "", ...about };
		this.#board.refresh();
	}

	/** do does what the menu wishes. */
	do(wish, rest) {
		return { save: () => this.#save(), pick: () => this.#pick(), open: () => this.#open(rest.file),
			export: () => this.#export(rest.as), know: () => this.#know(), edit: () => this.#edit() }[wish]();
	}

	async #save() {
		const file = await this.#recording();
		const binary = !/\.(nd)?jsonl?$/i.test(file.name ?? "");
		saveFile(binary ? file : await this.#made(file, { export: "trace" }), this.#name() + ".raftrace");
		this.#say("Saved. Open the file here again, or check it with “raftarium check”.");
	}

	/** recording is the run that is shown, from its first event to the edge. */
	async #recording() {
		const { uri, caps } = this.#board.view.source;
		const file = this.#files.get(uri);
		if (file) return file;
		const { link } = caps.includes("share")
			? await this.#send("share", args({ type: "share", whole: true })) : {};
		const pieces = this.#stage.record(link ?? "");
		if (typeof pieces === "string") throw new Error(pieces);
		return new Blob(pieces, { type: "application/octet-stream" });
	}

	/** name is what files of this run are called. */
	#name() {
		const { source, time } = this.#board.view;
		const file = this.#files.get(source.uri);
		if (file) return file.name.replace(/\.[a-z]+$/i, "") || "raftarium";
		if (source.lab) return `raftarium-lab-seed-${source.seed}`;
		if (source.kind !== "simulation") return "raftarium-live";
		return `raftarium-seed-${source.seed}-${(time.edge / 1e6).toFixed(2)}s`;
	}

	#pick() {
		const field = document.createElement("input");
		field.type = "file";
		field.accept = ".raftrace,.ndjson,.jsonl,.txt";
		field.onchange = () => {
			if (field.files.length > 0) this.do("open", { file: field.files[0] })
				.catch(error => this.#say(error.message));
		};
		field.click();
	}

	async #open(file) {
		if (/\.[cm]?js$|^raftarium-work.*\.json$/i.test(file.name)) {
			return (await fetched("build/dropped-file", false)).openInLevels(file);
		}
		if (await isScript(file)) return (await fetched("script/open", false)).editFile(file);
		const why = unfit(file);
		if (why) return this.#say(why, 12000);
		const uri = "rec:" + encodeURIComponent(file.name);
		this.#say(`Opening “${opaque(file.name)}” …`);
		const before = this.#files.get(uri);
		this.#files.set(uri, file);
		let answer;
		await withHistoryEntry(async () => {
			answer = await this.#send("open", args({ type: "open", uri }));
			return answer.accepted;
		});
		if (answer.accepted) return this.#say(`This is “${opaque(file.name)}”. It can only be watched.`);
		if (before) this.#files.set(uri, before);
		else this.#files.delete(uri);
		this.#say(`“${opaque(file.name)}” was not opened: ${answer.why}`, 12000);
	}

	async #export(as) {
		if (as === "png" || as === "svg") {
			const { still } = await fetched("film/still", false);
			return saveFile(await still(as), `${this.#name()}.${as}`);
		}
		this.#say("Creating the file …");
		const made = await this.#made(await this.#recording(), { export: as });
		saveFile(made, this.#name() + SUFFIXES[as]);
		this.#say("The file is in your downloads.");
	}

	/** edit opens the run in the editor of scripts. A lesson has a script, and any other run is exported. */
	async #edit() {
		const { tour } = this.#page.mode;
		if (tour && !tour.museum && !strayed(this.#board.view, tour) && !tour.uri.includes("varied=")) {
			return location.assign((await fetched("scenarios/lesson-notes", false)).editAddress(tour));
		}
		const [{ editAddress }, script] = await Promise.all([fetched("script/open", false),
			this.#made(await this.#recording(), { export: "scenario" })]);
		location.assign(await editAddress(await script.text()));
	}

	async #made(file, wish) {
		const { bytes, media } = await this.#ask(file, wish);
		return new Blob([bytes], { type: media });
	}

	#know() {
		const recording = this.#page.recordings[this.#board.view.source.uri];
		if (recording) recording.lost = "";
		this.#board.refresh();
	}

	/** ask gives a kit of its own a file and a wish, and waits for what comes of it. */
	async #ask(file, wish) {
		const [url, bytes] = await Promise.all([this.#kit(), file.arrayBuffer()]);
		const worker = startWorker();
		try {
			const done = await new Promise((answer, failed) => {
				const fail = text => failed(new Error(text));
				worker.onerror = e => fail(e.message || "It could not be started.");
				worker.onmessage = ({ data }) => {
					if (data.done) answer(data.done);
					else if (data.died !== undefined) fail("The kit has stopped. " + data.died);
				};
				worker.postMessage({ engine: url });
				worker.postMessage({ file: bytes }, [bytes]);
				worker.postMessage(wish);
			});
			if (done.why) throw new Error(done.why);
			return done;
		} finally {
			worker.terminate();
		}
	}
}

// isScript reports whether a file is named like a text, and does not start like a recording.
const isScript = async file => /\.(txt|md)$/i.test(file.name) && !/^\W*(RAFTTRC|\{)/.test(await file.slice(0, 16).text());

// unfit says why a file is not even read; empty if it may be.
function unfit(file) {
	if (file.size === 0) return `“${opaque(file.name)}” is empty, or a folder.`;
	const size = Math.ceil(file.size / 1048576);
	return size > MOST ? `“${opaque(file.name)}” is ${size} MB, and this page opens files up to ${MOST} MB. `
		+ "“raftarium check” reads larger ones." : "";
}
