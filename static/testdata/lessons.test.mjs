// Tests of the modules for lessons and exhibits that need no document. library_test.go runs them.

import assert from "node:assert/strict";
import test from "node:test";
import { exhibitNamed, otherExhibits } from "./features/scenarios/exhibits.js";
import { notesOf } from "./features/scenarios/lesson-notes.js";
import { whyIsSilent } from "./panels/help/tour-progress.js";
import { spotlightAt, TourStage } from "./features/scenarios/tour-stage.js";

const view = (at, playing = false, more = {}) => ({ time: { at, playing }, branches: [{ on: true }],
	events: { chosen: -1 }, nodes: [{ selected: false }], ...more });
const ownBranch = { branches: [{ on: false }, { on: true }] };

test("the stage is set up for a lesson, and reset when it is left", () => {
	const sent = [];
	const stage = new TourStage((type, detail) => sent.push([type, ...Object.values(detail)]));
	const after = (tour, shown) => {
		stage.update(tour, shown);
		return sent.splice(0);
	};
	const tour = { layout: "rows",
		steps: [{ at: 0, named: "S1" }, { at: 10, named: "S2", spotlight: "e2" }, { at: 20 }] };
	assert.deepEqual(after(null, view(0)), []);
	assert.deepEqual(after(tour, view(0)),
		[["captions", [0, 10, 20]], ["suggestLayout", "rows"], ["spotlight", "S1"]]);
	assert.deepEqual(after(tour, view(0)), []);
	assert.deepEqual(after(tour, view(5, true)), [["spotlight", ""]]);
	assert.deepEqual(after(tour, view(15, true)), [["spotlight", "e2"]]);
	assert.deepEqual(after(tour, view(15, true, ownBranch)), [["captions", []], ["spotlight", ""]]);
	after(tour, view(15));
	assert.deepEqual(after(null, view(15)), [["captions", []], ["suggestLayout", "auto"], ["spotlight", ""]]);
});

test("WHY is silent in a lesson until something is selected", () => {
	const tour = { steps: [{ at: 0 }] };
	assert.ok(whyIsSilent(view(0), tour));
	assert.ok(!whyIsSilent(view(0), null));
	for (const asked of [{ events: { chosen: 0 } }, { nodes: [{ selected: true }] }, { message: {} }, ownBranch]) {
		assert.ok(!whyIsSilent(view(0, false, asked), tour), JSON.stringify(asked));
	}
});

test("an exhibit and its twin state the rule, and no caption tells of what the run does not show", () => {
	const all = [{ name: "b", room: "Reads", title: "It did.", risk: "Data is lost.", rule: "Never do it.",
		section: "5.2", origin: "common", source: "A common mistake", uri: "sim:?nodes=3&bug=b",
		steps: [{ at: 1, text: "Watch S1." }, { at: 9, text: "S1 did." }] }];
	const bug = exhibitNamed(all, "b");
	assert.deepEqual(bug.steps.map(step => step.text), ["It did. Watch S1.", "S1 did."]);
	const holds = { checks: { broken: [] }, violations: [] };
	assert.match(String(notesOf(bug, false, holds)), /A common mistake/);
	assert.match(String(notesOf(bug, true, holds)), /Never do it\..*Data is lost.*A common mistake.*5\.2/s);
	assert.doesNotMatch(String(notesOf(bug, true, holds)), /Reported|broken/);
	for (const { text } of exhibitNamed(all, "b-right").steps) assert.match(text, /Never do it\.$/);
});

test("an exhibit names the broken promise without the checker's details", () => {
	const violations = [{ check: "a", text: "index 3" }, { check: "b", text: "index 4" }];
	const checks = { gravest: 1, broken: violations, list: [{ name: "a", title: "A" }, { name: "b", title: "One leader" }] };
	const notes = String(notesOf({ museum: true }, true, { checks, violations }));
	assert.match(notes, /A promise is broken:.*One leader/s);
	assert.doesNotMatch(notes, /index/);
});

test("an exhibit can state its own promise, and its twin says that the rule is on", () => {
	const all = [{ name: "b", rule: "Never.", check: "c", promise: "Its own", uri: "sim:?nodes=3&bug=b", steps: [{ at: 1 }, { at: 9 }] }];
	const violations = [{ check: "a" }, { check: "c" }], checks = { gravest: 0, broken: violations, list: [{ name: "a", title: "A" }] };
	const view = { checks, violations, branches: [{ on: true }], time: { at: 9 } };
	assert.match(String(notesOf(exhibitNamed(all, "b"), true, view)), /<q>Its own</);
	assert.deepEqual(exhibitNamed(all, "b-right").steps.map(step => step.named), ["on:b", "on:b"]);
});

test("an exhibit that is a lesson and its twin stay in the museum", () => {
	const all = [{ name: "b", room: "Reads", scenario: "read-bug" }];
	const library = [{ name: "read", twin: "read-bug" }, { name: "read-bug", bug: "b", twin: "read" }];
	const bug = exhibitNamed(all, "b", library), right = exhibitNamed(all, bug.twin, library);
	assert.deepEqual([right.name, right.museum, right.bug, right.twin], ["b-right", true, undefined, "b"]);
});

test("a staged exhibit takes its bug's place in the list, and the bug's name still opens the old run", () => {
	const steps = [{ at: 1, text: "One." }, { at: 2, text: "Two." }, { at: 3, text: "Three." }];
	const all = [{ name: "a", uri: "", steps }, { name: "b", uri: "sim:?old&bug=b", steps }, { name: "c", uri: "", steps },
		{ name: "staged", stages: "b", uri: "sim:?new&bug=b", steps, right: { at: 4, text: "Safe." } }];
	assert.deepEqual(otherExhibits(all).map(x => x.name), ["a", "c"]);
	assert.equal(exhibitNamed(all, "a").next, "c");
	assert.equal(exhibitNamed(all, "b").uri, "sim:?old&bug=b");
	assert.deepEqual(exhibitNamed(all, "staged").steps, steps);
	const twin = exhibitNamed(all, "staged-right");
	assert.deepEqual([twin.uri, twin.twin, twin.steps.at(-1).text], ["sim:?new&varied=1", "staged", "Safe."]);
});

test("an exhibit keeps its picture while it plays, and hides nothing from a visitor who changes the run", () => {
	const shown = {};
	const stage = new TourStage((_, detail) => Object.assign(shown, detail), hidden => { shown.hidden = hidden; });
	const tour = { hidden: ["logs"], steps: [{ at: 0, named: "show:disk S1", playing: "S2", hidden: ["vote"] }, { at: 9 }] };
	const after = now => {
		stage.update(tour, now);
		return [shown.spotlight, shown.hidden];
	};
	assert.deepEqual(after(view(0)), ["show:disk S1", ["logs", "vote"]]);
	assert.deepEqual(after(view(5, true)), ["show:disk S2", ["logs"]]);
	assert.deepEqual(after(view(5, true, ownBranch)), ["", []]);
});

test("the stage leaves out its verdicts only while a question is open", () => {
	const steps = [{ at: 0, named: "S1", question: {} }, { at: 10, spotlight: "e2", question: {} }, { at: 20, named: "S2" }];
	const at = (time, playing) => spotlightAt(steps, view(time, playing).time);
	assert.deepEqual([at(0), at(0, true), at(5), at(10), at(15), at(20)], ["S1 question", "", "", "e2 question", "e2", "S2"]);
});
