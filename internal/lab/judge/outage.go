package judge

// This file checks progress during an outage: a minority of the servers is unreachable, and the
// others run and are connected without faults.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// stableCommit is how long a solution of the MIT lab may take to commit a write if its leader does
// not change. The course's tests allow 2 s. A leader that waits for a call to an unreachable
// server exceeds it, because the lab lets such a call block for at least 6 s.
const stableCommit = 5 * raft.Second

// maxLostWrites is the number of leaders that must each have failed to commit a write before that
// is a violation. A correct leader may be deposed right after it has accepted one.
const maxLostWrites = 3

// outage holds the state of the checks during one outage.
type outage struct {
	unreachable []raft.NodeID // empty if there is no outage
	since       raft.Time
	led         bool      // the majority has had a leader
	offers      []offer   // the first write that each leader of the majority has accepted
	values      []int64   // all writes that these leaders have accepted
	committed   bool      // one of values was applied or acknowledged
	repairedAt  raft.Time // when a server of the majority last rejected an append or caught up
}

// blockedCall is a lost request whose sender is notified of the failure only at the time until.
type blockedCall struct {
	*Message
	until raft.Time
}

// Outage records that the faults have changed at the time since, and that the given minority is now
// unreachable. If unreachable is empty, there is no outage.
func (j *Judge) Outage(unreachable []raft.NodeID, since raft.Time) {
	j.outage = outage{unreachable: unreachable, since: since}
}

// Disturbed records that the lab holds back, delays or duplicates a message, or pauses a thread,
// until the given time.
func (j *Judge) Disturbed(until raft.Time) { j.disturbedUntil = max(j.disturbedUntil, until) }

// Blocked records that the sender of a lost request waits for its call until the given time.
func (j *Judge) Blocked(m *Message, until raft.Time) {
	j.blocked = append(j.blocked, blockedCall{m, until})
}

func (j *Judge) reachable(id raft.NodeID) bool { return !slices.Contains(j.outage.unreachable, id) }

// reachableServers returns the servers of the majority.
func (j *Judge) reachableServers() []*server {
	return slices.DeleteFunc(slices.Clone(j.servers[1:]), func(s *server) bool {
		return !j.reachable(s.id)
	})
}

// MajorityLeader returns the reachable server that leads the highest term of any reachable server,
// or 0, and that term.
func (j *Judge) MajorityLeader() (id raft.NodeID, term raft.Term) {
	for _, s := range j.servers[1:] {
		if j.reachable(s.id) {
			term = max(term, s.floor().term)
		}
	}
	if l := j.leaders[term]; l != nil && j.reachable(l.id) && l.since >= j.servers[l.id].bootedAt {
		return l.id, term
	}
	return 0, term
}

// offeredInOutage records a write that a server has received and has not rejected.
func (j *Judge) offeredInOutage(id raft.NodeID, value int64) {
	if len(j.outage.unreachable) == 0 || j.now <= j.disturbedUntil+maxLatency {
		return // a thread that was paused may have accepted the write in an earlier term
	}
	o := &j.outage
	leader, term := j.MajorityLeader()
	if leader != id {
		return
	}
	o.values = append(o.values, value)
	if n := len(o.offers); n == 0 || o.offers[n-1].term != term {
		o.offers = append(o.offers, offer{server: id, at: j.now, value: value, term: term})
	}
}

// done records that a server has applied or acknowledged a write.
func (j *Judge) done(id raft.NodeID, value, index int64) {
	j.progress.done(j.now, id, value, index)
	j.hasCommitted = j.hasCommitted || value != 0
	j.outage.committed = j.outage.committed || slices.Contains(j.outage.values, value)
}

// MajorityCommits reports whether a write has been committed during the current outage.
func (j *Judge) MajorityCommits() bool { return j.outage.committed }

// CheckOutage reports a liveness violation if the majority has not elected a leader, or has not
// committed a write, in time. It requires only what the program has already done earlier in the
// run, so that an unfinished program is not blamed for the outage.
func (j *Judge) CheckOutage() {
	o := &j.outage
	if len(o.unreachable) == 0 || o.committed || len(j.leaders) == 0 || !j.Dialect.Votes {
		return
	}

	leader, term := j.MajorityLeader()
	o.led = o.led || leader != 0
	late := func(from, limit raft.Time) bool {
		return j.now > max(from, j.disturbedUntil)+limit
	}

	switch {
	case j.finding != nil:
	case !o.led:
		if late(o.since, j.Patience()) {
			j.reportNoLeaderInOutage()
		}
	case !j.hasCommitted || len(o.offers) == 0:
	case leader != 0 && o.offers[len(o.offers)-1].term == term:
		// Without an election and without a log to repair, chance cannot delay a commit.
		w, limit := o.offers[len(o.offers)-1], j.Patience()
		if j.Applies {
			limit = max(stableCommit, 3*j.Timeout)
		}
		if late(max(w.at, o.repairedAt), limit) {
			j.reportNoCommitInOutage(w)
		}
	case len(o.offers) >= maxLostWrites:
		if late(max(o.offers[maxLostWrites-1].at, o.repairedAt), j.Patience()) {
			j.reportNoCommitInOutage(o.offers[0])
		}
	}
}
