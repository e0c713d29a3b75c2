package export

import (
	"errors"
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// tally is how many events of the run there were, their rolling hash, and the time of the last.
type tally struct {
	events, hash uint64
	at           raft.Time
	broken       []string // the properties that are broken, in the order in which they broke

	// scriptHash is like hash, but ignores what a script cannot express; see asInScript.
	scriptHash uint64
}

// take takes an event into account. A recording that begins in the middle of its run begins with a
// key frame.
func (t *tally) take(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.KeyFrame:
		if t.events == 0 && b.State != nil {
			t.events, t.hash = b.State.Events, b.State.Hash
		}
	case trace.Violation:
		t.broken = append(t.broken, b.Check)
	}
	if ev.Body.Kind().InRun() {
		t.events++
		t.hash, t.at = trace.HashEvent(t.hash, ev), ev.At
		t.scriptHash = trace.HashEvent(t.scriptHash, asInScript(*ev))
	}
}

// asInScript returns the event that a script causes in place of ev. The two differ only in a label:
// a script can end a server only by killing it, and has no browser store.
func asInScript(ev trace.Event) *trace.Event {
	switch b := ev.Body.(type) {
	case trace.Crashed:
		if b.Why == downcause.Died {
			b.Why, b.Stays = downcause.Killed, true
			ev.Body = b
		}
	case trace.Started:
		b.Store = scriptStore(b.Store)
		ev.Body = b
	}
	return &ev
}

// scriptStore returns the store of a script that behaves like the given one.
func scriptStore(store string) string {
	if store == "browser" {
		return "file"
	}
	return store
}

// count tallies the whole recording.
func (r *Recording) count() (t tally, err error) {
	err = r.each(func(ev *trace.Event) error {
		t.take(ev)
		return nil
	})
	return t, err
}

// address returns the address that repeats a recorded simulation.
func (r *Recording) address() string {
	return sim.RecordedAddress(r.header.URI, r.Events().Next)
}

// again runs a recorded simulation again, from its address, and gives what was done in it. The
// error says why it cannot be run again, or that it does not come to what was recorded.
func (r *Recording) again() (k scenario.Case, end tally, err error) {
	h := &r.header
	switch {
	case h.Engine == trace.LabEngine:
		return k, end, fmt.Errorf("the recording does not contain the program that it ran; to run "+
			"it again, use 'raftarium lab' with --seed %d", h.Seed)
	case h.Kind != trace.Simulation || !strings.HasPrefix(h.URI, "sim:"):
		return k, end, errors.New("only a simulation can be run again, and this is a recording " +
			"of a live cluster")
	case h.Rules != sim.Version:
		return k, end, fmt.Errorf("it was recorded with version %d of the simulation, and this is "+
			"version %d: the same actions would make another run", h.Rules, sim.Version)
	}
	if end, err = r.count(); err != nil {
		return k, end, err
	}
	c, _, err := branch.Cluster(r.address(), mutant.Break)
	if err != nil {
		return k, end, err
	}
	var t tally
	for more := true; more && t.events < end.events; {
		var evs []trace.Event
		evs, more = c.Step(end.at, nil)
		for i := 0; i < len(evs) && t.events < end.events; i++ {
			t.take(&evs[i])
		}
	}
	if t.events != end.events || t.hash != end.hash {
		return k, end, errors.New("its address does not say all that was done in it: run again, " +
			"it is another run")
	}
	end.scriptHash = t.scriptHash // a recording may lack the first events
	k = scenario.Case{Config: c.Config(), Bug: valueIn(h.URI, "bug"), Actions: c.Actions(),
		End: trace.Position{Events: end.events, At: end.at}}
	k.Config.Nemesis, k.Config.Scenario = sim.Nemesis{}, ""
	return k, end, nil
}

// valueIn gives what an address has behind a key; empty for nothing.
func valueIn(uri, key string) string {
	_, query, _ := strings.Cut(uri, "?")
	for pair := range strings.SplitSeq(query, "&") {
		if value, ok := strings.CutPrefix(pair, key+"="); ok {
			return value
		}
	}
	return ""
}
