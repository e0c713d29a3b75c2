package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/raft"
)

func leader(c on) Statement { return Statement{Server: c.a.Leader.ID, Term: c.a.Leader.Term} }

// stopped returns the last leader if it is down or paused. Its Server is 0 otherwise.
func (c on) stopped() assessment.Leadership {
	last := c.a.LastElected()
	if s := c.a.Server(last.Server); s == nil || s.Obstacle != assessment.NotRunning ||
		!c.stoppedAsLeader(s, last.Term) {
		return assessment.Leadership{}
	}
	return last
}

// stoppedAsLeader reports whether a server still led a term when it crashed or was paused. Without
// a history, the only evidence is that the others follow it.
func (c on) stoppedAsLeader(s *server, term raft.Term) bool {
	if s.Liveness == assessment.Paused {
		return s.Role == raft.Leader
	}
	e := s.Occurrences.Of(assessment.LeaderCrash)
	return (e != nil && e.Term == term) || !c.a.Outages.HadLeader
}

// led reports whether the leader is running, or is reported to be.
func (c on) led() bool { return c.a.Leader != nil && c.a.Leader.Liveness != assessment.Paused }

func (c on) anyKnown() bool {
	return c.a.Find(func(s *server) bool {
		return s.Known || s.Liveness != assessment.LivenessUnknown
	}) != nil
}

func (c on) anyHeard() bool { return c.a.Find(func(s *server) bool { return s.Heard }) != nil }

// Who leads. The short wordings are parts of the summary for screen readers.
var (
	NothingKnown = &Kind{name: "cluster.unknown", title: "Nothing is known yet",
		long:  "No server has been heard from yet.",
		holds: func(c on) bool { return !c.anyKnown() && !c.anyHeard() }}
	NoneVisible = &Kind{name: "cluster.notVisible", title: "No server is visible from here",
		long: "Nothing is known about the state of the cluster.",
		holds: func(c on) bool {
			return !c.anyKnown() && (c.anyHeard() || c.a.Source.Partial)
		}}
	Leads = &Kind{name: "leader.leads", title: "{server} leads term {term}",
		short: "{server} leads",
		holds: func(c on) bool { return c.led() }, args: leader}
	CannotCommit = &Kind{name: "leader.cannotCommit", args: leader, predicts: true,
		title: "{server} leads term {term} but cannot commit",
		holds: func(c on) bool {
			// The other servers can commit without a leader's own disk.
			return c.led() && c.a.Service.Out() && !c.mayRecover() &&
				!c.a.MayGainMajority() && !c.a.Leader.CommitsLate
		}}
	WithoutMajority = &Kind{name: "leader.withoutMajority", args: leader,
		title: "{server} leads term {term} without a majority",
		holds: func(c on) bool { return c.a.Service == assessment.NoMajority }}
	LeaderStopped = &Kind{name: "leader.stopped",
		title: "{server}, the leader of term {term}, is {text}",
		short: "the leader {server} is {text}",
		holds: func(c on) bool { return c.stopped().Server != 0 },
		args: func(c on) Statement {
			last := c.stopped()
			return Statement{Server: last.Server, Term: last.Term,
				Text: stoppedText(c.a.Server(last.Server))}
		}}
	NoLeader = &Kind{name: "leader.none", title: "There is no leader", short: "nobody leads",
		holds: func(c on) bool { return c.a.Service == assessment.NoLeader }}
	NoLeaderKnown = &Kind{name: "leader.unknown",
		title: "No leader is known here", short: "no leader is known",
		holds: func(c on) bool { return c.a.Leader == nil && c.a.Service != assessment.NoLeader }}
	NobodyCan = &Kind{name: "leader.impossible", title: "No server can become leader",
		holds: func(c on) bool { return c.a.Forecast == assessment.Blocked && c.a.Leader == nil }}
	StillBelieves = &Kind{name: "leader.outdated", about: OfServer, section: "5.1",
		long:  "{server} still believes that it leads term {term}.",
		short: "{server} still believes that it leads term {term}",
		holds: func(c on) bool { return c.a.Outdated(c.s) }}
	Rejected = &Kind{name: "leader.superseded", about: OfServer, section: "5.1",
		long: "{peer} is already in term {otherTerm}.",
		holds: func(c on) bool {
			return c.s == c.a.Leader && c.s.Runs() && c.later() != nil
		},
		args: func(c on) Statement {
			return Statement{Peer: c.later().ID, OtherTerm: c.later().Term}
		}}
	CommitsWith = &Kind{name: "leader.commitsWith", about: OfServer, predicts: true, args: reach,
		long: "It commits a new entry once {least} have saved it.", section: "5.3",
		holds: func(c on) bool { return c.available() && len(c.s.Config.Voters) > 1 }}
	CommitsAlone = &Kind{name: "leader.commitsAlone", about: OfServer, predicts: true,
		long: "It commits a new entry as soon as it has saved it.",
		holds: func(c on) bool {
			return c.available() && len(c.s.Config.Voters) == 1 && c.s.Counts(c.s.ID) &&
				!c.s.Config.Joint()
		}}
	Disrupted = &Kind{name: "leader.disrupted", section: "5.1, thesis 9.6", setting: "preVote",
		long:   "{server} stepped down earlier, because it saw a higher term, {term}.",
		detail: "{peer} had raised its term while it was cut off. Pre-vote prevents this.",
		holds:  func(c on) bool { e := c.disruption(); return e != nil && !e.Removed },
		args:   func(c on) Statement { return fromOccurrence(c.disruption()) }}
	DisruptedByRemoved = &Kind{name: "leader.disruptedByRemoved", section: "6, thesis 4.2.3",
		long: "{peer} was removed, but started an election anyway: its term {term} deposed the " +
			"leader {server}.",
		holds: func(c on) bool { e := c.disruption(); return e != nil && e.Removed },
		args:  func(c on) Statement { return fromOccurrence(c.disruption()) }}
	OnlyLeaders = &Kind{name: "leader.needed", section: "5.3",
		title: "Nothing can be committed now", long: "Only a leader commits entries.",
		holds: func(c on) bool { return c.a.Service.Out() && c.a.Find((*server).Leads) == nil }}
	ChangeUnfinished = &Kind{name: "cluster.joint", section: "6", predicts: true,
		long:  "The membership change is not finished; until it is, two majorities are needed.",
		short: "two majorities are needed",
		holds: func(c on) bool { return c.a.Config.Joint() }}
	Alarm = &Kind{name: "server.alarm", about: OfServer, long: "{remark}: {text}.",
		holds: func(c on) bool { return c.s.Current && c.s.Alarm != "" },
		args:  func(c on) Statement { return Statement{Remark: c.s.AlarmName, Text: c.s.Alarm} }}
)

