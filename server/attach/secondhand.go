package attach

// This file draws the members of a product: from their own status where we have it, and otherwise
// from what the other members report.

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/foreign/etcd"
	"github.com/raftarium/raftarium/server/internal/foreign/probe"
)

// unjudged leaves the term out of what is told of a leader. What a server knows of another one may
// be old: two such leaders of one term would look like a broken promise of Raft.
func unjudged(b trace.Body) trace.Body {
	if d, ok := b.(trace.Decided); ok && d.Note.Kind == raft.NoteBecameLeader {
		d.Note.Term = 0
		return d
	}
	return b
}

// glimpseTime is how long a status that came through a load balancer is used.
const glimpseTime = 10 * time.Second

// reasonNoTerm is given for a member that cannot be drawn because its term is unknown.
const reasonNoTerm = "its term is not reported"

// draw updates all members in one step, so that viewers never see half of a report. The member that
// is said to lead comes last, after its predecessor has been redrawn.
func (p *product) draw() {
	var events []trace.Event
	for _, leaders := range []bool{false, true} {
		for i := range p.all {
			if m := &p.all[i]; m.Leader == leaders {
				events = append(events, p.drawMember(m)...)
			}
		}
	}
	p.hub.Found(events...)
}

// drawMember returns the events that bring viewers up to date with one member.
func (p *product) drawMember(m *probe.Member) []trace.Event {
	id, s := p.numbers[m.ID], p.serverOf(m)
	if s == nil && p.unasked() || s != nil && !s.asked {
		return nil // its own status may be about to arrive
	}
	own := p.ownStatus(m, s)
	if own.State == probe.Changing {
		return nil
	}
	want := p.state(m, &own)
	usable := want.Term != 0 && (own.Term != 0 || want.Role != raft.Leader || p.mayLead(&want))
	if own.State != "" && usable {
		events := p.show(m, &own, want)
		if seen := p.seen[m.ID]; seen.sight != "" && s != nil {
			p.tell(m, &seen.sight, "answers")
			seen.contact = ""
		}
		return append(events, p.picture.visible(id)...)
	}

	reason, remedy := reasonNoTerm, ""
	if own.State == "" {
		reason, remedy = p.obstacle(m, s)
		p.tellUnseen(m, s, notVisibleLine(reason, remedy))
	}
	report := p.reportOn(m)
	if report.current() && !usable {
		report = reportNone
	}
	events := slices.Concat(p.picture.reported(id, report), p.picture.notVisible(id, reason,
		remedy))
	if report.current() {
		events = append(events, p.show(m, &own, want)...)
	}
	return events
}

// ownStatus returns what a member reports about itself. The state is empty if there is nothing to
// use.
func (p *product) ownStatus(m *probe.Member, s *productServer) probe.Server {
	seen := p.seen[m.ID]
	switch {
	case s == nil:
		// Each server behind a load balancer is seen only now and then. That is used only while no
		// leader reports, because then it is all there is.
		if p.leads() == 0 && m.Reached != probe.No && seen.glimpse.State != probe.Leader &&
			seen.glimpse.State != "" && time.Since(seen.glimpsed) < glimpseTime {
			return seen.glimpse
		}
	case s.found.State == "":
	case s.err == nil:
		return s.found
	case errors.Is(s.err, probe.ErrBusy):
		// The last status holds for as long as the report agrees with it on the leader.
		if leader := p.leads(); leader != 0 && leader == p.leaderOf(m, &s.found) {
			return s.found
		}
	}
	return probe.Server{}
}

// reportOn converts what the last report says about a member.
func (p *product) reportOn(m *probe.Member) leaderReport {
	switch {
	case p.leads() == 0:
		return reportNone
	case m.Reached == probe.No:
		return reportInactive
	case m.Reached == probe.Yes && m.Health == probe.No.Health() && !m.Leader:
		return reportBehind
	case m.Reached == probe.Yes, m.Leader:
		return reportActive
	}
	return reportNone
}

// mayLead reports whether a member may be drawn as the leader of a term that it has not reported
// itself. Reports lag behind elections, so that the term may be its predecessor's.
func (p *product) mayLead(n *trace.NodeState) bool {
	if n.Term == p.term {
		return n.ID == p.termOf
	}
	for id, d := range p.picture.drawn {
		other := &d.state.Nodes[0]
		if id != n.ID && other.Role == raft.Leader &&
			(other.Term == n.Term || other.Term > n.Term && !other.Silent) {
			return false
		}
	}
	return true
}

// show returns the events that draw a member in a state.
func (p *product) show(m *probe.Member, own *probe.Server, want trace.NodeState) []trace.Event {
	var events []trace.Event
	d := p.picture.drawn[want.ID]
	if d == nil {
		d = &drawn{base: want.Log.Base.Index}
		p.picture.drawn[want.ID] = d
		events = append(events, p.picture.restate(d, trace.NodeState{ID: want.ID, Known: true,
			Alive: true, Log: want.Log, Commit: want.Commit, Applied: want.Applied, Config: p.voted,
			Facts: p.unseenFacts(want.ID)}))
	}
	d.secondHand = own.Term == 0
	events = append(events, p.picture.measure(want.ID, p.facts(m, own))...)
	want.Boot, want.Facts = d.state.Nodes[0].Boot, d.state.Nodes[0].Facts
	if want.Role == raft.Leader && want.Term > p.term {
		p.term, p.termOf = want.Term, want.ID
		p.say("%s leads term %d", p.call(m), want.Term)
	}
	return append(events, p.picture.show(d, want)...)
}

// unseenFacts returns the facts that viewers have about a member that is not drawn yet. Its first
// key frame must repeat them, or the member would count as visible.
func (p *product) unseenFacts(id raft.NodeID) []trace.Fact {
	return slices.DeleteFunc(slices.Clone(p.picture.visibilityOf(id).sent),
		func(f trace.Fact) bool { return f.Value == "" })
}

