package attach

// This file derives the Raft state of the members of a Consul, Nomad, Vault or rqlite cluster. It
// uses a member's own status if available, and otherwise the other members' reports about it.

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
	"github.com/raftarium/raftarium/server/internal/tools/attach/probe"
)

// withoutLeaderTerm clears the term of a NoteBecameLeader event. It is used when the term may be
// stale: two leaders with the same stale term would be flagged as a violation of Election Safety.
func withoutLeaderTerm(b trace.Body) trace.Body {
	if d, ok := b.(trace.Decided); ok && d.Note.Kind == raft.NoteBecameLeader {
		d.Note.Term = 0
		return d
	}
	return b
}

// balancedStatusTTL is how long a status that was received through a load balancer stays valid.
const balancedStatusTTL = 10 * time.Second

// reasonNoTerm is the explanation for a member that cannot be shown because its term is unknown.
const reasonNoTerm = "its term is not reported"

// publish sends the changes of all members in one batch, so that the UI never shows a partial
// update. The leader comes last, so that the previous leader has stepped down by then.
func (p *product) publish() {
	if p.undecided() {
		return
	}
	var events []trace.Event
	for _, leaders := range []bool{false, true} {
		for i := range p.reported {
			if m := &p.reported[i]; m.Leader == leaders {
				events = append(events, p.memberEvents(m)...)
			}
		}
	}
	p.hub.Found(events...)
}

// memberEvents returns the events that update the UI's state of one member.
func (p *product) memberEvents(m *probe.Member) []trace.Event {
	id, s := p.nodeIDs[m.ID], p.serverOf(m)
	if (s == nil && p.firstPollPending()) || (s != nil && !s.polled) {
		return nil // wait for the first poll, which may return this member's status
	}
	own := p.ownStatus(m, s)
	if own.State == probe.Changing {
		return nil
	}
	want := p.state(m, &own)
	usable := want.Term != 0 && (own.Term != 0 || want.Role != raft.Leader || p.mayLead(&want))
	if own.State != "" && usable {
		events := p.update(m, &own, want)
		if seen := p.history[m.ID]; seen.visibilityLine != "" && s != nil {
			p.printIfChanged(m, &seen.visibilityLine, "answers")
			seen.contactLine = ""
		}
		return append(events, p.model.visible(id)...)
	}

	reason, remedy := reasonNoTerm, ""
	if own.State == "" {
		reason, remedy = p.whyNotVisible(m, s)
		p.printNotVisible(m, s, notVisibleLine(reason, remedy))
	}
	report := p.reportOn(m)
	if report.current() && !usable {
		report = reportNone
	}
	events := slices.Concat(p.model.reported(id, report), p.model.notVisible(id, reason,
		remedy))
	if report.current() {
		events = append(events, p.update(m, &own, want)...)
	}
	return events
}

// ownStatus returns the status that a member reported about itself. Its State is empty if no usable
// status is available.
func (p *product) ownStatus(m *probe.Member, s *productServer) probe.Server {
	seen := p.history[m.ID]
	switch {
	case s == nil:
		// A server behind a load balancer is reached only occasionally, so its status may be stale.
		// Use it only when there is no leader, and therefore no better source.
		if p.leader() == 0 && m.Reachable != probe.No &&
			seen.balancedStatus.State != probe.Leader && seen.balancedStatus.State != "" &&
			time.Since(seen.balancedAt) < balancedStatusTTL {
			return seen.balancedStatus
		}
	case s.found.State == "":
	case s.err == nil:
		return s.found
	case errors.Is(s.err, probe.ErrBusy):
		// The server is busy. Its last status stays valid while it names the same leader as the
		// member list.
		if leader := p.leader(); leader != 0 && leader == p.leaderOf(m, &s.found) {
			return s.found
		}
	}
	return probe.Server{}
}

// reportOn classifies a member as active, behind or inactive according to the latest member list.
func (p *product) reportOn(m *probe.Member) leaderReport {
	switch {
	case p.leader() == 0:
		return reportNone
	case m.Reachable == probe.No:
		return reportInactive
	case m.Reachable == probe.Yes && m.Health == probe.No.Health() && !m.Leader:
		return reportBehind
	case m.Reachable == probe.Yes, m.Leader:
		return reportActive
	}
	return reportNone
}

