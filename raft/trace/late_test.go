package trace_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
)

// If a stream is delayed, its requests may be older than events that the Merger has already
// emitted. Only those requests are marked as late.
func TestLateRequestsAreMarked(t *testing.T) {
	var m trace.Merger
	a, b := node(1), node(2)
	m.Push(20, a.id, a.event(20, trace.Answered{}))
	got := m.Pop(20, nil)
	m.Push(30, b.id, b.event(10, trace.Saved{}))
	m.Push(30, b.id, b.event(10, trace.Requested{Op: "get", Key: "x"}))
	m.Push(30, b.id, b.event(20, trace.Requested{Op: "get", Key: "x"}))
	got = m.Pop(30, got)
	want := []trace.How{trace.Exact, trace.Exact, trace.Sampled, trace.Exact}
	if len(got) != len(want) {
		t.Fatalf("%d events came out, not %d", len(got), len(want))
	}
	for i := range got {
		if got[i].How != want[i] || got[i].At != 20 {
			t.Errorf("event %d, a %v, is known as %d at %d; want %d at 20", i, got[i].Body.Kind(),
				got[i].How, got[i].At, want[i])
		}
	}
}
