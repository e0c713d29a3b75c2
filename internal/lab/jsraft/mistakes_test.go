package jsraft_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

// mistake replaces old by new in the solution. The error must be at the line that contains at,
// or else new, and must contain want.
type mistake struct{ old, new, at, want string }

func checkMistakes(t *testing.T, mistakes []mistake) {
	t.Helper()
	for _, m := range mistakes {
		source, at := edited(t, m.old, m.new), m.at
		if at == "" {
			at = m.new
		}
		line, text := firstError(t, source)
		if want := lineOf(t, source, at); line != want || !strings.Contains(text, m.want) {
			t.Errorf("%q:\n got line %d: %s\nwant line %d: %s", m.new, line, text, want, m.want)
		}
	}
}

// inTimeout and inAppend are lines that the tests replace by code for these handlers.
const (
	inTimeout = "// to try again if nobody wins"
	inAppend  = "const success = this.storeEntries(request);"
	inStart   = "if (saved) this.restore(saved);"
)

func TestSyntaxErrors(t *testing.T) {
	checkMistakes(t, []mistake{
		{"win\n    }", "win\n", "if (voteGranted) {", "The `{` in this line is never closed"},
		{"return true;\n  }", "return true;", "storeEntries({", "never closed. Add the missing `}`"},
		{"this.commitUpTo(index);\n  }\n}", "this.commitUpTo(index);\n  }", "class Raft", "never"},
		{"    this.commitUpTo(index);\n  }\n}", "this.commitUpTo(index));\n  }\n}",
			"this.commitUpTo(index));", "closes nothing"},
		{"if (voteGranted) {", "if (voteGranted)", "    }\n    this.persist();\n    return { term",
			"which looks too early"},
		{"this.votes.add(from);", "this.votes.add(from;", "", "The `(` in this line is never"},
		{"this.votes.add(from);", "this.votes.add(from));", "", "The `)` in this line closes"},
		{"this.id,\n      last", "this.id\n      last", "lastLogIndex: this", "expect `lastLogIndex`"},
		{`"candidate";`, `"candidate;`, `= "candidate;`, "closing quote"},
		{`= "candidate";`, `= “candidate”;`, "", "character `“`"},
		{inTimeout, "const a = 2 – 1;", "", "character `–`"},
		{inTimeout, "\n  this\u200b.persist();", "this\u200b", "character `U+200B` in column 7"},
		{inTimeout, "this.persist\u200d();", "", "invisible character `U+200D`"},
		{inTimeout, "\n```js\n", "```", "Markdown"},
		{inTimeout, "\n```js\nthis.persist();\n```\n", "```", "Markdown"},
		{"askForVote(peer) {", "function askForVote(peer) {", "", "not start with `function`"},
		{inTimeout, "const a = 1; const a = 2;", "", "already exists"},
		{inTimeout, "if (1 + 1 = 2) {}", "", "write ==="},
		{inTimeout, "const a = ;", "", "did not expect `;`"},
		{inTimeout, "const $raftarium = 1;", "", "reserved"},
		{"api 1", "api 2", "", "version 2 of the API"},
		{inTimeout, "//" + strings.Repeat("x", 64<<10), "// raftarium", "larger than 64 KiB"},
	})
}

