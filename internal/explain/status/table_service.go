package status

import (
	"fmt"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// hopeful reports whether there is no working leader, although some server could be elected.
func (c on) hopeful() bool {
	return c.a.Service.Out() && c.a.Find(func(s *server) bool {
		return s.Obstacle == assessment.NoObstacle
	}) != nil && !c.a.Stalled()
}

func loss(c on) Statement {
	ppm := int64(c.a.Settings.Loss)
	text := strings.TrimRight(fmt.Sprintf("%d.%s", ppm/10_000,
		fmt.Sprintf("%d", 10_000+ppm%10_000)[1:]), "0")
	return Statement{Text: strings.TrimSuffix(text, ".")}
}

func timeouts(c on) Statement {
	set := &c.a.Settings
	return Statement{Timeouts: Timeouts{set.RoundTrip, set.ElectionMin, set.ElectionMax}}
}

// isolated reports whether a server campaigns because the messages of a working leader do not
// reach it.
func (c on) isolated(role raft.Role) bool {
	return c.a.Settings.Known && !c.a.Settings.ManualElections && c.acts(role) &&
		c.a.Service == assessment.Available && !c.a.Delivers(c.a.Leader, c.s)
}

const timeoutAdvice = "The election timeout should be several times the round trip."

// The settings that explain a simulation. A title says why there is no leader.
var (
	NoMessageArrives = &Kind{name: "setting.totalLoss", section: "5.1", setting: "loss",
		title: "No message arrives",
		long:  "Message loss is set to 100 %, so no server can reach another.",
		holds: func(c on) bool {
			return c.a.Settings.Lossy && c.a.Settings.Loss >= assessment.TotalLoss
		}}
	ManualElections = &Kind{name: "setting.manual", section: "5.2", setting: "elections",
		title: "No election starts by itself", long: "Elections start only when you say.",
		detail: "Select a server and start an election, or let elections start by timer again.",
		holds: func(c on) bool {
			return c.a.Settings.ManualElections && c.hopeful() && c.a.Settings.VotesInFlight == 0 &&
				c.a.Find(func(s *server) bool { return s.Runs() && s.Disk.VoteUnsaved }) == nil
		}}
	NoElectionFinishes = &Kind{name: "setting.timeoutHopeless", section: "5.6", args: timeouts,
		title: "No election can finish", setting: "electionTimeout", detail: timeoutAdvice,
		long: "A vote needs about {roundTrip} ms to come back, but every candidate gives up " +
			"within {electionMax} ms.", predicts: true,
		holds: func(c on) bool {
			set := &c.a.Settings
			return set.TimeoutTooShort && set.RoundTrip*4/5 > set.ElectionMax && c.hopeful() &&
				c.a.Find(func(s *server) bool {
					return s.BadClock || (s.Messages.Vote && !s.Messages.LateVote)
				}) == nil
		}}
	TimeoutTooShort = &Kind{name: "setting.timeoutShort", section: "5.6", args: timeouts,
		title: "Elections can time out too early", setting: "electionTimeout",
		detail: timeoutAdvice,
		long: "A vote needs about {roundTrip} ms to come back, but a candidate may give up after " +
			"{electionMin} ms.",
		holds: func(c on) bool { return c.a.Settings.TimeoutTooShort }}
	RangeTooNarrow = &Kind{name: "setting.rangeNarrow", section: "5.2", setting: "electionTimeout",
		title:  "Servers time out together",
		long:   "The timeouts differ by at most {electionRange} ms, so the next vote can split.",
		detail: "A wider random range lets one server ask first.",
		holds:  func(c on) bool { return c.a.Settings.RangeTooNarrow }, args: timeouts}
	VotesGetLost = &Kind{name: "setting.votesLost", section: "5.2", setting: "loss", args: loss,
		title: "Votes are getting lost", long: "Message loss is set to {text} %.",
		detail: "A candidate that misses too many votes needs another election.",
		holds: func(c on) bool {
			return c.a.Settings.Lossy && c.a.Settings.VotesLost > 0 && c.hopeful()
		}}
	Lossy = &Kind{name: "setting.loss", section: "5.1", setting: "loss", args: loss,
		long:  "Message loss is set to {text} %.",
		holds: func(c on) bool { return c.a.Settings.Lossy }}
	PreVoteOff = &Kind{name: "setting.preVoteOff", about: OfServer, section: "thesis 9.6",
		long: "Pre-vote is off, so {server} has raised its term to {term}.", setting: "preVote",
		holds: func(c on) bool {
			return !c.a.Settings.PreVote && c.isolated(raft.Candidate) && c.s.Term > c.a.Leader.Term
		}}
	PreVoteOn = &Kind{name: "setting.preVoteOn", about: OfServer, section: "thesis 9.6",
		long:    "Pre-vote is on, so {server} asks first and stays in term {term}.",
		setting: "preVote",
		holds: func(c on) bool {
			return c.a.Settings.PreVote && c.isolated(raft.PreCandidate) &&
				c.s.Term <= c.a.Leader.Term
		}}
)

// What happens if nobody interferes, and what would end an outage.
var (
	WillElect = &Kind{name: "forecast.elects", section: "5.2",
		long: "Writes work again as soon as a new leader is elected.",
		holds: func(c on) bool {
			return c.a.Forecast == assessment.Elects && c.a.Outages.HadLeader
		}}
	WorksAgain = &Kind{name: "forecast.worksAgain", section: "5.2", args: running,
		long: "Writes work again when {least} are running and can reach each other.",
		holds: func(c on) bool {
			set := &c.a.Settings
			return c.a.Forecast == assessment.Blocked && c.a.Recoverable().Enough() &&
				len(c.a.Config.Voters) > 1 && !c.a.Changing() && !c.a.VotersDisputed &&
				!set.ManualElections && !set.Adverse &&
				c.a.Find(func(s *server) bool {
					return s.Doubtful || s.Disk.Blocks() || s.Disk.Corrupt || s.Disk.Replaced ||
						s.BadClock
				}) == nil
		}}
	TooFewLeft = &Kind{name: "forecast.tooFewLeft", section: "5.2",
		long: "Only {shareOf} can still run, and {needed}.",
		holds: func(c on) bool {
			return c.a.Forecast == assessment.Blocked && !c.a.Recoverable().Enough()
		},
		args: func(c on) Statement { return Statement{Count: c.a.Recoverable()} }}
	// A leader that has not stepped down yet might still remove a voter, and so regain a majority.
	MajorityLostData = &Kind{name: "forecast.majorityLostData", section: "5.2",
		long: "Too many servers have lost their data. Without a majority, no leader can be " +
			"elected and no server can be replaced.",
		holds: func(c on) bool {
			mayHaveData := func(s *server) bool {
				return s.IsDown() && !s.Disk.Volatile && !s.Disk.Lost
			}
			return TooFewLeft.holds(c) && c.a.Find((*server).Leads) == nil &&
				c.a.Find(mayHaveData) == nil
		}}
)

// tolerates reports whether it is known how many more failures the cluster can survive, and the
// number matches.
func (c on) tolerates(matches func(t assessment.Tolerance) bool) bool {
	t := c.a.Tolerance()
	return !t.Unknown && (t.More < 0 || !c.hamperedBySettings()) && matches(t)
}

// hamperedBySettings reports whether there is an outage that the settings may keep from ending,
// however many servers are connected.
func (c on) hamperedBySettings() bool { return c.a.Settings.Adverse && c.a.Service.Out() }

func tolerance(c on) Statement {
	t := c.a.Tolerance()
	s := Statement{Number: int64(t.More), Count: t.Connected, CountsSavers: t.SomeCannotSave,
		Servers: assessment.ListOf(t.Critical),
		Text:    fmt.Sprintf("%d more failures", t.More)}
	if t.Least {
		s.Text = "at least one more failure"
	} else if t.More == 1 {
		s.Text = "one more failure"
	} else if t.More == 0 {
		s.Text = "no more failures"
	}
	return s
}

// How many more failures the cluster can survive.
var (
	Survives = &Kind{name: "tolerance.more", args: tolerance, predicts: true,
		long: "The cluster can survive {text}: {shareOf} are {connected}, and {needed}.",
		holds: func(c on) bool {
			return !c.a.Source.Partial && c.tolerates(func(t assessment.Tolerance) bool {
				return t.More > 0 && t.More == t.Connected.Spare()
			})
		}}
	// With cuts, the best connected voter can reach more voters than those that would remain.
	SurvivesFewer = &Kind{name: "tolerance.cuts", args: tolerance, predicts: true,
		long: "With these links cut, the cluster can survive {text}.",
		holds: func(c on) bool {
			return !c.a.Source.Partial && c.tolerates(func(t assessment.Tolerance) bool {
				return t.More >= 0 && t.More < t.Connected.Spare() && len(t.Critical) != 1
			})
		}}
	SurvivesNone = &Kind{name: "tolerance.none", args: tolerance, predicts: true,
		long: "The cluster cannot survive another failure: {shareOf} are {connected}, and " +
			"{needed}.",
		holds: func(c on) bool {
			return c.tolerates(func(t assessment.Tolerance) bool {
				return t.More == 0 && len(t.Critical) > 1
			})
		}}
	MustNotFail = &Kind{name: "tolerance.critical", args: tolerance, predicts: true,
		long: "{servers} must not fail: without it nothing can be committed.",
		holds: func(c on) bool {
			return c.tolerates(func(t assessment.Tolerance) bool { return len(t.Critical) == 1 })
		}}
	TooFewConnected = &Kind{name: "tolerance.exceeded", args: tolerance,
		long: "At most {shareOf} are {connected}, and {needed}.",
		holds: func(c on) bool {
			return c.tolerates(func(t assessment.Tolerance) bool { return t.More < 0 })
		}}
	// Connected only counts, for when a disabled rule or the settings allow no prediction.
	Connected = &Kind{name: "tolerance.connected", args: tolerance,
		long: "{shareOf} are {connected}, and {needed}.",
		holds: func(c on) bool {
			t := c.a.Tolerance()
			return !t.Unknown && t.More >= 0 && (!c.a.Guarantees.Hold() || c.hamperedBySettings())
		}}
	ToleranceUnknown = &Kind{name: "tolerance.unknown",
		long:  "It is not known how many failures the cluster can survive.",
		holds: func(c on) bool { return c.a.Tolerance().Unknown }}
)

// started reports whether the cluster is known to have had a leader. A crash resets a commit index.
func (c on) started() bool {
	return c.a.Outages.HadLeader ||
		c.a.Find(func(s *server) bool { return s.Last.Index > 0 }) != nil
}

// mayRecover reports whether the next write may succeed in spite of an outage.
func (c on) mayRecover() bool {
	return c.a.Service == assessment.DiskFault || c.a.Service == assessment.NoProgress
}

// out reports whether writes certainly fail. While a rule is off, a leader may commit without a
// majority.
func (c on) out() bool {
	if !c.a.Service.Out() || c.mayRecover() {
		return false
	}
	return c.a.Guarantees.Rule == "" || c.a.Find((*server).Leads) == nil
}

// outage returns how long the current outage has lasted at least, or 0 if that is not known.
func (c on) outage() raft.Time {
	if p := c.a.Outages.Current(); p != nil && !p.Initial {
		return max(c.a.Now-p.From, c.a.NoCommitFor)
	}
	return c.a.NoCommitFor
}

// startKnown reports whether the current outage was observed from its start.
func (c on) startKnown() bool {
	p := c.a.Outages.Current()
	return p != nil && !p.Initial && (p.ByFault || !c.a.Source.RealTime)
}

func (c on) longOutage() bool {
	return c.a.NoCommitFor > 0 || (c.out() && c.started() && c.outage() >= raft.Second)
}

// outageAge omits fractions, which would change too fast.
func outageAge(c on) Statement {
	if seconds := int64(c.outage() / raft.Second); seconds < 100 {
		return Statement{Number: seconds, Text: "s"}
	}
	return Statement{Number: int64(c.outage() / (60 * raft.Second)), Text: "min"}
}

func longestOutage(c on) Statement {
	o := &c.a.Outages
	s := Statement{At: o.Since, Number: int64(len(o.Lengths))}
	s.Text, s.Took = o.Longest().Estimate()
	return s
}

func (c on) anyOutcome(outcome assessment.Outcome) bool {
	return c.a.Newest(func(r *assessment.Request) bool { return r.Outcome == outcome }) != nil
}

// Whether the cluster accepts writes. The page's header shows the short wordings.
var (
	Available = &Kind{name: "service.available", title: "Writes can be committed", short: "✓ " +
		"available",
		holds: func(c on) bool { return c.a.IsAvailable() }}
	Starting = &Kind{name: "service.starting", short: "no leader yet",
		holds: func(c on) bool { return c.out() && !c.started() }}
	WritesWait = &Kind{name: "service.waiting", vital: true, short: "writes wait",
		long:  "New writes cannot be committed now.",
		holds: func(c on) bool { return c.out() }}
	Outage = &Kind{name: "service.outage", short: "✗ {number} {text} outage", args: outageAge,
		holds: func(c on) bool { return c.longOutage() && c.startKnown() }}
	// OutageOfAtLeast began some time before it was observed.
	OutageOfAtLeast = &Kind{name: "service.outageAtLeast", short: "✗ {number}+ {text} outage",
		args: outageAge, holds: func(c on) bool { return c.longOutage() && !c.startKnown() }}
	// OutageOfUnknownLength was in progress when the observation began.
	OutageOfUnknownLength = &Kind{name: "service.outageEarlier", short: "✗ outage",
		holds: func(c on) bool {
			p := c.a.Outages.Current()
			return c.out() && c.started() && p != nil && p.Initial && c.a.Now-p.From >= raft.Second
		}}
	Impaired = &Kind{name: "service.impaired", vital: true, short: "writes in doubt",
		long:  "Writes may wait or fail.",
		holds: func(c on) bool { return c.a.Service.Out() && !c.out() }}
	ServiceUnknown = &Kind{name: "service.unknown", short: "not visible",
		holds: func(c on) bool { return !c.a.IsAvailable() && !c.a.Service.Out() }}
	AWriteIsLost = &Kind{name: "service.writeLost", short: "✗ write lost",
		holds: func(c on) bool { return c.anyOutcome(assessment.Lost) }}
	AReadIsOutdated = &Kind{name: "service.readOutdated", short: "✗ outdated read",
		holds: func(c on) bool { return c.anyOutcome(assessment.Stale) }}
	LostWithMemory = &Kind{name: "service.lostWithMemory",
		long: "A confirmed write was lost because the servers have no disks. These checks " +
			"assume that saved data survives a crash.",
		holds: func(c on) bool {
			return c.anyOutcome(assessment.Lost) && c.a.Guarantees.Hold() &&
				c.a.Find(func(s *server) bool { return s.Disk.Volatile }) != nil
		}}
)

func (c on) liveOutage() *assessment.Period {
	if !c.a.Source.RealTime || c.a.Source.Disconnected {
		return nil
	}
	return c.a.Outages.Current()
}

// outages returns the number of known outages, or 0 if the length of none is known.
func (c on) outages() int {
	if c.a.Outages.Unseen > 0 {
		return 0
	}
	return len(c.a.Outages.Lengths)
}

// The outages of a live cluster.
var (
	OutageBegan = &Kind{name: "outage.began", long: "This began at {clock}, {span} ago.",
		holds: func(c on) bool { return c.liveOutage() != nil && c.startKnown() },
		args: func(c on) Statement {
			return Statement{At: c.a.Now - c.outage(),
				Span: c.outage()}
		}}
	OutageBeganEarlier = &Kind{name: "outage.beganEarlier",
		long:  "This began at {clock} or earlier.",
		holds: func(c on) bool { return c.liveOutage() != nil && !c.startKnown() },
		args: func(c on) Statement {
			return Statement{At: min(c.liveOutage().From, c.a.Now-c.a.NoCommitFor)}
		}}
	NoOutage = &Kind{name: "outage.none", long: "No outage since {clock}.",
		holds: func(c on) bool {
			return c.committing() && c.a.Leader.Runs() && c.a.Outages.HadLeader &&
				len(c.a.Outages.Lengths) == 0 && c.a.Outages.Unseen == 0
		},
		args: func(c on) Statement { return Statement{At: c.a.Outages.Since} }}
	OneOutage = &Kind{name: "outage.one", args: longestOutage,
		long:  "1 outage since {clock}, lasting {text}{took}.",
		holds: func(c on) bool { return c.outages() == 1 && c.a.HasAllOutages() }}
	Outages = &Kind{name: "outage.several", args: longestOutage,
		long:  "{number} outages since {clock}. The longest lasted {text}{took}.",
		holds: func(c on) bool { return c.outages() > 1 && c.a.HasAllOutages() }}
	OneOutageOrMore = &Kind{name: "outage.oneOrMore", args: longestOutage,
		long:  "1 known outage since {clock}, lasting {text}{took}. There may have been others.",
		holds: func(c on) bool { return c.outages() == 1 && !c.a.HasAllOutages() }}
	OutagesOrMore = &Kind{name: "outage.severalOrMore", args: longestOutage,
		long: "{number} known outages since {clock}. The longest lasted {text}{took}. There may " +
			"have been others.",
		holds: func(c on) bool { return c.outages() > 1 && !c.a.HasAllOutages() }}
	OutageUnseen = &Kind{name: "outage.unseen",
		long:  "The leader has changed since {clock}. It is not known how long writes had to wait.",
		holds: func(c on) bool { return c.a.Source.RealTime && c.a.Outages.Unseen > 0 },
		args:  func(c on) Statement { return Statement{At: c.a.Outages.Since} }}
	TookOver = &Kind{name: "outage.failover", long: "{server} took over as leader after {span}.",
		holds: func(c on) bool {
			e := c.a.Occurrences.Of(assessment.Election)
			return c.a.Source.RealTime && e != nil && e.Failover > 0
		},
		args: func(c on) Statement {
			e := c.a.Occurrences.Of(assessment.Election)
			return Statement{Server: e.Server, Term: e.Term, At: e.At, Span: e.Failover}
		}}
)
