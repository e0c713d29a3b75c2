package eventicon_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestWorldChoosesTheNamedIcons(t *testing.T) {
	decided := func(note raft.Note) trace.Body { return trace.Decided{Note: note} }

	for want, body := range map[string]trace.Body{
		eventicon.PreVote:  decided(raft.Note{Kind: raft.NoteBecamePreCand}),
		eventicon.Vote:     decided(raft.Note{Kind: raft.NoteBecameCandidate}),
		eventicon.Leader:   decided(raft.Note{Kind: raft.NoteBecameLeader}),
		eventicon.Follower: decided(raft.Note{Kind: raft.NoteBecameFollower, Peer: 2}),
		eventicon.Commit:   decided(raft.Note{Kind: raft.NoteCommitAdvanced, Why: raft.WhyQuorumSaved}),
		eventicon.Client:   trace.Requested{},
		eventicon.Config:   decided(raft.Note{Kind: raft.NoteConfigured}),
		eventicon.Transfer: decided(raft.Note{Kind: raft.NoteTransferBegun}),
		eventicon.Doubt:    decided(raft.Note{Kind: raft.NoteDoubtful}),

		eventicon.Kill:      trace.Crashed{Node: 1},
		eventicon.Pause:     trace.Paused{Node: 1},
		eventicon.Cut:       trace.LinkSet{From: 1, To: 2, Link: trace.Link{Cut: true}},
		eventicon.Heal:      trace.LinkSet{From: 1, To: 2},
		eventicon.Late:      decided(raft.Note{Kind: raft.NoteSlow, Left: raft.Second}),
		eventicon.Down:      decided(raft.Note{Kind: raft.NoteQuorumLost}),
		eventicon.Violation: trace.Violation{},
	} {
		if got := eventtext.Icon(&trace.Event{Body: body}); got != want {
			t.Errorf("the icon of %+v is %q, want %q", body, got, want)
		}
	}
}