func TestMistakesInTheClass(t *testing.T) {
	testenv.Slow(t)
	checkMistakes(t, []mistake{
		{"class Raft", "class MyRaft", "// raftarium", "no class named Raft"},
		{"Raft extends Server", "Raft", "class Raft", "does not extend Server"},
		{"  onStart(", "  constructor() { this.a = 1; }\n  onStart(", "constructor", "super()"},
		{"onRequestVote(", "onRequestvote(", "", "Did you mean `onRequestVote`?"},
		{"onAppendEntriesReply(", "onAppendEntriesResponse(", "", "mean `onAppendEntriesReply`?"},
		{"onElectionTimeout(", "onElectionTimer(", "", "Did you mean `onElectionTimeout`?"},
		{"onCommand(", "propose(", "class Raft", "needs to call `onCommand`"},
		{"  isMajority(count) {", "  apply() {}\n  isMajority(count) {", "  apply()", "hides"},
		{"  isMajority(count) {", "  termAt(i) {}\n  isMajority(count) {", "termAt(i) ", "already"},
		{"onRequestVote(", "async onRequestVote(", "", "cannot use `async`"},
		{"return { term: this.currentTerm, voteGranted };", "this.x = 1;", "", "without a reply"},
		{"return { term: this.currentTerm, voteGranted };", "return voteGranted;", "",
			"returns `true`, which is not a reply"},
		{"return this.log.length;", "return 0; // new", "", "returns `0` on the leader"},
		{`!== "leader") return null`, `!== "leader") return 1`, "", "Only a leader accepts"},
		{`this.role = "candidate"`, `this.role = "Candidate"`, "", "this.role is `\"Candidate\"`"},
		{"this.currentTerm = 0;", "", "onStart(", "`this.currentTerm` is not set. The lab reads"},
		{`this.role = "follower"; //`, "//", "onStart(", "`this.role` is not set. The lab reads"},
		{"this.currentTerm = 0;", `this.currentTerm = "0";`, "", "must be a whole number"},
		{"class Raft", "import x from 'y';\nclass Raft", "import", "cannot use `import`"},
		{"class Raft", "export default class Raft", "", "cannot use `export`"},
		{"class Raft", "require('fs');\nclass Raft", "require", "cannot use `require`"},
		{inTimeout, "setTimeout(() => {}, 1);", "", "Call this.setElectionTimer"},
		{inTimeout, "fetch('/');", "", "does not have `fetch`"},
		{inTimeout, "return new Promise(() => {});", "", "cannot use `Promise`"},
	})
}

func TestMisspelledNames(t *testing.T) {
	testenv.Slow(t)
	checkMistakes(t, []mistake{
		{"this.votedFor = from", "this.votedfor = from", "", "Did you mean `this.votedFor`?"},
		{"this.currentTerm += 1", "this.curentTerm += 1", "", "Did you mean `this.currentTerm`?"},
		{"this.currentTerm = term", "this.term = term", "", "Did you mean `this.currentTerm`?"},
		{`this.role = "candidate"`, `this.state = "candidate"`, "", "Did you mean `this.role`?"},
		{"this.votedFor === null", "this.votedfor === null", "", "`this` has no field `votedfor`"},
		{"term > this.currentTerm", "term > this.term", "", "Did you mean `currentTerm`?"},
		{inTimeout, "if (this.deadline < 3) {}", "", "nothing in the file sets it"},
		{"reply.voteGranted", "reply.granted", "", "`reply` has no field `granted`. Did you mean"},
		{"reply.voteGranted", "reply.success", "if (reply.success) this.v", "mean `voteGranted`?"},
		{"request.leaderCommit", "request.commitIndex", "", "Did you mean `leaderCommit`?"},
		{inAppend, inAppend + " request.lastLogIndex;", "", "Did you mean `prevLogIndex`?"},
		{inAppend, inAppend + " request.prevIndex;", "", "Did you mean `prevLogIndex`?"},
		{inAppend, inAppend + " request.banana;", "", "which are `term, leaderId, prevLogIndex"},
		{inAppend, inAppend + " request.entires.length;", "", "Did you mean `entries`?"},
		{inAppend, inAppend + " from.id;", "", "`from` is a number"},
		{"lastLogIndex, lastLogTerm })", "lastLogIndex, lastLogTerm, lastlogTerm })", "",
			"`request` has no field `lastlogTerm`"},
		{"=== entry.term", "=== entry.trem", "", "`entry` has no field `trem`. Did you mean `term`"},
		{"this.votes.size", "this.votes.length", "", "Did you mean `size`?"},
		{inTimeout, "this.log.lenght - 1;", "", "`this.log` has no field `lenght`. Did you mean"},
		{"this.votes.add(", "this.votes.push(", "", "no method `push`. Did you mean `add`?"},
		{"new Set([this.id])", "[this.id]", "this.votes.add(", "gives it the type `Array`. Give it"},
		{"new Set([this.id])", "1", "this.votes.add(", "`Number`. Give it the type `Set` there"},
		{"this.sendRequestVote(", "this.sendRequestVotes(", "", "Did you mean `sendRequestVote`?"},
		{inTimeout, "this.banana();", "", "`this` has no method `banana`. Check"},
		{inTimeout, "Math.mim(1, 2);", "", "Did you mean `min`?"},
		{"term: this.currentTerm,\n      cand", "term: currentTerm,\n      cand", "term: currentT",
			"Did you mean `this.currentTerm`?"},
		{inTimeout, "persist();", "; persist();", "Did you mean `this.persist`?"},
		{"this.checkTerm(reply.term);", "this.checkTerm(repyl.term);", "", "Did you mean `reply`?"},
		{`= "candidate";`, "= candidate;", "", "Did you mean `\"candidate\"`?"},
	})
}

