package ruleoff

import (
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
	const (
		grants  = "would vote for S1 in term 2: both logs are empty"
		follows = "follows S1, because S1 won the election of term 2"
		leases  = "allows a read as of entry 3: its lease lasts another 5 ms"
	)
	preVote := raft.Note{Kind: raft.NoteVoteGranted, Pre: true}
	for _, test := range []struct {
		bug        string
		note       raft.Note
		text, want string
	}{
		{"", preVote, grants, grants},
		{"ack-not-saved", preVote, grants, grants},
		{"log-not-compared", preVote, grants, "would vote for S1 in term 2"},
		{"old-append-counts", raft.Note{Kind: raft.NoteBecameFollower, Why: raft.WhyLeaderFound},
			follows, "follows S1"},
		{"read-without-round", raft.Note{Kind: raft.NoteReadConfirmed, Why: raft.WhyLease},
			leases, leases},
	} {
		ev := trace.Event{Body: trace.Decided{Note: test.note}}
		if got := Trim(test.bug, &ev, test.text); got != test.want {
			t.Errorf("bug %q: got %q, want %q", test.bug, got, test.want)
		}
	}
}
