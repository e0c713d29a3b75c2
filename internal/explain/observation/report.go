package observation

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

// FactName is the name of the trace.Fact that holds a server's Report. One fact holds the whole
// report, so that a viewer never combines parts of different ages.
const FactName = "Observations"

// The values of Link.Why for the failures that a peer which is not running can cause.
const (
	NoAnswer   = "no answer"
	Refused    = "connection refused"
	Closed     = "connection closed"   // for example by a proxy in front of the peer
	Unresolved = "host name not found" // for example because the peer's container has stopped
)

// The values of Link.Why that an observer infers from the metrics of a link's ends.
const (
	NotReceived  = "messages sent but not received"
	NotConnected = "no connection established"
	// OnlyInbound means that the server cannot open a connection to the peer, but that messages
	// travel both ways over connections that the peer has opened.
	OnlyInbound = "only connections in the opposite direction work"
)

// HasShutDown is the reason of a Finding about a link whose peer has announced its shutdown.
const HasShutDown = "it has shut down"

// IsMessage reports whether a value of Link.Why is an error message, and none of these constants.
func IsMessage(why string) bool {
	switch why {
	case "", NoAnswer, Refused, Closed, Unresolved, NotReceived, NotConnected, OnlyInbound:
		return false
	}
	return true
}

// Report is what one server has observed. A zero field means that there is nothing to report. It
// has durations instead of timestamps, so the servers' clocks need not agree.
//
// For a polled cluster, the observer writes each server's report from what it has inferred. It does
// so also for a server that does not respond.
type Report struct {
	// Settling is set just after the process has started, or has not run for a second or more.
	// Connections from and to it may then be down although the network works.
	Settling bool
	Stalls   Stalls
	// Fsync and Write describe slow writes to disk, each including its fsync. At most one is set:
	// Fsync if nearly all of that time is spent in fsync, and otherwise Write.
	Fsync, Write Slow
	// StuckFor is how long the current write to disk has been pending, if that is far too long.
	StuckFor raft.Time
	FullFor  raft.Time // how long the disk has been full
	// LogDeleted is set if the log files of any of the server's groups were deleted.
	LogDeleted bool
	// KnownSlowDisk is what the server's log and metrics say about its disk.
	KnownSlowDisk SlowDisk
	Writes        Writes

	// Symptoms is set by a server that reports Ready, Problems, NoCommit and KnownSlowDisk. Release
	// 0.11 does not.
	Symptoms bool
	// Ready is set if the server passes its readiness check, accepts connections, and has not been
	// waiting for its disk for seconds.
	Ready    bool
	Problems []Problem
	NoCommit NoCommit

	// The next fields are set only by an observer that polls. The restarts all lie within
	// RestartsWithin before the report.
	Restarts       int64
	RestartsWithin raft.Time
	// NoMetrics is set if the observer polls the server, but cannot read its metrics.
	NoMetrics bool
	// HidesCampaigns is set if the polls show the server as a follower also while it campaigns.
	HidesCampaigns bool

	Links []Link // by peer
}

// Problem is a condition that a server reports about itself, and that needs no further analysis.
type Problem struct {
	Kind condition.Kind
	Why  string // in the server's own words
	For  raft.Time
	// Percent is a lower bound of the share of the requests that have failed within Window.
	Percent int64
	Window  raft.Time
	Took    raft.Time // see condition.PollsSlow
}

// NoCommit describes a Blockage that has lasted for MinOutage and has not ended.
type NoCommit struct {
	For raft.Time
	// Commit is the server's commit index. The report is out of date once that has advanced.
	Commit   int64
	AsLeader bool // the server has led one term for all that time
	// PendingFor is how long the server has had uncommitted entries or waiting writes without
	// seeing a commit.
	PendingFor raft.Time
}

// Stalls describes the recent times at which the process did not run.
type Stalls struct {
	Count  int64
	Total  raft.Time // their combined length
	Window raft.Time // they all lie within this time before the report
	For    raft.Time // how long ago the stalls began, which can be before the window
}

// Slow describes an operation that has been slow for some time.
type Slow struct {
	Took, For raft.Time
	// FastPercent is the percentage of fast samples among the slow ones, rounded down to a multiple
	// of 10. It is 90 after a long streak of fast samples.
	FastPercent int64
}

// Writes describes the writes that a leader has committed in the last few seconds.
type Writes struct {
	PerSecond int64
	// Within is a time that 99 % of them did not exceed, from their arrival at the leader to its
	// response. It is 0 if they took longer than can be measured.
	Within raft.Time
}

// Link is what a server has observed of one peer.
type Link struct {
	Peer raft.NodeID
	// Why says why the server cannot connect to the peer, and DownFor for how long it has failed.
	Why     string
	DownFor raft.Time
	// StoppedBoot is the peer's boot number if the connection is down because the peer has shut
	// down. It is 0 otherwise.
	StoppedBoot int64
	// Unconfirmed is set if the connection is down, however briefly, or if the peer has not
	// answered the latest pings.
	Unconfirmed bool

	RoundTrip Slow
	// Harmless is set if slow round trips are usual on this link, and do not threaten the timeouts.
	Harmless       bool
	BytesPerSecond int64 // sent to the peer; reported only while round trips are slow

	Restarts       int64
	RestartsWithin raft.Time // they all lie within this time before the report

	BehindFor raft.Time // how long the peer has lacked entries that this leader has committed
}

// slowDisk returns how long a write to disk takes with its fsync, or 0 if that is not slow.
func (r *Report) slowDisk() raft.Time { return max(r.Fsync.Took, r.Write.Took) }

// Link returns what a report, which may be nil, says about a peer. It returns nil if the server
// has no link to that peer.
func (r *Report) Link(peer raft.NodeID) *Link {
	for i := 0; r != nil && i < len(r.Links); i++ {
		if r.Links[i].Peer == peer {
			return &r.Links[i]
		}
	}
	return nil
}

// Problem returns the problem of a kind in a report, which may be nil. It returns nil if there is
// none.
func (r *Report) Problem(kind condition.Kind) *Problem {
	for i := 0; r != nil && i < len(r.Problems); i++ {
		if r.Problems[i].Kind == kind {
			return &r.Problems[i]
		}
	}
	return nil
}

// age returns the time since an event, rounded down to seconds and later to minutes, so that a
// report changes rarely. It is at least one second, because 0 would mean that there is no event.
func age(now, since raft.Time) raft.Time {
	elapsed := max(now-since, raft.Second)
	return elapsed - elapsed%ageUnit(elapsed)
}

// window is like age, but rounds up.
func window(now, since raft.Time) raft.Time { return age(now, since) + ageUnit(now-since) }

func ageUnit(elapsed raft.Time) raft.Time {
	const minute = 60 * raft.Second
	if elapsed >= 2*minute {
		return minute
	}
	return raft.Second
}

// steady returns the value to report for a measurement that fluctuates. That is the previously
// reported value if the two differ by at most a tenth, and otherwise the measurement rounded to two
// significant digits.
func steady[T ~int64](reported, measured T) T {
	if 10*max(measured-reported, reported-measured) <= measured {
		return reported
	}
	unit := T(1)
	for measured/unit >= 100 {
		unit *= 10
	}
	return (measured + unit/2) / unit * unit
}
