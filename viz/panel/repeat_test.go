package panel

import (
	"fmt"
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A server without a quorum requests pre-votes several times per second. The event list must
// collapse them into one row, with the count at the playback position, so that the cause stays
// visible.
func TestAttemptsAreCounted(t *testing.T) {
	b, s := NewBook(trace.Header{}), &trace.State{}
	k := uint64(0)
	happens := func(node raft.NodeID, body trace.Body) {
		ev := trace.Event{ID: trace.EventID{Node: node, Boot: 1, N: k + 1},
			At: raft.Time(k) * 100 * raft.Millisecond, Body: body}
		b.Write(k, &ev, s)
		world.Apply(s, nil, &ev)
		k++
	}
	asks := trace.Decided{Note: raft.Note{Kind: raft.NoteBecamePreCand, Term: 2,
		Why: raft.WhyElectionTimeout}}
	refused := trace.Decided{Note: raft.Note{Kind: raft.NoteVoteRefused, Term: 2, Peer: 1, Pre: true,
		Why: raft.WhyLeaderAlive}}
	for id := raft.NodeID(1); id < 4; id++ {
		happens(id, trace.Started{Members: []raft.NodeID{1, 2, 3}})
	}
	happens(trace.Supervisor, trace.Crashed{Node: 3, Why: "killed"})
	for range 100 {
		happens(1, asks)
		happens(2, refused)
	}
	shown := func(upTo uint64) (rows []string) {
		var e Events
		e.build(&Input{Book: b, Ordinal: upTo})
		for _, r := range e.Rows {
			rows = append(rows, fmt.Sprintf("%s %v ×%d", r.Icon, r.Node, r.Times))
		}
		return rows
	}
	for upTo, want := range map[uint64][]string{
		k:  {"restart S1 ×1", "restart S2 ×1", "restart S3 ×1", "kill S3 ×1", "preVote S1 ×1", "preVote S2 ×100", "preVote S1 ×99"},
		10: {"restart S1 ×1", "restart S2 ×1", "restart S3 ×1", "kill S3 ×1", "preVote S1 ×1", "preVote S2 ×3", "preVote S1 ×2"},
	} {
		if got := shown(upTo); !slices.Equal(got, want) {
			t.Errorf("up to event %d it shows %q, want %q", upTo, got, want)
		}
	}
	if r, ok := b.Row(k - 1); !ok || r.Node != 2 {
		t.Errorf("the last event is told as %+v", r)
	}
	happens(3, trace.Started{Restart: true, Members: []raft.NodeID{1, 2, 3}})
	happens(1, asks)
	if got := shown(k); got[len(got)-1] != "preVote S1 ×1" {
		t.Errorf("after something else has happened it shows %q", got)
	}
	c := b.Branch(10, raft.Second, s)
	var e Events
	if e.build(&Input{Book: c, Ordinal: k}); e.Rows[5].Times != 3 {
		t.Errorf("a branch has %+v", e.Rows)
	}
}
