package world

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxFacts is the maximum number of trace.Fact values that are stored per server.
const maxFacts = 32

// applyFacts adds, replaces or removes the facts of a server. Facts stay in the order in which they
// were first reported.
func applyFacts(n *trace.NodeState, m *trace.Measured) {
	for _, f := range m.Facts {
		k := slices.IndexFunc(n.Facts, func(o trace.Fact) bool { return o.Name == f.Name })
		switch {
		case k >= 0 && f.Value == "":
			n.Facts = slices.Delete(n.Facts, k, k+1)
		case k >= 0:
			n.Facts[k] = f
		case f.Value != "" && len(n.Facts) < maxFacts:
			n.Facts = append(n.Facts, f)
		}
	}
}

// applySetting applies a changed setting to the state, its links and its election timers.
func applySetting(s *trace.State, at raft.Time, c *trace.SettingChanged) {
	s.Settings = c.Settings
	for i := range s.Links {
		s.Links[i].Link = c.Link(s.Links[i].Link)
	}
	for _, t := range c.Timers {
		if n := find(s, t.Node); n != nil {
			n.Deadline, n.DeadlineFrom = at+t.Left, at
		}
	}
	if s.Settings.ManualElections {
		for i := range s.Nodes {
			s.Nodes[i].Deadline, s.Nodes[i].DeadlineFrom = 0, 0
		}
	}
}
