package statustest

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// memberFor reports whether a server is in the configuration of every server that matches.
func (c claim) memberFor(s *server, matches func(*server) bool) bool {
	return !c.some(func(other *server) bool { return matches(other) && !other.config.Member(s.ID) })
}

func everyone(*server) bool { return true }

func (c claim) cannotStart() bool {
	restarted := c.after("restart "+c.s.ID.String(),
		trace.Command{Kind: trace.CommandRestart, Node: c.s.ID})
	return !c.s.alive && !restarted.within(probeInterval, func() bool {
		_, alive := restarted.cluster.Status(c.s.ID)
		return alive
	})
}

// lease returns whether a leader has had a lease, and whether it would answer a read by itself.
func (c claim) lease() (had, holds bool) {
	from := raft.Time(c.s.core.FieldByName("leaseFrom").Int())
	return from > 0, c.now < from+raft.Time(c.s.core.FieldByName("leaseBase").Int())
}

// jointWith reports whether some server has a joint configuration with the statement's server in
// only one half.
func (c claim) jointWith(inNew bool) bool {
	return c.some(func(s *server) bool {
		return len(s.config.Outgoing) > 0 && slices.Contains(s.config.Voters, c.s.ID) == inNew &&
			slices.Contains(s.config.Outgoing, c.s.ID) != inNew
	})
}

func (c claim) onSide(s *server) bool { return c.listed(s) && s.running }

// countedBySide reports whether the statement counts the running servers of a side. If the side has
// leaders or candidates, and no other server with a majority, one of them must count the same.
func (c claim) countedBySide() bool {
	counts := func(s *server) bool { return c.listed(s) && (s.leads() || s.campaigns()) }
	if !c.some(counts) || c.some(func(s *server) bool { return c.listed(s) && c.hasQuorum(s) }) {
		return c.countedByAny(c.onSide)
	}
	return c.some(func(s *server) bool {
		return counts(s) && c.count(s.config, c.onSide) == tallyOf(&c.Statement)
	})
}

