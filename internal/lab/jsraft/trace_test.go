package jsraft_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func record(t *testing.T, source string, boot step.Boot) *cluster {
	t.Helper()
	program, err := newProgram(t, source)
	if err != nil {
		t.Fatal(err)
	}
	return newCluster(t, program, boot).electAndCommit()
}

// effects returns each distinct effect of a run, after the source of its line.
func effects(source string, c *cluster) map[string]bool {
	lines, all := strings.Split("\n"+source, "\n"), map[string]bool{}
	for _, r := range c.results {
		add := func(i int, format string, args ...any) {
			all[strings.TrimSpace(lines[r.Trace.Lines[i].Number])+" | "+
				fmt.Sprintf(format, args...)] = true
		}
		for i, line := range r.Trace.Lines {
			for _, change := range line.Changes {
				add(i, "%s: %s -> %s", change.Name, change.Old, change.New)
			}
			add(i, "was %s", line.Condition)
			add(i, "saved %v", line.Saved)
			add(i, "fires in %d", line.FiresInMillis)
		}
		for i, by := range r.Trace.SentBy {
			if by >= 0 {
				add(by, "sends %s", dialect.Parse(r.Messages[i]).Type())
			}
		}
	}
	return all
}

func TestATraceSaysWhatEachLineDid(t *testing.T) {
	source := edited(t, inStart, `this.m = new Map([["a", { n: 1 }]]);
		this.m.get("a").n++;
		this.m.clear();
		this.s = new Set([1, 2]);
		this.s.delete(1);`)
	all := effects(source, record(t, source, step.Boot{Trace: true}))
	for _, want := range []string{
		"this.currentTerm += 1; | currentTerm: 0 -> 1",
		`this.role = "leader"; | role: "candidate" -> "leader"`,
		"this.log.push(entry); | log: 0 -> 1",
		"this.log.push(entry); | log[0].command:  -> 101",
		"if (reply.voteGranted) this.votes.add(from); | votes: 1 -> 2",
		"this.nextIndex[from] = this.matchIndex[from] + 1; | nextIndex[1]: 1 -> 2",
		`this.m.get("a").n++; | m["a"].n: 1 -> 2`,
		`this.m.clear(); | m["a"].n: 2 -> `,
		"this.s.delete(1); | s[1]: true -> ",
		"if (voteGranted) { | was true",
		"if (term > this.currentTerm) { | was false",
		"this.save({ currentTerm, votedFor, log }); | saved true",
		"this.persist(); | saved true",
		"this.setHeartbeatTimer(100); | fires in 100",
		"this.sendRequestVote(peer, { | sends RequestVote",
		"return { term: this.currentTerm, voteGranted }; | sends RequestVoteReply",
	} {
		if !all[want] {
			t.Errorf("the trace lacks %q", want)
		}
	}
	for effect := range all {
		if strings.HasPrefix(effect, " | ") && strings.Contains(effect, "->") ||
			strings.Contains(effect, "s[2]: true") {
			t.Errorf("the trace has %q", effect)
		}
	}
}

func TestRecordingDoesNotChangeARun(t *testing.T) {
	testenv.SkipIfShort(t) // runs for a long time in QuickJS
	for _, code := range []string{
		"",
		// The recorder and console.log call getters.
		"this.o = { get n() { return Math.random(); } }; console.log(this.o);",
		"this.o = { get n() { for (;;); } };",
		"for (let i = 0; i < 49000; i++) this.n = i;", // just below the limit
	} {
		source := edited(t, inTimeout, code)
		plain := record(t, source, step.Boot{Quiet: true})
		recorded := record(t, source, step.Boot{Trace: true})
		for i, r := range recorded.results {
			if len(r.Trace.Lines) > step.MaxLines || len(r.Trace.SentBy) != len(r.Messages) {
				t.Errorf("%s: a trace has %d lines and %d senders", code, len(r.Trace.Lines),
					len(r.Trace.SentBy))
			}
			recorded.results[i].Trace, recorded.results[i].Prints = nil, nil
		}
		if plain.failure != nil || !reflect.DeepEqual(plain.results, recorded.results) {
			t.Errorf("%s: the runs differ, or fail with %+v", code, plain.failure)
		}
	}
}

