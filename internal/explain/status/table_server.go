package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
)

type server = assessment.Server

// acts reports whether a server is running in a role. A server that is no member can still lead or
// campaign, but follows nobody.
func (c on) acts(role raft.Role) bool {
	if !c.s.Runs() || c.s.Role != role {
		return false
	}
	return c.s.Member() || c.s.Leads() || c.s.Campaigns()
}

// mayCampaign reports whether a server that is polled as a follower may really be a candidate.
func (c on) mayCampaign() bool {
	return c.s.Follows == 0 && c.s.Observed != nil && c.s.Observed.HidesCampaigns
}

func (c on) occurrence(kind assessment.OccurrenceKind) *assessment.Occurrence {
	return c.s.Occurrences.Of(kind)
}

func (c on) had(kind assessment.OccurrenceKind) bool { return c.occurrence(kind) != nil }

// fromOccurrence returns the arguments that an occurrence provides.
func fromOccurrence(e *assessment.Occurrence) Statement {
	return Statement{Server: e.Server, Peer: e.Peer, Term: e.Term, Entry: e.Entry, At: e.At}
}

// What a server is. Exactly one of these is true, except that a server that cannot start is also
// down, and a removed one is also a candidate or not a member.
var (
	Follower = &Kind{name: "server.follower", about: OfServer, long: "Follower",
		holds: func(c on) bool { return c.acts(raft.Follower) && !c.mayCampaign() }}
	Leaderless = &Kind{name: "server.leaderless", about: OfServer, long: "Without a leader",
		short: "No leader",
		holds: func(c on) bool { return c.acts(raft.Follower) && c.mayCampaign() }}
	Leader = &Kind{name: "server.leader", about: OfServer, long: "Leader",
		holds: func(c on) bool { return c.acts(raft.Leader) }}
	Candidate = &Kind{name: "server.candidate", about: OfServer, long: "Candidate",
		holds: func(c on) bool { return c.acts(raft.Candidate) }}
	PreCandidate = &Kind{name: "server.preCandidate", about: OfServer, long: "Pre-candidate",
		holds: func(c on) bool { return c.acts(raft.PreCandidate) }}
	Learner = &Kind{name: "server.learner", about: OfServer, long: "Learner", detail: "not a voter",
		holds: func(c on) bool { return c.acts(raft.Learner) }}
	Outsider = &Kind{name: "server.outsider", about: OfServer, long: "Not a member",
		holds: func(c on) bool {
			return c.s.Runs() && !c.s.Member() && !c.s.Leads() && !c.s.Campaigns()
		}}
	Removed = &Kind{name: "server.removed", about: OfServer, long: "Removed",
		detail: "still campaigns",
		holds:  func(c on) bool { return c.s.RemovedButRuns() }}
	Paused = &Kind{name: "server.paused", about: OfServer, long: "Paused",
		holds: func(c on) bool { return c.s.Liveness == assessment.Paused }}
	CannotStart = &Kind{name: "server.cannotStart", about: OfServer,
		long: "Cannot start", short: "Broken",
		holds: func(c on) bool { return c.cannotStart() }}
	Down = &Kind{name: "server.down", about: OfServer, long: "Down", short: "Off",
		holds: func(c on) bool { return c.s.IsDown() }}
	NotVisible = &Kind{name: "server.notVisible", about: OfServer,
		long: "Not visible", short: "Unseen", detail: "not visible from here",
		holds: func(c on) bool { return c.s.Obscurity == assessment.NotVisible }}
	Silent = &Kind{name: "server.silent", about: OfServer, long: "Not responding", short: "Silent",
		holds: func(c on) bool { return c.s.Obscurity == assessment.Silent }}
	Unreported = &Kind{name: "server.unreported", about: OfServer, long: "State unknown",
		short: "?",
		holds: func(c on) bool { return c.s.Obscurity == assessment.Unreported }}
)

func (c on) cannotStart() bool {
	return c.s.IsDown() && (c.s.Cause == downcause.DamagedLog || c.had(assessment.FailedStart))
}

var reports = [...]string{assessment.ReportedActive: "reported by the leader",
	assessment.ReportedBehind:   "behind the leader",
	assessment.ReportedInactive: "not responding to the leader"}

