package statustest

import (
	"math"
	"math/bits"
	"slices"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// available reports whether a leader reaches a majority that accepts its term and can save entries.
// If nothing else is wrong, a write must then be confirmed, by it or by a successor.
func (m *moment) available(s *server) bool {
	if !s.leads() || s.diskBlocks() {
		return false
	}

	reachesMajority := enough(m.count(s.config, func(v *server) bool {
		return m.answers(s)(v) && v.Term <= s.Term && !v.diskBlocks()
	}))
	return reachesMajority && (!m.calm() || m.untouched().commits())
}

// calm reports whether no rule of Raft is disabled, and the only faults are stopped servers and a
// partition in which the servers of each side all reach each other.
func (m *moment) calm() bool {
	return m.lawful() && m.lastAction(0, trace.CommandSet, trace.CommandDisk, trace.CommandClock,
		trace.CommandLink, trace.CommandCut, trace.CommandHeal, trace.CommandMessage,
		trace.CommandChange, trace.CommandWipe) < 0 && !m.settings().ManualElections
}

func (m *moment) anyAvailable() bool {
	return m.some(func(s *server) bool { return m.newest(s) && m.available(s) })
}

// blocked reports whether no new write is ever confirmed.
func (m *moment) blocked() bool { return m.lawful() && m.untouched().neverCommits(anyone) }

func (c claim) leaderless() bool {
	return !c.some(func(s *server) bool { return s.alive && s.Role == raft.Leader })
}

// ledLater reports whether some server has led a term after the given one.
func (m *moment) ledLater(term raft.Term) bool {
	return m.some(func(s *server) bool {
		return s.was(func(past change) bool { return past.Role == raft.Leader && past.Term > term })
	})
}

// separated reports whether all links from the statement's peers to its servers are blocked in the
// given directions, and only in those.
func (c claim) separated(there, back bool) bool {
	return c.Peers.Len > 0 && !slices.ContainsFunc(c.Peers.IDs(), func(id raft.NodeID) bool {
		peer := c.server(id)
		return !c.lists(func(s *server) bool {
			return c.delivers(peer, s) != there && c.delivers(s, peer) != back
		})
	})
}

// deposed reports whether the statement's server stopped leading for a term that its peer began.
func (c claim) deposed() bool {
	return c.happened(c.s.changed(func(before, after change) bool {
		return before.Role == raft.Leader && after.Term == c.Term && before.Term < c.Term
	})) && c.peer.was(func(past change) bool {
		return past.Role == raft.Candidate && past.Term == c.Term
	})
}

// statesTimeouts reports whether the statement has the timeouts of the settings.
func (c claim) statesTimeouts() bool {
	set := c.settings()
	return c.Timeouts == status.Timeouts{RoundTrip: set.RoundTrip, ElectionMin: set.ElectionMin,
		ElectionMax: set.ElectionMax}
}

func (s *server) canRun() bool { return !s.gone }

var clusterChecks = checks{
	status.NothingKnown: func(c claim) bool {
		return !c.some(func(s *server) bool {
			return len(s.past) > 1
		})
	},
	status.Leads: func(c claim) bool { return c.leading() && c.newest(c.s) },
	status.CannotCommit: func(c claim) bool {
		return c.lawful() && c.leading() && c.newest(c.s) && !c.available(c.s) &&
			c.cannotCommitNow(c.s)
	},
	status.WithoutMajority: func(c claim) bool {
		return c.leading() && c.newest(c.s) && !c.hasQuorum(c.s)
	},
	status.LeaderStopped: func(c claim) bool {
		led := func(past change) bool { return past.Role == raft.Leader && past.Term == c.Term }
		if !c.stopped() || c.ledLater(c.Term) {
			return false
		}
		if c.s.alive {
			return led(change{Status: c.s.Status})
		}
		return c.beforeCrash(led)
	},
	status.NoLeader:      claim.leaderless,
	status.NoLeaderKnown: claim.leaderless,
	status.NobodyCan: func(c claim) bool {
		return c.lawful() && c.leaderless() && c.untouched().neverElects(anyone) &&
			!c.some(c.winnable)
	},
	status.StillBelieves: func(c claim) bool {
		return c.s.alive && c.s.Role == raft.Leader && c.inTerm() && c.ledLater(c.Term)
	},
	status.Rejected: func(c claim) bool {
		return c.peer.Term == c.OtherTerm && c.OtherTerm > c.s.Term
	},
	status.CommitsWith: func(c claim) bool {
		return c.lawful() && c.available(c.s) && c.counted(c.answers(c.s))
	},
	status.CommitsAlone: func(c claim) bool {
		return c.available(c.s) && len(c.s.config.Voters) == 1
	},
	status.Disrupted: func(c claim) bool {
		return !c.settings().PreVote && c.deposed()
	},
	status.DisruptedByRemoved: func(c claim) bool {
		return c.deposed() && c.s.was(func(past change) bool {
			config, _ := past.Config.Unpack() // the core has accepted it
			return past.at <= c.At && past.Config != "" && !config.Member(c.Peer)
		})
	},
	status.OnlyLeaders: func(c claim) bool { return !c.some((*server).leads) },
	status.ChangeUnfinished: func(c claim) bool {
		return c.some(func(s *server) bool {
			return len(s.config.Outgoing) > 0
		})
	},

	status.VotersDown: func(c claim) bool {
		return c.lists(func(s *server) bool {
			return !s.alive
		})
	},
	status.VotersGone: func(c claim) bool {
		return c.lists(func(s *server) bool {
			return !s.alive && s.gone
		})
	},
	status.VotersPaused: func(c claim) bool { return c.lists((*server).paused) },
	status.CutOff:       func(c claim) bool { return c.separated(true, true) },
	status.RepliesCut:   func(c claim) bool { return c.separated(false, true) },
	status.MessagesCut:  func(c claim) bool { return c.separated(true, false) },
	status.ReachesTooFew: func(c claim) bool {
		return c.counted(c.answers(c.s)) && !c.majority() && (c.Text != "") == c.s.counts(c.s)
	},
	status.EnoughRemain: func(c claim) bool {
		return c.counted(c.answers(c.s)) && c.available(c.s) && !c.some(func(s *server) bool {
			return s.running && c.s.counts(s) && s.Config == c.s.Config &&
				c.count(s.config, c.answers(s)).yes > c.Count.New.Yes && c.Count.Old.Of == 0
		})
	},
	status.TooFewRunning: func(c claim) bool {
		return c.countedByAny((*server).runs) && !c.majority()
	},
	status.NoneReaches: func(c claim) bool {
		return !c.some(func(s *server) bool {
			return s.counts(s) && c.hasQuorum(s)
		})
	},
	status.CutsToo: func(c claim) bool {
		kept := slices.DeleteFunc(c.allFaults(), func(f fault) bool {
			return f.peers == nil && !c.server(f.servers[0]).gone
		})
		return !kept.onlyServers() && (c.votersDiffer() || c.stalledBy(kept))
	},
	status.NeedsVotes: func(c claim) bool {
		return c.lawful() && c.countedByAny((*server).runs)
	},
	status.NotKnown: func(c claim) bool {
		return c.lists(func(s *server) bool { return len(s.past) <= 1 })
	},
}

// winnable reports whether a server would win if it began an election.
func (m *moment) winnable(s *server) bool {
	return m.electable(s) && !m.some(func(v *server) bool { return v.Doubtful })
}

func (c claim) lossy() bool {
	percent, err := strconv.ParseFloat(c.Text, 64)
	return err == nil && percent > 0 && uint32(math.Round(percent*10_000)) == c.settings().Loss
}

// saves returns a predicate for the servers that answer s, and can save entries.
func (m *moment) saves(s *server) func(*server) bool {
	return func(peer *server) bool { return m.answers(s)(peer) && peer.canSave() }
}

func (s *server) canSave() bool { return !s.diskBlocks() && !s.catchingUp }

// tolerance returns how many of the running voters of a configuration can fail, whichever they are,
// so that one of the rest still reaches a majority that can save entries.
func (m *moment) tolerance(config raft.Configuration) int {
	least := len(m.servers)
	for failed := range uint(1) << len(m.servers) {
		up := func(s *server) bool { return failed&(1<<s.ID) == 0 }
		if bits.OnesCount(failed) < least && !m.some(func(s *server) bool {
			return up(s) && s.running && s.canSave() && config.Voter(s.ID) &&
				enough(m.count(config, func(v *server) bool { return up(v) && m.saves(s)(v) }))
		}) {
			least = bits.OnesCount(failed)
		}
	}
	return least - 1
}

// tolerates checks the number of failures and the count of a statement about them.
func (c claim) tolerates() bool {
	return c.some(func(s *server) bool {
		return c.some(func(best *server) bool {
			return c.count(s.config, c.saves(best)) == tallyOf(&c.Statement) ||
				c.Count.New.Yes == 0
		}) && c.tolerance(s.config) == int(c.Number)
	})
}

func (c claim) anyRequest(matches func(request) bool) bool {
	return slices.ContainsFunc(c.visitors(), matches)
}

var serviceChecks = checks{
	status.NoMessageArrives: func(c claim) bool {
		return !c.some(func(s *server) bool {
			return c.some(func(peer *server) bool { return peer != s && c.delivers(s, peer) })
		})
	},
	status.ManualElections: func(c claim) bool {
		f := c.untouched()
		return c.settings().ManualElections && (!c.lawful() || c.some((*server).leads) ||
			!f.within(never, func() bool { return len(f.campaignAt) > 0 }))
	},
	status.NoElectionFinishes: func(c claim) bool {
		return c.statesTimeouts() && c.untouched().neverElects(anyone)
	},
	status.TimeoutTooShort: func(c claim) bool {
		set := c.settings()
		return set.ElectionMin <= set.RoundTrip && c.statesTimeouts()
	},
	status.RangeTooNarrow: func(c claim) bool {
		set := c.settings()
		return set.ElectionMax-set.ElectionMin <= set.RoundTrip && c.statesTimeouts()
	},
	status.VotesGetLost: func(c claim) bool {
		return c.lossy() && slices.ContainsFunc(c.messages, func(m *message) bool {
			class := trace.ClassOf(&m.Message)
			return m.copies == 0 && m.arrivedAt == 0 && m.sentAt > c.now-2*raft.Second &&
				class >= trace.ClassPreVote && class <= trace.ClassVoteReply
		})
	},
	status.Lossy: claim.lossy,
	status.PreVoteOff: func(c claim) bool {
		return !c.settings().PreVote && c.inTerm() && c.s.Term > c.leader().Term
	},
	status.PreVoteOn: func(c claim) bool {
		return c.settings().PreVote && c.inTerm() && c.s.is(raft.PreCandidate)
	},

	status.WillElect: func(c claim) bool { return c.lawful() && c.untouched().elects() },
	status.WorksAgain: func(c claim) bool {
		return c.blocked() && c.countedByAny((*server).runs) && c.repaired().commits()
	},
	status.TooFewLeft: func(c claim) bool {
		return c.blocked() && c.countedByAny((*server).canRun) && !c.majority()
	},
	status.MajorityLostData: func(c claim) bool {
		return c.blocked() && !c.repaired().commits()
	},

	status.Survives: func(c claim) bool { return c.lawful() && c.Number > 0 && c.tolerates() },
	status.SurvivesFewer: func(c claim) bool {
		return c.lawful() && c.tolerates() && !c.allFaults().onlyServers()
	},
	status.SurvivesNone: func(c claim) bool { return c.lawful() && c.Number == 0 && c.tolerates() },
	status.MustNotFail: func(c claim) bool {
		id := c.Servers.IDs()[0]
		return c.tolerates() && (c.lastAction(0, trace.CommandChange, trace.CommandWipe) >= 0 ||
			c.after("kill "+id.String(), trace.Command{Kind: trace.CommandKill,
				Node: id}).neverCommits(anyone))
	},
	status.TooFewConnected: func(c claim) bool {
		return c.Number < 0 && !c.majority() && c.tolerates()
	},
	status.ToleranceUnknown: func(c claim) bool {
		return c.votersDiffer() || c.some(func(s *server) bool { return len(s.past) <= 1 })
	},
	status.Connected: func(c claim) bool { return c.majority() && c.tolerates() },

	status.Available:  func(c claim) bool { return c.anyAvailable() },
	status.Starting:   func(c claim) bool { return !c.ledLater(0) },
	status.WritesWait: func(c claim) bool { return !c.anyAvailable() },
	status.Outage: func(c claim) bool {
		return !c.anyAvailable() && !c.confirmedSince(c.outageLength())
	},
	status.OutageOfAtLeast: func(c claim) bool {
		return !c.anyAvailable() && !c.confirmedSince(c.outageLength())
	},
	status.OutageOfUnknownLength: func(c claim) bool {
		return !c.anyAvailable() && !c.confirmedSince(raft.Second)
	},
	status.Impaired: func(c claim) bool {
		return !c.anyAvailable() && c.some((*server).leads)
	},
	status.ServiceUnknown: func(c claim) bool {
		return c.some(func(s *server) bool {
			return len(s.past) <= 1
		})
	},
	status.AWriteIsLost: func(c claim) bool { return c.anyRequest(c.lost) },
	status.AReadIsOutdated: func(c claim) bool {
		return c.anyRequest(func(r request) bool { return r[0].Op == "get" && c.missedAny(r) })
	},
	status.LostWithMemory: func(c claim) bool {
		return c.volatile() && c.lawful() && c.anyRequest(c.lost)
	},
}

// missedAny reports whether a read has missed any confirmed write of the visitor.
func (c claim) missedAny(read request) bool {
	return c.anyRequest(func(w request) bool {
		return w[0].Op != "get" && c.missed(read, w[0].Value)
	})
}

// outageLength returns the length in a statement of the kind Outage.
func (c claim) outageLength() raft.Time {
	if c.Text == "min" {
		return raft.Time(c.Number) * 60 * raft.Second
	}
	return raft.Time(c.Number) * raft.Second
}

// confirmedSince reports whether a write was both made and confirmed within the last span of time.
func (c claim) confirmedSince(span raft.Time) bool {
	return c.lawful() && slices.ContainsFunc(c.attempts, func(a *attempt) bool {
		return a.Op == "put" && a.at > c.now-span && a.outcome() == raft.OutcomeOK
	})
}
