package eventtext

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestEveryListedBugExists(t *testing.T) {
	for _, row := range unexplained {
		for _, bug := range row.bugs {
			if _, ok := mutant.Named(bug); !ok {
				t.Errorf("there is no bug %q", bug)
			}
		}
	}
}

func TestOnlyTheReasonThatCitesTheDisabledRuleIsRemoved(t *testing.T) {
	const grants = "would vote for S1 in term 2: both logs are empty"
	preVote := raft.Note{Kind: raft.NoteVoteGranted, Pre: true, Peer: 1, Term: 2}
	follows := raft.Note{Kind: raft.NoteBecameFollower, Why: raft.WhyLeaderFound, Peer: 1, Term: 2}
	leases := raft.Note{Kind: raft.NoteReadConfirmed, Why: raft.WhyLease, Index: 3, Left: 5 * raft.Millisecond}
	state := trace.State{Nodes: []trace.NodeState{
		{ID: 1, Known: true, Alive: true, Role: raft.PreCandidate},
		{ID: 2, Known: true, Alive: true, Role: raft.Follower},
	}}
	for _, test := range []struct {
		bug  string
		note raft.Note
		want string
	}{
		{"", preVote, grants},
		{"ack-not-saved", preVote, grants},
		{"log-not-compared", preVote, "would vote for S1 in term 2"},
		{"", follows, "follows S1, because S1 won the election of term 2"},
		{"old-append-counts", follows, "follows S1"},
		{"read-without-round", leases, "allows a read as of entry 3: its lease lasts another 5 ms"},
	} {
		ev := trace.Event{ID: trace.EventID{Node: 2}, Body: trace.Decided{Note: test.note}}
		if got, _ := Sentence(&ev, &state, Voice{Bug: test.bug}); got != test.want {
			t.Errorf("bug %q: got %q, want %q", test.bug, got, test.want)
		}
	}
}

func TestALineLosesItsSectionOnlyWithItsReason(t *testing.T) {
	state := trace.State{Nodes: []trace.NodeState{
		{ID: 1, Known: true, Alive: true, Role: raft.PreCandidate},
		{ID: 2, Known: true, Alive: true, Role: raft.Follower},
	}}
	for _, test := range []struct {
		bug  string
		pre  bool
		want string
	}{
		{"", true, "would vote for S1 in term 2: both logs are empty (thesis 9.6)"},
		{"log-not-compared", true, "would vote for S1 in term 2"},
		{"log-not-compared", false, "votes for S1, its first vote in term 2 (5.2)"},
	} {
		note := raft.Note{Kind: raft.NoteVoteGranted, Pre: test.pre, Peer: 1, Term: 2}
		ev := trace.Event{ID: trace.EventID{Node: 2}, Body: trace.Decided{Note: note}}
		if got, want := Line(&ev, &state, Voice{Bug: test.bug}), "  0.000 s  S2  "+test.want; got != want {
			t.Errorf("bug %q: got %q, want %q", test.bug, got, want)
		}
	}
}

// No sentence of a distrusted decision has a reason, whatever the server's role.
func TestEveryListedDecisionLosesItsReason(t *testing.T) {
	for _, row := range unexplained {
		for _, d := range row.decisions {
			for _, role := range []raft.Role{raft.Follower, raft.PreCandidate, raft.Candidate, raft.Leader} {
				state := trace.State{Nodes: []trace.NodeState{{ID: 1, Known: true, Alive: true, Role: role}}}
				ev := trace.Event{ID: trace.EventID{Node: 1},
					Body: trace.Decided{Note: raft.Note{Kind: d.kind, Why: d.why, Peer: 2, Index: 1}}}
				for _, s := range []*trace.State{&state, nil} {
					got, _ := Sentence(&ev, s, Voice{Bug: row.bugs[0]})
					if strings.Contains(got, ":") || strings.Contains(got, "because") {
						t.Errorf("bug %q: %q has a reason", row.bugs[0], got)
					}
				}
			}
		}
	}
}