func TestPrintsAreReadableAndBounded(t *testing.T) {
	source := edited(t, inStart, `const loop = { "a b": 1n }; loop.self = loop;
		console.log("term %d:", 3, { log: [{ term: 1, command: null }] }, new Set(["<b>"]), loop);
		console.error('{"dest":"n1","body":{}}\nnext', new Map([[1, undefined]]));
		console.log(Array(1e5).fill(7));`)
	first := record(t, source, step.Boot{}).results[0]
	want := []string{`term 3: {log: [{term: 1, command: null}]} Set {"<b>"} {"a b": 1n, self: …}`,
		`{"dest":"n1","body":{}}`, "next Map {1 => undefined}"}
	if len(first.Prints) != 4 || !slices.Equal(first.Prints[:3], want) ||
		len(first.Prints[3]) != step.MaxPrint || len(first.Messages) != 1 {
		t.Errorf("it prints %.200q, and sends %q", first.Prints, first.Messages)
	}
}

func TestEachServerHasItsOwnRandomNumbersAndTheVirtualTime(t *testing.T) {
	source := "const random = Math.random();" + edited(t, inStart,
		"console.log(random);", inTimeout, "console.log(Date.now(), +new Date());")
	c := record(t, source, step.Boot{})
	if c.results[0].Prints[0] == c.results[1].Prints[0] {
		t.Errorf("two servers drew %s", c.results[0].Prints[0])
	}
	due := min(c.results[0].Wake, c.results[1].Wake, c.results[2].Wake)/raft.Millisecond + 1
	if got, want := c.results[3].Prints[0], fmt.Sprintf("%d %[1]d", due); got != want {
		t.Errorf("the first timeout prints %q instead of %q", got, want)
	}
}

// play applies the events of a source to a state, up to a time.
func play(t *testing.T, source trace.Source, state *trace.State, until raft.Time) {
	t.Helper()
	for {
		events, reached, err := source.Next(until, make([]trace.Event, 0, 100))
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			world.Apply(state, nil, &events[i])
		}
		if reached >= until {
			return
		}
	}
}

// The program sends nothing, so the lab can neither confirm nor infer any of its variables.
func TestTheStageShowsTheRoleTermAndTimerOfAnUnfinishedRaft(t *testing.T) {
	l := newLab(t, edited(t, "this.askForVote(peer);", ";", "300 + Math.random() * 300", "9000"))
	source, err := l.Play(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer source.Close()
	var state trace.State
	play(t, source, &state, raft.Second)
	if n := state.Node(2); n.Role != raft.Follower || n.Deadline-n.DeadlineFrom != 9*raft.Second {
		t.Errorf("S2 starts as %+v", n)
	}
	if err := source.Do(trace.Command{Kind: trace.CommandCampaign, Node: 2}); err != nil {
		t.Fatal(err)
	}
	play(t, source, &state, 2*raft.Second)
	if n := state.Node(2); n.Role != raft.Candidate || n.Term != 1 || n.Vote != 2 {
		t.Errorf("after a forced timeout, S2 is %+v", n)
	}
}

// The source view shows a verdict's line by finding it in the trace.
func TestTraceHasTheLineOfAFailure(t *testing.T) {
	program, err := newProgram(t, "// raftarium api 1\nclass Raft extends Server {\n"+
		"  onStart() {\n    this.currentTerm = 0;\n  }\n}\n")
	if err != nil {
		t.Fatal(err)
	}
	p, err := program.Start(step.Boot{Trace: true})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close()
	r := p.Step(0, [][]byte{[]byte(`{"body":{"type":"init","node_ids":["n0","n1","n2"]}}`)})
	if r.Failure == nil || r.Failure.Line != 3 ||
		!slices.ContainsFunc(r.Trace.Lines, func(l step.Line) bool { return l.Number == 3 }) {
		t.Errorf("got the failure %+v and the lines %+v, want line 3 in both", r.Failure, r.Trace.Lines)
	}
}
