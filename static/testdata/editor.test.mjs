// Tests the parts of the code editor that need no document.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import * as names from "./features/editor/api-names.js";
import { History } from "./features/editor/history.js";
import { lineMap, missingIndent, sectionsOf } from "./features/editor/lines.js";
import { suggestionsAt } from "./features/editor/suggestions.js";

/** Returns the names that are offered at the "|" in the body of a class. */
function offered(body) {
	const text = `class Raft extends Server {\n${body}\n}\n`;
	return suggestionsAt(text.replace("|", ""), text.indexOf("|")).map(s => s.name);
}

test("a parameter has the fields of its position, whatever its name", () => {
	assert.deepEqual(offered("onRequestVoteReply(a, b, c) {\n if (x) {\n b.|"), ["term", "voteGranted"]);
	assert.ok(offered("onRequestVoteReply(a, b, c) {\n c?.|").includes("lastLogTerm"));
	assert.deepEqual(offered("onRequestVoteReply(a, b, c) {\n a.|"), []);
	assert.deepEqual(offered("onRequestVoteReply(a, b) {\n this.b.|"), []);
	assert.deepEqual(offered("onAppendEntries(a, b) {\n b.entries[0].|"), ["term", "command"]);
	assert.deepEqual(offered("toString(constructor) {\n constructor.|"), []);
});

test("a helper's parameter has the fields of its argument", () => {
	assert.ok(offered("onRequestVote(from, r) {\n this.fresh(r);\n}\nfresh(q) {\n q.|").includes("lastLogIndex"));
	assert.deepEqual(offered("loop(q) {\n this.loop(q);\n q.|"), []);
});

test("this has the API and the file's own names, but not those in comments", () => {
	const all = offered("  votes = 0;\nonStart() {\n this.log = []; // this.old = 1\n this.|\n}\npersist() {}");
	for (const name of ["save", "peers", "log", "votes", "persist"]) assert.ok(all.includes(name), name);
	for (const name of ["old", "onStart"]) assert.ok(!all.includes(name), name);
});

test("a message offers the fields that it lacks, and the class its handlers", () => {
	assert.deepEqual(offered("f() {\n this.sendRequestVote(p, { term: f(1, 2), candidateId, |"), ["lastLogIndex", "lastLogTerm"]);
	assert.deepEqual(offered("onAppendEntries() {\n return { term: 1, |"), ["success"]);
	assert.ok(!offered("onAppendEntries() {\n return { term: |").includes("success"));
	const handlers = offered("onStart() {}\n|");
	assert.ok(handlers.includes("onCommand") && !handlers.includes("onStart"));
});

test("snapshots and reads are completed", () => {
	assert.ok(offered("onInstallSnapshot(from, r) {\n r.|").includes("lastIncludedIndex"));
	for (const name of ["applySnapshot", "answerRead"]) assert.ok(offered("f() {\n this.|").includes(name), name);
	assert.ok(offered("onStart() {}\n|").includes("onRead"));
});

test("every description has translations", () => {
	const texts = readFileSync("features/languages/texts/editor.txt", "utf8");
	const check = value => (typeof value === "string" ? assert.ok(texts.includes(`\ten: ${value}\n`), value)
		: Object.values(value).forEach(check));
	check({ ...names });
});

test("a section ends before the next one, or before the class's brace", () => {
	assert.deepEqual(sectionsOf("class A {\n  // Level 1: a\n}\n  //level 12 : b\n  x\n}\nfunction f() {\n}"),
		[{ level: 1, first: 2, last: 3 }, { level: 12, first: 4, last: 5 }]);
	assert.deepEqual(sectionsOf("// Level 1: a\nx"), [{ level: 1, first: 1, last: 2 }]);
	assert.deepEqual(sectionsOf("x // Level 1: a"), []);
});

test("a line keeps its mark only if it is unchanged", () => {
	const moved = (earlier, current) => [1, 2, 3, 4].map(lineMap(earlier, current));
	assert.deepEqual(moved("a\r\nb\r\nc", "a\nb\nc"), [1, 2, 3, 0]);
	assert.deepEqual(moved("a\nb\nc", "a\nx\ny\nc"), [1, 0, 4, 0]);
	assert.deepEqual(moved("a\nb\nc", "b\nc"), [0, 1, 2, 0]);
});

test("only the first character on an empty line is indented", () => {
	assert.equal(missingIndent("  f() {\n\n\n  }", 9, "t"), "    ");
	assert.equal(missingIndent("  f();\n\n", 7, "t"), "  ");
	assert.equal(missingIndent("  f();\n\n", 7, " "), "");
	assert.equal(missingIndent("  f();\n}\n", 7, "t"), "");
});

test("adjacent edits of one kind are undone together", () => {
	const at = text => ({ text, start: text.length, end: text.length }), history = new History();
	history.record(at(""), at("a"), "insertText");
	history.record(at("a"), at("ab"), "insertText");
	history.record(at("ab"), at("solution"), "");
	assert.equal(history.step("undo", at("solution")).text, "ab");
	assert.equal(history.step("undo", at("ab")).text, "");
	assert.equal(history.step("undo", at("")), undefined);
	assert.equal(history.step("redo", at("")).text, "ab");
});