var serverChecks = checks{
	status.Follower: func(c claim) bool { // etcd's core is a follower until it has a configuration
		return c.s.is(raft.Follower) || (c.s.is(raft.Learner) && c.Cluster.Config().Engine != nil &&
			c.s.Commit == 0)
	},
	status.Leader:       func(c claim) bool { return c.s.leads() },
	status.Candidate:    func(c claim) bool { return c.s.is(raft.Candidate) },
	status.PreCandidate: func(c claim) bool { return c.s.is(raft.PreCandidate) },
	status.DoesNotVote: func(c claim) bool {
		return c.some(func(s *server) bool { return slices.Contains(s.config.Learners, c.Server) })
	},
	status.Learner:  func(c claim) bool { return c.s.is(raft.Learner) && !c.s.counts(c.s) },
	status.Outsider: func(c claim) bool { return c.s.running && !c.memberFor(c.s, everyone) },
	status.Removed: func(c claim) bool {
		return c.s.running && !c.memberFor(c.s, everyone) && (c.s.campaigns() || c.s.counts(c.s))
	},
	status.Paused:      func(c claim) bool { return c.s.paused() },
	status.CannotStart: claim.cannotStart,
	status.Down:        func(c claim) bool { return !c.s.alive },
	status.Unreported: func(c claim) bool {
		return !c.s.alive && !c.s.was(func(past change) bool { return past.alive })
	},

	status.DownBecause: func(c claim) bool {
		killed := c.lastAction(c.s.ID, trace.CommandKill) >= 0
		wiped := c.lastAction(c.s.ID, trace.CommandWipe) >= 0
		if c.s.alive || (c.Text == "killed" && !killed) {
			return false
		}
		if c.Text == "wiped" {
			return wiped && c.s.gone
		}
		return true
	},
	status.InDoubt:   func(c claim) bool { return c.s.Doubtful },
	status.HandsOver: func(c claim) bool { return c.s.leads() && c.s.Transfer == c.Peer },
	status.HasLease: func(c claim) bool {
		_, holds := c.lease()
		return c.s.leads() && (holds || !c.lawful())
	},
	status.LeaseExpired: func(c claim) bool { had, _ := c.lease(); return c.s.leads() && had },
	status.LeadsAlone:   func(c claim) bool { return c.s.leads() && !c.hasQuorum(c.s) },
	status.BelievesItLeads: func(c claim) bool {
		return c.s.alive && c.s.Role == raft.Leader && (c.s.paused() || c.ledLater(c.s.Term))
	},
	status.DiskFault: func(c claim) bool {
		field := strings.ToUpper(c.Text[:1]) + strings.TrimSuffix(c.Text[1:], " disk")
		return c.s.alive && !c.s.disk(field).IsZero()
	},
	status.WrongClock: func(c claim) bool { return c.lastAction(c.s.ID, trace.CommandClock) >= 0 },
	status.Joining:    func(c claim) bool { return c.jointWith(true) },
	status.Leaving:    func(c claim) bool { return c.jointWith(false) },
	status.VotedFor:   func(c claim) bool { return c.inTerm() && c.s.Vote == c.Peer },
	status.Lags: func(c claim) bool {
		last := c.peer.Commit
		if c.Number > 0 {
			last = c.peer.Last.Index - raft.Index(c.Number)
		}
		has, known := c.peer.termAt(last)
		next, nextKnown := c.peer.termAt(last + 1)

		// An entry that is only in memory does not count. Another library's saves are not reported.
		saved := max(c.s.Saved, c.s.Base.Index)
		if c.Cluster.Config().Engine != nil || c.Inferred {
			saved = c.s.Last.Index
		}

		if !c.newest(c.peer) {
			return false
		}
		if !c.lawful() {
			return true
		}

		mayHaveLast := last <= saved && (!known || c.s.mayHave(last, has))
		if !mayHaveLast {
			return false
		}
		return c.Number == 0 || !nextKnown || last == saved || c.s.mayLack(last+1, next)
	},
	status.OtherVoters: func(c claim) bool { return c.listsVoters(everyone) },
	status.MissedRemoval: func(c claim) bool {
		return c.s.running && c.s.counts(c.s) && !c.memberFor(c.s, everyone)
	},
	status.UnawareVoter: func(c claim) bool {
		return !c.s.counts(c.s) && c.some(func(s *server) bool {
			return s.counts(c.s) && c.refused(s, raft.WhyNotVoter)(c.s)
		})
	},

	status.SideCommits: func(c claim) bool {
		return c.listed(c.s) && c.counted(c.onSide) && c.available(c.s)
	},
	status.SideHasMajority: func(c claim) bool {
		return c.countedByAny(c.onSide) && c.majority() &&
			c.some(func(s *server) bool { return c.listed(s) && c.hasQuorum(s) }) &&
			!c.some(func(s *server) bool { return c.listed(s) && s.leads() && !c.hasQuorum(s) })
	},
	status.SideCannotCommit: func(c claim) bool {
		return c.countedBySide() && c.untouched().commitsNothing(func(id raft.NodeID) bool {
			return c.listed(c.server(id))
		})
	},
	status.SideLacksMajority: func(c claim) bool {
		return c.countedBySide() && !c.majority()
	},
	status.SideRuns: func(c claim) bool { return c.countedByAny(c.onSide) },
}

// timedOut reports whether a server's campaign did not follow a command or a leadership transfer.
func (c claim) timedOut() bool {
	began := c.s.changed(func(before, after change) bool {
		return before.Role != after.Role || before.Term != after.Term
	})
	if !c.s.campaigns() {
		return false
	}
	if c.s.is(raft.PreCandidate) {
		return true
	}

	return began != c.lastAction(c.s.ID, trace.CommandCampaign) &&
		!sent(&c.traffic, func(m *message, _ *raft.TimeoutNow) bool {
			return m.To == c.s.ID && m.arrivedAt == began
		})
}

func (c claim) votedForItself() bool { return c.s.is(raft.Candidate) && c.s.Vote == c.s.ID }

func (c claim) hasVotes(role raft.Role) bool {
	return c.s.is(role) && c.inTerm() && c.counted(c.s.votedFor) && !c.majority()
}

// won reports whether a leader has won its term with the counted votes, and still has a majority.
func (c claim) won() bool {
	return c.leading() && c.hasQuorum(c.s) && c.counted(c.elected) && c.majority()
}

