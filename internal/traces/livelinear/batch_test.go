package livelinear

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// run gives events of clients, with others between them. The last read is stale.
func run() (evs []trace.Event) {
	id := func() trace.EventID {
		return trace.EventID{Node: trace.Clients, Boot: 1, N: uint64(len(evs) + 1)}
	}
	tell := func(body trace.Body) trace.EventID {
		ev := trace.Event{ID: id(), At: raft.Time(10 * len(evs)), Body: body}
		evs = append(evs, ev)
		return ev.ID
	}
	for _, value := range []string{"1", "2", "3", "4"} {
		for client, op := range []string{"put", "get"} {
			tell(trace.Caption{Text: "between"})
			c := uint32(client + 1)
			asked := tell(trace.Invoked{Client: c, Op: op, Key: "x", Value: value})
			if value == "4" && op == "get" {
				value = "2"
			}
			tell(trace.Returned{Client: c, Request: asked, Value: value, Outcome: raft.OutcomeOK})
		}
	}
	return evs
}

func batch(evs []trace.Event, run uint64, from, to int) []byte {
	b := Batch{Run: run, From: uint64(from), To: uint64(to), Begins: from == 0, More: to < len(evs)}
	for k := from; k < to; k++ {
		b.Add(uint64(k), &evs[k])
		b.At = evs[k].At
	}
	return b.Append(nil)
}

// A run that comes in batches of any length is judged as one that comes at once.
func TestARunComesInBatches(t *testing.T) {
	evs := run()
	for size := 1; size <= len(evs); size++ {
		var f Follower
		for from := 0; from < len(evs); {
			to := min(from+size, len(evs))
			r, next, err := f.Take(batch(evs, 1, from, to))
			if err != nil || next != uint64(to) || f.At != evs[to-1].At || f.More != (to < len(evs)) {
				t.Fatalf("size %d: %d and not %d, at %d: %v", size, next, to, f.At, err)
			}
			if (r.Verdict == Broken) != (to == len(evs)) {
				t.Errorf("size %d: behind %d events it is %d: %s", size, to, r.Verdict, r.Text)
			}
			from = to
		}
	}
}

// What does not go on from the last batch is asked for anew, and what is missing mends nothing.
func TestABatchThatDoesNotFit(t *testing.T) {
	evs := run()
	var f Follower
	for _, from := range []int{3, 0, 6, 12} { // nothing before it, the beginning, a gap, a gap
		_, next, err := f.Take(batch(evs, 1, from, from+3))
		if want := map[int]uint64{0: 3}[from]; err != nil || next != want {
			t.Errorf("from %d it goes on at %d, not %d: %v", from, next, want, err)
		}
	}
	if r, _, _ := f.Take(batch(evs, 1, 0, len(evs))); r.Verdict != Broken {
		t.Errorf("the stale read is not found: %v", r)
	}
	if r, _, _ := f.Take(batch(evs, 1, 0, 3)); r.Verdict != Broken {
		t.Errorf("it was broken, and is not when the same run begins anew: %v", r)
	}
	if r, _, _ := f.Take(batch(evs, 2, 0, 3)); r.Verdict != Holds {
		t.Errorf("another run is broken: %v", r)
	}
}

func TestADamagedBatch(t *testing.T) {
	evs := run()
	whole := batch(evs, 1, 0, len(evs))
	for k := range whole {
		var f Follower
		if _, next, err := f.Take(whole[:k]); err == nil && next != uint64(len(evs)) {
			t.Errorf("of %d bytes it takes the events up to %d", k, next)
		}
		bent := append([]byte(nil), whole...)
		bent[k] ^= 0x55
		_, _, _ = f.Take(bent)
	}
}