// mayLead reports whether a member may be shown as the leader of n.Term, when that term comes from
// the member list and not from the member itself. The member list lags behind elections, so the
// term may still be the previous leader's term.
func (p *product) mayLead(n *trace.NodeState) bool {
	if n.Term == p.term {
		return n.ID == p.termLeader
	}
	for id, d := range p.model.views {
		other := &d.state.Nodes[0]
		if id == n.ID || other.Role != raft.Leader {
			continue
		}
		leadsLaterTerm := other.Term > n.Term && !other.Silent
		if other.Term == n.Term || leadsLaterTerm {
			return false
		}
	}
	return true
}

// update returns the events that change a member's published state to the wanted state.
func (p *product) update(m *probe.Member, own *probe.Server, want trace.NodeState) []trace.Event {
	var events []trace.Event
	d := p.model.views[want.ID]
	if d == nil {
		d = &memberView{base: want.Log.Base.Index}
		p.model.views[want.ID] = d
		events = append(events, p.model.keyFrame(d, trace.NodeState{ID: want.ID, Known: true,
			Alive: true, Log: want.Log, Commit: want.Commit, Applied: want.Applied,
			Config: p.config, Facts: p.visibilityFacts(want.ID)}))
	}
	d.staleTerm = own.Term == 0
	events = append(events, p.model.setFacts(want.ID, p.facts(m, own))...)
	want.Boot, want.Facts = d.state.Nodes[0].Boot, d.state.Nodes[0].Facts
	if want.Role == raft.Leader && want.Term > p.term {
		p.term, p.termLeader = want.Term, want.ID
		p.printf("%s leads term %d", p.label(m), want.Term)
	}
	return append(events, p.model.update(d, want)...)
}

// visibilityFacts returns the visibility facts that were already published for a member that has no
// state yet. The member's first key frame (full state) must repeat them, or the UI would treat the
// member as visible.
func (p *product) visibilityFacts(id raft.NodeID) []trace.Fact {
	return slices.DeleteFunc(slices.Clone(p.model.visibilityOf(id).sent),
		func(f trace.Fact) bool { return f.Value == "" })
}

// state builds a member's trace.NodeState from the member list entry and the member's own status.
// Values that the product does not report stay zero.
func (p *product) state(m *probe.Member, own *probe.Server) trace.NodeState {
	n := trace.NodeState{ID: p.nodeIDs[m.ID], Known: true, Alive: true, Config: p.config,
		Term: p.termFor(m, own), Leader: p.leaderOf(m, own),
		Commit: raft.Index(own.Commit), Applied: raft.Index(own.Applied),
		Snapshot: raft.SnapshotRef{Mark: raft.Mark{Index: raft.Index(own.Snapshot)}}}
	switch {
	case own.State == probe.Leader, own.State == "" && m.Leader:
		n.Role = raft.Leader
	case own.State == probe.Candidate:
		n.Role = raft.Candidate
	case m.Voter == probe.No && p.config != "":
		n.Role = raft.Learner
	}
	// An index and its term must come from the same response.
	entry := raft.Mark{Index: raft.Index(m.LastIndex), Term: raft.Term(m.LastTerm)}
	if own.LastTerm != 0 {
		entry = raft.Mark{Index: raft.Index(own.LastIndex), Term: raft.Term(own.LastTerm)}
	}
	if n.Commit == 0 || n.Term == 0 { // it is unknown which of the member's entries are committed
		n.Log.Base = entry
	} else {
		n.Log = p.log(&n, own, entry)
	}
	n.SavedTerm, n.SavedLast = n.Term, n.Log.Last()
	return n
}

// termFor returns the term of a member, or 0 if it is unknown.
func (p *product) termFor(m *probe.Member, own *probe.Server) raft.Term {
	switch d := p.model.views[p.nodeIDs[m.ID]]; {
	case own.Term != 0:
		return raft.Term(own.Term)
	case own.State == probe.Leader && !m.Leader:
		// The term in the member list is missing or belongs to a different leader.
		if d != nil && d.state.Nodes[0].Role == raft.Leader {
			return d.state.Nodes[0].Term
		}
		return 0
	case m.LastTerm != 0:
		return raft.Term(m.LastTerm)
	}
	// rqlite does not report the terms of other members, so assume that they have the leader's
	// term.
	for _, leader := range p.reported {
		if leader.Leader {
			return raft.Term(p.history[leader.ID].leaderTerm)
		}
	}
	return 0
}

