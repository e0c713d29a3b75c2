package main

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestEventsAreWordedAsInTheWebUI(t *testing.T) {
	var out strings.Builder
	printer := eventPrinter{out: &out, Stream: framing.NewRemote(1, func([]byte) {})}
	header := trace.Header{Major: trace.Major, Epoch: 1}
	if err := printer.Stream.Feed(framing.Append(nil, 1, framing.Header{Header: header})); err != nil {
		t.Fatal(err)
	}

	for want, note := range map[string]raft.Note{
		"S1  takes 269 ms to save an entry": {Kind: raft.NoteSlow, Why: raft.WhySlowDisk, Left: 269 * raft.Millisecond},
		"S1  refuses a membership change: it follows S2; it may forward the request to the leader": {
			Kind: raft.NoteChangeRefused, Why: raft.WhyNotLeader, Peer: 2},
	} {
		out.Reset()
		if err := printer.print(&trace.Event{ID: trace.EventID{Node: 1}, Body: trace.Decided{Note: note}}); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), want) {
			t.Errorf("got %q, want %q", &out, want)
		}
	}
}
