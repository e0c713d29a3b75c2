package latencytext_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/latencytext"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestNoSentenceBlamesADiskOrALink(t *testing.T) {
	const left = 269 * raft.Millisecond
	for want, note := range map[string]raft.Note{
		"takes 269 ms to save an entry":     {Kind: raft.NoteSlow, Why: raft.WhySlowDisk, Left: left},
		"saves entries promptly again":      {Kind: raft.NoteSlow, Why: raft.WhySlowDisk},
		"waits 269 ms for a reply from S2":  {Kind: raft.NoteSlow, Why: raft.WhySlowLink, Peer: 2, Left: left},
		"gets prompt replies from S2 again": {Kind: raft.NoteSlow, Why: raft.WhySlowLink, Peer: 2},
		"changes its election timeout to at least 269 ms": {Kind: raft.NoteTimeoutChanged,
			Why: raft.WhySlowDisk, Left: left},
		"hands over leadership to S2: it accepts no writes, and waits until S2 has entry 9; it saves " +
			"entries much more slowly than a majority": {Kind: raft.NoteTransferBegun, Why: raft.WhySlowDisk,
			Peer: 2, Index: 9},
	} {
		ev := &trace.Event{ID: trace.EventID{Node: 1}, Body: trace.Decided{Note: note}}
		text, _ := eventtext.Sentence(ev, nil)
		if got := latencytext.WithoutCause(ev, text); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}
