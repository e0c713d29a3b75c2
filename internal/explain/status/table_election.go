package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

func votes(c on) Statement {
	return Statement{Count: c.s.Votes, Number: int64(c.s.Votes.New.Yes)}
}

// savesVote reports whether a candidate has no vote, because its own counts only once it is saved.
func (c on) savesVote() bool {
	return c.acts(raft.Candidate) && c.s.Vote == c.s.ID && c.s.Counts(c.s.ID) &&
		!c.s.VotedFor(c.s.ID) && c.s.Disk.VoteUnsaved && c.s.Votes.New.Yes+c.s.Votes.Old.Yes == 0
}

// counts reports whether a server campaigns in a role, and its votes are known.
func (c on) counts(role raft.Role) bool {
	return c.acts(role) && c.s.Votes.New.Of > 0 && !c.s.Votes.Enough()
}

// alone reports whether a candidate has its own vote, and no answer.
func (c on) alone() bool {
	v, no := c.s.Votes, c.s.Refusals
	return c.acts(raft.Candidate) && c.s.Vote == c.s.ID && max(v.New.Yes, v.Old.Yes) <= 1 &&
		no.New.Yes+no.Old.Yes == 0
}

func (c on) timedOut() bool {
	e := c.occurrence(assessment.Campaign)
	return c.s.Campaigns() && e != nil && e.TimedOut
}

// refuser returns a voter that has refused a candidate because of its log, if the two logs still
// show the reason. The last terms decide, and the lengths only if those are equal (section 5.4.1).
func (c on) refuser(byTerm bool) *server {
	own := c.s.Last
	return c.a.Find(func(voter *server) bool {
		why := raft.WhyLogBehindIndex
		if own.Term < voter.Last.Term {
			why = raft.WhyLogBehindTerm
		}
		if !c.s.Campaigns() || !c.s.RefusedBy(voter.ID, why) || !voter.Ahead(c.s) {
			return false
		}

		hasMovedOn := voter.Term > c.s.Term && c.s.Role != raft.PreCandidate
		if hasMovedOn {
			return false
		}

		hasOlderLastEntry := why == raft.WhyLogBehindTerm && own.Index > 0
		return !byTerm || hasOlderLastEntry
	})
}

// tied reports whether a candidate and a rival share the highest count, and no voter that is alive
// can still vote in the term.
func (c on) tied() bool {
	own, level := c.s.Votes.New, false
	open := own.Of
	for i := range c.a.Servers {
		switch s := &c.a.Servers[i]; {
		case s.IsDown() && c.s.Counts(s.ID) && (s.Term != c.s.Term || s.Vote == 0):
			open--
		case s.Runs() && s.Role == raft.Candidate && s.Term == c.s.Term:
			if s.Votes.New.Yes > own.Yes {
				return false
			}
			open, level = open-s.Votes.New.Yes, level || (s != c.s && s.Votes.New.Yes == own.Yes)
		}
	}
	return level && open <= 0
}

