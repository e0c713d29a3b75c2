package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// incident returns the last fault or repair if it is of a kind, and otherwise nil.
func (c on) incident(kind assessment.IncidentKind) *assessment.Occurrence {
	if e := c.a.Occurrences.Of(assessment.Incident); e != nil && e.Incident == kind {
		return e
	}
	return nil
}

func incidentServer(c on) Statement {
	return Statement{Server: c.a.Occurrences.Of(assessment.Incident).Server}
}

// sameLeader reports whether the leader stays, and has led since before the last incident.
func (c on) sameLeader() bool {
	return c.a.Forecast == assessment.Commits &&
		c.a.Leader.Term == c.a.Occurrences.Of(assessment.Incident).Term
}

func (c on) newLeader() bool {
	e := c.a.Occurrences.Of(assessment.Election)
	return c.a.Forecast == assessment.Commits && e != nil &&
		e.At >= c.a.Occurrences.Of(assessment.Incident).At
}

// returned returns the server that has just been restarted, if it follows a leader that is expected
// to remain the leader.
func (c on) returned() *server {
	e := c.incident(assessment.Restart)
	if e == nil || c.a.Forecast != assessment.Commits {
		return nil
	}
	if s := c.a.Server(e.Server); s != c.a.Leader && c.a.Reaches(c.a.Leader, s) {
		return s
	}
	return nil
}

func (c on) behind(s *server) bool {
	lag, _ := c.a.Lag(s)
	return lag > 0 || s.Term < c.a.Leader.Term
}

// split reports whether a cut has left some running voters without a majority, and all others with
// one.
func (c on) split() bool {
	minority := c.voters(func(s *server) bool { return s.Runs() && s.Majority == assessment.No })
	return c.incident(assessment.NetworkChange) != nil && minority.Len > 0
}

func (c on) commitsLate() bool {
	return c.a.Find(func(s *server) bool { return s.CommitsLate }) != nil
}

func (c on) write() bool { return (c.r.Own || c.r == c.a.Example) && c.r.IsWrite() }

func (c on) inMemory() bool {
	return c.a.Find(func(s *server) bool { return s.Disk.Volatile }) != nil
}

func (c on) someLogDeleted() bool {
	return c.a.Find(func(s *server) bool { return s.Disk.LogDeleted }) != nil
}

const aboutSnapshots = "A snapshot is a copy of the data that replaces old log entries."

