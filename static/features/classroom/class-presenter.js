// The presenter's side of a class: tells which run is shown, and where in it that is.

import { upper } from "../../text/format.js";
import { absoluteLink } from "../../addresses/markdown.js";
import { credentialFor, dropKey } from "../../addresses/keys.js";
import { linkedTour, sharedQuery, tokenFor } from "../../addresses/uri.js";
import { ClassLine, NOT_ALLOWED, WRONG_CREDENTIAL } from "./class-line.js";

const OFTEN = 200; // milliseconds between two tellings while it plays
const QUICK = 60;  // and while somebody goes through time by hand: the server takes no more

// Why a class cannot follow a run. The server forwards only these texts (server/internal/tools/supervisor/classprivacy.go).
const COPY = "it is a copy of a real cluster, and only the presenter has its data";
const RECORDING = "it is a recording, and only the presenter has its file";
const ELSEWHERE = "it is a cluster elsewhere";
const NO_LINK = "it cannot be shared as a link";

const isHere = ({ hostname }) => /^(localhost|127\.\d+\.\d+\.\d+|\[::1\])$/.test(hostname);

const folder = ({ pathname }) => pathname.replace(/(?:v1\/watch|[^/]*)$/, "");

/** isOwn reports whether a live cluster is that of the server that this page came from. */
function isOwn(uri) {
	const url = new URL(uri);
	return url.port === location.port && folder(url) === folder(location)
		&& (url.hostname === location.hostname || isHere(url) && isHere(location));
}

/** Presenter tells a class what this page shows, from one view to the next. */
export class Presenter {
	name;
	pupils = -1;   // that follow; -1 before the class has begun
	trouble = "";  // what is in the way, a sentence
	asks = false;  // a token is needed
	notice = "";   // why some or all pupils do not see the run, a sentence
	#line = null;
	#host = "";
	#viewerKey = "";
	#changed;
	#view = null;
	#page = null;
	#told = "";    // the run that the class knows, as it is known here
	#telling = ""; // and the one that it is about to be told of
	#last = { at: -1, playing: false, speed: 0 };
	#when = 0;
	#timer = 0;

	/** changed is called when something else is to be said about it. */
	constructor(name, changed) {
		this.name = name;
		this.#changed = changed;
		this.connect();
	}

	/** connect begins the class, with the token or key that is stored for this address. */
	connect() {
		let credential = "";
		this.#line?.close();
		Object.assign(this, { trouble: "", asks: false });
		this.#line = new ClassLine(this.name + "?present", {
			opened: () => {
				credential = credentialFor(location.href);
				this.#line.say({ token: credential });
			},
			heard: ({ pupils, host, key }) => {
				if (this.pupils < 0) this.#told = this.#telling = "";
				Object.assign(this, { pupils, trouble: "" });
				this.#host = host ?? "";
				this.#viewerKey = key ?? "";
				this.#changed();
			},
			lost: (why, seconds) => this.#stop(`Nobody can follow now: ${why}. `
				+ `The next try is in ${seconds} s.`),
			refused: (why, code) => {
				const isRefusedKey = code === WRONG_CREDENTIAL && credential !== tokenFor(location.href);
				if (isRefusedKey) {
					dropKey(location.href, credential);
					this.pupils = -1;
					return this.connect();
				}
				this.asks = code === NOT_ALLOWED || code === WRONG_CREDENTIAL;
				this.#stop(upper(why) + ".");
			},
		});
	}

	#stop(trouble) {
		Object.assign(this, { trouble, pupils: -1 });
		this.#changed();
	}

	/** link is what the pupils open. */
	get link() {
		const url = new URL(absoluteLink("?follow=" + this.name));
		if (this.#host) url.host = this.#host;
		if (this.#viewerKey) url.hash = "key=" + this.#viewerKey;
		return url.href;
	}

	/** lonely reports whether that leads nobody here from another machine. */
	get lonely() { return isHere(new URL(this.link)); }

	/** close ends the class. */
	close() {
		clearTimeout(this.#timer);
		this.#line.close();
	}

	/** take looks at a view. */
	take(view, page) {
		[this.#view, this.#page] = [view, page];
		if (this.pupils < 0 || view.nodes.length === 0) return;
		const run = [view.source.uri, view.branches.findIndex(b => b.on), page.acts, page.mode.tour?.name]
			.join("|");
		if (run !== this.#told && run !== this.#telling) this.#tellRun(run);
		else if (run === this.#told) this.#tellMoment();
	}

	async #tellRun(run) {
		this.#telling = run;
		const told = await this.#run();
		if (this.#telling !== run) return; // it has changed again
		this.#told = run;
		this.#line.say({ run: told, moment: this.#moment() });

		const notice = this.#noticeFor(told);
		if (notice === this.notice) return;
		this.notice = notice;
		this.#changed();
	}

	#noticeFor({ live, why }) {
		if (why) return `The class cannot follow this: ${why}.`;
		return live && this.#viewerKey ? "Only pages that have opened the link with its key see the live cluster." : "";
	}

	// What leads others there: {uri, tour, left}, {live} for the cluster of this very server, or why
	// nothing does.
	async #run() {
		const { kind, uri } = this.#view.source;
		if (kind === "live") return isOwn(uri) ? { live: true } : { why: ELSEWHERE };
		if (uri.startsWith("rec:")) return { why: RECORDING };
		if (uri.includes("store=moment")) return { why: COPY };
		const { accepted, link } = await raftarium.do({ type: "share", whole: true });
		if (!accepted || !link.startsWith("sim:")) return { why: NO_LINK };
		const { tour } = this.#page.mode;
		if (tour?.uri !== uri) return { uri: link };
		const left = linkedTour(sharedQuery(link, tour, this.#view))?.left;
		return { uri: left === undefined ? tour.uri : link, tour: tour.name, left };
	}

	#tellMoment() {
		const { time } = this.#view, { at, playing, speed, live, played } = this.#last;
		const turned = time.playing !== playing || time.live !== live
			|| this.#page.mode.tour?.played !== played || Math.abs(Math.log(time.speed / speed)) > 0.1;
		if (!turned && time.at === at) return;
		const wait = this.#when + (turned || !playing ? QUICK : OFTEN) - performance.now();
		clearTimeout(this.#timer);
		if (wait <= 0) this.#line.say({ moment: this.#moment() });
		else this.#timer = setTimeout(() => this.take(this.#view, this.#page), wait);
	}

	#moment() {
		const { at, playing, speed, live } = this.#view.time;
		this.#when = performance.now();
		this.#last = { at, playing, speed, live, played: this.#page.mode.tour?.played };
		return this.#last;
	}
}