func TestMisleadingCode(t *testing.T) {
	checkMistakes(t, []mistake{
		{"onRequestVote(from, request)", "onRequestVote(request)", "request.term) || ",
			"Declare it as `onRequestVote(from, request)`"},
		{"onRequestVoteReply(from, reply)", "onRequestVoteReply({ term }, reply)", "",
			"Declare it as `onRequestVoteReply(from, reply, request)`"},
		{`if (this.role === "leader")`, `if (this.role = "leader")`, "", "Write === instead"},
		{`if (this.role === "leader")`, `if (this.role === "Leader")`, "", "is never `\"Leader\"`"},
		{"this.becomeLeader();", "this.becomeLeader;", "", "does not call it"},
		{"!this.isUpToDate(request)", "!this.isUpToDate", "", "does not call it"},
		{"peer of this.peers) this.askF", "peer in this.peers) this.askF", "this.sendRequestVote(",
			"with of instead of in"},
		{inTimeout, "this.peers.forEach(function (p) { this.askForVote(p); });", "", "arrow func"},
	})
}

func TestExceptions(t *testing.T) {
	testenv.Slow(t)
	checkMistakes(t, []mistake{
		{"this.termAt(this.log.length),", "this.log[this.log.length - 1].term,", "",
			"`this.log[this.log.length - 1]` is `undefined` here, so it has no `term`. " +
				"The index was `-1`."},
		{"entry ? entry.term : 0", "entry.term", "return entry.term",
			"It comes from `this.log[index - 1]` with the index `-1`"},
		{inStart, "saved.log;", "    saved.log;", "`saved` is `null` here, so it has no `log`"},
		{inStart, "const { log } = saved;", "", "takes fields from a value that is null"},
		{"this.nextIndex = {};", "if (saved) this.nextIndex = {};", "this.nextIndex[peer] = this",
			"`this.nextIndex` has not been set yet"},
		{inTimeout, "for (const x of this.nextIndex) {}", "", "not an array"},
		{inTimeout, "for (const x of undefined) {}", "", "not an array"},
		{inTimeout, "const n = 1; n += 1;", "", "`n` is a constant"},
		{inTimeout, "n; let n;", "", "`n` is used before"},
		{inTimeout, "this.log.length();", "", "not a function"},
		{inTimeout, "this.log.length = -1;", "", "a length that is negative"},
		{inTimeout, "throw new Error('a\\nb');", "", "throws `Error: a b`"},
		{inTimeout, "throw { toString() { for (;;); } };", "", "throws `{toString: function}`"},
	})
}

