package status

import (
	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

func (c on) hindered(obstacle assessment.Obstacle) bool { return c.s.Obstacle == obstacle }

// electable reports whether a server would win an election in which it is the only candidate, no
// message is lost at random, and no voter hears from a leader.
func (c on) electable() bool {
	return c.hindered(assessment.NoObstacle) && c.a.Source.SeesLinks() &&
		!c.s.MayTimeOut && c.a.DisksAllowElection(c.s)
}

// heardLeader returns a running leader, other than the server itself, that one of the server's
// voters is or hears from. It prefers one with followers, and returns nil if there is none.
func (c on) heardLeader() (heard *server) {
	for i := range c.a.Servers {
		l := &c.a.Servers[i]
		if l == c.s || !l.Leads() {
			continue
		}
		hears := c.hears(l)
		if c.a.Find(func(voter *server) bool { return voter != l && hears(voter) }) != nil {
			return l
		} else if hears(l) {
			heard = l
		}
	}
	return heard
}

// hears returns a predicate for the voters that the server can ask, and that follow a leader whose
// messages reach them. The leader follows itself.
func (c on) hears(l *server) func(*server) bool {
	return func(voter *server) bool {
		return voter != c.s && c.s.Counts(voter.ID) && voter.Runs() && c.a.Linked(c.s, voter) &&
			voter.Follows == l.ID && voter.Term == l.Term && c.a.Delivers(l, voter)
	}
}

// listeners returns the followers among the voters that hear from heardLeader.
func listeners(c on) Statement {
	l := c.heardLeader()
	return Statement{Peer: l.ID,
		Servers: c.a.Select(func(voter *server) bool { return voter != l && c.hears(l)(voter) })}
}

// resisted reports whether voters refuse the server because they have a leader. They do that with
// pre-vote (thesis 9.6), and while the leader holds a lease. With CheckQuorum, etcd's followers
// always grant their leader a lease.
func (c on) resisted() bool {
	l := c.heardLeader()
	if l == nil {
		return false
	}
	mayUsePreVote := c.a.Settings.PreVote || !c.a.Settings.Known
	return mayUsePreVote || c.a.Source.Library || l.Lease > c.a.Now
}

const hasMajority = "It reaches a majority whose logs are not newer than its own."

// Whether a server would win an election that began now.
var (
	CanWin = &Kind{name: "win.can", about: OfServer, section: "5.4.1", predicts: true,
		title: "{server} can win an election", long: hasMajority,
		holds: func(c on) bool { return c.electable() && !c.resisted() }}
	CanWinLater = &Kind{name: "win.later", about: OfServer, section: "5.4.1, thesis 9.6",
		title: "{server} can win if no voter hears from a leader", predicts: true,
		long: hasMajority,
		detail: "With pre-vote or leases, a voter that hears from a leader refuses other " +
			"candidates.",
		holds: func(c on) bool { return c.electable() && c.resisted() }}
	// MeetsCondition stands in for the two kinds above when nothing may be predicted.
	MeetsCondition = &Kind{name: "win.meetsCondition", about: OfServer, section: "5.4.1",
		title: "{server} reaches a majority whose logs are not newer than its own",
		holds: func(c on) bool { return c.electable() && !c.a.Guarantees.Hold() }}
	HearLeader = &Kind{name: "win.hearLeader", about: OfServer, section: "5.2", args: listeners,
		long:  "{servers} still {hears|hear} from the leader {peer}.",
		holds: func(c on) bool { return c.heardLeader() != nil && listeners(c).Servers.Len > 0 }}
	CannotWin = &Kind{name: "win.cannot", about: OfServer, predicts: true,
		title: "{server} cannot win an election",
		holds: func(c on) bool {
			if c.s.Leads() {
				return false
			}
			return !c.a.MayWin(c.s) || (!c.s.Runs() && c.a.Stalled())
		}}
	WinUnknown = &Kind{name: "win.unknown", about: OfServer,
		title: "Whether {server} would win is not known here",
		holds: func(c on) bool {
			if Stopped.holds(c) || HasNoVote.holds(c) {
				return false
			}
			if LogIsBehind.holds(c) && !c.a.MayWin(c.s) {
				return false
			}
			if c.s.Majority == assessment.No || c.a.Stalled() {
				return false
			}
			return !c.electable() && (!c.a.Guarantees.Hold() || c.a.MayWin(c.s))
		}}
	AwaitsTimeout = &Kind{name: "win.awaitsTimeout", about: OfServer, section: "5.2",
		long: "It starts an election only if it does not hear from the leader {peer} before its " +
			"timeout expires.",
		holds: func(c on) bool {
			return c.acts(raft.Follower) && c.a.Leader.Leads() && c.s.Follows == c.a.Leader.ID &&
				!c.a.Settings.ManualElections
		},
		args: func(c on) Statement { return Statement{Peer: c.a.Leader.ID} }}
	Stopped = &Kind{name: "win.stopped", about: OfServer, long: "{server} is {text}.",
		short: "{server} is {text}",
		holds: func(c on) bool { return c.hindered(assessment.NotRunning) },
		args:  func(c on) Statement { return Statement{Text: stoppedText(c.s)} }}
	HasNoVote = &Kind{name: "win.noVote", about: OfServer, section: "thesis 4.2.1",
		long:  "{server} has no vote.",
		holds: func(c on) bool { return c.hindered(assessment.NotAVoter) }}
	LogIsBehind = &Kind{name: "win.logBehind", about: OfServer, section: "5.4.1",
		long: "{servers} {has a newer log|have newer logs} than {server}.",
		holds: func(c on) bool {
			switch c.a.Guarantees.Rule {
			case "log-not-compared", "log-compared-by-length", "log-compared-by-term-alone":
				return false // voters do not compare logs as Raft does
			}
			return c.hindered(assessment.LogBehind)
		},
		args: func(c on) Statement {
			return Statement{Servers: c.a.Select(func(voter *server) bool {
				return c.s.Counts(voter.ID) && c.a.Reaches(c.s, voter) && voter.Ahead(c.s)
			})}
		}}
	VotesInDoubt = &Kind{name: "win.votesInDoubt", about: OfServer,
		long: "Some votes are in doubt, because data may have been lost: they count only if all " +
			"members vote for the same candidate.",
		holds: func(c on) bool { return c.hindered(assessment.VotesInDoubt) }}
)

func stoppedText(s *server) string {
	if s.IsDown() {
		return "down"
	}
	return "paused"
}
