package host_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// ask submits a write to a host and steps it. No disk write completes and no message is delivered.
func (g *group) ask(o *outside) {
	c := machine.Command{Op: machine.OpPut, Key: "x", Value: "1"}
	o.h.Request(g.now, trace.EventID{}, "put", "x", "1", c.Encode())
	o.h.Do(g.now)
}

func outcomes(o *outside) map[raft.Outcome]int {
	count := map[raft.Outcome]int{}
	for _, a := range o.answers {
		count[a.body.Outcome]++
	}
	return count
}

func TestWritesThatArriveDuringAnFsyncShareTheNextOne(t *testing.T) {
	g := newGroup(t, 3, host.Options{Batch: true})
	o := g.elect()
	for range 5 {
		g.ask(o)
	}
	if len(o.writes) != 1 {
		t.Fatalf("%d writes are under way", len(o.writes))
	}
	o.h.Saved(g.now, o.writes[0])
	o.h.Do(g.now)
	if st := o.h.Status(); len(o.writes) != 2 || st.Last.Index != 6 {
		t.Fatalf("after the first fsync there are %d writes and %d entries", len(o.writes),
			st.Last.Index)
	}
	g.settle()
	if got := outcomes(o); got[raft.OutcomeOK] != 5 {
		t.Errorf("the outcomes are %v", got)
	}
}

func TestReadsThatArriveDuringARoundShareALaterOne(t *testing.T) {
	g := newGroup(t, 3, host.Options{Batch: true})
	o := g.elect()
	query := machine.Command{Op: machine.OpGet, Key: "x"}
	for range 8 {
		o.h.Read(g.now, trace.EventID{}, "get", "x", query.Encode())
		o.h.Do(g.now)
	}
	if rounds := len(o.mail) / 2; rounds != 4 { // the rounds serve 1, 1, 2 and 4 reads
		t.Errorf("8 reads have started %d rounds", rounds)
	}
	g.settle()
	if got := outcomes(o); got[raft.OutcomeOK] != 8 {
		t.Errorf("the outcomes are %v", got)
	}
}

func TestHeldRequestsAreRefusedWhenTheNodeStops(t *testing.T) {
	g := newGroup(t, 3, host.Options{Batch: true})
	o := g.elect()
	g.ask(o)
	g.ask(o)
	o.h.RefuseHeld(raft.WhyStopping)
	g.settle()
	if got := outcomes(o); got[raft.OutcomeOK] != 1 || got[raft.OutcomeRefused] != 1 ||
		o.h.Status().Last.Index != 2 {
		t.Errorf("the outcomes are %v, and the log ends at %d", got, o.h.Status().Last.Index)
	}
}

func TestALeaderThatWasDeposedDuringAStallRefusesWrites(t *testing.T) {
	for _, deposed := range []bool{true, false} {
		g := &group{t: t}
		for id := range raft.NodeID(3) {
			g.add(host.ServerConfig(config(id+1, 3)), host.Options{Batch: true})
		}
		o := g.elect()
		g.now += 2 * raft.Second
		g.ask(o) // the write is handled before the messages that arrived during the stall
		want := raft.OutcomeOK
		if o.mail = nil; deposed {
			g.out[1].h.Campaign(0)
			g.out[1].h.Do(g.now)
			want = raft.OutcomeRefused
		}
		g.settle()
		g.now += 25 * raft.Millisecond
		o.mail = nil
		for range 2 {
			o.h.Do(g.now)
			g.settle()
		}
		if got := outcomes(o); got[want] != 1 {
			t.Errorf("deposed %v: the outcomes are %v", deposed, got)
		}
	}
}
