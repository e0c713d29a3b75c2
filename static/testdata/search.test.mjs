import assert from "node:assert/strict";
import { test } from "node:test";
import { isPost, usesRaftJargon, withoutStrayNumbers } from "./features/ask/post.js";
import { Search } from "./features/ask/search.js";

const entries = [
	{ title: ["How does log replication work?"], keywords: "log append" },
	{ title: ["Why do logs differ?"], keywords: "conflict" },
	{ title: ["What is a snapshot?"], names: "compaction", keywords: "snapshot" },
	{ title: ["What is a learner?"], keywords: "compaction learner" },
].map(entry => ({ kind: "answer", link: "", summary: [""], ...entry }));
const search = new Search({ languages: ["en"], entries, synonyms: [] });
const isStrong = text => search.find(text, "en").isStrong;

test("one word that several answers have is a strong match only if it names one of them", () => {
	assert.ok(!isStrong("where can I log on"));
	for (const text of ["log replication", "compaction", "what are snapshots"]) assert.ok(isStrong(text), text);
});

test("a post has three closest answers, and no strong match", () => {
	assert.ok(!isStrong("Snapshots in Raft\nWhen should I take one?"));
	assert.ok(!isStrong("what are snapshots in Raft ".repeat(8)));
	for (const text of ["What are snapshots? We run Raft.", "We run Raft. What are snapshots", "快照是什么？我不懂"]) assert.ok(isPost(text), text);
	for (const text of ["Raft vs. Paxos", "Fig. 8", "5.4.2", "a side effect, e.g. an email??"]) assert.ok(!isPost(text), text);
	const kinds = text => search.find(text, "en").closest.map(({ kind }) => kind).join();
	const post = "Snapshots in Raft\nMy learner has a long log.";
	assert.equal(kinds(post), "answer,answer,answer");
	assert.equal(kinds(`${post}\nS1: 1 1 2\nS2: 1 1`), "board,answer,answer,answer");
});

test("a number is kept only if it counts servers, or cannot be mistaken for that", () => {
	for (const text of ["3 or 5 nodes", "a 4-node cluster", "cluster of 4", "2 out of 3 down", "5个节点", "Figure 7", "5.4.2", "2f+1"]) {
		assert.equal(withoutStrayNumbers(text), text);
	}
	for (const text of ["the term 4 leader", "entries 3, 4 and 5", "S3 and node5", "after three seconds", "任期3的领导者"]) {
		assert.doesNotMatch(withoutStrayNumbers(text), /\d|three/);
	}
});

test("other rafts are not Raft", () => {
	const prose = " I have tried everything that I could think of.".repeat(4);
	for (const text of ["a rafting trip", `The raft sticks to my print.${prose}`]) assert.ok(!usesRaftJargon(text), text);
	for (const text of ["Is Raft fast?", `My Raft cluster hangs.${prose}`]) assert.ok(usesRaftJargon(text), text);
});