func (c on) disruption() *assessment.Occurrence { return c.a.Occurrences.Of(assessment.Disruption) }

func (c on) available() bool {
	return c.s == c.a.Leader && c.s.Runs() && c.a.Service == assessment.Available &&
		!c.a.Source.Partial
}

// later returns a voter that a leader reaches, and that is in a later term.
func (c on) later() *server {
	return c.a.Find(func(s *server) bool {
		return c.s.Counts(s.ID) && s.Runs() && c.a.Reaches(c.s, s) && s.Term > c.s.Term
	})
}

func reach(c on) Statement { return Statement{Count: c.s.Reach} }

// voters returns the voters that match: those of the subject, or else those of the cluster.
func (c on) voters(matches func(*server) bool) assessment.List {
	return c.a.Select(func(s *server) bool {
		if c.s == nil {
			return s.Suffrage == assessment.Voter && matches(s)
		}
		return c.s.Counts(s.ID) && matches(s)
	})
}

func (c on) having(liveness assessment.Liveness) assessment.List {
	return c.voters(func(s *server) bool { return s.Liveness == liveness })
}

func (c on) running() assessment.Tally { return c.a.Count(c.a.Voters(), (*server).MayRun) }

func running(c on) Statement { return Statement{Count: c.running()} }

// Which voters take part.
var (
	ReachesTooFew = &Kind{name: "reach.tooFew", about: OfServer, section: "5.3",
		long: "{server} is in contact with {shareOf}{text}, and {needed}.", short: "no majority",
		holds: func(c on) bool {
			return c.s.Runs() && c.s.Majority == assessment.No && !c.a.Source.Partial &&
				c.voters(func(s *server) bool {
					return s.Liveness == assessment.LivenessUnknown && c.a.Linked(c.s, s)
				}).Len == 0
		},
		args: func(c on) Statement {
			if c.s.Counts(c.s.ID) {
				return Statement{Count: c.s.Reach, Text: ", counting itself"}
			}
			return reach(c)
		}}
	EnoughRemain = &Kind{name: "reach.enough", about: OfServer, section: "5.3", args: reach,
		long: "{shareOf} remain, and {enough}.",
		holds: func(c on) bool {
			// A voter that only the leader cannot reach still counts as connected (see Survives).
			r := c.s.Reach
			return c.available() && r.New.Yes+r.Old.Yes < r.New.Of+r.Old.Of && c.later() == nil &&
				c.having(assessment.LivenessUnknown).Len == 0 &&
				c.a.Find(func(s *server) bool {
					return s.Runs() && c.s.Counts(s.ID) && !s.OtherVoters &&
						s.Reach.New.Yes+s.Reach.Old.Yes > r.New.Yes+r.Old.Yes
				}) == nil
		}}
	TooFewRunning = &Kind{name: "reach.tooFewRunning", section: "5.2", args: running,
		long:  "{shareOf} can vote, and {needed}.",
		holds: func(c on) bool { return len(c.a.Config.Voters) > 0 && !c.running().Enough() }}
	NoneReaches = &Kind{name: "reach.none", section: "5.2",
		long: "No server gets replies from a majority.",
		holds: func(c on) bool {
			return c.anyKnown() && c.a.Find(func(s *server) bool {
				return s.MayRun() && s.Majority != assessment.No && s.Counts(s.ID)
			}) == nil
		}}
	NeedsVotes = &Kind{name: "reach.needsVotes", section: "5.2", args: running, predicts: true,
		long:  "A server needs {leastVotes} to become leader.",
		holds: func(c on) bool { return len(c.a.Config.Voters) > 1 && !c.a.VotersDisputed }}
)

