package world

import (
	"fmt"
	"slices"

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

// newAlarm returns the first fact in m that prevents writes and is not yet in the state s. ok is
// false if there is none.
func newAlarm(m *trace.Measured, s *trace.State) (f trace.Fact, ok bool) {
	n := find(s, m.Node)
	for _, f := range m.Facts {
		if f.Bad && (n == nil || !slices.Contains(n.Facts, f)) {
			return f, true
		}
	}
	return trace.Fact{}, false
}

// reportedInactive reports whether an event carries the leader's report that a server does not
// respond.
func reportedInactive(m *trace.Measured) bool {
	return slices.Contains(m.Facts,
		trace.Fact{Name: trace.FactReported, Value: trace.ReportedInactive})
}

// measuredText describes a Measured event for the event list.
func measuredText(m *trace.Measured, s *trace.State) string {
	if f, is := newAlarm(m, s); is {
		return fmt.Sprintf("reports: %s", f.Value)
	}
	if reportedInactive(m) {
		return "is not responding to the leader"
	}
	if slices.ContainsFunc(m.Facts, func(f trace.Fact) bool {
		return f.Name == trace.FactNotVisible && f.Value != ""
	}) {
		return "is not visible from here"
	}
	if k := len(m.Facts); k > 0 {
		if sum, ok := m.Facts[k-1].Checksum(); ok {
			return fmt.Sprintf("has the state checksum %s at index %d", trace.HashText(sum.Sum),
				sum.Index)
		}
	}
	return "reports its status"
}

// factOf is like n.Fact, but also accepts a nil node.
func factOf(n *trace.NodeState, name string) string {
	if n == nil {
		return ""
	}
	return n.Fact(name)
}