// The result so far of the last fault or repair, for the first screen.
var (
	StaysBlocked = &Kind{name: "story.blocked",
		long:  "Nothing can be committed. Raft stops rather than let the copies disagree.",
		holds: func(c on) bool { return c.a.Forecast == assessment.Blocked && !c.commitsLate() }}
	WentDown = &Kind{name: "story.down", long: "{server} is down.", args: incidentServer,
		holds: func(c on) bool { return c.incident(assessment.Crash) != nil }}
	OthersElect = &Kind{name: "story.othersElect",
		long: "The others notice the silence and elect a new leader.",
		holds: func(c on) bool {
			e := c.incident(assessment.Crash)
			return e != nil && e.Peer == e.Server && c.a.Forecast == assessment.Elects
		}}
	OthersCarryOn = &Kind{name: "story.othersCarryOn",
		long: "The others are still a majority, so they carry on.",
		holds: func(c on) bool {
			e := c.incident(assessment.Crash)
			stopped := c.voters(func(s *server) bool { return !s.Runs() })
			return e != nil && c.sameLeader() && stopped.Len == 1 && stopped.IDs()[0] == e.Server
		}}
	OthersElected = &Kind{name: "story.othersElected", long: "The others have elected {server}.",
		holds: func(c on) bool { return c.incident(assessment.Crash) != nil && c.newLeader() },
		args:  leader}
	NothingLost = &Kind{name: "story.nothingLost", long: "No confirmed write was lost.",
		holds: func(c on) bool {
			return c.a.Forecast == assessment.Commits &&
				c.a.Newest(func(r *assessment.Request) bool {
					return r.Outcome.Harmed() || (r.Outcome == assessment.Confirmed &&
						r.Entry.Term != 0 && c.a.Leader.Lacks(r.Entry))
				}) == nil
		}}
	Restarted = &Kind{name: "story.restarted", args: incidentServer,
		long:  "{server} has restarted with what it had saved.",
		holds: func(c on) bool { return c.incident(assessment.Restart) != nil }}
	BackNeedsSnapshot = &Kind{name: "story.needsSnapshot", args: incidentServer,
		long: "{server} is back, but the leader has discarded entries that it missed. So it " +
			"needs the leader's snapshot.",
		holds: func(c on) bool { return c.returned() != nil && c.a.NeedsSnapshot(c.returned()) }}
	BackWithSnapshot = &Kind{name: "story.installed", args: incidentServer,
		long: "{server} has installed the leader's snapshot, which holds the result of " +
			"entries that it missed.",
		holds: func(c on) bool {
			e, s := c.incident(assessment.Restart), c.returned()
			return s != nil && e.NeededSnapshot && s.Snapped > e.Last
		}}
	CatchingUp = &Kind{name: "story.catchingUp", args: incidentServer,
		long: "{server} is back with what it had saved. The leader sends it any writes that it " +
			"missed.",
		holds: func(c on) bool { return c.returned() != nil && c.behind(c.returned()) }}
	CaughtUp = &Kind{name: "story.caughtUp", args: incidentServer,
		long: "{server} is back, and has caught up with the leader.",
		holds: func(c on) bool {
			s := c.returned()
			return s != nil && !c.behind(s) && s.Last.Index >= c.a.Leader.Commit
		}}
	Joined = &Kind{name: "story.joined", long: "{server} is a new server.", args: incidentServer,
		holds: func(c on) bool { return c.incident(assessment.Join) != nil }}
	Healed = &Kind{name: "story.healed", long: "The network is healed.",
		holds: func(c on) bool {
			return c.incident(assessment.NetworkChange) != nil && !c.a.Partitioned()
		}}
	LargerSideElects = &Kind{name: "story.largerSideElects",
		long:  "The network is cut. The larger side has a majority, so it elects its own leader.",
		holds: func(c on) bool { return c.split() && c.a.Forecast == assessment.Elects }}
	CutCarriesOn = &Kind{name: "story.cutCarriesOn",
		long:  "The network is cut, but the leader still reaches a majority, so it carries on.",
		holds: func(c on) bool { return c.split() && c.sameLeader() }}
	LeadsLargerSide = &Kind{name: "story.leadsLargerSide", args: leader,
		long:  "{server} now leads the larger side.",
		holds: func(c on) bool { return c.split() && c.newLeader() }}
	SmallerSideBlocked = &Kind{name: "story.smallerSideBlocked",
		long: "The smaller side cannot confirm any write, so the two never disagree.",
		holds: func(c on) bool {
			return c.split() && c.a.Forecast == assessment.Commits && !c.commitsLate()
		}}
	NowRestart = &Kind{name: "story.nowRestart", args: incidentServer,
		long: aboutSnapshots + " Now restart {server}, which missed some.",
		holds: func(c on) bool {
			e := c.incident(assessment.SnapshotTaken)
			return e != nil && c.a.Server(e.Server).Liveness == assessment.Down
		}}
	NowReplace = &Kind{name: "story.nowReplace", args: incidentServer,
		long: aboutSnapshots + " Now replace {server}.",
		holds: func(c on) bool {
			e := c.incident(assessment.SnapshotTaken)
			return e != nil && c.a.Server(e.Server).Liveness == assessment.Gone
		}}
)

