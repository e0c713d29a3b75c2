package statustest

// This file checks that an answer states the cause, and not only true statements.

import (
	"errors"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Headline is the question that stands for the headline in CheckReason.
const Headline = "headline"

// CheckReason returns an error unless an answer explains what it was asked. question is Headline or
// one of those of status.Why, and about is the server of status.AskWin.
func (o *Oracle) CheckReason(question string, about raft.NodeID, answer *status.Answer) error {
	r := reason{o.present(), question, append([]status.Statement{answer.Title}, answer.Facts...)}
	var err error
	if question == status.AskWin {
		err = r.checkWin(r.server(about))
	} else {
		err = errors.Join(r.checkFaults(), r.checkSettings(), r.checkRemoved(), r.checkOrder(),
			r.checkCutOff())
	}
	if err != nil {
		return fmt.Errorf("%s: %w: %q, %q", question, err, answer.Title.Title(), answer.Text())
	}
	return nil
}

// reason is an answer at a moment.
type reason struct {
	*moment
	question   string
	statements []status.Statement // the title, and then the facts
}

func (r reason) says(kinds ...*status.Kind) bool {
	return slices.ContainsFunc(r.statements, func(s status.Statement) bool {
		return slices.Contains(kinds, s.Kind)
	})
}

// stalled reports whether the faults leave no server a majority, in a cluster that needs one.
func (m *moment) stalled() bool {
	started := m.some(func(s *server) bool { return len(s.past) > 1 })
	return m.rule != "no-majority" && started && m.stalledBy(m.allFaults())
}

// stalledBy reports whether some faults would leave no majority to any server that can lead.
func (m *moment) stalledBy(kept faults) bool {
	return !m.some(func(s *server) bool {
		return m.keepsMajority(s, kept) && (s.counts(s) || s.leads() || m.mayLead(s))
	})
}

// awaitsPeer are the kinds that name the server which a change or a transfer waits for.
var awaitsPeer = []*status.Kind{status.AwaitsCatchUp, status.AwaitsElection, status.AwaitsNewLeader}

func missesVoters(s status.Statement) bool { return s.Text == raft.WhyWouldStall.String() }

func isBlamed(s status.Statement) bool { return s.Blamed }

// checkFaults checks that the faults which an answer blames suffice, and that all are needed.
func (r reason) checkFaults() error {
	named, leader := faultsIn(r.statements), r.blamedLeader()
	switch {
	case r.says(status.NoMessageArrives):
		return nil // its own check is that no link delivers anything
	case r.says(awaitsPeer...) && !slices.ContainsFunc(r.statements, isBlamed):
		return r.checkAwaited(named)
	case slices.ContainsFunc(r.statements, missesVoters) &&
		!slices.ContainsFunc(r.statements, isBlamed):
		return nil // it lists the voters that the leader misses, each of which has its own check
	case r.question == status.AskLeader && r.stalled():
		return r.checkBlame(named, nil)
	case !slices.ContainsFunc(named, func(f fault) bool { return !f.mentioned }):
		return nil
	case r.stalled() || (r.lawful() && !r.anyAvailable() && !r.some(r.electable)):
		return r.checkBlame(named, nil)
	case leader != nil:
		return r.checkBlame(named, leader)
	case r.some(r.workingLeader) && r.says(status.Leads, status.TwoLeaders) &&
		!r.says(status.Waiting):
		return nil // it describes a cluster that works, and blames nothing
	case r.statements[0].Kind != nil && r.statements[0].Kind.Scope() == status.OfRequest &&
		r.separatesFromLeader(named):
		return nil
	case r.some(func(s *server) bool { return s.Doubtful || s.diskBlocks() }):
		return r.checkBlame(named, nil)
	}
	return errors.New("it names faults, although they leave a majority")
}

// checkAwaited checks the faults that are named for a change or a transfer which waits for one
// server. One fault of that server, or of its link to the leader, is enough to keep it waiting.
func (r reason) checkAwaited(named faults) error {
	wait := r.statements[slices.IndexFunc(r.statements, func(s status.Statement) bool {
		return slices.Contains(awaitsPeer, s.Kind)
	})]
	for i, f := range slices.DeleteFunc(named, func(f fault) bool { return f.mentioned }) {
		if i > 0 || !slices.Equal(f.servers, []raft.NodeID{wait.Peer}) ||
			(len(f.peers) > 0 && !slices.Equal(f.peers, []raft.NodeID{wait.Server})) {
			return fmt.Errorf("the fault of %v is not needed", f.servers)
		}
	}
	return nil
}

// workingLeader reports whether a server leads, and gets replies from a majority.
func (m *moment) workingLeader(s *server) bool { return s.leads() && m.hasQuorum(s) }

// blamedLeader returns the leader of which the answer says that it lacks a majority, or nil.
func (r reason) blamedLeader() *server {
	for _, s := range r.statements {
		switch l := r.server(s.Server); s.Kind {
		case status.ReachesTooFew, status.CannotCommit, status.WithoutMajority, status.Leads,
			status.EntryPending, status.EntryUndecided, status.CommittedElsewhere, status.Appended,
			status.AwaitsRound, status.AwaitsOwnTerm, status.AwaitsConfiguration, status.Received:
			if l.leads() && !r.keepsMajority(l, r.allFaults()) {
				return l
			}
		}
	}
	return nil
}

// separatesFromLeader reports whether the only fault is a link of the leader.
func (r reason) separatesFromLeader(named faults) bool {
	f := named[0]
	isOneLink := len(named) == 1 && len(f.servers) == 1 && len(f.peers) == 1
	return isOneLink && (r.server(f.servers[0]).leads() || r.server(f.peers[0]).leads())
}

// checkBlame checks faults that are said to stop a leader or, if that is nil, every server.
func (r reason) checkBlame(named faults, leader *server) error {
	if !r.suffice(named, leader) {
		return errors.New("with only the named faults, the cluster is not stuck")
	}

	stuck := func(kept faults) bool {
		if leader != nil {
			return !r.keepsMajority(leader, kept)
		}
		return !r.some(func(s *server) bool { return r.keepsMajority(s, kept) })
	}
	blamed := slices.DeleteFunc(slices.Clone(named), func(f fault) bool { return f.mentioned })
	if stuck(blamed) || r.votersDiffer() {
		named = blamed
	}

	// If stopped voters alone leave no majority, all of them are equally to blame.
	if named.onlyServers() && stuck(named) && !slices.ContainsFunc(named, func(f fault) bool {
		return !r.some(func(s *server) bool { return s.counts(r.server(f.servers[0])) })
	}) {
		return nil
	}

	for i, f := range named {
		if !f.mentioned && stuck(slices.Delete(slices.Clone(named), i, i+1)) {
			return fmt.Errorf("the fault of %v is not needed", f.servers)
		}
	}
	return nil
}

// suffice reports whether a leader or, if that is nil, the cluster stays stuck with only the named
// faults. It runs a copy with those faults. It counts servers instead if the copy would prove
// nothing: a rule is off, or a membership change that is under way replaces the voters in it.
func (r reason) suffice(named faults, leader *server) bool {
	counted := r.stalledBy(named) || !r.stalled()
	among := anyone
	if leader != nil {
		counted, among = !r.keepsMajority(leader, named), only(leader.ID)
	}
	if !r.lawful() {
		return counted
	}
	reduced := r.withOnly(named)
	if reduced.neverCommits(among) || !r.untouched().neverCommits(among) {
		return true
	}
	if leader != nil && slices.Contains(reduced.elected, leader.ID) {
		return counted // it has committed only in a later term
	}
	writer, _ := reduced.cluster.Status(reduced.confirmedBy[0])
	before := r.server(writer.ID)
	return writer.Config != before.Config && !r.keepsMajority(before, named)
}

// votersDiffer reports whether the servers use different configurations.
func (m *moment) votersDiffer() bool {
	return m.some(func(s *server) bool { return s.Config != m.servers[1].Config })
}

// checkSettings checks that an answer blames a setting only if some server has a majority.
func (r reason) checkSettings() error {
	if r.stalled() && r.says(status.TimeoutTooShort, status.RangeTooNarrow, status.VotesGetLost,
		status.NoElectionFinishes, status.ManualElections) {
		return errors.New("it blames a setting, although no server has a majority")
	}
	return nil
}

// checkRemoved checks that an answer about the missing leader names a removed server whose election
// has deposed the last one.
func (r reason) checkRemoved() error {
	culprit := r.deposer()
	if culprit == nil {
		return nil
	}
	if r.question != status.AskLeader && (r.statements[0].Kind != status.NoLeader || r.stalled()) {
		return nil
	}

	if !slices.ContainsFunc(r.statements, func(s status.Statement) bool {
		return s.Peer == culprit.ID && s.Kind == status.DisruptedByRemoved
	}) {
		return fmt.Errorf("the removed %v has deposed the leader, and is not named", culprit.ID)
	}
	return nil
}

// deposer returns a removed server that alone began the term for which the last leader stepped
// down. It returns nil if there is none, or if the visitor has acted since.
func (m *moment) deposer() *server {
	for _, l := range m.servers[1:] {
		var led, after change
		at := l.changed(func(before, now change) bool {
			led, after = before, now
			return before.Role == raft.Leader && now.Role != raft.Leader
		})
		actions := m.Cluster.Actions()
		if at < 0 || !after.alive || after.Term == led.Term || m.ledLater(led.Term) ||
			len(actions) == 0 || actions[len(actions)-1].At >= at {
			continue
		}

		began := func(s *server) bool {
			return s.was(func(c change) bool {
				return c.Role == raft.Candidate && c.Term == after.Term && c.at <= at
			})
		}
		config, _ := led.Config.Unpack() // the core has accepted it
		for _, s := range m.servers[1:] {
			if led.Config != "" && !config.Member(s.ID) && began(s) &&
				!m.some(func(other *server) bool { return other != s && began(other) }) {
				return s
			}
		}
	}
	return nil
}

// checkWin checks that "can win" mentions a leader that the voters still hear.
func (r reason) checkWin(s *server) error {
	c := claim{moment: r.moment, s: s}
	if r.says(status.CanWin, status.CanWinLater) && !r.says(status.HearLeader) &&
		r.some(func(voter *server) bool { return c.hearsLeader(voter) && !voter.leads() }) {
		return errors.New("voters still hear a leader, and it does not say so")
	}
	return nil
}

// winsUnopposed reports whether a server wins in a copy of the cluster without random loss or
// another candidate, once no voter hears a leader. It also returns true if a message in flight or a
// client's retry changes a log first, because the claim is about the logs of this moment.
func (c claim) winsUnopposed() bool {
	set := c.settings()
	// A partition without groups isolates each server from all others, so that no voter receives
	// heartbeats from a leader.
	silence := []trace.Command{
		{Kind: trace.CommandSet, Setting: trace.SettingLoss},
		{Kind: trace.CommandSet, Setting: trace.SettingElections,
			Settings: trace.Settings{ManualElections: true}},
		{Kind: trace.CommandPartition}}
	f := c.copy(silence...)
	f.run(2*set.ElectionMax + set.RoundTrip)

	link := trace.Link{Delay: set.RoundTrip / 2}
	for _, v := range c.servers[1:] {
		if c.answers(c.s)(v) {
			f.do(trace.Command{Kind: trace.CommandLink, From: c.s.ID, To: v.ID, Link: link},
				trace.Command{Kind: trace.CommandLink, From: v.ID, To: c.s.ID, Link: link})
		}
	}

	// The first campaign may only learn a higher term, and the second only depose an old leader.
	for range 3 {
		f.do(trace.Command{Kind: trace.CommandCampaign, Node: c.s.ID})
		f.run(set.ElectionMax + raft.Second)
		if slices.Contains(f.elected, c.s.ID) {
			return true
		}
	}

	return c.some(func(s *server) bool {
		then, alive := f.cluster.Status(s.ID)
		return alive != s.alive || (alive && then.Last != s.Last)
	})
}
