// Tests of how the visitor's code carries over between levels. library_test.go runs them.

import assert from "node:assert/strict";
import test from "node:test";
import { topLine } from "./features/build/example-lines.js";
import { LevelCode } from "./features/build/level-code.js";
import { SavedWork } from "./features/build/saved-work.js";
import { withoutInstructions } from "./features/build/sections.js";

const section = (number, body) => `  // Level ${number}: Title\n  ${body}\n`;
const file = (...bodies) => `class Raft {\n${bodies.map((body, i) => section(i + 1, body)).join("\n")}}\n`;

const levels = [
	{ id: "one", number: 1, starter: file("todo", "todo", "todo") },
	{ id: "two", number: 2, starter: file("ours", "todo", "todo") },
	{ id: "three", number: 3, starter: file("ours", "ours", "todo") },
	{ id: "final", number: 0, starter: file("ours", "ours", "ours") },
	{ id: "four", number: 4, optional: true, starter: file("ours", "ours", "ours", "todo") },
	{ id: "five", number: 5, optional: true, starter: file("ours", "ours", "ours", "ours", "todo") },
].map(level => ({ ...level, section: level.number ? section(level.number, "ours") : "",
	addition: level.optional ? section(level.number, "todo") : "" }));

/** newVisitor starts with empty storage. */
function newVisitor() {
	const items = new Map();
	globalThis.addEventListener = () => {};
	Object.defineProperty(globalThis, "localStorage", { configurable: true, value: {
		get length() { return items.size; }, key: i => [...items.keys()][i], getItem: key => items.get(key) ?? null,
		setItem: (key, value) => items.set(key, value), removeItem: key => items.delete(key) } });
	const work = new SavedWork();
	const open = id => new LevelCode(levels, levels.find(level => level.id === id), work);
	const solve = (id, body) => {
		const code = open(id);
		code.edit(code.text.replace("todo", body));
		code.pass(code.text);
	};
	return { work, open, solve };
}

test("passed code carries over, and an optional level adds its section", () => {
	const { open, solve } = newVisitor();
	solve("one", "a");
	assert.deepEqual([open("two").text, open("two").borrowed], [file("a", "todo", "todo"), false]);
	solve("two", "b");
	solve("three", "c");
	assert.equal(open("final").text, file("a", "b", "c"));
	assert.deepEqual([open("four").text, open("four").borrowed], [file("a", "b", "c", "todo"), false]);
	const fifth = (...bodies) => `${file(...bodies).slice(0, -2)}\n${section(5, "todo")}}\n`;
	assert.deepEqual([open("five").text, open("five").borrowed], [fifth("a", "b", "c"), false]);
	solve("four", "d");
	assert.equal(open("five").text, fifth("a", "b", "c", "d"));
});

test("our code stands in for skipped levels, and looking at a level saves nothing", () => {
	const { work, open, solve } = newVisitor();
	assert.deepEqual([open("three").text, open("three").borrowed], [file("ours", "ours", "todo"), true]);
	solve("one", "a");
	open("two").edit(file("a", "unfinished", "todo"));
	assert.deepEqual([open("three").text, open("three").borrowed], [file("a", "ours", "todo"), true]);
	assert.deepEqual(Object.keys(work.contents().code), ["one", "two"]);
});

test("a fix in an earlier level reaches a later one, whose own work stays", () => {
	const { work, open, solve } = newVisitor();
	solve("one", "bug");
	solve("two", "b");
	open("three").edit(file("bug", "b", "half"));
	const one = open("one");
	one.edit(file("bu", "todo", "todo").replace("// Level 2:", "// Level 2")); // a slip that joins two sections
	assert.equal(open("three").text, file("bug", "b", "half"));
	one.edit(file("fixed", "todo", "todo"));
	assert.deepEqual([open("three").text, one.notReached, work.lastLevel], [file("fixed", "b", "half"), null, "one"]);
});

test("a later level's own version of a section is not overwritten", () => {
	const { open, solve } = newVisitor();
	solve("one", "bug");
	open("two").edit(file("fixed here", "half", "todo"));
	const one = open("one");
	one.edit(file("fixed there", "todo", "todo"));
	assert.deepEqual([open("two").text, one.notReached.id], [file("fixed here", "half", "todo"), "two"]);
});

test("a level that is passed late replaces our section in later levels", () => {
	const { open, solve } = newVisitor();
	open("three").edit(file("ours", "ours", "half"));
	solve("one", "a");
	assert.equal(open("three").text, file("a", "ours", "half"));
});

test("starting over keeps the old code, and leaves later levels alone", () => {
	const { work, open, solve } = newVisitor();
	solve("one", "a");
	solve("two", "b");
	open("one").replace(levels[0].starter, "starter");
	assert.equal(open("two").text, file("a", "b", "todo"));
	assert.deepEqual(work.versions.map(v => v.code), [file("a", "todo", "todo")]);
});

test("a file without sections carries over as a whole", () => {
	const { open } = newVisitor(), own = "class Raft {\n  mine\n}\n";
	const three = open("three");
	three.edit(own);
	three.pass(own);
	assert.deepEqual([open("final").text, three.solved], [own, null]);
	assert.equal(open("four").text, `class Raft {\n  mine\n\n${section(4, "todo")}}\n`);
});

test("our own Raft does not pass the last test for the visitor", () => {
	const { work, open } = newVisitor();
	open("final").pass(levels[3].starter);
	assert.equal(work.passed.size, 0);
});

test("a passed level whose code fails keeps its pass, and is failing until it passes again", () => {
	const { work, open, solve } = newVisitor();
	solve("one", "a");
	open("one").fail();
	open("two").fail();
	assert.deepEqual([[...work.passed], [...new SavedWork().failing]], [["one"], ["one"]]);
	open("one").pass(open("one").text);
	assert.equal(work.failing.size, 0);
});

test("a download loses our instructions in edited sections, and nothing else", () => {
	const ours = "// Write here: a\n  // second line\n  ", stub = `${ours}todo`;
	const stubs = levels.map(level => ({ ...level, starter: file(stub, stub, stub) }));
	const own = "// Write here: my note\n\n  b";
	assert.equal(withoutInstructions(file(`${ours}a`, ours + own, stub), stubs), file("a", own, stub));
	for (const text of ["", stub, `class Raft {\n${stub}\n}`]) assert.equal(withoutInstructions(text, stubs), text);
});

test("the editor scrolls to an example's wrong line, or else to the open section if that ran", () => {
	const code = file("a", "b", "c"); // the bodies are lines 3, 6 and 9
	const example = (...lines) => ({ level: 2, calls: [{ lines }] });
	assert.equal(topLine(example({ line: 3 }, { line: 6 }, { line: 9 }), code, 3), 8);
	assert.equal(topLine(example({ line: 3 }, { line: 6 }), code, 3), 5);
	assert.equal(topLine(example({ line: 3, wrong: true }, { line: 9 }), code, 3), 2);
	assert.equal(topLine({ level: 2 }, code, 3), 0);
});
