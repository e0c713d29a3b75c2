package stream

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// load is a Recorder with one subscriber.
type load struct {
	t   *testing.T
	n   uint64
	now raft.Time
	r   *Recorder
	s   *Subscriber
	dec framing.StreamDecoder
}

func newLoad(t *testing.T, pace string) *load {
	l := &load{t: t, s: NewSubscriber()}
	l.r = &Recorder{Last: func() (trace.EventID, raft.Time) {
		return trace.EventID{Node: 1, Boot: 1, N: l.n}, l.now
	}}
	l.s.setMode(pace)
	l.r.Subscribe(l.s)
	l.received()
	return l
}

func (l *load) record(body trace.Body, times int) {
	for range times {
		l.n++
		l.r.Record(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: l.n}, At: l.now, Body: body})
	}
	l.r.Flush()
}

// received returns the events sent to the subscriber since the last call.
func (l *load) received() (all []trace.Event) {
	frame, _ := l.s.Take(nil)
	if len(frame) == 0 {
		return nil
	}
	_, items, err := l.dec.Decode(frame, nil)
	if err != nil {
		l.t.Fatal(err)
	}
	for _, it := range items {
		all = append(all, it.Event)
	}
	return all
}

// TestEventsAreSampledUnderLoad checks that dropped events are counted, and that the next period
// starts with a key frame (the node's full state).
func TestEventsAreSampledUnderLoad(t *testing.T) {
	l := newLoad(t, framing.StreamLive)
	applied := trace.Applied{From: 1, To: 1}
	l.record(applied, 3*sampleBudget)
	first := l.received()
	if n := len(first); n != sampleBudget+1 || first[n-1].ID.N != sampleBudget ||
		first[n-1].Body != trace.Body(trace.Missed{Why: trace.WhySampled}) {
		t.Errorf("%d events are told at first, the last one is %+v", n, first[n-1])
	}
	l.now += samplePeriod
	l.record(applied, 1)
	all := l.received()
	if len(all) != 2 {
		t.Fatalf("in the next period it is told %+v", all)
	}
	missed, _ := all[0].Body.(trace.Missed)
	key, is := all[1].Body.(trace.KeyFrame)
	if missed.Count != 2*sampleBudget+1 || !is || key.State.Node(1).LastN != l.n {
		t.Errorf("it missed %+v, and then knows %+v", missed, key.State)
	}
	l.record(applied, 1)
	if all := l.received(); len(all) != 1 || all[0].ID.N != l.n {
		t.Errorf("then it is told %+v", all)
	}
}

// TestBudgetShrinksUnderHeavyLoad checks the sampling budget at a high event rate, and again after
// the rate drops.
func TestBudgetShrinksUnderHeavyLoad(t *testing.T) {
	l := newLoad(t, framing.StreamLive)
	applied := trace.Applied{From: 1, To: 1}
	for _, c := range []struct{ events, told int }{
		{6 * sampleBudget, sampleBudget}, {6 * sampleBudget, busyBudget}, {2 * sampleBudget, busyBudget},
		{2 * sampleBudget, sampleBudget},
	} {
		l.record(applied, c.events)
		told := 0
		for _, ev := range l.received() {
			if ev.Body == trace.Body(applied) {
				told++
			}
		}
		if told != c.told {
			t.Errorf("of %d events a hub is told %d, not %d", c.events, told, c.told)
		}
		l.now += samplePeriod
		l.r.Flush()
		l.received()
	}
}

// TestRareEventsSurviveSampling records a leader election among thousands of routine events.
func TestRareEventsSurviveSampling(t *testing.T) {
	l := newLoad(t, framing.StreamLive)
	applied, leads := trace.Applied{From: 1, To: 1}, trace.Decided{
		Note: raft.Note{Kind: raft.NoteBecameLeader}}
	l.record(applied, 3*sampleBudget)
	l.received()
	l.record(leads, 1)
	l.record(applied, sampleBudget)
	all := l.received()
	if len(all) != 3+rareEventBudget+1 {
		t.Fatalf("after it %d events are told", len(all))
	}
	if all[1].ID.N != 3*sampleBudget || all[2].ID.N != 3*sampleBudget+1 ||
		all[2].Body.Kind() != trace.KindDecided {
		t.Errorf("after the state of event %d follows %+v", all[1].ID.N, all[2])
	}
	for range 3 * maxRareEvents {
		l.record(trace.Decided{Note: raft.Note{Kind: raft.NoteAppendRefused}}, 1)
		l.record(applied, 2*rareEventBudget)
	}
	if n := len(l.received()); n > maxRareEvents*(rareEventBudget+3) {
		t.Errorf("many of them bring %d events", n)
	}
}

// TestElectionEventsAreNeverLeftOut records more than maxRareEvents elections in one period. It
// covers a subscriber whose events are being sampled, and a subscriber that has stopped reading.
func TestElectionEventsAreNeverLeftOut(t *testing.T) {
	const elections = 5 * maxRareEvents
	for _, pace := range []string{framing.StreamLive, framing.StreamAll} {
		l := newLoad(t, pace)
		l.record(trace.Requested{Value: strings.Repeat("x", 1<<10)}, streamLimit>>10+1)
		for term := raft.Term(1); term <= elections; term++ {
			l.record(trace.Decided{Note: raft.Note{Kind: raft.NoteBecameCandidate, Term: term}}, 1)
			l.record(trace.Applied{From: 1, To: 1}, 2*rareEventBudget)
			l.record(trace.Sent{Message: raft.Message{ID: l.n + 1, From: 1, FromBoot: 1, To: 2,
				Term: term, Body: &raft.RequestVote{ForTerm: term}}}, 1)
			l.record(trace.Applied{From: 1, To: 1}, 2*rareEventBudget)
		}
		all, received, last := l.received(), 0, uint64(0)
		for _, ev := range all {
			kind := ev.Body.Kind()
			if kind == trace.KindDecided || kind == trace.KindSent {
				received++
				if ev.ID.N != last+1 {
					t.Fatalf("%s: event %d follows the state of event %d", pace, ev.ID.N, last)
				}
			}
			if kind != trace.KindMissed {
				last = ev.ID.N
			}
		}
		if received != 2*elections || len(all) > int(l.n/4) {
			t.Errorf("%s: the hub got %d of %d election events, and %d of all %d events", pace,
				received, 2*elections, len(all), l.n)
		}
	}
}

func TestAHubCanDisableSampling(t *testing.T) {
	l := newLoad(t, framing.StreamAll)
	l.record(trace.Applied{From: 1, To: 1}, 3*sampleBudget)
	if n := len(l.received()); n != 3*sampleBudget {
		t.Errorf("it is told %d events", n)
	}
}
