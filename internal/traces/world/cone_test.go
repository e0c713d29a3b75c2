package world_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// follows says from which earlier events an event follows directly, the slow way.
func follows(events []trace.Event, i int, order bool) (from []int) {
	ev := &events[i]
	ids := []trace.EventID{ev.Cause}
	switch b := ev.Body.(type) {
	case trace.Delivered:
		ids = append(ids, b.Msg)
	case trace.Dropped:
		ids = append(ids, b.Msg)
	case trace.Duplicated:
		ids = append(ids, b.Msg)
	case trace.Rescheduled:
		ids = append(ids, b.Msg)
	case trace.Requested:
		ids = append(ids, b.Request)
	case trace.Answered:
		ids = append(ids, b.Request)
	case trace.Violation:
		ids = append(ids, b.Evidence...)
	case trace.Returned:
		ids = append(ids, b.Request)
		for j := i - 1; j >= 0 && b.Outcome != raft.OutcomeUnknown; j-- {
			if a, ok := events[j].Body.(trace.Answered); ok && a.Request == b.Request {
				ids = append(ids, events[j].ID)
				break
			}
		}
	}
	same := order && ev.ID.Node < raft.FirstOutsider
	for j := i - 1; j >= 0; j-- {
		if id := events[j].ID; slices.Contains(ids, id) || same && id.Node == ev.ID.Node {
			from = append(from, j)
			same = same && id.Node != ev.ID.Node
		}
	}
	return from
}

// slowCone follows causes one by one.
func slowCone(events []trace.Event, k int, order bool) (past, future []uint64) {
	reached := map[int]bool{}
	for todo := []int{k}; len(todo) > 0; todo = todo[1:] {
		for _, j := range follows(events, todo[0], order) {
			if !reached[j] {
				reached[j] = true
				todo = append(todo, j)
			}
		}
	}
	after := map[int]bool{k: true}
	for i := range events {
		if reached[i] {
			past = append(past, uint64(i))
		}
		for _, j := range follows(events, i, order) {
			if i > k && after[j] {
				after[i] = true
			}
		}
		if i > k && after[i] {
			future = append(future, uint64(i))
		}
	}
	return past, future
}

func TestConeIsWhatFollowingCausesGives(t *testing.T) {
	h, events := run(t, 5, 900*raft.Millisecond)
	events = events[:min(len(events), 1400)]
	tl := world.NewTimeline(h)
	for i := range events {
		tl.Append(&events[i])
	}
	wide := 0
	for k := 0; k < len(events); k += 97 {
		for _, order := range []bool{false, true} {
			got := tl.Cone(uint64(k), 0, tl.Len(), order)
			past, future := slowCone(events, k, order)
			if !slices.Equal(got.Past, past) || !slices.Equal(got.Future, future) || got.Cut {
				t.Fatalf("of event %d, order %v: past %v, want %v; future %v, want %v", k, order,
					got.Past, past, got.Future, future)
			}
			if order {
				wide += len(past) + len(future)
			} else {
				wide -= len(past) + len(future)
			}
		}
	}
	if wide <= 0 {
		t.Error("what can have influenced is not more than what did")
	}
}

// A window hides what lies outside of it, and what only it leads to.
func TestConeKeepsToItsWindow(t *testing.T) {
	h, events := run(t, 5, 900*raft.Millisecond)
	tl := world.NewTimeline(h)
	for i := range events {
		tl.Append(&events[i])
	}
	k := tl.Len() / 2
	for _, c := range [][2]uint64{{k + 1, k + 9}, {0, k}, {tl.Len(), tl.Len() + 5}} {
		if got := tl.Cone(k, c[0], c[1], true); got.Past != nil || got.Future != nil {
			t.Errorf("from %d to %d, without %d: %+v", c[0], c[1], k, got)
		}
	}
	got := tl.Cone(k, k-50, k+50, true)
	if len(got.Past) == 0 || got.Past[0] < k-50 || len(got.Future) == 0 ||
		got.Future[len(got.Future)-1] >= k+50 {
		t.Errorf("%+v around %d", got, k)
	}
}