func (c on) reported(report assessment.Report) assessment.List {
	return c.a.Select(func(s *server) bool { return s.Report == report && s != c.a.Leader })
}

// following returns the visible servers that follow a leader, or for 0 none.
func (c on) following(leader raft.NodeID) assessment.List {
	return c.a.Select(func(s *server) bool { return s.Runs() && s.Member() && s.Follows == leader })
}

func (c on) unheard(s *server) bool {
	return s.Member() && (s.Obscurity == assessment.Silent || s.Obscurity == assessment.Unreported)
}

// What is known about servers that the observer cannot see.
var (
	NotKnown = &Kind{name: "sight.unknown", long: "The state of {servers} is not known here.",
		holds: func(c on) bool { return c.anyKnown() && c.a.Find(c.unheard) != nil },
		args:  func(c on) Statement { return Statement{Servers: c.a.Select(c.unheard)} }}
	OutOfSight = &Kind{name: "sight.notVisible", about: OfServer,
		long:  "Not visible from here: {servers} ({text}).",
		short: "{servers} {is|are} not visible from here",
		holds: func(c on) bool { return c.s.Obscurity == assessment.NotVisible },
		args: func(c on) Statement {
			return Statement{Text: c.s.Cause, Servers: c.a.Select(func(s *server) bool {
				return s.Obscurity == assessment.NotVisible && s.Cause == c.s.Cause
			})}
		}}
	Remedy = &Kind{name: "sight.remedy", about: OfServer, long: "To see {server}, {text}.",
		holds: func(c on) bool {
			// A server that waits for a snapshot responds at no URL.
			return c.s.Remedy != "" && c.s.Observed.Problem(condition.CatchingUp) == nil
		},
		args: func(c on) Statement { return Statement{Text: c.s.Remedy} }}
	AccordingTo = &Kind{name: "sight.accordingTo", section: "5.2",
		long: "According to {servers}, {server} leads term {term}.",
		holds: func(c on) bool {
			return c.a.Leader != nil && !c.a.Leader.Runs() && c.led() &&
				c.following(c.a.Leader.ID).Len > 0
		},
		args: func(c on) Statement {
			s := leader(c)
			s.Servers = c.following(s.Server)
			return s
		}}
	ReportNoLeader = &Kind{name: "sight.noLeader", section: "5.2",
		long: "{servers} {reports that it has|report that they have} no leader.",
		holds: func(c on) bool {
			return (c.a.Source.Partial || c.a.Source.Infers) && c.following(0).Len > 0
		},
		args: func(c on) Statement { return Statement{Servers: c.following(0)} }}
	ReportedBehind = &Kind{name: "sight.behind", section: "5.3",
		long:  "The leader reports {servers} as behind.",
		holds: func(c on) bool { return c.reported(assessment.ReportedBehind).Len > 0 },
		args: func(c on) Statement {
			return Statement{Servers: c.reported(assessment.ReportedBehind)}
		}}
	ReportedInactive = &Kind{name: "sight.inactive", section: "5.3",
		long:  "The leader reports no response from {servers}.",
		holds: func(c on) bool { return c.reported(assessment.ReportedInactive).Len > 0 },
		args: func(c on) Statement {
			return Statement{Servers: c.reported(assessment.ReportedInactive)}
		}}
)
