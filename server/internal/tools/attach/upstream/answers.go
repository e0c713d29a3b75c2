package upstream

// A server whose events do not reach the hub may be down, or only cut off from the hub's server.
// This file reports the second case with trace.FactAnswers, if the server responds to the relay.

import (
	"maps"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
)

// answersValue is the value of trace.FactAnswers.
const answersValue = "yes"

// absence describes a server whose events do not arrive.
type absence struct {
	since time.Time // when the relay noticed it
	// answeringSince is the start of the current streak of rounds in which the server responded.
	// It is zero if the server has not responded in the last round.
	answeringSince time.Time
}

// absences holds the servers that are silent or unknown in a viewer's picture.
type absences map[raft.NodeID]absence

// update applies a round, and returns the events that bring the picture's facts up to date.
//
// A server gets the fact after it has responded in two successive rounds. One is not enough,
// because a server that has just restarted responds shortly before the hub reconnects to it.
func (as absences) update(p *picture, r remote.Ranking) (changes []trace.Measured) {
	for i := range p.state.Nodes {
		n := &p.state.Nodes[i]
		value := ""
		if !p.complete || !isAbsent(n) || p.isExpected(n) {
			delete(as, n.ID)
		} else if as.answers(n.ID, r) || p.justLeft(n.ID) {
			value = answersValue
		}
		if n.Fact(trace.FactAnswers) != value {
			changes = append(changes, trace.Measured{Node: n.ID,
				Facts: []trace.Fact{{Name: trace.FactAnswers, Value: value}}})
		}
	}
	return changes
}

// answers records a round for an absent server, and reports whether it should have the fact.
func (as absences) answers(id raft.NodeID, r remote.Ranking) bool {
	a, found := as[id]
	if !found {
		a.since = time.Now()
	}
	_, responded := r.Ranks[id]
	if !responded || r.Begun.Before(a.since) {
		a.answeringSince = time.Time{}
	} else if a.answeringSince.IsZero() {
		a.answeringSince = r.Begun
	}
	as[id] = a
	return !a.answeringSince.IsZero() && r.Begun.After(a.answeringSince)
}

// keepAnswers copies trace.FactAnswers into a key frame, for the servers that are still absent.
func (p *picture) keepAnswers(s *trace.State) {
	for i := 0; s != nil && i < len(s.Nodes); i++ {
		n, was := &s.Nodes[i], p.state.Node(s.Nodes[i].ID)
		if was == nil || !isAbsent(n) || p.isExpected(n) || n.Fact(trace.FactAnswers) != "" {
			continue
		}
		if was.Fact(trace.FactAnswers) != "" || p.justLeft(n.ID) {
			n.Facts = append(slices.Clip(n.Facts),
				trace.Fact{Name: trace.FactAnswers, Value: answersValue})
		}
	}
}

// leave records that the viewer moves from a server to the one with the highest rank.
func (p *picture) leave(id raft.NodeID, ranks remote.Ranks) {
	p.left, p.leftAt, p.nextReachesAll = id, time.Now(), false

	if newest := facts.NewestConfigured(&p.state); newest != nil {
		config := facts.ConfigFor(&p.state, newest)
		p.nextReachesAll = slices.Max(slices.Collect(maps.Values(ranks))) >= len(config.Members())
	}
}

// justLeft reports whether the viewer has just moved away from a server. That server was delivering
// events until then, so the relay does not need two rounds to know that it responds.
func (p *picture) justLeft(id raft.NodeID) bool {
	const grace = 3 * time.Second // for the next hub to start, and for two rounds
	return id == p.left && time.Since(p.leftAt) < grace
}

// isExpected reports whether the events of the absent server n should arrive shortly. That is the
// case if n delivered the events until just now, the new hub can reach it, and that hub has not
// reported it as silent.
func (p *picture) isExpected(n *trace.NodeState) bool {
	return p.justLeft(n.ID) && p.nextReachesAll && !n.Silent
}

func isAbsent(n *trace.NodeState) bool { return n.Silent || !n.Known }
