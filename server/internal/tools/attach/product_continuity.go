package attach

// This file begins a new history when a Consul, Nomad, Vault or rqlite cluster was restored, wiped
// or replaced.

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// reportKey takes the place of a member ID in the observations of the leader's health report. That
// report is the only source of terms for Vault, and through a client agent of Consul or Nomad.
const reportKey = "health report"

// statusKey identifies the sender of the last status. Vault's servers do not report their ID.
func (s *productServer) statusKey() string { return cmp.Or(s.found.ID, "server at "+s.at) }

// trackStatus checks the last status from a URL against the current history.
func (p *product) trackStatus(s *productServer) {
	found := &s.found
	if found.State == "" || found.State == probe.Changing || len(p.reported) == 0 {
		return
	}

	o := observation{at: s.at, member: s.statusKey(), term: found.Term, commit: found.Commit,
		last: max(found.LastIndex, found.Snapshot)}
	// A follower may name the leader of an earlier term; see learn.
	o.hasLeader = found.State == probe.Leader ||
		(found.HasLeader == probe.Yes && found.Term == found.LastTerm)
	if found.State == probe.Leader {
		o.leader = found.ID
	}

	for _, m := range p.reported {
		if found.HasLeader != probe.Yes || m.Address != found.Leader {
			continue
		}
		p.clusterID = cmp.Or(p.clusterID, found.Cluster)
		if o.hasLeader && found.Term != 0 {
			o.leader = m.ID
		}
	}

	switch {
	case p.otherClusterID(s):
		o.foreign = whyClusterID
	case len(p.otherList) > 0 && (found.ID == "" || hasMember(p.otherList, found.ID)):
		o.foreign, o.hasLeader = whyMemberIDs, hasLeader(p.otherList)
	case p.foreign(s) && p.continuity.records[o.member] == nil:
		// The server may have just been added. Only its member list can show otherwise.
		o.foreign, o.hasLeader = whyMemberIDs, false
	}
	p.track(o)
}

// otherClusterID reports whether the last status from a URL has the ID of another cluster.
func (p *product) otherClusterID(s *productServer) bool {
	return s.found.Cluster != "" && p.clusterID != "" && s.found.Cluster != p.clusterID
}

// offerReport applies the member list from a URL, unless it may belong to another history.
func (p *product) offerReport(at string, all []probe.Member) {
	p.otherList = nil
	if disjoint(p.reported, all) {
		p.otherList = all
		if !p.track(observation{at: at, foreign: whyMemberIDs, hasLeader: hasLeader(all)}) {
			p.handleReport(nil)
		}
		return
	}
	if o, ok := observeReport(at, all); (ok && p.track(o)) || p.undecided() {
		return
	}
	// A smaller cluster may have replaced this one, so poll the servers before reporting a removal.
	removes := len(all) > 0 &&
		slices.ContainsFunc(p.reported, func(m probe.Member) bool { return !hasMember(all, m.ID) })
	p.removalPending = removes && (!p.removalPending || p.continuity.hasNewSuspect(time.Now()))
	if !p.removalPending {
		p.handleReport(all)
	}
}

// observeReport returns the leader's log position in a member list, if the list has it.
func observeReport(at string, all []probe.Member) (o observation, ok bool) {
	o = observation{at: at, member: reportKey, hasLeader: true, indirect: true}
	var indexes []uint64
	for _, m := range all {
		if m.Leader {
			o.term, o.last = m.LastTerm, m.LastIndex
		}
	}
	for _, m := range all {
		switch {
		case m.Voter != probe.Yes:
		case m.LastTerm == o.term:
			indexes = append(indexes, m.LastIndex)
		default: // the member may have other entries than the leader at the same indexes
			indexes = append(indexes, 0)
		}
	}
	slices.Sort(indexes)
	if len(indexes) > 0 {
		o.commit = min(o.last, indexes[(len(indexes)-1)/2]) // a majority has this entry
	}
	return o, o.term != 0 && o.last != 0
}

// undecided reports whether the last status of some server may belong to a new history.
func (p *product) undecided() bool {
	now := time.Now()
	for _, s := range p.servers {
		if p.continuity.undecided(now, s.statusKey()) || p.continuity.undecided(now, s.at) {
			return true
		}
	}
	return false
}

// track records an observation, and reports whether it has begun a new history. In that case it
// blocks the loop while it requests the new member list.
func (p *product) track(o observation) bool {
	why := p.continuity.observe(time.Now(), o, len(p.reported))
	if why == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(p.ctx, requestTimeout)
	defer cancel()
	all, err := p.program.Cluster(ctx, o.at)
	p.beginHistory(why)
	if err != nil {
		p.printf("could not read the members of the new cluster: %v", err)
	}
	p.productHistory = newProductHistory()
	p.clusterID = p.servers[o.at].found.Cluster
	for at, s := range p.servers {
		if s.switches < 2 { // a single switch may be due to the replacement
			s.switches = 0
		}
		*s = productServer{at: at, switches: s.switches}
	}
	p.handleReport(all)
	return true
}

func hasMember(all []probe.Member, id string) bool {
	return slices.ContainsFunc(all, func(m probe.Member) bool { return m.ID == id })
}

func hasLeader(all []probe.Member) bool {
	return slices.ContainsFunc(all, func(m probe.Member) bool { return m.Leader })
}

// disjoint reports whether two member lists are both known and have no member in common.
func disjoint(a, b []probe.Member) bool {
	return len(a) > 0 && len(b) > 0 &&
		!slices.ContainsFunc(a, func(m probe.Member) bool { return hasMember(b, m.ID) })
}
