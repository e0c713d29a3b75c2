package assessment

// This file decides whether a leader that can commit no new write may still commit an entry that it
// already has, with acknowledgements from before the fault.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// RecentTime is how long an event of a simulation is explained, in the time of the run.
const RecentTime = 150 * raft.Millisecond

// assessLateCommits sets Server.CommitsLate.
func (a *Assessment) assessLateCommits(state *trace.State) {
	for i := range a.Servers {
		l := &a.Servers[i]
		if !l.Leads() || (l.Majority != No && a.serviceOf(l) != Superseded) {
			continue
		}
		// For a short time after a late commit, the commit is still on the screen. The label
		// "cannot commit" would seem to contradict it.
		if e := l.Occurrences.Of(Commit); e != nil && a.Now-e.At <= RecentTime {
			l.CommitsLate = true
			continue
		}
		// A leader counts copies only for entries of its own term. It is enough to check the oldest
		// uncommitted one, because no later entry can be committed before it.
		next := l.At(max(l.Commit+1, l.First(l.Term)))
		l.CommitsLate = next.Term == l.Term && a.Count(l.Config, func(voter *Server) bool {
			return l.Match(voter.ID) >= next.Index || a.mayAcknowledge(state, voter, l, next)
		}).Enough()
	}
}

// mayAcknowledge reports whether a leader may still learn that a voter has saved an entry. The
// voter can be the leader itself, whose fsync is pending.
func (a *Assessment) mayAcknowledge(state *trace.State, voter, l *Server, e Entry) bool {
	canReply := voter.MayRun() && voter.Term <= l.Term && a.Delivers(voter, l)
	if canReply && a.Delivers(l, voter) {
		return true
	}
	if canReply && voter.Holds(e) && voter.Saved < e.Index {
		return true
	}

	flights := state.Flights[max(len(state.Flights)-maxScannedFlights, 0):]
	return slices.ContainsFunc(flights, func(f trace.Flight) bool {
		m := &f.Message
		if reply, ok := m.Body.(*raft.AppendEntriesReply); ok {
			return m.From == voter.ID && m.To == l.ID && m.Term == l.Term && reply.Success &&
				reply.Match >= e.Index && a.mayArrive(state, &f)
		}
		return canReply && m.From == l.ID && m.To == voter.ID && a.mayArrive(state, &f)
	})
}

// mayArrive reports whether a message in flight may still be delivered. A cut stops the messages
// that have not passed the middle of their link. In doubt, such as for a held message, the result
// is true, so that no side is wrongly said to be unable to commit.
func (a *Assessment) mayArrive(state *trace.State, f *trace.Flight) bool {
	link := facts.Link(state, f.Message.From, f.Message.To)
	return f.Fate == trace.Flying && !(link.Cut && a.Now < f.Due-link.Delay/2)
}