// elected reports whether the statement's server had a voter's vote when it became the leader.
func (c claim) elected(voter *server) bool {
	if !c.s.core.FieldByName("votes").IsValid() {
		return c.s.votedFor(voter)
	}
	// etcd's core forgets the votes when it wins.
	won := c.s.changed(func(before, after change) bool {
		return before.Role != raft.Leader && after.Role == raft.Leader
	})
	return voter == c.s || sent(&c.traffic, func(m *message, reply *raft.RequestVoteReply) bool {
		return m.From == voter.ID && m.To == c.s.ID && m.Term == c.s.Term && reply.Granted &&
			!reply.Pre && 0 < m.arrivedAt && m.arrivedAt <= won
	})
}

// deaf returns the future in which no message reaches the statement's server.
func (c claim) deaf() *future {
	var cuts []trace.Command
	for _, s := range c.servers[1:] {
		cuts = append(cuts, trace.Command{Kind: trace.CommandCut, From: s.ID, To: c.s.ID})
	}
	return c.after("deaf "+c.s.ID.String(), cuts...)
}

// heartbeatAt reports whether a heartbeat has reached the statement's server at a time that
// matches.
func (c claim) heartbeatAt(matches func(raft.Time) bool) bool {
	return sent(&c.traffic, func(m *message, _ *raft.AppendEntries) bool {
		return m.To == c.s.ID && m.From == c.s.Leader && m.Term == c.s.Term && matches(m.arrivedAt)
	})
}

var electionChecks = checks{
	status.SavesVote: func(c claim) bool {
		return c.votedForItself() && c.inTerm() && c.s.voteUnsaved()
	},
	status.HasVotes: func(c claim) bool { return c.hasVotes(raft.Candidate) },
	status.HasPreVotes: func(c claim) bool {
		return c.hasVotes(raft.PreCandidate) && c.OtherTerm == c.s.Term+1
	},
	status.VotesForItself: claim.votedForItself,
	status.TimedOut:       func(c claim) bool { return c.votedForItself() && c.timedOut() },
	status.TimedOutEarly: func(c claim) bool {
		return c.timedOut() &&
			sent(&c.traffic, func(m *message, reply *raft.RequestVoteReply) bool {
				isVoteInFlight := m.To == c.s.ID && m.copies > 0 && reply.Granted && !reply.Pre
				return isVoteInFlight && (reply.ForTerm < c.s.Term || c.s.is(raft.PreCandidate))
			})
	},
	status.TermRises: func(c claim) bool {
		return c.votedForItself() && !c.hasQuorum(c.s) && !c.settings().PreVote && c.cannotWin()
	},
	status.RefusedForLog: func(c claim) bool {
		return c.refused(c.s, raft.WhyLogBehindIndex, raft.WhyLogBehindTerm)(c.peer) &&
			c.peer.ahead(c.s) && c.has(c.peer) && c.lacks(c.s)
	},
	status.RefusedForTerm: func(c claim) bool {
		return c.refused(c.s, raft.WhyLogBehindTerm)(c.peer) && c.s.Last.Term == c.Term &&
			c.peer.Last.Term == c.OtherTerm && c.Term < c.OtherTerm
	},
	status.Tie: func(c claim) bool {
		f := c.untouched()
		return c.s.is(raft.Candidate) && (!c.lawful() || !f.within(probeInterval, func() bool {
			return c.some(func(s *server) bool {
				then, _ := f.cluster.Status(s.ID)
				return then.Role == raft.Leader && then.Term == c.Term
			})
		}))
	},
	status.AsksFirst: func(c claim) bool { return c.s.is(raft.PreCandidate) && c.inTerm() },
	status.WouldLose: func(c claim) bool {
		return c.s.is(raft.PreCandidate) && c.inTerm() &&
			!enough(c.count(c.s.config, func(s *server) bool { return !c.refused(c.s)(s) }))
	},
	status.OnlyAsked: func(c claim) bool {
		return c.s.is(raft.Follower) && c.inTerm() && c.s.was(func(past change) bool {
			return past.Role == raft.PreCandidate && past.Term == c.Term
		})
	},
	status.Elected: claim.won,
	status.WonWith: func(c claim) bool { return c.won() && c.listsVoters(c.elected) },
	status.StepsDown: func(c claim) bool {
		at := c.s.changed(func(before, after change) bool {
			return before.Role == raft.Leader && after.Term > before.Term
		})
		return c.s.alive && c.s.Role == raft.Follower && c.inTerm() && c.happened(at) &&
			c.peer.was(func(past change) bool { return past.Term == c.Term && past.at <= at })
	},

	status.TimerRefilled: func(c claim) bool {
		return c.s.is(raft.Follower) && c.heartbeatAt(c.happened)
	},
	status.TimerRunsDown: func(c claim) bool {
		f, limit := c.deaf(), raft.Time(c.Number)*raft.Millisecond
		f.within(limit, func() bool { return f.campaignAt[c.s.ID] > 0 })

		// Some servers hold back at their timeout, such as one whose log is in doubt.
		at, restrained := f.campaignAt[c.s.ID], c.s.Doubtful || c.s.diskBlocks() ||
			c.s.Unlisted != 0
		// A cut does not stop the messages that are on their way.
		restrained = restrained || slices.ContainsFunc(c.messages, func(m *message) bool {
			return m.To == c.s.ID && m.copies > 0
		})

		if !c.s.is(raft.Follower) {
			return false
		}
		campaignsInTime := 0 < at && at <= c.now+limit
		return (campaignsInTime || restrained || !c.lawful()) &&
			!c.heartbeatAt(func(at raft.Time) bool { return at > c.now-c.settings().ElectionMin/3 })
	},

	status.CanWin: func(c claim) bool {
		return c.canWin() && (!c.settings().PreVote || !c.some(c.hearsLeader))
	},
	status.CanWinLater:    func(c claim) bool { return c.canWin() && c.some(c.hearsLeader) },
	status.MeetsCondition: func(c claim) bool { return !c.lawful() && c.electable(c.s) },
	status.HearLeader: func(c claim) bool {
		return c.lists(func(s *server) bool { return c.hearsLeader(s) && s.Leader == c.Peer })
	},
	status.CannotWin: func(c claim) bool { return c.lawful() && c.cannotWin() },
	status.WinUnknown: func(c claim) bool {
		if len(c.s.past) <= 1 {
			return true // it has not started
		}
		if !c.hasQuorum(c.s) {
			return false
		}
		return !c.lawful() || !c.winnable(c.s) || c.some((*server).diskBlocks) ||
			c.lastAction(0, trace.CommandSet, trace.CommandLink) >= 0
	},
	status.AwaitsTimeout: func(c claim) bool {
		return c.s.is(raft.Follower) && c.s.Leader == c.Peer && c.peer.leads() &&
			!c.settings().ManualElections
	},
	status.Stopped:   claim.stopped,
	status.HasNoVote: func(c claim) bool { return !c.s.counts(c.s) },
	status.LogIsBehind: func(c claim) bool {
		return !c.electable(c.s) && c.lists(func(s *server) bool { return s.ahead(c.s) })
	},
	status.VotesInDoubt: func(c claim) bool {
		return c.some(func(s *server) bool {
			return s.Doubtful
		})
	},
}

