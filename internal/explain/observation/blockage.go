package observation

// One server cannot tell whether its cluster has an outage, because it may be the only one that is
// cut off. Each server therefore measures only the times in which it was blocked. Package history
// combines those of all servers, and package assessment does that for the present.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

const (
	// MinOutage is how long a group must be blocked for that to count as an outage, unless a change
	// of leader accounts for it.
	MinOutage = 3 * raft.Second
	// minBlockage is the length from which a blockage is recorded. It is less than MinOutage,
	// because the servers notice an outage at different times.
	minBlockage = 2 * raft.Second
	// refusalMemory is the longest time between two refused writes of one blockage.
	refusalMemory = 5 * raft.Second
)

// Blockage is a period in which a server saw no commit, and had a reason to expect one or could not
// take part in one. It had uncommitted entries, it failed its clients' writes, it knew no leader,
// or its process did not run.
type Blockage struct {
	Number uint64 // counts the blockages of a group in this process, from 1
	// The server was certainly blocked for Length, starting Age ago. The blockage may have begun up
	// to Slack earlier.
	Age, Length, Slack raft.Time
	Open               bool // it has not ended
	// Term is the term that the server has led for the whole period, or 0.
	Term raft.Term
	// WasDown is set if the blockage includes the downtime before this process started.
	WasDown bool
	Voters  int64 // see GroupState
}

// Downtime bounds the time between the end of a server's previous process and its start.
type Downtime struct{ AtLeast, AtMost raft.Time }

// blockage is a Blockage with absolute times. It is zero if there is none.
type blockage struct {
	Blockage
	since, last raft.Time // of the first and the latest evidence
	refusedAt   raft.Time // when a write last failed in this period, or 0
}

// blockages tracks the blockages of one group.
type blockages struct {
	current blockage
	ended   []blockage // since the previous report
	count   uint64

	sampled             bool // commit and sampledAt are set
	commit              raft.Index
	commitAt, sampledAt raft.Time
	pendingSince        raft.Time // 0 if nothing is pending
}

// Restarted records that the group's server has just started again after a downtime.
func (g *Group) Restarted(now raft.Time, down Downtime) {
	b := &g.blockages
	b.commitAt = now - down.AtMost
	b.extend(now-down.AtLeast, now, 0)
	b.current.WasDown = true
}

// extend records that the server was blocked between two times. term is the term that it led.
func (b *blockages) extend(from, to raft.Time, term raft.Term) {
	if !b.current.Open {
		b.count++
		slack := max(from-b.commitAt, 0)
		b.current = blockage{since: from,
			Number: b.count, Open: true, Term: term, Slack: slack}
	}
	b.current.last = to
}

func (b *blockages) end() {
	if b.current.Open {
		b.current.Open = false
		b.ended = append(b.ended, b.current)
	}
	b.current = blockage{}
}

// update takes a sample. paused is the latest stall of the process.
func (b *blockages) update(now raft.Time, state *GroupState, paused stall) {
	b.ended = b.ended[:0]
	if b.current.Open && !b.sampled { // the blockage of a restart may end at the first sample
		b.current.Voters = state.Voters
	}

	hasCommitted := b.sampled && state.Commit > b.commit
	if hasCommitted {
		b.end()
		b.commitAt = b.sampledAt // the earliest time at which that can have happened
	}
	if hasCommitted || !state.Pending {
		b.pendingSince = 0
	}
	if state.Pending {
		b.pendingSince = cmp.Or(b.pendingSince, now)
	}

	if b.sampled && paused.to > b.sampledAt && paused.length() >= disconnectingStall {
		b.extend(paused.from, paused.to, state.LeaderTerm)
		b.current.Voters = state.Voters
	}
	b.sampled = true
	b.commit, b.sampledAt = state.Commit, now

	// End the blockage when the server stops leading, because only its time as leader proves an
	// outage.
	if b.current.Term != 0 && b.current.Term != state.LeaderTerm {
		b.current.last = now
		b.end()
	}

	// A server with an empty log is waiting for its cluster to be founded, or to be added to it.
	isLeaderless := state.Leaderless && state.HasLog
	isRefusing := state.Writes.Failed > 0 || state.Refused
	mayRefuseAgain := b.current.refusedAt != 0 && now-b.current.refusedAt <= refusalMemory
	switch {
	case isRefusing && state.HasLog:
		b.extend(now, now, state.LeaderTerm)
		b.current.refusedAt = now
	case isLeaderless || state.Pending:
		b.extend(now, now, state.LeaderTerm)
	case !mayRefuseAgain:
		b.end()
	}
	if b.current.Open {
		b.current.Voters = state.Voters
	}
}

// report returns the value of Report.NoCommit.
func (b *blockages) report(now raft.Time) (n NoCommit) {
	if c := &b.current; c.Open && c.last-c.since >= MinOutage {
		n = NoCommit{For: age(now, c.since), Commit: int64(b.commit), AsLeader: c.Term != 0}
	}
	if n.For > 0 && b.pendingSince != 0 {
		n.PendingFor = age(now, b.pendingSince)
	}
	return n
}

// Blockages returns the blockages that the latest Report has ended or extended, unless they are
// too short to be a part of an outage.
func (g *Group) Blockages(now raft.Time) (all []Blockage) {
	for _, b := range append(slices.Clip(g.blockages.ended), g.blockages.current) {
		b.Age, b.Length = now-b.since, b.last-b.since
		mayBeLong := b.Length >= minBlockage || (b.WasDown && b.Length+b.Slack >= minBlockage)
		if b.Number != 0 && mayBeLong {
			all = append(all, b.Blockage)
		}
	}
	return all
}
