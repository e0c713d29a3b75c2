package assessment

// A fault often affects many links, and both ends report each of them. This file groups the reports
// into few conditions: it repeatedly takes the server that has the most affected links, and removes
// those links.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
)

// linkSet is a set of directed links between the servers of an assessment.
type linkSet struct {
	a   *Assessment
	has []bool // indexed like Assessment.blocked
}

// linksWhere returns the links that match. The result is valid until the next call.
func (m *Assessor) linksWhere(matches func(from, to *Server) bool) linkSet {
	a := &m.result
	m.links = m.links[:0]
	for i := range a.Servers {
		for j := range a.Servers {
			m.links = append(m.links, i != j && matches(&a.Servers[i], &a.Servers[j]))
		}
	}
	return linkSet{a, m.links}
}

func (l linkSet) contains(from, to *Server) bool {
	return l.has[from.position*len(l.a.Servers)+to.position]
}

// remove removes both directions of a link.
func (l linkSet) remove(s, peer *Server) {
	n := len(l.a.Servers)
	l.has[s.position*n+peer.position], l.has[peer.position*n+s.position] = false, false
}

// busiest returns the server at which the most links end, or nil if the set is empty. Among equals,
// it returns the first one that is preferred, or else the first one.
func (l linkSet) busiest(preferred func(*Server) bool) (best *Server) {
	most := 0
	for i := range l.a.Servers {
		s, count := &l.a.Servers[i], 0
		for j := range l.a.Servers {
			if l.contains(&l.a.Servers[j], s) {
				count++
			}
		}
		winsTie := count > 0 && count == most && preferred(s) && !preferred(best)
		if count > most || winsTie {
			best, most = s, count
		}
	}
	return best
}

// findFailedLinks adds the conditions NotResponding and LinkDown.
func (m *Assessor) findFailedLinks() {
	a := &m.result
	failed := m.linksWhere(func(from, to *Server) bool { return from.failedLink(to) != nil })
	// Say that the leader cannot reach a follower, rather than the reverse.
	isFollower := func(s *Server) bool { return s != a.Leader }
	for s := failed.busiest(isFollower); s != nil; s = failed.busiest(isFollower) {
		c := Condition{Kind: condition.LinkDown}
		if s.Unreachable && s.Obscurity == Silent {
			c.Kind = condition.NotResponding
		}
		for i := range a.Servers {
			if peer := &a.Servers[i]; failed.contains(peer, s) {
				c.addFailure(peer, peer.failedLink(s))
				failed.remove(peer, s)
			}
		}
		a.addFailedLinks(s, c)
	}
}

// addFailure adds a peer that cannot connect to the condition's server. The condition has lasted
// since the last of its links failed.
func (c *Condition) addFailure(peer *Server, l *observation.Link) {
	if c.Peers.Len == 0 {
		c.For, c.Why = l.DownFor, l.Why
	} else if c.Why != l.Why {
		c.Why = MixedReasons
	}
	c.For = min(c.For, l.DownFor)
	c.Peers.Add(peer.ID)
}

// MixedReasons is the value of Condition.Why if the peers report different reasons.
const MixedReasons = "the reasons differ"

// addFailedLinks adds a condition, or adds its server to an equal one.
func (a *Assessment) addFailedLinks(s *Server, c Condition) {
	i := slices.IndexFunc(a.Conditions, func(other Condition) bool {
		return other.Kind == c.Kind && other.Peers == c.Peers && other.Why == c.Why
	})
	if i < 0 {
		a.addCondition(s, c)
		return
	}
	equal := &a.Conditions[i]
	equal.For = min(equal.For, c.For)
	equal.Servers.Insert(s.ID)
}

// slowLink returns the report of either end that the round trips between two servers are slow, or
// nil. It also returns nil if another condition of an end or of the link would explain that.
func (a *Assessment) slowLink(s, peer *Server) (found *observation.Link) {
	if s.stalls() || peer.stalls() || !s.MayRun() || !peer.MayRun() || !a.Linked(s, peer) {
		return nil
	}

	for _, l := range [...]*observation.Link{s.linkTo(peer), peer.linkTo(s)} {
		if l != nil && l.RoundTrip.Took > 0 && (found == nil || (found.Harmless && !l.Harmless)) {
			found = l
		}
	}
	return found
}

// isTooSlow reports whether the round trips between two servers are slow, and not harmless.
func (a *Assessment) isTooSlow(s, peer *Server) bool {
	l := a.slowLink(s, peer)
	return l != nil && !l.Harmless
}

// findSlowLinks adds the conditions LinkSlow and RepliesSlow.
func (m *Assessor) findSlowLinks() {
	a := &m.result
	a.addSlowLinks(condition.LinkSlow, m.linksWhere(func(from, to *Server) bool {
		return from.Observed != nil && to.Observed != nil && a.isTooSlow(from, to)
	}))
	a.addSlowLinks(condition.RepliesSlow, m.linksWhere(func(from, to *Server) bool {
		return from.Observed == nil && to.Observed != nil && a.isTooSlow(from, to)
	}))
	a.findDistances()
}

// findDistances lists the links whose slow round trips are harmless.
func (a *Assessment) findDistances() {
	for i := range a.Servers {
		for j := range i {
			s, peer := &a.Servers[i], &a.Servers[j]
			if l := a.slowLink(s, peer); l != nil && l.Harmless {
				c := Condition{Kind: condition.LinkSlow, Took: l.RoundTrip.Took}
				c.Servers.Add(s.ID)
				c.Peers.Add(peer.ID)
				a.Distances = append(a.Distances, c)
			}
		}
	}
}

func (a *Assessment) addSlowLinks(kind condition.Kind, slow linkSet) {
	leads := func(s *Server) bool { return s == a.Leader }
	for s := slow.busiest(leads); s != nil; s = slow.busiest(leads) {
		c := Condition{Kind: kind}
		c.Peers.Add(s.ID)
		for i := range a.Servers {
			peer := &a.Servers[i]
			if !slow.contains(peer, s) {
				continue
			}
			roundTrip := a.slowLink(s, peer).RoundTrip
			c.Servers.Add(peer.ID)
			c.Took = max(c.Took, roundTrip.Took)
			c.For = min(cmp.Or(c.For, roundTrip.For), roundTrip.For)
			c.Uneven = c.Uneven || roundTrip.FastPercent >= observation.UnevenPercent
			c.Bytes += s.bytesPerSecondTo(peer) + peer.bytesPerSecondTo(s)
			slow.remove(peer, s)
		}
		a.Conditions = append(a.Conditions, c)
	}
}

func (s *Server) bytesPerSecondTo(peer *Server) int64 {
	if l := s.linkTo(peer); l != nil {
		return l.BytesPerSecond
	}
	return 0
}