// The result so far of the visitor's last write, for the first screen.
var (
	Durable = &Kind{name: "story.durable", about: OfRequest, predicts: true,
		long: "{request} is committed: a majority has saved it, so a crash cannot lose it.",
		holds: func(c on) bool {
			return Confirmed.holds(c) && !c.inMemory() && !c.someLogDeleted()
		}}
	InMemory = &Kind{name: "story.inMemory", about: OfRequest,
		long: "{request} is committed: a majority has it, but only in memory.",
		holds: func(c on) bool {
			return Confirmed.holds(c) && c.inMemory() && c.a.Service == assessment.Available
		}}
	SentAgain = &Kind{name: "story.sentAgain", about: OfRequest, predicts: true,
		long: "{request} was sent again because no confirmation came, and the servers apply only " +
			"its first copy.",
		holds: func(c on) bool {
			mayBeApplied := c.is(assessment.Waiting) || c.is(assessment.Confirmed)
			return c.write() && c.r.IsDuplicated && mayBeApplied && c.available()
		}}
	MayTakeEffect = &Kind{name: "story.mayTakeEffect", about: OfRequest,
		long:  "No confirmation came for {request}. It may or may not take effect later.",
		holds: func(c on) bool { return c.write() && c.is(assessment.OutcomeUnknown) }}
	ConfirmationOnItsWay = &Kind{name: "story.confirmationOnItsWay", about: OfRequest,
		long: "{request} is committed, but the confirmation has not arrived yet.",
		holds: func(c on) bool {
			if !c.write() {
				return false
			}
			waitsAfterCommit := c.is(assessment.Waiting) && c.r.Committed
			return c.waits(assessment.ForAnswer) || (waitsAfterCommit && c.a.Guarantees.Hold())
		}}
	CannotConfirm = &Kind{name: "story.cannotConfirm", about: OfRequest, predicts: true,
		long: "{server} cannot reach a majority, so it cannot confirm {request}.",
		holds: func(c on) bool {
			isPendingWrite := c.write() &&
				(c.waits(assessment.ForCommit) || c.waits(assessment.ForArrival))
			if !isPendingWrite {
				return false
			}
			return c.s.Leads() && c.s.Majority == assessment.No && !c.s.CommitsLate
		}}
	BeingCopied = &Kind{name: "story.beingCopied", about: OfRequest, predicts: true, args: reach,
		long: "The leader copies {request} to the others, and answers when {majority} have it.",
		holds: func(c on) bool {
			return c.write() && c.waits(assessment.ForCommit) && c.available() &&
				!c.s.Config.Joint() && len(c.s.Config.Voters) > 1
		}}
	TowardsLeader = &Kind{name: "story.towardsLeader", about: OfRequest,
		long: "{request} is on its way to the leader.",
		holds: func(c on) bool {
			return c.write() && c.waits(assessment.ForArrival) && c.s.Leads()
		}}
)

// Short facts for screen readers, and for the hints of the course.
var (
	NewestTerm = &Kind{name: "summary.term", short: "term {term}",
		holds: func(c on) bool { return c.anyKnown() && !(c.outOfTouch() && c.a.LeaderMayHide()) },
		args:  func(c on) Statement { return Statement{Term: c.newestTerm()} }}
	VotersUp = &Kind{name: "summary.up", short: "{count} up",
		holds: func(c on) bool { return c.anyKnown() && !c.outOfTouch() },
		args: func(c on) Statement {
			return Statement{Count: c.a.Count(raft.Configuration{Voters: c.a.Voters().Voters},
				(*server).Runs)}
		}}
	Learners = &Kind{name: "summary.learners", short: "{number} {learner|learners}",
		holds: func(c on) bool { return len(c.a.Config.Learners) > 0 },
		args:  func(c on) Statement { return Statement{Number: int64(len(c.a.Config.Learners))} }}
	IsLeader = &Kind{name: "hint.leader", about: OfServer,
		long:  "{server} is the leader of term {term}.",
		holds: func(c on) bool { return c.s.Leads() }}
	LeadsCutOff = &Kind{name: "hint.leadsCutOff", about: OfServer,
		long: "{server} is cut off, but still acts as leader.",
		holds: func(c on) bool {
			return c.s.Leads() && c.s.Majority == assessment.No &&
				FaultAround(c.a, c.s, CutOff).Kind != nil &&
				c.a.Find(func(s *server) bool { return s != c.s && c.a.Linked(c.s, s) }) == nil
		}}
	InOldTerm = &Kind{name: "hint.oldTerm", about: OfServer,
		long: "{server} has not heard of term {otherTerm}.",
		holds: func(c on) bool {
			return c.s.Known && c.s.Obscurity == assessment.Observed && c.s.Term < c.newestTerm()
		},
		args: func(c on) Statement { return Statement{OtherTerm: c.newestTerm()} }}
	WaitsForDisk = &Kind{name: "hint.waitsForDisk", about: OfServer,
		long:  "{server} is still waiting for its disk.",
		holds: func(c on) bool { return c.savesVote() }}
)

func (c on) newestTerm() (newest raft.Term) {
	for i := range c.a.Servers {
		newest = max(newest, c.a.Servers[i].Term)
	}
	return newest
}
