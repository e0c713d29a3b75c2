package museum

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/swarm"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// Finding is a promise that a run breaks.
type Finding struct {
	trace.Violation
	At raft.Time
}

// watcher sees the events of a run and finds the first promise that is broken in it: among them
// what must happen once nobody disturbs the servers any more.
type watcher struct {
	wanted  string // the only check that counts; empty for all
	checker *check.Checker
	peace   *swarm.Witness
	found   *Finding
}

func watch(h trace.Header) *watcher {
	return &watcher{checker: check.New(h), peace: swarm.NewWitness(h, 0)}
}

// take sees the next event, and reports whether something is broken.
func (w *watcher) take(ev *trace.Event) bool {
	if w.found != nil {
		return true
	}
	broken := w.checker.Observe(ev)
	if v, ok := ev.Body.(trace.Violation); ok {
		broken = append(broken, v) // a server that finds itself broken
	}
	if w.peace.Take(ev) {
		broken = append(broken, w.peace.Found()...)
	}
	for _, v := range broken {
		if w.wanted == "" || w.wanted == v.Check {
			w.found = &Finding{v, ev.At}
			break
		}
	}
	return w.found != nil
}

// Find plays a scenario and returns what is broken in it first; nil for nothing.
func Find(s *scenario.Scenario) (*Finding, error) { return find(s, "", 0) }

// aftermath is how long a run may go on after its last step until the promise that its tale names
// is broken.
const aftermath = 5 * raft.Second

// End returns where people stop watching the run: the check that its tale names finds something
// there for the first time.
func (e *Exhibit) End() (*Finding, error) {
	f, err := find(e.Run, e.Tale.Check, aftermath)
	if err == nil && f == nil {
		err = fmt.Errorf("museum: %s never breaks %s", e.Bug.Name, e.Tale.Check)
	}
	return f, err
}

// find plays a scenario, and for a while beyond its end, until a check finds something.
func find(s *scenario.Scenario, wanted string, beyond raft.Time) (*Finding, error) {
	p, err := s.Play()
	if err != nil {
		return nil, err
	}
	w := watch(p.Header())
	w.wanted = wanted
	at, end := raft.Time(0), raft.Time(0)
	// A cluster in which nothing happens any more has no event that would end a longer wait.
	for w.found == nil && (!p.Over() || at < end) {
		var evs []trace.Event
		if evs, at, err = p.Next(at+raft.Second, nil); err != nil {
			return nil, err
		}
		for i := range evs {
			w.take(&evs[i])
		}
		if !p.Over() {
			end = at + beyond
		}
	}
	return w.found, nil
}
