// Tests of the visitor's saved work, with a model of localStorage. library_test.go runs them.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { LevelCode } from "./features/build/level-code.js";
import { SavedWork } from "./features/build/saved-work.js";

/** newBrowser installs an empty localStorage. Its storage events wait until deliver is called. */
function newBrowser(items = {}) {
	const browser = { items: new Map(Object.entries(items)), quota: Infinity };
	const listeners = [], events = [];
	let writer = null;
	globalThis.addEventListener = (_, listener) => listeners.push(listener);
	const storage = {
		get length() { return browser.items.size; },
		key: i => [...browser.items.keys()][i],
		getItem: key => browser.items.get(key) ?? null,
		removeItem: key => browser.items.delete(key),
		setItem(key, newValue) {
			if ([...new Map(browser.items).set(key, newValue).values()].join("").length > browser.quota) {
				throw new DOMException("full", "QuotaExceededError");
			}
			browser.items.set(key, newValue);
			events.push({ key, newValue, writer });
		},
	};
	Object.defineProperty(globalThis, "localStorage", { configurable: true, get() {
		if (browser.blocked) throw new DOMException("blocked", "SecurityError");
		return storage;
	} });
	browser.openTab = () => {
		const work = new SavedWork(), own = listeners.at(-1), save = work.save.bind(work);
		work.save = (...args) => { writer = own; save(...args); };
		return work;
	};
	browser.deliver = () => {
		for (const event of events.splice(0)) listeners.filter(l => l !== event.writer).forEach(l => l(event));
	};
	return browser;
}

const kept = work => work.versions.map(v => `${v.reason}: ${v.code}`).sort();

test("persistent storage is requested once, and not while storage is blocked", () => {
	let requests = 0;
	const storage = { persist: async () => { requests++; return false; } };
	Object.defineProperty(globalThis, "navigator", { configurable: true, value: { storage } });
	const browser = newBrowser(), level = { id: "one", number: 1, section: "ours", starter: "" };
	const open = () => new LevelCode([level], level, browser.openTab());
	open().edit("mine");
	open().fail();
	browser.blocked = true;
	open().pass("mine");
	assert.equal(requests, 0);
	browser.blocked = false;
	open().pass("mine");
	assert.equal(requests, 1);
	open().pass("mine");
	assert.equal(requests, 1);
});

test("code, passed levels and the last level survive a reload", () => {
	const { openTab } = newBrowser();
	const work = openTab();
	assert.equal(work.code("votes"), null);
	work.save("votes", "");
	work.save("terms", "a\n选");
	work.markPassed("votes");
	const again = openTab();
	assert.deepEqual([again.code("votes"), again.code("terms"), [...again.passed], again.lastLevel],
		["", "a\n选", ["votes"], "terms"]);
	assert.deepEqual([again.problem, again.notice, kept(again)], ["", "", []]);
});

test("an idle tab never overwrites newer work", () => {
	const { openTab } = newBrowser();
	openTab().save("votes", "old");
	const idle = openTab(), busy = openTab();
	idle.code("votes");
	busy.code("votes");
	busy.save("votes", "new");
	idle.save("votes", "old");
	assert.equal(openTab().code("votes"), "new");
});

test("tabs that take turns follow each other without a conflict", () => {
	const { openTab, deliver } = newBrowser();
	const tabs = [openTab(), openTab()], shown = [];
	tabs.forEach((tab, i) => tab.onChange(level => shown.push(`${i}: ${tab.code(level)}`)));
	for (const [i, code] of [[0, "a"], [1, "ab"], [0, "abc"]]) {
		tabs[i].save("votes", code);
		deliver();
	}
	assert.deepEqual(shown, ["1: a", "0: ab", "1: abc"]);
	assert.deepEqual([tabs[0].notice, tabs[1].notice, kept(tabs[0])], ["", "", []]);
});

test("if two tabs edit a level, both versions are kept and both tabs say so", () => {
	const { openTab, deliver } = newBrowser();
	const first = openTab(), second = openTab();
	first.save("votes", "first");
	second.save("votes", "second");
	assert.deepEqual([second.code("votes"), kept(second)], ["second", ["otherTab: first"]]);
	assert.match(second.notice, /another tab/);
	deliver();
	assert.match(first.notice, /another tab/);
});