// leaderOf returns the leader that a member follows, or 0 for none. The member's own status takes
// precedence over the member list.
func (p *product) leaderOf(m *probe.Member, own *probe.Server) raft.NodeID {
	switch {
	case own.State == probe.Leader:
		return p.nodeIDs[m.ID]
	case own.State == probe.Candidate, own.HasLeader == probe.No:
		return 0
	}
	leader := p.leader()
	for _, other := range p.reported {
		if own.HasLeader == probe.Yes && other.Address == own.Leader {
			leader = p.nodeIDs[other.ID]
		}
	}
	if own.State == probe.Follower && leader == p.nodeIDs[m.ID] {
		return 0 // the member list is stale: this member has just stepped down
	}
	return leader
}

// log returns the inferred log of a member that reports its own commit index. entry is the
// member's latest entry whose term is known.
func (p *product) log(n *trace.NodeState, own *probe.Server, entry raft.Mark) trace.Log {
	inferred, last := &p.model.log, cmp.Or(raft.Index(own.LastIndex), entry.Index)
	r := etcd.Raft{ID: etcd.ID(n.ID), Term: uint64(n.Term), Commit: uint64(n.Commit),
		Lead: etcd.ID(n.Leader), State: "StateFollower", Lagging: own.Term == 0}
	if n.Role == raft.Leader {
		r.State = "StateLeader"
		r.Progress = map[etcd.ID]etcd.Progress{r.ID: {Match: uint64(last)}}
	}
	inferred.observe(&r)
	inferred.setTerm(entry)
	base := n.Commit
	if d := p.model.views[n.ID]; d != nil && d.base < base {
		base = d.base
	}
	return inferred.slice(base, max(n.Commit, last))
}

// leader returns the leader according to the latest member list, or 0 if there is none.
func (p *product) leader() raft.NodeID {
	for _, m := range p.reported {
		if m.Leader {
			return p.nodeIDs[m.ID]
		}
	}
	return 0
}

// facts returns the non-Raft details that the UI shows for a member, such as its address and
// version.
func (p *product) facts(m *probe.Member, own *probe.Server) []trace.Fact {
	contact := ""
	if d, err := time.ParseDuration(m.Contact); err == nil && !m.Leader {
		contact = d.Round(10 * time.Millisecond).String()
	}
	suffrage := ""
	if p.config == "" {
		suffrage = "unknown"
	}
	return []trace.Fact{{Name: trace.FactName, Value: cmp.Or(m.Name, m.ID)},
		{Name: "Address", Value: m.Address},
		{Name: "Version", Value: cmp.Or(own.Version, m.Version)},
		{Name: "Health", Value: m.Health}, {Name: "Last contact", Value: contact},
		{Name: trace.FactSuffrage, Value: suffrage}}
}

// printNotVisible prints why a member cannot be polled, and any change in whether its peers can
// reach it.
func (p *product) printNotVisible(m *probe.Member, s *productServer, line string) {
	seen := p.history[m.ID]
	if s == nil || !errors.Is(s.err, probe.ErrBusy) {
		p.printIfChanged(m, &seen.visibilityLine, line)
	}
	switch {
	case m.Reachable == probe.No:
		p.printIfChanged(m, &seen.contactLine, "does not respond to the other members")
	case m.Health == probe.No.Health() && p.leader() != 0 && !m.Leader:
		p.printIfChanged(m, &seen.contactLine, "is unhealthy according to the leader")
	case m.Reachable == probe.Yes && seen.contactLine != "":
		p.printIfChanged(m, &seen.contactLine, "is reported as active again")
	}
}

// printIfChanged prints a line about a member unless it equals *last, and then stores it in *last.
func (p *product) printIfChanged(m *probe.Member, last *string, line string) {
	if *last != line {
		*last = line
		p.printf("%s %s", p.label(m), line)
	}
}
