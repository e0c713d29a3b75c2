package world

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft/say"
	"github.com/raftarium/raftarium/raft/trace"
)

// mostFacts bounds what is kept of one server beside Raft.
const mostFacts = 32

// measured keeps the facts that a server says of itself, in the order in which they first came.
func measured(n *trace.NodeState, m *trace.Measured) {
	for _, f := range m.Facts {
		k := slices.IndexFunc(n.Facts, func(o trace.Fact) bool { return o.Name == f.Name })
		switch {
		case k >= 0 && f.Value == "":
			n.Facts = slices.Delete(n.Facts, k, k+1)
		case k >= 0:
			n.Facts[k] = f
		case f.Value != "" && len(n.Facts) < mostFacts:
			n.Facts = append(n.Facts, f)
		}
	}
}

// alarmed reports whether something beside Raft keeps a server from taking writes.
func alarmed(n *trace.NodeState) bool {
	return slices.ContainsFunc(n.Facts, func(f trace.Fact) bool { return f.Bad })
}

// alarm returns the first new fact of an event that stops writes; ok is false if there is none.
func alarm(m *trace.Measured, s *trace.State) (f trace.Fact, ok bool) {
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

// measuredText tells what a server says of itself.
func measuredText(m *trace.Measured, s *trace.State) string {
	if f, is := alarm(m, s); is {
		return say.Textf("reports: %s", f.Value)
	}
	if reportedInactive(m) {
		return "is not responding to the leader"
	}
	if slices.ContainsFunc(m.Facts, func(f trace.Fact) bool {
		return f.Name == trace.FactNotVisible && f.Value != ""
	}) {
		return "is not visible from here"
	}
	return "reports its status"
}

// factOf returns what a server says of itself under a name; empty for nothing.
func factOf(n *trace.NodeState, name string) string {
	if n == nil {
		return ""
	}
	return n.Fact(name)
}

// unheard tells why nothing is heard of some servers, and whose messages cannot be read; empty
// where all is seen.
func unheard(s *trace.State) string {
	var all []string
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if why := factOf(n, trace.FactNoAnswer); why != "" {
			all = append(all, say.Textf("%v does not answer: %s.", n.ID, why))
		}
		if factOf(n, trace.FactMessages) != "" {
			all = append(all, say.Textf("Some messages of %v cannot be read, so they are not "+
				"shown.", n.ID))
		}
	}
	return strings.Join(all, " ")
}
