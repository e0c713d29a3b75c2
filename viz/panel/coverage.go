package panel

import (
	"sort"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

// coverage records how the limits of the checks change during a run, so that the page can show
// them for any position of the play-head.
type coverage struct {
	now     *check.Coverage
	changes []limitsFrom
}

// limitsFrom are the limits from the event with ordinal k on.
type limitsFrom struct {
	k      uint64
	limits check.Limits
}

func (c *coverage) observe(h *trace.Header, k uint64, ev *trace.Event) {
	if h.Kind == trace.Simulation {
		return // its checker runs beside it and sees every event
	}
	if c.now == nil {
		c.now = check.NewViewerCoverage(*h)
	}
	c.now.Observe(ev)
	if n := len(c.changes); n == 0 || c.changes[n-1].limits != c.now.Limits() {
		c.changes = append(c.changes, limitsFrom{k, c.now.Limits()})
	}
}

// limits returns the limitations of the checks at the current playback position.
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
		// A simulated server that has not started yet has done nothing that could be checked.
		if n := &s.Nodes[i]; n.Known || n.Boot == 0 && in.Header.Epoch == 0 {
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