// state returns how a member was found. What is not reported stays 0.
func (p *product) state(m *probe.Member, own *probe.Server) trace.NodeState {
	n := trace.NodeState{ID: p.numbers[m.ID], Known: true, Alive: true, Config: p.voted,
		Term: p.termFor(m, own), Leader: p.leaderOf(m, own),
		Commit: raft.Index(own.Commit), Applied: raft.Index(own.Applied),
		Snapshot: raft.SnapshotRef{Mark: raft.Mark{Index: raft.Index(own.Snapshot)}}}
	switch {
	case own.State == probe.Leader, own.State == "" && m.Leader:
		n.Role = raft.Leader
	case own.State == probe.Candidate:
		n.Role = raft.Candidate
	case m.Voter == probe.No && p.voted != "":
		n.Role = raft.Learner
	}
	last := raft.Mark{Index: raft.Index(cmp.Or(own.LastIndex, m.LastIndex)),
		Term: raft.Term(cmp.Or(own.LastTerm, m.LastTerm))}
	if n.Commit == 0 || n.Term == 0 { // then nobody can say which of its entries are committed
		n.Log.Base = last
	} else {
		n.Log = p.log(n.ID, &n, last)
	}
	n.SavedTerm, n.SavedLast = n.Term, n.Log.Last()
	return n
}

// termFor returns the term of a member, or 0 if it is unknown.
func (p *product) termFor(m *probe.Member, own *probe.Server) raft.Term {
	switch d := p.picture.drawn[p.numbers[m.ID]]; {
	case own.Term != 0:
		return raft.Term(own.Term)
	case own.State == probe.Leader && !m.Leader:
		// The term in the report belongs to another leader, or there is no report.
		if d != nil && d.state.Nodes[0].Role == raft.Leader {
			return d.state.Nodes[0].Term
		}
		return 0
	case m.LastTerm != 0:
		return raft.Term(m.LastTerm)
	}
	// rqlite reports no terms of other members. Those that are reached get the leader's.
	for _, leader := range p.all {
		if leader.Leader {
			return raft.Term(p.seen[leader.ID].leads)
		}
	}
	return 0
}

// leaderOf returns the leader that a member follows, by its own status if that says it; 0 for none.
func (p *product) leaderOf(m *probe.Member, own *probe.Server) raft.NodeID {
	switch {
	case own.State == probe.Leader:
		return p.numbers[m.ID]
	case own.State == probe.Candidate, own.HasLeader == probe.No:
		return 0
	}
	leader := p.leads()
	for _, other := range p.all {
		if own.HasLeader == probe.Yes && other.Address == own.Leader {
			leader = p.numbers[other.ID]
		}
	}
	if own.State == probe.Follower && leader == p.numbers[m.ID] {
		return 0 // it has just stepped down
	}
	return leader
}

// log returns the log of a member that says itself how far it is committed.
func (p *product) log(id raft.NodeID, n *trace.NodeState, last raft.Mark) trace.Log {
	line := &p.picture.log
	r := etcd.Raft{ID: etcd.ID(id), Term: uint64(n.Term), Commit: uint64(n.Commit),
		Lead: etcd.ID(n.Leader), State: "StateFollower"}
	if n.Role == raft.Leader {
		r.State = "StateLeader"
		r.Progress = map[etcd.ID]etcd.Progress{r.ID: {Match: uint64(last.Index)}}
	}
	line.learn(&r)
	line.know(last)
	base := n.Commit
	if d := p.picture.drawn[id]; d != nil && d.base < base {
		base = d.base
	}
	return line.of(base, max(n.Commit, last.Index))
}

// leads returns the leader as the cluster was told last; 0 for nobody.
func (p *product) leads() raft.NodeID {
	for _, m := range p.all {
		if m.Leader {
			return p.numbers[m.ID]
		}
	}
	return 0
}

// facts returns what viewers are told of a member beside Raft.
func (p *product) facts(m *probe.Member, own *probe.Server) []trace.Fact {
	contact := ""
	if d, err := time.ParseDuration(m.Contact); err == nil && !m.Leader {
		contact = d.Round(10 * time.Millisecond).String()
	}
	suffrage := ""
	if p.voted == "" {
		suffrage = "unknown"
	}
	return []trace.Fact{{Name: trace.FactName, Value: cmp.Or(m.Name, m.ID)},
		{Name: "Address", Value: m.Address},
		{Name: "Version", Value: cmp.Or(own.Version, m.Version)},
		{Name: "Health", Value: m.Health}, {Name: "Last contact", Value: contact},
		{Name: trace.FactSuffrage, Value: suffrage}}
}

// tellUnseen prints why a member is not visible, and changes in whether the others reach it.
func (p *product) tellUnseen(m *probe.Member, s *productServer, line string) {
	seen := p.seen[m.ID]
	if s == nil || !errors.Is(s.err, probe.ErrBusy) {
		p.tell(m, &seen.sight, line)
	}
	switch {
	case m.Reached == probe.No:
		p.tell(m, &seen.contact, "does not respond to the other members")
	case m.Health == probe.No.Health() && p.leads() != 0 && !m.Leader:
		p.tell(m, &seen.contact, "is unhealthy according to the leader")
	case m.Reached == probe.Yes && seen.contact != "":
		p.tell(m, &seen.contact, "is reported as active again")
	}
}

// tell prints a line about a member, unless it is the same as the last one on that subject.
func (p *product) tell(m *probe.Member, last *string, line string) {
	if *last != line {
		*last = line
		p.say("%s %s", p.call(m), line)
	}
}
