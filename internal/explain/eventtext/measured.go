package eventtext

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
)

// newAlarm returns the first fact in m that prevents writes and is not yet in the state s. ok is
// false if there is none.
func newAlarm(m *trace.Measured, s *trace.State) (f trace.Fact, ok bool) {
	n := facts.Node(s, m.Node)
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