func TestMistakesInCalls(t *testing.T) {
	testenv.Slow(t)
	checkMistakes(t, []mistake{
		{"sendRequestVote(peer,", "sendRequestVote(this.id,", "", "to the server itself"},
		{"sendRequestVote(peer,", "sendRequestVote(7,", "", "is `7`, which is not a server"},
		{inTimeout, "this.sendRequestVote(this.peers[0]);", "", "second argument"},
		{"candidateId: this.id,", "", "this.sendRequestVote(", "`candidateId` of this message is m"},
		{"candidateId:", "candidateID:", "", "`candidateID`, and a required field is missing"},
		{"candidateId: this.id", "candidateId: peer", "", "Use this.id"},
		{"lastLogIndex: this.log.length", "lastLogIndex: undefined + 1", "", "`NaN`"},
		{"lastLogIndex: this.log.length", "lastLogIndex: undefined", "", "missing or undefined"},
		{"lastLogIndex: this.log.length", `lastLogIndex: "0"`, "", "is `\"0\"`. Make it a whole"},
		{"lastLogIndex: this.log.length", "lastLogIndex: -1", "", "Entries count from 1"},
		{"lastLogIndex: this.log.length", "lastLogIndex: 1e9", "", "above the limit"},
		{"this.currentTerm, voteGranted };", "this.currentTerm, voteGranted: 1 };", "", "true or"},
		{"this.log.slice(prevLogIndex)", "null", "entries: null", "Make it an array"},
		{"this.log.slice(prevLogIndex)", "[this.log[9]]", "", "contains `null`"},
		{"currentTerm, command }", "currentTerm, cmd: command }", "entries: this", "mean `command`"},
		{"currentTerm, command }", "currentTerm, command: 1 }", "entries: this", "the command `1`"},
		{inTimeout, "this.setHeartbeatTimer('5');", "", "`setHeartbeatTimer` is `\"5\"`"},
		{inTimeout, "this.setElectionTimer(NaN);", "", "number of milliseconds"},
		{inTimeout, "this.save({ votes: this.votes });", "", "lose the contents of `Set {"},
		{inTimeout, "this.save([new Map([[1, 2]])]);", "", "`Map {1 => 2}`"},
		{"new Set([this.id])", "new Set(this.id)", "", "write `new Set([this.id])`"},
		{inTimeout, "structuredClone({ f() {} });", "", "cannot copy a function"},
		{inTimeout, "this.save();", "", "The argument of this.save is `undefined`"},
		{inTimeout, "const o = {}; o.o = o; this.save(o);", "", "contains itself"},
		{"this.log[this.commitIndex - 1].command", "this.log[0]", "this.apply(", "not a client's"},
		{"this.apply(this.commitIndex,", "this.apply(0,", "", "1 for the first entry"},
	})
}

func TestLimits(t *testing.T) {
	testenv.SkipIfShort(t) // runs for a long time in QuickJS
	const loop = "The loop in this line does not end"
	checkMistakes(t, []mistake{
		{inTimeout, "for (;;);", "", loop},
		{inTimeout, "\nwhile (true) {\nfor (const p of this.peers) this.termAt(p);\n}", "while (tr",
			loop},
		{inTimeout, "for (const p of this.peers) {\ndo {\n} while (p);\n}", "do {", loop},
		{inTimeout, "while (true) {\ntry { for (;;); } catch {}\n}", "try {", loop},
		{inTimeout, "while (true) {\nthis.persist();\n}", "while (tr", loop},
		{inTimeout, "for (const p of [1])\nwhile (true) {\nArray(9999).fill(0);\n}", "while (tr", loop},
		{inTimeout, "/(a*)*b/.test('a'.repeat(50));", "", "ran for too long"},
		{"const entry = this", "this.termAt(index);\nconst entry = this", "this.termAt(index);",
			"calls itself"},
		{inTimeout, "const a = []; for (;;) a.push(new ArrayBuffer(1e6));", "", "MiB of memory"},
		{inTimeout, "console.log('x'.repeat(3e5));", "", "more than 250000 characters"},
		{inTimeout, "for (;;) console.log(1);", "", "prints too many lines"},
		{inTimeout, "for (;;) this.askForVote(this.peers[0]);", "this.sendRequestV", "than 500"},
		{"this.advanceCommitIndex();", "this.onHeartbeatTimeout();", "this.sendAppendE", "floods"},
		{"candidateId: this.id,", "candidateId: this.id, a: 'a'.repeat(3e5),", "this.sendRequestV",
			"larger than 256 KiB"},
	})
}
