// From the bytes that the stage writes to what the panels show.

/// <reference path="../types/view.d.ts" />

import { raf } from "../stage/frames.js";
import { second } from "../text/format.js";

/** Matches the containers of Explore's panels while another part hides them. They are not updated. */
const OUTSIDE_EXPLORE = "[data-bare] :is(#side, #foot, page-header > .end)";

const list = value => (Array.isArray(value) ? value : []);
const decoder = new TextDecoder();

const configuration = c => ({ voters: list(c?.voters), outgoing: list(c?.outgoing),
	learners: list(c?.learners) });

/**
 * withClock fills in the time since which nothing is known about a live cluster. Go leaves that to
 * the web UI, which knows the visitor's time zone.
 * @param {View} view
 * @returns {View}
 */
function withClock(view) {
	const { source, service, why, incident } = view;
	if (service.unknownSince === undefined) return view;

	const clock = second(source.epoch + service.unknownSince);
	const filled = (/** @type {any} */ part) => ({ ...part, text: part.text.replace("{clock}", clock) });
	return { ...view, service: filled(service), incident: incident && filled(incident),
		why: { ...filled(why), facts: why.facts.map(filled) } };
}

/** complete fills in the missing parts of a view, so that no panel has to check. @returns {View} */
export function complete(v) {
	const checks = v.checks ?? {};
	const log = v.log ?? {};
	const events = v.events ?? {};
	const lanes = v.lanes ?? {};
	return withClock({
		...v,
		serial: v.serial ?? 0,
		layout: v.layout ?? "ring",
		buttons: list(v.buttons),
		sequence: v.sequence ?? false,
		source: { kind: "", title: "", uri: "", engine: "", seed: "", store: "", machine: "", epoch: 0, why: "",
			looked: false, tapped: false, sampled: false, connected: false, retrying: false, error: "", replacement: 0, ...v.source,
			caps: list(v.source?.caps), lab: v.source?.engine === "lab" },
		time: { at: 0, edge: 0, start: 0, folded: false, live: true, playing: false, speed: 1, auto: false, lag: 0,
			events: 0, hash: null, ...v.time },
		summary: v.summary ?? "",
		steady: v.steady ?? "",
		checks: { holds: checks.holds ?? 0, gravest: checks.gravest ?? 0, broken: list(checks.broken),
			note: checks.note ?? "", list: list(checks.list) },
		service: { kind: "", text: "", harm: "", ...v.service },
		incident: v.incident ?? null,
		nodes: list(v.nodes),
		group: { index: 0, text: "", leader: 0, leaderRuns: false, outdated: false, majority: 0, oldMajority: 0,
			...v.group, config: configuration(v.group?.config) },
		settings: v.settings ?? null,
		links: list(v.links),
		violations: list(v.violations),
		why: { kind: "", title: "", text: "", section: "", setting: "", ...v.why, facts: list(v.why?.facts),
			questions: list(v.why?.questions) },
		log: { from: 0, to: -1, last: 0, commit: 0, ...log,
			rows: list(log.rows).map(r => ({ ...r, cells: list(r.cells), cuts: list(r.cuts) })) },
		events: { ...events, from: events.from ?? 0, chosen: events.chosen ?? -1, rows: list(events.rows) },
		bears: { more: -1, least: false, unknown: false, text: "", ...v.bears },
		story: { text: "", failover: "", election: "", refusal: "", leadership: "", deadEnd: "",
			urgent: false, example: false, offersSnapshot: false, ...v.story },
		lanes: { from: lanes.from ?? 0, to: lanes.to ?? 0, faults: list(lanes.faults),
			marks: list(lanes.marks), outages: list(lanes.outages), unknown: list(lanes.unknown),
			nodes: list(lanes.nodes).map(n => ({ ...n, spans: list(n.spans) })) },
		sides: list(v.sides),
		receipts: list(v.receipts),
		clients: list(v.clients),
		answers: list(v.answers),
		branches: list(v.branches),
		message: v.message ?? null,
		inspect: v.inspect ?? null,
		acts: list(v.acts),
	});
}

const parse = (bytes, n) => JSON.parse(decoder.decode(bytes.subarray(0, n)));

/** decode reads n bytes of JSON. */
export const decode = (bytes, n) => complete(parse(bytes, n));

/** empty is the view before there is one. */
export const empty = complete({});

/**
 * Board keeps the newest view and shows it to the panels, at most once a frame. What must not be
 * missed (answers, violations) goes to `urgent` at once, whatever is drawn.
 */
export class Board {
	view = empty;
	#received = {}; // the view as the stage has written it
	#panels = [];
	#page;
	#due = false;
	#urgent;

	constructor(page, urgent) {
		this.#page = page;
		this.#urgent = urgent;
	}

	/** add lets a panel show views from now on. */
	add(panel) {
		this.#panels.push(panel);
		this.#show([panel]);
	}

	/** remove takes a panel off the page. */
	remove(panel) {
		this.#panels = this.#panels.filter(other => other !== panel);
		panel.remove();
	}

	/** take accepts a view from the stage; it never throws into Go. */
	take(bytes, n) {
		try {
			this.#received = parse(bytes, n);
			this.view = complete(this.#received);
			this.#urgent(this.view);
		} catch (error) {
			console.error("raftarium: reading a view", error);
		}
		this.refresh();
	}

	/** reformat shows the view again after the time zone has changed. */
	reformat() {
		this.view = complete(this.#received);
		this.refresh();
	}

	/** refresh shows the view again, because the page's own state has changed. */
	refresh() {
		if (this.#due) return;
		this.#due = true;
		raf(() => {
			this.#due = false;
			this.#show(this.#panels.filter(panel => !panel.closest?.(OUTSIDE_EXPLORE)));
		});
	}

	// A panel that fails must not take the others with it.
	#show(panels) {
		const each = f => panels.forEach(panel => {
			try {
				f(panel);
			} catch (error) {
				console.error(`raftarium: showing ${panel.localName}`, error);
			}
		});
		each(panel => panel.render(this.view, this.#page));
		each(panel => panel.settle?.()); // who judges the clients is shown views, too, and has no place
	}
}
