package panel

import (
	"sort"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// coverage records how check.Limits changes during a run, so that the page can show which checks
// were active at any playback position.
type coverage struct {
	now     *check.Coverage
	changes []limitsFrom
}

// limitsFrom holds the limits that apply from the k-th event on.
type limitsFrom struct {
	k      uint64
	limits check.Limits
}

func (c *coverage) observe(h *trace.Header, k uint64, ev *trace.Event) {
	if h.Kind == trace.Simulation {
		return // a simulation has its own checker, which sees every event
	}
	if c.now == nil {
		c.now = check.NewViewerCoverage(*h)
	}
	c.now.Observe(ev)
	if n := len(c.changes); n == 0 || c.changes[n-1].limits != c.now.Limits() {
		c.changes = append(c.changes, limitsFrom{k, c.now.Limits()})
	}
}

// limits returns the reasons why checks are incomplete at the current playback position.
func (in *Input) limits(s *trace.State) check.Limits {
	limits := check.NewViewerCoverage(in.Header).Limits()
	if in.Book != nil {
		changes := in.Book.coverage.changes
		i := sort.Search(len(changes), func(i int) bool { return changes[i].k >= in.Ordinal })
		if i > 0 {
			limits = changes[i-1].limits
		}
	}
	known := 0
	for i := range s.Nodes {
		// Count a simulated server that has not started yet as known: it has done nothing that
		// could have been missed.
		if n := &s.Nodes[i]; n.Known || (n.Boot == 0 && in.Header.Epoch == 0) {
			known++
		}
	}
	if known < len(s.Nodes) {
		limits |= check.ServerUnknown
	}
	if known == 0 {
		limits |= check.NothingKnown
	}
	return limits
}
