package history

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// feeder adds events to a ring, one millisecond apart.
type feeder struct {
	ring  *Ring
	n     uint64
	state trace.State
}

func (s *feeder) add(by raft.NodeID, body trace.Body) {
	s.n++
	s.ring.Observe(&trace.Event{ID: trace.EventID{Node: by, Boot: 1, N: s.n}, Body: body},
		raft.Time(s.n)*raft.Millisecond, &s.state)
}

func asks(term raft.Term) trace.Decided {
	return trace.Decided{Note: raft.Note{Kind: raft.NoteBecamePreCand, Term: term,
		Why: raft.WhyTimeout}}
}

func all(r *Ring) []Event {
	events, _ := r.Since(0)
	return events
}

func TestRepeatedEventsDoNotEvictTheirCause(t *testing.T) {
	s := feeder{ring: &Ring{}}
	s.add(trace.Supervisor, trace.Crashed{Node: 3, Why: "killed"})
	for i := range 2000 { // failed pre-votes
		s.add(raft.NodeID(1+i%2), asks(4))
	}
	events := all(s.ring)
	if len(events) != 3 || events[0].Node != 3 || events[0].Icon != "kill" {
		t.Fatalf("the crash and two lines with a count became %+v", events)
	}
	for _, e := range events[1:] {
		if e.Times != 1000 || e.Last < 2000*raft.Millisecond {
			t.Errorf("1000 attempts are told as %d, up to %d", e.Times, e.Last)
		}
	}
	for i := range 4 * ServerCapacity { // distinct terms, so the events are not collapsed
		s.add(1, trace.Decided{Note: raft.Note{Kind: raft.NoteBecameCandidate,
			Term: raft.Term(i + 5)}})
		s.add(1, asks(raft.Term(i+6)))
	}
	events = all(s.ring)
	if len(events) != ServerCapacity || events[0].Icon != "kill" {
		t.Errorf("of a crash and many elections %d events are left, the first is %+v", len(events),
			events[0])
	}
}

func TestRoutineEventsAreNotKept(t *testing.T) {
	s := feeder{ring: &Ring{}}
	s.add(1, trace.Applied{From: 1, To: 2})
	s.add(1, trace.Decided{Note: raft.Note{Kind: raft.NoteCommitAdvanced, Index: 3,
		Why: raft.WhyQuorumSaved}})
	s.add(1, trace.Requested{Op: "put", Key: "x"})
	if events := all(s.ring); len(events) > 0 {
		t.Errorf("%+v", events)
	}
}

func TestACutIsOneLine(t *testing.T) {
	s := feeder{ring: &Ring{}}
	for _, cut := range []bool{true, true, false} { // the second cut changes nothing
		for _, way := range [][2]raft.NodeID{{1, 2}, {1, 3}, {2, 1}, {3, 1}} {
			s.add(trace.Supervisor, trace.LinkSet{From: way[0], To: way[1], Link: trace.Link{Cut: cut}})
		}
	}
	events := all(s.ring)
	if len(events) != 2 || events[0].Icon != "cut" || events[1].Icon != "heal" ||
		!strings.Contains(events[0].Text, "S1 is cut off from S2 and S3") {
		t.Errorf("%+v", events)
	}
	s.ring.Merge([]Event{{ID: ID{1, 1, 7}, At: events[0].At + 1, Icon: "cut", Text: "S1 to S2 is cut"}}, 0)
	if more := all(s.ring); len(more) != 2 {
		t.Errorf("what a server says of the cut that was told is told again: %+v", more)
	}
}

func TestMergeSkipsDuplicates(t *testing.T) {
	a := feeder{ring: &Ring{}}
	a.add(1, trace.Started{Restart: true})
	a.add(1, asks(2))
	a.add(1, asks(2))
	known := all(a.ring)
	b := feeder{ring: &Ring{}}
	b.ring.Merge(known, 0)
	for range 2 { // the hub also receives these events from the stream, with later timestamps
		b.ring.Merge(known, 0)
		b.ring.Observe(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: 3}, Body: asks(2)}, 1e6, nil)
	}
	events := all(b.ring)
	if len(events) != 2 || events[1].Times != 2 || events[0] != known[0] && events[0].At != known[0].At {
		t.Errorf("twice the same became %+v", events)
	}
	_, told := b.ring.Since(0)
	b.add(2, trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader, Term: 3, Count: 2}})
	if news, _ := b.ring.Since(told); len(news) != 1 || news[0].Icon != "leader" {
		t.Errorf("what is new is told as %+v", news)
	}
}

func TestTheHistoryDoesNotBlameTheDiskForALongWait(t *testing.T) {
	s := feeder{ring: &Ring{}}
	s.add(1, trace.Decided{Note: raft.Note{Kind: raft.NoteSlow, Why: raft.WhySlowDisk,
		Left: 269 * raft.Millisecond}})
	if events := all(s.ring); len(events) != 0 {
		t.Errorf("the history is %+v", events)
	}
}