// hearsLeader reports whether a voter that the statement's server can ask is another leader, or
// follows one whose messages reach it.
func (c claim) hearsLeader(voter *server) bool {
	l := c.server(voter.Leader)
	return voter != c.s && c.s.counts(voter) && c.answers(c.s)(voter) && l != c.s && l.leads() &&
		l.Term == voter.Term && c.delivers(l, voter)
}

func (c claim) canWin() bool {
	set := c.settings()
	if !c.lawful() || !c.electable(c.s) {
		return false
	}

	hasTimeToWin := set.RoundTrip < set.ElectionMax || set.ManualElections ||
		len(c.s.config.Voters) == 1
	return hasTimeToWin && (c.s.leads() || c.winsUnopposed())
}

// cannotWin reports whether a server would lose an election that it began now. If a leader may
// still repair its log, only the logs of this moment count.
func (c claim) cannotWin() bool {
	repairable := c.some((*server).leads) ||
		c.some(func(s *server) bool { return s != c.s && c.mayLead(s) }) ||
		sent(&c.traffic, func(m *message, _ *raft.AppendEntries) bool { return m.copies > 0 })
	if repairable {
		return !c.electable(c.s) || c.some(func(s *server) bool { return s.Doubtful })
	}
	return c.after("campaign "+c.s.ID.String(),
		trace.Command{Kind: trace.CommandCampaign, Node: c.s.ID}).neverElects(only(c.s.ID))
}
