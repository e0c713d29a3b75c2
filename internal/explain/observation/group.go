package observation

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// ReportInterval is how often the server should call Group.Report.
const ReportInterval = 250 * raft.Millisecond

// minStuckTime is how long a write must be pending before the disk counts as stuck.
const minStuckTime = 5 * raft.Second

// maxReadyWait is how long a write may be pending before the server no longer reports that it is
// ready. That withdraws the promise of fault tolerance before the disk is known to be stuck.
const maxReadyWait = 2 * raft.Second

// GroupState is the state of a Raft group on this server at one moment.
type GroupState struct {
	// Writing is set while a write to disk is pending. DiskProgress is any number that changes
	// whenever the disk has completed some work.
	Writing      bool
	DiskProgress uint64
	DiskFull     bool
	LogDeleted   bool // see Report.LogDeleted
	// Dormant is set while the group is quiescent or has no leader. The core then keeps its
	// election timeout raised, so a slow disk stays reported as the cause.
	Dormant bool

	Commit     raft.Index
	HasLog     bool // it has, or has had, at least one entry
	Pending    bool // it has uncommitted entries, or writes that wait for a result
	Leaderless bool
	// Voters is the number of voters if this server is one of them. It is 0 otherwise, and also in
	// a joint configuration, in which that number does not determine a majority.
	Voters int64

	// Problems has the kinds and the reasons of the problems that keep the server from serving
	// clients now.
	Problems      []Problem
	Writes, Reads Requests
	// Refused is set if this leader has refused a valid write since the previous report.
	// Unlike Writes, it includes the writes that followers have forwarded.
	Refused bool

	// LeaderTerm is the term that this server leads, or 0. Only a leader sets Followers.
	LeaderTerm raft.Term
	Followers  []Follower
}

// Follower is a follower and the last entry that it has acknowledged.
type Follower struct {
	ID    raft.NodeID
	Match raft.Index
}

// Group holds the observations of one Raft group on a server.
type Group struct {
	Process    *Process
	Additional bool // it is not the first group of the server

	last         GroupState
	disk         disk
	writingSince raft.Time
	fullSince    raft.Time
	leadership   leadership
	blockages    blockages

	problems                  []ongoing // those of GroupState.Problems
	reported                  []ongoing // those of the latest Report
	failedWrites, failedReads failures
}

// Saved records a write to disk that has just finished. The argument work is its duration without
// the fsync. The sample is ignored if the process was stalled for much of that time. Saved reports
// whether this sample has caused the disk to be marked as slow.
func (g *Group) Saved(now, work, fsync raft.Time) (becameSlow bool) {
	if !g.Process.Ran(now, work+fsync) {
		return false
	}

	wasSlow := g.disk.run.reported != 0
	if isFast := g.disk.add(now, work, fsync); isFast {
		g.Process.diskFastAt = now
	}
	return !wasSlow && g.disk.run.reported != 0
}

// Report returns the server's current report. writes holds the writes that have been committed
// since the previous call.
func (g *Group) Report(now raft.Time, state GroupState, writes *Latencies) *Report {
	r := g.Process.report(now)
	g.reportDisk(now, &state, r)
	r.LogDeleted = state.LogDeleted
	r.KnownSlowDisk = g.disk.verdict()

	r.Symptoms = true
	g.reportProblems(now, &state, r)
	r.Ready = len(state.Problems) == 0 && now-g.writingSince < maxReadyWait
	g.blockages.update(now, &state, g.Process.stalls.latest())
	r.NoCommit = g.blockages.report(now)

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
	if state.Dormant {
		g.disk.hold(now, g.Process.diskFastAt)
	}
	// A pending write may turn out to be slow, so it keeps the last slow one from expiring.
	r.Fsync, r.Write = g.disk.current(g.writingSince)
	pending := now - g.writingSince
	if pending >= max(minStuckTime, 2*r.slowDisk()) {
		r.StuckFor, r.Fsync, r.Write = age(now, g.writingSince), Slow{}, Slow{}
	}
	if !g.last.DiskFull {
		g.fullSince = now
	}
	if state.DiskFull {
		r.FullFor = age(now, g.fullSince)
	}
}

// Voters returns the value of GroupState.Voters for a server.
func Voters(config raft.Configuration, self raft.NodeID) int64 {
	if !slices.Contains(config.Voters, self) || config.Joint() {
		return 0
	}
	return int64(len(config.Voters))
}
