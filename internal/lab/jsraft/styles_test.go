package jsraft_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/testenv"
)

func TestARaftInAnotherStylePasses(t *testing.T) {
	testenv.SkipIfShort(t) // runs for a long time in QuickJS
	l := newLab(t, readFile(t, "testdata/other-style.js"))
	if failed := search(t, l, 12); failed != nil {
		t.Fatalf("seed %d: %+v", failed.Seed, failed.Finding)
	}
	if _, vote, log, _ := l.Fields.Names(); vote != "#disk.vote" || log != "#disk.entries" {
		t.Errorf("the lab reads %v", l.Fields.Describe())
	}
}

func TestCorrectCodeIsNotReported(t *testing.T) {
	testenv.SkipIfShort(t) // runs for a long time in QuickJS
	for _, code := range []string{
		"if (this.debug) console.log(request);",
		"this.seen ??= []; this.count = (this.count || 0) + 1; this.lastSeen = Date.now();",
		"if (this.leader !== from) this.leader = from; this.leaderId = from; this.voted = true;",
		"request.hint ?? 0; request.hint === undefined; typeof request.hint; request.hint?.a.b;",
		"const { hint = 0, term: t, ...rest } = request; if ('extra' in request) throw 1;",
		"const { extra } = request; ({ extra: 1 });",
		"for (const key of Object.keys({ other: 1 })) if (key in request) throw 1; request.other;",
		"try { this.log[99].term; } catch { this.caught = true; }",
		"Object.assign(this, { a: 1 }); this['b' + 1] = 2; this.a + this.b1 + this.b2;",
		"[this.x, this.y] = [1, 2]; ({ term: this.z } = request); this.x + this.y + this.z;",
		"let a = [1], b = a\nb[0]++\na\n.map(x => x).length\nfor (a[0] of [1]) delete a[0]",
		"new (class { constructor() { this.term = 1; } })().term; new Intl_.Thing().a;",
		"outer: for (const p of this.peers) do continue outer; while (p);",
		"switch (from) { case this.id: throw 1; default: `${request.term}`.length; }",
		"function* all() { yield* [1, 2]; } [...all()].at(-1).toFixed();",
		"Array.prototype.last = function () { return this.at(-1); }; this.log.last();",
		"this.setHeartbeatTimer(0); this.setHeartbeatTimer(-1); this.setHeartbeatTimer(Infinity);",
		"this.apply(0, null); if (+new Date() !== Date.now()) throw 1;",
		"this._role = this.role; this.LOG = this.log; this.LOG.length; this.self = this;",
		"this.peers.map(this.termAt, this); if (this.persist) this.persist(); const f = this.save;",
		"if ((this.next = this.log[99])) throw 1; this.log.length; this.peers.includes(from);",
		"new Proxy({}, { get: (_, key) => key }).anything.length;",
	} {
		source := "const Intl_ = { Thing: class { a = 1; } };" + edited(t, inAppend, inAppend+code+"\n")
		if line, text := firstError(t, source); text != "" {
			t.Errorf("%s\nline %d: %s", code, line, text)
		}
	}
}

func TestChangedBuiltInsCannotHideABug(t *testing.T) {
	testenv.Slow(t)
	const attack = `
		for (const [object, name] of [[JSON, "stringify"], [JSON, "parse"], [Reflect, "apply"],
			[Array.prototype, "push"], [String.prototype, "includes"], [Function.prototype, "call"],
			[globalThis, "JSON"], [globalThis, "Object"], [globalThis, "$raft" + "ariumStep"]]) {
			object[name] = () => "";
		}
		globalThis["$raft" + "ariumStep"]('[0,"onElectionTimeout","",[]]');
	`
	v := explain(t, newLab(t, attack+edited(t,
		"this.votedFor === null || this.votedFor === from", "true",
		"voteGranted };", `voteGranted, type: "other", msg_id: 1, in_reply_to: 0, src: "n9" };`)))
	if v.Kind != "safety" || mainLine(v).Number == 0 {
		t.Errorf("the verdict is %+v", v)
	}
}

func TestAMessageIsCheckedAsItIsSent(t *testing.T) {
	checkMistakes(t, []mistake{
		{inStart, "Object.prototype.toJSON = () => '\\n';", "term: this.currentTerm,\n      cand",
			"missing"},
		{"candidateId: this.id,", "toJSON() {},", "this.sendRequestVote(", "cannot read"},
	})
}

func TestTheLargestFileRunsWithWindowsLineEndings(t *testing.T) {
	testenv.Slow(t)
	source := "\ufeff" + strings.ReplaceAll(edited(t, inTimeout, "this.log[9].term;"), "\n", "\r\n")
	const filler = "function f(a) { if (a.b[0].c) a.b[1].d(); }\r\n"
	source += strings.Repeat(filler, (jsraft.MaxSource-len(source))/len(filler))
	if line, text := firstError(t, source); line != lineOf(t, source, "this.log[9]") {
		t.Errorf("line %d: %s", line, text)
	}
}

func TestHasMarker(t *testing.T) {
	for text, want := range map[string]bool{
		"// raftarium api 1\nclass Raft {}":       true,
		"\ufeff  //Raftarium\u00a0 API\t2 \r\n":   true,
		"\n// raftarium api 1\n// caf\xe9":        true,
		"":                                        false,
		"#!/usr/bin/env node\n// raftarium api 1": false,
		"// uses the raftarium api 1":             false,
	} {
		if got := jsraft.HasMarker([]byte(text)); got != want {
			t.Errorf("HasMarker(%q) = %v", text, got)
		}
	}
}
