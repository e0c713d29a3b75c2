package observation

import "github.com/raftarium/raftarium/raft"

// ReportInterval is how often the server should call Group.Report.
const ReportInterval = 250 * raft.Millisecond

// minStuckTime is how long a write must be pending before the disk counts as stuck.
const minStuckTime = 5 * raft.Second

// GroupState is the state of a Raft group on this server at one moment.
type GroupState struct {
	// Writing is set while a write to disk is pending. DiskProgress is any number that changes
	// whenever the disk has completed some work.
	Writing      bool
	DiskProgress uint64
	DiskFull     bool

	// LeaderTerm is the term that this server leads, or 0. Only a leader sets the other fields.
	LeaderTerm raft.Term
	Commit     raft.Index
	Followers  []Follower
}

// Follower is a follower and the last entry that it has acknowledged.
type Follower struct {
	ID    raft.NodeID
	Match raft.Index
}

// Group holds the observations of one Raft group on a server.
type Group struct {
	Process *Process

	last         GroupState
	fsync        slowness
	writingSince raft.Time
	fullSince    raft.Time
	leadership   leadership
}

// Fsync records an fsync that has just finished. It is ignored if the process did not run during
// much of that time.
func (g *Group) Fsync(now, took raft.Time) {
	if !g.Process.Ran(now, took) {
		return
	}
	g.fsync.add(now, took)
	// Fsyncs run one after the other, so even a single long one delays every write.
	if g.fsync.dominates(now) {
		g.fsync.report()
	}
}

// Report returns the server's current report. writes holds the writes that have been committed
// since the previous call.
func (g *Group) Report(now raft.Time, state GroupState, writes *Latencies) *Report {
	r := g.Process.report(now)
	g.reportDisk(now, &state, r)
	if state.LeaderTerm != g.last.LeaderTerm {
		g.leadership = leadership{}
	}
	if state.LeaderTerm != 0 {
		g.leadership.report(now, &state, writes, r)
	}
	g.last = state
	return r
}

func (g *Group) reportDisk(now raft.Time, state *GroupState, r *Report) {
	if !state.Writing || !g.last.Writing || state.DiskProgress != g.last.DiskProgress ||
		r.Settling {
		g.writingSince = now
	}
	// A pending write may turn out to be slow, so it keeps the last slow fsync from expiring.
	r.Fsync = g.fsync.current(g.writingSince)
	pending := now - g.writingSince
	if pending >= max(minStuckTime, 2*r.Fsync.Took) {
		r.StuckFor, r.Fsync = age(now, g.writingSince), Slow{}
	}
	if !g.last.DiskFull {
		g.fullSince = now
	}
	if state.DiskFull {
		r.FullFor = age(now, g.fullSince)
	}
}