// The progress of a campaign. The detail of the first three is for screen readers.
var (
	SavesVote = &Kind{name: "campaign.savesVote", about: OfServer, section: "5.2", fleeting: true,
		long:   "{server} is a candidate in term {term} and is saving its own vote.",
		short:  "saving its vote",
		detail: "candidate in term {term}, saving its own vote",
		holds:  func(c on) bool { return c.savesVote() },
		args:   func(c on) Statement { return Statement{Count: c.a.Count(c.s.Config, nobody)} }}
	HasVotes = &Kind{name: "campaign.votes", about: OfServer, section: "5.2", fleeting: true,
		long:   "{server} is a candidate in term {term} and has {votes}; {needed}.",
		short:  "{number} {vote|votes}, needs {majority}",
		detail: "candidate in term {term}: {share}",
		holds:  func(c on) bool { return c.counts(raft.Candidate) }, args: votes}
	HasPreVotes = &Kind{name: "campaign.preVotes", about: OfServer, section: "thesis 9.6",
		long:  "{server} asks whether it would win term {otherTerm}.",
		short: "{number} would vote, needs {majority}", fleeting: true,
		detail: "asks whether it would win: {share}",
		holds:  func(c on) bool { return c.counts(raft.PreCandidate) },
		args: func(c on) Statement {
			s := votes(c)
			s.OtherTerm = c.s.Term + 1
			return s
		}}
	VotesForItself = &Kind{name: "campaign.ownVote", about: OfServer,
		long: "Its first vote is its own", short: "Votes for itself",
		holds: func(c on) bool { return c.alone() }}
	TimedOut = &Kind{name: "campaign.timedOut", about: OfServer,
		long: "Timed out, and votes for itself", short: "Votes for itself",
		holds: func(c on) bool { return c.alone() && c.timedOut() }}
	TimedOutEarly = &Kind{name: "campaign.timedOutEarly", about: OfServer,
		long: "Timed out too early", detail: "A vote is still on its way",
		holds: func(c on) bool { return c.s.Messages.LateVote && c.timedOut() }}
	TermRises = &Kind{name: "campaign.termRises", about: OfServer, predicts: true,
		long: "No majority: it cannot win", detail: "Each timeout raises its term",
		short: "Its term rises",
		holds: func(c on) bool {
			set := &c.a.Settings
			return c.alone() && c.timedOut() && c.s.Majority == assessment.No && !c.a.MayWin(c.s) &&
				set.Known && !set.PreVote && !set.ManualElections
		}}
	RefusedForLog = &Kind{name: "campaign.logBehind", about: OfServer,
		long: "Was refused: log is behind", detail: "It lacks {entry}", short: "Log is behind",
		holds: func(c on) bool { v := c.refuser(false); return v != nil && c.s.Lacks(v.Last) },
		args: func(c on) Statement {
			return Statement{Peer: c.refuser(false).ID, Entry: c.refuser(false).Last}
		}}
	RefusedForTerm = &Kind{name: "campaign.olderLastTerm", about: OfServer,
		long: "Was refused: older last term", short: "Older last term",
		detail: "Its log ends in term {term}, not {otherTerm}",
		holds:  func(c on) bool { return c.refuser(true) != nil },
		args: func(c on) Statement {
			voter := c.refuser(true)
			return Statement{Peer: voter.ID, Term: c.s.Last.Term, OtherTerm: voter.Last.Term}
		}}
	Tie = &Kind{name: "campaign.tie", about: OfServer,
		long: "A tie: nobody has a majority", detail: "A new election must decide", short: "A tie",
		holds: func(c on) bool {
			if !c.counts(raft.Candidate) || c.s.Config.Joint() || c.a.VotersDisputed {
				return false
			}
			hasSeveralBallots := c.s.Votes.New.Yes+c.s.Refusals.New.Yes > 1
			isTermLeaderless := c.a.Leader == nil || c.a.Leader.Term < c.s.Term
			return hasSeveralBallots && c.tied() && isTermLeaderless
		}}
	AsksFirst = &Kind{name: "campaign.asks", about: OfServer,
		long: "Asks whether it could win", detail: "Its term stays {term}",
		short: "Its term stays {term}",
		holds: func(c on) bool { return c.acts(raft.PreCandidate) }}
	WouldLose = &Kind{name: "campaign.wouldLose", about: OfServer,
		long: "Would lose: no election", detail: "Its term stays {term}",
		short: "Its term stays {term}",
		holds: func(c on) bool {
			no := c.s.Refusals.New
			return c.counts(raft.PreCandidate) && no.Of-no.Yes < no.Needs()
		}}
	OnlyAsked = &Kind{name: "campaign.onlyAsked", about: OfServer,
		long: "Only asked: no election", detail: "Its term stays {term}",
		short: "Its term stays {term}",
		holds: func(c on) bool {
			e := c.occurrence(assessment.Campaign)
			return c.acts(raft.Follower) && e != nil && e.Pre
		},
		args: func(c on) Statement { return Statement{At: c.s.Since} }}
	Elected = &Kind{name: "campaign.elected", about: OfServer,
		long: "Elected: {count} are enough", title: "Elected", short: "{count} are enough",
		holds: func(c on) bool { return c.won() && !c.s.Config.Joint() && c.s.Votes.New.Of > 1 },
		args:  func(c on) Statement { return Statement{Count: c.s.Votes, At: c.s.Since} }}
	WonWith = &Kind{name: "campaign.wonWith", about: OfServer, section: "5.2",
		long:  "It won with the votes of {servers} ({share}).",
		holds: func(c on) bool { return c.won() && c.s.Votes.New.Of > 1 },
		args: func(c on) Statement {
			return Statement{Count: c.s.Votes, Servers: c.a.Select(func(voter *server) bool {
				return c.s.Counts(voter.ID) && c.s.VotedFor(voter.ID)
			})}
		}}
	StepsDown = &Kind{name: "campaign.stepsDown", about: OfServer,
		long: "Saw a higher term: steps down", detail: "{peer} was in term {term}",
		short: "Steps down",
		holds: func(c on) bool {
			e := c.occurrence(assessment.StepDown)
			return e != nil && e.Peer != 0
		},
		args: func(c on) Statement { return fromOccurrence(c.occurrence(assessment.StepDown)) }}
)

func nobody(*server) bool { return false }

// won reports whether a leader still reaches a majority, and still uses the configuration under
// which it was elected. A configuration entry of its own term was appended after the election.
func (c on) won() bool {
	changed := c.s.At(max(c.s.ConfigIndex, c.s.Base.Index)).Term == c.s.Term && c.s.ConfigIndex > 0
	return c.s.Leads() && c.s.Majority == assessment.Yes && c.s.Votes.New.Of > 0 &&
		c.s.Votes.Enough() && !changed
}

// overdueBelow is the remaining fraction of an election timeout, in percent, below which a
// heartbeat is overdue.
const overdueBelow = 60

// A follower's election timer.
var (
	TimerRefilled = &Kind{name: "timer.refilled", about: OfServer,
		long: "A heartbeat refills the timer", detail: "So it starts no election",
		holds: func(c on) bool {
			l := c.a.Server(c.s.Follows)
			return c.acts(raft.Follower) && c.had(assessment.Heartbeat) && l.Leads() &&
				c.a.Delivers(l, c.s)
		},
		args: func(c on) Statement { return Statement{At: c.s.Timer.From, Peer: c.s.Follows} }}
	TimerRunsDown = &Kind{name: "timer.runsDown", about: OfServer,
		long: "No heartbeat: timer runs down", detail: "Timeout within {number} ms",
		short: "No heartbeat",
		holds: func(c on) bool {
			t := c.s.Timer
			return c.acts(raft.Follower) && c.s.Counts(c.s.ID) && !c.s.BadClock &&
				t.Deadline > c.a.Now && 100*(t.Deadline-c.a.Now) < overdueBelow*(t.Deadline-t.From)
		},
		args: func(c on) Statement {
			ms := int64((c.s.Timer.Deadline - c.a.Now + raft.Millisecond - 1) / raft.Millisecond)
			if ms >= 10 {
				ms = (ms + 9) / 10 * 10
			}
			return Statement{Number: ms}
		}}
)
