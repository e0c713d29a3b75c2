// Tests of the storage of keys, and of the links that contain them. Run by library_test.go, with Node.

import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { clusterOf, splitKey } from "./addresses/key-links.js";
import { keepToken } from "./addresses/uri.js";

const SERVER = "ws://h:8080";

/** FakeStorage has its items as properties, like the browser's Storage. */
class FakeStorage {
	getItem(name) { return this[name] ?? null; }
	setItem(name, value) { this[name] = value; }
	removeItem(name) { delete this[name]; }
}

let pages = 0;

/** load returns the module of a newly loaded page. Its functions use the sessionStorage of its tab. */
async function load(session = new FakeStorage()) {
	const keys = await import(`./addresses/keys.js?${pages++}`);
	const inTab = f => (...values) => {
		globalThis.sessionStorage = session;
		return f(...values);
	};
	const functions = Object.entries({ ...keys, keepToken }).map(([name, f]) => [name, inTab(f)]);
	return { ...Object.fromEntries(functions), reload: () => load(session) };
}

beforeEach(t => {
	globalThis.localStorage = new FakeStorage();
	let now = 0;
	t.mock.method(Date, "now", () => ++now);
});

test("a viewer's link changes only its own tab", async () => {
	const [owner, viewer] = [await load(), await load()];
	owner.keepKey(SERVER, "ownerA");
	viewer.keepKey(SERVER, "watchA");
	const tabs = [await owner.reload(), await viewer.reload(), await load()];
	assert.deepEqual(tabs.map(tab => tab.keyFor(SERVER)), ["ownerA", "watchA", "ownerA"]);
});

test("dropping a key leaves the one that another tab has stored meanwhile", async () => {
	const [old, fresh] = [await load(), await load()];
	old.keepKey(SERVER, "ownerOld");
	fresh.keepKey(SERVER, "ownerNew");
	assert.equal(old.keyFor(SERVER), "ownerOld");
	old.dropKey(SERVER, "ownerOld");
	assert.equal(old.keyFor(SERVER), "ownerNew");
	old.dropKey(SERVER, "ownerNew");
	assert.deepEqual([old.keyFor(SERVER), (await old.reload()).keyFor(SERVER)], ["", ""]);
});

test("only the newest keys of each role are kept", async () => {
	const tab = await load();
	for (const key of ["owner0", "watch1", "watch2", "watch3", "watch4"]) tab.keepKey(SERVER, key);
	assert.deepEqual(Object.keys(localStorage).map(name => name.split(" ").at(-1)), ["owner0", "watch2", "watch3", "watch4"]);
});

test("a key belongs to one server, with all its groups", async () => {
	const tab = await load();
	tab.keepKey("https://h/raft/index.html?live", "ownerA");
	assert.equal(tab.keyFor("wss://h/raft/v1/groups/orders/watch"), "ownerA");
	for (const other of ["ws://h/raft/v1/watch", "wss://h/v1/watch", "wss://h/raft/b/v1/watch", "wss://h:1/raft/", "wss://h@i/raft/"]) {
		assert.equal(tab.keyFor(other), "", other);
	}
});

test("what was entered last in a tab is used", async () => {
	const tab = await load();
	tab.keepKey(SERVER, "watchA");
	tab.keepToken(SERVER, "token");
	assert.equal(tab.credentialFor(SERVER), "token");
	tab.keepKey(SERVER, "ownerA");
	assert.equal(tab.credentialFor(SERVER), "ownerA");
});

test("with storage blocked, a key lasts until it is refused", async () => {
	const deny = () => { throw new Error("blocked"); };
	const blocked = new Proxy({}, { get: deny, ownKeys: deny });
	globalThis.localStorage = blocked;
	const tab = await load(blocked);
	tab.keepKey(SERVER, "ownerA");
	assert.equal(tab.keyFor(SERVER), "ownerA");
	tab.dropKey(SERVER, "ownerA");
	assert.equal(tab.keyFor(SERVER), "");
});

test("a pasted link names its key and its cluster", () => {
	const key = "watch" + "A".repeat(26);
	for (const [link, cluster] of [
		[`http://h:8080/?live#key=${key}`, "ws://h:8080"],
		[`https://h/raft/?follow=class&lang=de#key=${key}).`, "wss://h/raft/"],
		[`https://h/raft?live%23key%3D${key}`, "wss://h/raft/"],
		[`http://[::1]:8080/index.html#key=${key}`, "ws://[::1]:8080"],
		[`h:8080#key=${key}`, "ws://h:8080"],
		[`https://site/a/?attach=wss://h/v1/groups/g/watch#key=${key}`, "wss://h/v1/groups/g/watch"],
		[`#key=${key}`, ""],
	]) {
		const split = splitKey(link);
		assert.deepEqual([split.key, clusterOf(split.rest)], [key, cluster], link);
	}
	assert.equal(splitKey("http://h/?script#text=%23key%3Downer").key, "");
});