// What is unusual about a server. The short wordings follow its term.
var (
	Reported = &Kind{name: "server.reported", about: OfServer, short: "{text}",
		holds: func(c on) bool { return c.s.Report != assessment.NoReport && c.s != c.a.Leader },
		args:  func(c on) Statement { return Statement{Text: reports[c.s.Report]} }}
	DownBecause = &Kind{name: "server.downBecause", about: OfServer, short: "{text}",
		holds: func(c on) bool {
			return c.s.IsDown() && c.s.Cause != "" && !c.had(assessment.FailedStart)
		},
		args: func(c on) Statement {
			switch {
			case c.s.Cause == downcause.Broken:
				return Statement{Text: "stopped by an error"}
			case c.s.Cause == downcause.Killed && c.s.Process:
				return Statement{Text: "killed with SIGKILL"}
			}
			return Statement{Text: c.s.Cause}
		}}
	InDoubt = &Kind{name: "server.inDoubt", about: OfServer, short: "in doubt",
		holds: func(c on) bool { return c.s.Current && c.s.Doubtful }}
	HandsOver = &Kind{name: "server.handsOver", about: OfServer, short: "handing over to {peer}",
		holds: func(c on) bool { return c.s.Leads() && c.s.HandsTo != 0 },
		args:  func(c on) Statement { return Statement{Peer: c.s.HandsTo} }}
	HasLease = &Kind{name: "server.lease", about: OfServer, short: "lease",
		holds: func(c on) bool { return c.s.Leads() && c.s.Lease > c.a.Now }}
	LeaseExpired = &Kind{name: "server.leaseExpired", about: OfServer, short: "lease expired",
		holds: func(c on) bool { return c.s.Leads() && c.s.Lease > 0 && c.s.Lease <= c.a.Now }}
	LeadsAlone = &Kind{name: "server.noMajority", about: OfServer, short: "no majority",
		holds: func(c on) bool { return c.s.Leads() && c.s.Majority == assessment.No }}
	BelievesItLeads = &Kind{name: "server.believesItLeads", about: OfServer,
		short: "believes that it leads",
		holds: func(c on) bool {
			return c.a.Outdated(c.s) || (c.s.Liveness == assessment.Paused && c.a.Crowned(c.s))
		}}
	DiskFault = &Kind{name: "server.diskFault", about: OfServer,
		long: "{server} has a {text}.", short: "{text}",
		holds: func(c on) bool { return c.s.Current && c.s.Disk.Fault != "" },
		args:  func(c on) Statement { return Statement{Text: c.s.Disk.Fault} }}
	WrongClock = &Kind{name: "server.wrongClock", about: OfServer, short: "wrong clock",
		holds: func(c on) bool { return c.s.Current && c.s.BadClock }}
	Joining = &Kind{name: "server.joining", about: OfServer, short: "joining",
		holds: func(c on) bool {
			return c.s.Current && c.a.Config.Joint() && c.s.Suffrage == assessment.Voter &&
				!assessment.Has(c.a.Config.Outgoing, c.s.ID)
		}}
	Leaving = &Kind{name: "server.leaving", about: OfServer, short: "leaving",
		holds: func(c on) bool {
			return c.s.Current && c.a.Config.Joint() && c.s.Suffrage == assessment.Voter &&
				!assessment.Has(c.a.Config.Voters, c.s.ID)
		}}
	VotedFor = &Kind{name: "server.votedFor", about: OfServer, short: "voted for {peer}",
		holds: func(c on) bool {
			return c.acts(raft.Follower) && c.s.Follows == 0 && c.s.Vote != 0 && c.s.Vote != c.s.ID
		},
		args: func(c on) Statement { return Statement{Peer: c.s.Vote} }}
	Lags = &Kind{name: "server.lags", about: OfServer,
		long: "{number} {entry|entries} behind", short: "{number} behind",
		holds: func(c on) bool { _, ok := c.a.Lag(c.s); return ok && c.s.Member() },
		args: func(c on) Statement {
			lag, _ := c.a.Lag(c.s)
			return Statement{Number: int64(lag), Peer: c.a.Leader.ID}
		}}
	OtherVoters = &Kind{name: "server.otherVoters", about: OfServer, long: "Its voters: {list}",
		holds: func(c on) bool {
			return c.s.Runs() && c.s.OtherVoters && !c.s.Config.Joint() &&
				len(c.s.Config.Voters) <= 9
		},
		args: func(c on) Statement {
			return Statement{Servers: assessment.ListOf(c.s.Config.Voters)}
		}}
	MissedRemoval = &Kind{name: "server.missedRemoval", about: OfServer, section: "6",
		long:  "{server} was removed but does not know it, so it still counts the old voters.",
		holds: func(c on) bool { return c.s.RemovedButRuns() && c.s.Counts(c.s.ID) }}
	UnawareVoter = &Kind{name: "server.unawareVoter", about: OfServer,
		long: "Does not know that it is a voter", detail: "So it refuses to vote",
		short: "Refuses to vote",
		holds: func(c on) bool {
			return c.s.Runs() && !c.s.Counts(c.s.ID) && c.a.Find(func(candidate *server) bool {
				return candidate.Counts(c.s.ID) && candidate.RefusedBy(c.s.ID, raft.WhyNotVoter)
			}) != nil
		}}
)

// sideCount returns the arguments of a statement about a side.
func sideCount(c on) Statement {
	side := c.a.Side(c.side)
	s := Statement{Count: side.Running}
	if side.Leader != nil {
		s.Server = side.Leader.ID
	}
	return s
}

// sideKnown reports whether the servers of a side can be counted. An unreachable one may be down.
func (c on) sideKnown() bool {
	return c.a.Find(func(s *server) bool {
		return s.Unreachable && assessment.Has(c.side, s.ID)
	}) == nil
}

// The sides of a partition. The detail is the count alone.
var (
	SideCommits = &Kind{name: "side.commits", about: OfSide, args: sideCount,
		long: "{count}: can commit", short: "can commit", detail: "{count}",
		holds: func(c on) bool { return c.a.Side(c.side).Leader != nil }}
	SideHasMajority = &Kind{name: "side.majority", about: OfSide, args: sideCount,
		long: "{count}: a majority", short: "a majority", detail: "{count}",
		holds: func(c on) bool {
			side := c.a.Side(c.side)
			return side.Majority == assessment.Yes && !side.StrandedLeader
		}}
	SideCannotCommit = &Kind{name: "side.cannotCommit", about: OfSide, args: sideCount,
		long: "{count}: cannot commit", short: "cannot commit", detail: "{count}", predicts: true,
		holds: func(c on) bool {
			side := c.a.Side(c.side)
			return side.Majority == assessment.No && !side.CommitsLate && !c.a.Changing()
		}}
	SideLacksMajority = &Kind{name: "side.noMajority", about: OfSide, args: sideCount,
		long: "{count}: no majority", short: "no majority", detail: "{count}",
		holds: func(c on) bool { return c.sideKnown() && !c.a.Side(c.side).Running.Enough() }}
	SideRuns = &Kind{name: "side.running", about: OfSide, args: sideCount,
		long: "{count}", detail: "{count}",
		holds: on.sideKnown}
)