test("a write that another tab overwrote before seeing it is kept", () => {
	const { openTab, deliver, items } = newBrowser();
	const first = openTab(), second = openTab();
	first.save("votes", "first");
	items.clear(); // the second tab's process has not seen the write yet
	second.save("votes", "second");
	deliver();
	assert.ok(kept(first).includes("otherTab: first"));
});

test("replaced code stays recoverable, once per text", () => {
	const work = newBrowser().openTab();
	work.save("votes", "mine");
	work.replace("votes", "ours", "solution");
	work.replace("votes", "mine", "restore");
	work.replace("votes", "linked", "link");
	assert.deepEqual([work.code("votes"), kept(work)], ["linked", ["link: mine", "restore: ours"]]);
});

test("full storage is reported, loses nothing, and catches up when there is space", () => {
	const browser = newBrowser(), work = browser.openTab();
	work.save("terms", "x".repeat(500));
	work.replace("terms", "short");
	work.save("votes", "my long text");
	browser.quota = [...browser.items.values()].join("").length;
	work.replace("votes", "ours", "solution");
	assert.match(work.problem, /storage is full/);
	assert.equal(work.contents().code.votes, "ours");
	assert.equal(browser.openTab().code("votes"), "my long text", "overwritten before its copy was stored");
	work.deleteVersion(work.versions.find(v => v.level === "terms").id);
	const again = browser.openTab();
	assert.deepEqual([work.problem, again.code("votes"), kept(again)], ["", "ours", ["solution: my long text"]]);
});

test("blocked storage is reported, and the work can still be exported", () => {
	const browser = Object.assign(newBrowser(), { blocked: true }), work = browser.openTab();
	assert.match(work.problem, /blocks storage/);
	work.save("votes", "mine");
	work.markPassed("votes");
	assert.deepEqual(work.contents(), { code: { votes: "mine" }, passed: ["votes"], lastLevel: "votes", versions: [] });
	assert.match(work.problem, /blocks storage/);
});

test("code over 64 KiB is refused, and the last saved code stays", () => {
	const work = newBrowser().openTab(), largest = "x".repeat(65536);
	work.save("votes", largest);
	work.save("votes", "选".repeat(21846));
	assert.match(work.problem, /64 KiB/);
	assert.equal(work.code("votes"), largest);
});

test("a damaged record is kept as text, and the other levels open", () => {
	const work = newBrowser({ "raftarium.build.1.code.votes": `{"code":"mi`, "raftarium.build.1.version.a.b": "null",
		"raftarium.build.1.code.terms": `{"code":"fine"}`, "raftarium.build.1.lastLevel": "<b>" }).openTab();
	assert.deepEqual([work.code("votes"), work.code("terms"), work.lastLevel], [null, "fine", ""]);
	assert.match(work.notice, /damaged/);
	work.save("votes", "new");
	assert.deepEqual(kept(work), ["damaged: null", `damaged: {"code":"mi`]);
});

test("the data of a later format is left untouched", () => {
	const { openTab, items } = newBrowser({ "raftarium.build.2.code.votes": "later" });
	const work = openTab();
	work.save("votes", "mine");
	assert.match(work.notice, /later version/);
	assert.equal(items.get("raftarium.build.2.code.votes"), "later");
});

test("a run that never ended is reported to the next visit", () => {
	const { openTab } = newBrowser();
	openTab().beginRun();
	const second = openTab();
	assert.equal(second.hungLastTime, true);
	second.endRun();
	assert.equal(openTab().hungLastTime, false);
});

test("an import adds to the work, and keeps the code that it replaces", () => {
	const work = newBrowser().openTab();
	work.save("votes", "mine");
	work.save("terms", "stays");
	work.markPassed("terms");
	work.merge({ code: { votes: "theirs" }, passed: ["votes"], lastLevel: "votes", versions: [] });
	const { code, passed } = work.contents();
	assert.deepEqual([code, passed, kept(work)], [{ votes: "theirs", terms: "stays" }, ["terms", "votes"], ["import: mine"]]);
});

test("storage of format 1 opens whole", () => {
	const read = name => JSON.parse(readFileSync(`work/${name}`, "utf8"));
	const { code, passed, lastLevel, versions } = read("export-1.json");
	assert.deepEqual(newBrowser(read("storage-1.json")).openTab().contents(), { code, passed, lastLevel, versions });
});
