// Tests that links to the course and saved progress survive changes to the order of its steps.
// library_test.go runs them.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import test from "node:test";
import { findStep, resumeStep } from "./features/course/steps.js";

const FILE = "dist/course.json";
const skip = !existsSync(FILE) && "the page is not built: run make dev-page";
const steps = skip ? [] : JSON.parse(readFileSync(FILE, "utf8")).steps;

/** The steps of each chapter in release de6cabb4. */
const RELEASED = [
	`one-server crash cut-one alone disagree`,
	`leader wait commit same-logs`,
	`heartbeats kill-leader candidate term higher-term rivals two-leaders rivals-again one-leader`,
	`split split-brain split-again minority overlap overlap-again`,
	`conflict overwritten blind-vote lost-write careful-vote refused`,
	`figure8 rival-entry comeback majority-has-it counted committed-and-lost own-term safe cannot-win
		exam exam-vote exam-vote-result exam-majority exam-majority-result exam-log exam-log-result
		exam-term exam-term-result end`,
	`find-leader redirected no-reply must-retry retry-twice counted-twice serial-numbers`,
	`read read-check stale-read stale read-again read-waits follower-read`,
	`power-cut power-back unsaved unsaved-lost four-servers four-stuck five-servers`,
	`endless-log step-back caught-up snapshot installed discard-early ruined`,
	`add-servers learners three-of-five joint two-configs split-configs changed`,
	`tie tie-broken longer-log disrupt disrupted pre-vote undisturbed part-two-end`,
].map(ids => ids.split(/\s+/));

test("a returning visitor continues in the same chapter", { skip }, () => {
	RELEASED.forEach((ids, chapter) => {
		for (const id of ids) assert.equal(steps[resumeStep(steps, id)]?.chapter, chapter, id);
	});
});

test("a returning visitor continues at the same step if it still exists", { skip }, () => {
	for (const [index, { id }] of steps.entries()) assert.equal(resumeStep(steps, id), index, id);
});

test("a link follows its step to another chapter", { skip }, () => {
	const moved = RELEASED.flatMap((ids, chapter) => ids.filter(id => steps[findStep(steps, id)].chapter !== chapter));
	assert.deepEqual(Object.fromEntries(moved.map(id => [id, steps[findStep(steps, id)].id])), {
		"four-servers": "how-many", "four-stuck": "how-many", "five-servers": "how-many", "step-back": "previous-entry",
		"tie": "split-vote", "tie-broken": "split-vote", "longer-log": "later-beats-longer" });
});
