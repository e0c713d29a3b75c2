package panel

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestCamps(t *testing.T) {
	up := func(id raft.NodeID, role raft.Role, term raft.Term, leader raft.NodeID) trace.NodeState {
		return trace.NodeState{ID: id, Known: true, Alive: true, Role: role, Term: term, Leader: leader}
	}
	for _, c := range []struct {
		what  string
		nodes []trace.NodeState
		want  string
	}{
		{"nothing", nil, "[]"},
		{"all follow one", []trace.NodeState{up(1, raft.Leader, 2, 1), up(2, raft.Follower, 2, 1)},
			"[{S1 2 false true [S1 S2]}]"},
		{"two lead", []trace.NodeState{up(1, raft.Leader, 2, 0), up(2, raft.Follower, 2, 1),
			up(3, raft.Leader, 3, 0), up(4, raft.Candidate, 3, 0)},
			"[{S3 3 false true [S3]} {S1 2 true true [S1 S2]} {nobody 3 false false [S4]}]"},
		{"who is down is in none", []trace.NodeState{{ID: 1, Known: true, Role: raft.Leader, Term: 5},
			up(2, raft.Follower, 5, 1), {ID: 3, Alive: true}}, "[{S1 5 false false [S2]}]"},
	} {
		got := fmt.Sprint(camps(nil, &trace.State{Nodes: c.nodes}))
		if got = strings.ReplaceAll(got, "{S0 ", "{nobody "); got != c.want {
			t.Errorf("%s: %s, want %s", c.what, got, c.want)
		}
	}
}

func TestWhoHoldsTheLastCommittedEntry(t *testing.T) {
	s := newStory(3)
	s.lead(100*ms, 1, 1, "x=7")
	s.note(120*ms, 2, raft.Note{Kind: raft.NoteAppended, Peer: 1, LogTerm: 1, From: 1, To: 2})
	s.note(121*ms, 3, raft.Note{Kind: raft.NoteAppended, Peer: 1, LogTerm: 1, From: 1, To: 2})
	s.add(125*ms, 2, trace.Saved{Term: 1, Last: raft.Mark{Index: 2, Term: 1}})
	s.note(140*ms, 1, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 2, LogTerm: 1, Count: 2})
	in := s.input()
	var v View
	Build(&v, in)
	if v.Log.HoldText != "saved on S1 and S2 (2 of "+
		"3)" || !v.Log.Rows[1].Holds || v.Log.Rows[2].Holds {
		t.Errorf("%q, %+v", v.Log.HoldText, v.Log.Rows)
	}
	in.Config = raft.Configuration{Voters: []raft.NodeID{2, 3}, Outgoing: []raft.NodeID{1, 2, 3}}
	if Build(&v, in); v.Log.HoldText != "saved on S1 and S2 (2 of 3 old and 1 of 2 new voters)" {
		t.Errorf("while joint: %q", v.Log.HoldText)
	}
}

func TestTheLogPanelCountsTheFirstUncommittedEntry(t *testing.T) {
	s := newStory(3)
	s.lead(100*ms, 1, 1, "x=7")
	expect := func(index raft.Index, text string) {
		t.Helper()
		var v View
		if Build(&v, s.input()); v.Log.HoldIndex != index || v.Log.HoldText != text {
			t.Errorf("entry %d is %q, want entry %d %q", v.Log.HoldIndex, v.Log.HoldText, index,
				text)
		}
	}
	s.note(120*ms, 1, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 1, LogTerm: 1, Count: 2})
	expect(2, "saved on S1 (1 of 3)")
	for id := raft.NodeID(2); id <= 3; id++ {
		s.note(130*ms, id, raft.Note{Kind: raft.NoteAppended, Peer: 1, LogTerm: 1, From: 1, To: 2})
		s.add(130*ms, id, trace.Saved{Term: 1, Last: raft.Mark{Index: 2, Term: 1}})
	}
	expect(2, "saved on all 3 servers")
}

func TestEntriesAreWrittenOut(t *testing.T) {
	put := machine.Command{Op: machine.OpPut, Key: "x", Value: "5"}
	long := machine.Command{Op: machine.OpPut, Key: "account", Value: "a very long value"}
	one := machine.Batch{Writes: []machine.Write{{Key: "y", Delete: true}}}
	two := machine.Batch{Writes: []machine.Write{{Key: "x"}, {Key: "y"}}}
	for want, e := range map[string]raft.Entry{
		"no-op": {Kind: raft.EntryNoop}, "config": {Kind: raft.EntryConfig}, "": {},
		"x = 5": {Data: put.Encode()}, "account = a very lo…": {Data: long.Encode()},
		"delete y": {Data: one.Encode()}, "2 writes": {Data: two.Encode()},
	} {
		if got := entryText(&e, "kv"); got != want {
			t.Errorf("an entry is written as %q, want %q", got, want)
		}
	}
}

func TestErasedEntriesShowForAWhile(t *testing.T) {
	s := newStory(2)
	s.lead(100*ms, 1, 1, "x=7", "y=8")
	s.note(200*ms, 1, raft.Note{Kind: raft.NoteTruncated, Peer: 2, LogTerm: 1, From: 2, To: 3,
		Why: raft.WhyLogConflict})
	for _, c := range []struct {
		at   raft.Time
		want int
	}{{199 * ms, 0}, {200 * ms, 1}, {600 * ms, 1}, {601 * ms, 0}} {
		in := s.input()
		in.Clock.At = c.at
		var v View
		Build(&v, in)
		cuts := v.Log.Rows[0].Cuts
		if len(cuts) != c.want || len(v.Log.Rows[1].Cuts) != 0 {
			t.Errorf("at %d: %+v", c.at, v.Log.Rows)
		}
		if len(cuts) > 0 && (cuts[0].From != 2 || cuts[0].To != 3 || cuts[0].Term != 1 ||
			!strings.Contains(cuts[0].Text, "S2")) {
			t.Errorf("it says %+v", cuts[0])
		}
	}
}

// What is hidden on the stage is not in the list either, and others take its place.
func TestHiddenClassesAreNotListed(t *testing.T) {
	s := newStory(2)
	for i := range 100 {
		at := raft.Time(i) * 100 * ms
		s.note(at, 1, raft.Note{Kind: raft.NoteBecameLeader, Term: raft.Term(i + 1), Count: 2})
		s.note(at, 2, raft.Note{Kind: raft.NoteVoteGranted, Term: raft.Term(i + 1), Peer: 1})
	}
	in := s.input()
	in.Hidden = 1 << trace.ClassVote
	var v View
	Build(&v, in)
	if len(v.Events.Rows) != rowsShown {
		t.Errorf("%d rows", len(v.Events.Rows))
	}
	for _, r := range v.Events.Rows {
		if r.Icon == "vote" {
			t.Errorf("it lists %+v", r)
		}
	}
}
