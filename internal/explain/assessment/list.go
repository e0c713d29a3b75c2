package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// List is a sorted list of servers. It holds the first IDs and counts the rest, so that it can be
// compared and needs no allocation.
type List struct {
	Len   int
	first [9]raft.NodeID
}

// Add appends a server.
func (l *List) Add(id raft.NodeID) {
	if l.Len < len(l.first) {
		l.first[l.Len] = id
	}
	l.Len++
}

// Insert adds a server that need not be greater than the others.
func (l *List) Insert(id raft.NodeID) {
	l.Add(id)
	slices.Sort(l.IDs())
}

// Has reports whether a server is among the IDs.
func (l *List) Has(id raft.NodeID) bool { return slices.Contains(l.IDs(), id) }

// IDs returns the servers, or the first nine of a longer list.
func (l *List) IDs() []raft.NodeID { return l.first[:min(l.Len, len(l.first))] }

// ListOf returns a List of the given servers.
func ListOf(ids []raft.NodeID) (l List) {
	for _, id := range ids {
		l.Add(id)
	}
	return l
}

// Select returns the servers that match.
func (a *Assessment) Select(matches func(*Server) bool) (l List) {
	for i := range a.Servers {
		if matches(&a.Servers[i]) {
			l.Add(a.Servers[i].ID)
		}
	}
	return l
}
