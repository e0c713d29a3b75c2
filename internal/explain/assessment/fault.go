package assessment

// This file describes the faults of a cluster in few statements. blame.go decides which of them are
// the reason for an outage.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// FaultKind says what is wrong with the servers of a Fault.
type FaultKind uint8

// The kinds of fault.
const (
	ServersGone FaultKind = iota + 1
	ServersDown
	ServersPaused
	DiskBlocked // the disk of one server cannot save anything
	LinksCut    // no message passes between Servers and Peers
	MessagesCut // no message of Peers reaches Servers
	RepliesCut  // the messages of Peers reach Servers, but none gets back
)

// Fault is a fault of some servers, or of all links between two groups of servers.
type Fault struct {
	Kind           FaultKind
	Servers, Peers List
}

// faultSet is a subset of the faults of a moment. Its slices are indexed like Assessment.Servers
// and Assessment.blocked.
type faultSet struct {
	a *Assessment
	// center is the server from whose point of view the links are described, if there is a choice.
	// It may be nil.
	center  *Server
	servers []bool // the server is stopped, or its disk is blocked
	links   []bool // the link delivers nothing; empty if there is no such link
	// countsOnly disables the election restriction for members: one that can reach a majority is
	// treated as electable, even if its log is too old to win their votes.
	countsOnly bool
}

// FaultsAround returns the voters of a server that are stopped, and those that run but are not
// linked to it. If s is nil, it returns the stopped voters of the cluster.
func (a *Assessment) FaultsAround(s *Server) []Fault {
	votes := func(v *Server) bool {
		return (s != nil && s.Counts(v.ID)) || (s == nil && v.Suffrage == Voter)
	}
	faults := a.stoppedServers(votes)
	if !s.Runs() || !a.Partitioned() {
		return faults
	}
	for _, kind := range [...]FaultKind{LinksCut, RepliesCut, MessagesCut} {
		f := Fault{Kind: kind, Servers: a.Select(func(v *Server) bool {
			return votes(v) && v.Runs() && a.FaultBetween(s, v).Kind == kind
		})}
		f.Peers.Add(s.ID)
		if f.Servers.Len > 0 {
			faults = append(faults, f)
		}
	}
	return faults
}

// FaultBetween returns the fault of the link between a server and a peer. Its Kind is 0 if the two
// are linked.
func (a *Assessment) FaultBetween(s, peer *Server) Fault {
	f := Fault{Kind: linkFault(!a.Delivers(s, peer), !a.Delivers(peer, s))}
	f.Servers.Add(peer.ID)
	f.Peers.Add(s.ID)
	return f
}

// stoppedServers returns one fault for each way in which the matching servers are stopped.
func (a *Assessment) stoppedServers(matches func(*Server) bool) (faults []Fault) {
	for i, liveness := range [...]Liveness{Gone, Down, Paused} {
		list := a.Select(func(s *Server) bool { return s.Liveness == liveness && matches(s) })
		if list.Len > 0 {
			faults = append(faults, Fault{Kind: ServersGone + FaultKind(i), Servers: list})
		}
	}
	return faults
}

// linkFault returns the kind of fault of a link whose outbound and inbound directions are blocked
// as given, or 0 if neither is.
func linkFault(outbound, inbound bool) FaultKind {
	switch {
	case outbound && inbound:
		return LinksCut
	case outbound:
		return MessagesCut
	case inbound:
		return RepliesCut
	}
	return 0
}

// between returns the kind of fault of the link from a server to a peer, or 0 if it is not in the
// set.
func (f *faultSet) between(s, peer *Server) FaultKind {
	if len(f.links) == 0 {
		return 0
	}
	n := len(f.servers)
	return linkFault(f.links[s.position*n+peer.position], f.links[peer.position*n+s.position])
}

// heal removes both directions of a link from the set.
func (f *faultSet) heal(s, peer *Server) {
	if n := len(f.servers); len(f.links) > 0 {
		f.links[s.position*n+peer.position], f.links[peer.position*n+s.position] = false, false
	}
}

// healAround removes all links of a server from the set.
func (f *faultSet) healAround(s *Server) {
	for i := range f.a.Servers {
		f.heal(s, &f.a.Servers[i])
	}
}

func (f *faultSet) clone() faultSet {
	return faultSet{f.a, f.center, slices.Clone(f.servers), slices.Clone(f.links), f.countsOnly}
}

// linkGroup is a set of links with the same fault, from each of the peers to each of the servers.
type linkGroup struct {
	kind           FaultKind
	servers, peers []*Server
}

// healGroup removes the links of a group from the set.
func (f *faultSet) healGroup(g *linkGroup) {
	for _, peer := range g.peers {
		for _, s := range g.servers {
			f.heal(peer, s)
		}
	}
}

// linkGroups divides the links of the set into groups, the largest first. A partition into two
// sides is one group, and a partition into three sides is two.
func (f *faultSet) linkGroups() (groups []linkGroup) {
	for rest := f.clone(); slices.Contains(rest.links, true); {
		g := rest.widestGroup()
		rest.healGroup(&g)
		groups = append(groups, g)
	}
	return groups
}

// widestGroup returns the group around the server that has the most links with the same fault.
func (f *faultSet) widestGroup() (g linkGroup) {
	consider := func(s *Server, kind FaultKind) {
		servers := f.a.filter(func(peer *Server) bool { return f.between(s, peer) == kind })
		if len(servers) > len(g.servers) {
			g = linkGroup{kind: kind, servers: servers}
		}
	}

	// The server f.center is considered first, so that its group is chosen if another server's
	// group has the same size.
	for _, kind := range [...]FaultKind{LinksCut, RepliesCut, MessagesCut} {
		if f.center != nil {
			consider(f.center, kind)
		}
	}
	for _, kind := range [...]FaultKind{LinksCut, MessagesCut, RepliesCut} {
		for i := range f.a.Servers {
			consider(&f.a.Servers[i], kind)
		}
	}

	g.peers = f.a.filter(func(peer *Server) bool {
		return !slices.ContainsFunc(g.servers, func(s *Server) bool {
			return f.between(peer, s) != g.kind
		})
	})

	// A two-way cut can be described from either side. Describe the others as cut off from the
	// center or, if it is on neither side, from the larger group.
	if g.kind == LinksCut && !slices.Contains(g.peers, f.center) &&
		(slices.Contains(g.servers, f.center) || len(g.servers) > len(g.peers)) {
		g.servers, g.peers = g.peers, g.servers
	}
	return g
}

// faults returns the servers of the set, and then the given groups of links.
func (f *faultSet) faults(groups []linkGroup) []Fault {
	a := f.a
	faults := a.stoppedServers(func(s *Server) bool { return f.servers[s.position] })
	for i := range a.Servers {
		if s := &a.Servers[i]; f.servers[i] && s.MayRun() {
			faults = append(faults, Fault{Kind: DiskBlocked, Servers: ListOf([]raft.NodeID{s.ID})})
		}
	}
	for _, g := range groups {
		faults = append(faults, Fault{g.kind,
			a.Select(func(s *Server) bool { return slices.Contains(g.servers, s) }),
			a.Select(func(s *Server) bool { return slices.Contains(g.peers, s) })})
	}
	return faults
}

// filter returns the servers that match.
func (a *Assessment) filter(matches func(*Server) bool) (found []*Server) {
	for i := range a.Servers {
		if s := &a.Servers[i]; matches(s) {
			found = append(found, s)
		}
	}
	return found
}
