package statustest

import (
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// back reports whether the statement's server has restarted, and is in contact with a leader
// that stays.
func (c claim) back() bool {
	return c.s.running && c.s.Boot > 1 && c.answers(c.leader())(c.s) &&
		c.untouched().staysWith(c.leader())
}

// split reports whether some running server lacks a majority.
func (c claim) split() bool {
	return c.some(func(s *server) bool { return s.running && !c.hasQuorum(s) })
}

func (c claim) someDown() bool { return c.some(func(s *server) bool { return !s.alive }) }

func (c claim) newestTerm() (term raft.Term) {
	for _, s := range c.servers {
		term = max(term, s.Term)
	}
	return term
}

// lostMajority reports whether the statement's server stopped leading without a change of its term.
func (c claim) lostMajority() bool {
	return c.happened(c.s.changed(func(before, after change) bool {
		return before.Role == raft.Leader && after.alive && after.Role != raft.Leader &&
			before.Term == c.Term && after.Term == c.Term
	}))
}

func (c claim) sawHigherTerm() bool {
	return c.happened(c.s.changed(func(before, after change) bool {
		return before.Role == raft.Leader && before.Term < c.Term && after.Term >= c.Term
	}))
}

var storyChecks = checks{
	status.StaysBlocked: func(c claim) bool {
		return c.blocked() && c.untouched().commitsNothing(anyone)
	},
	status.WentDown:    func(c claim) bool { return !c.s.alive },
	status.OthersElect: func(c claim) bool { return c.someDown() && c.untouched().elects() },
	status.OthersCarryOn: func(c claim) bool {
		return c.someDown() && c.untouched().staysWith(c.leader())
	},
	status.OthersElected: func(c claim) bool {
		return c.someDown() && c.leading() && c.newest(c.s)
	},
	status.NothingLost: func(c claim) bool {
		return c.lawful() && !c.anyRequest(func(r request) bool {
			return r[0].Op != "get" && r.succeeded() && !c.kept(r)
		})
	},
	status.Restarted: func(c claim) bool { return c.s.running && c.s.Boot > 1 },
	status.BackNeedsSnapshot: func(c claim) bool {
		return c.back() && c.s.Last.Index < c.leader().Base.Index
	},
	status.BackWithSnapshot: func(c claim) bool {
		return c.back() && sent(&c.traffic, func(m *message, _ *raft.InstallSnapshot) bool {
			return m.To == c.s.ID && m.arrivedAt > 0
		})
	},
	status.CatchingUp: func(c claim) bool {
		f := c.untouched()
		return c.back() && f.within(eventually, func() bool {
			then, _ := f.cluster.Status(c.s.ID)
			return then.Commit >= c.leader().Commit
		})
	},
	status.CaughtUp: func(c claim) bool {
		leader := c.leader()
		term, known := leader.termAt(leader.Commit)
		return c.back() && c.s.Term == leader.Term && (!known || c.s.mayHave(leader.Commit, term))
	},
	status.Joined: func(c claim) bool {
		return c.s.running && int(c.s.ID) > c.Cluster.Config().Nodes
	},
	status.Healed: func(c claim) bool {
		return !c.some(func(s *server) bool {
			return c.some(func(peer *server) bool {
				return !c.delivers(s, peer)
			})
		})
	},
	status.LargerSideElects: func(c claim) bool { return c.split() && c.untouched().elects() },
	status.CutCarriesOn: func(c claim) bool {
		return c.split() && c.untouched().staysWith(c.leader())
	},
	status.LeadsLargerSide: func(c claim) bool {
		return c.split() && c.leading() && c.hasQuorum(c.s)
	},
	status.SmallerSideBlocked: func(c claim) bool {
		return c.split() && c.untouched().commitsNothing(func(id raft.NodeID) bool {
			return !c.hasQuorum(c.server(id))
		})
	},
	status.LosesMajority: func(c claim) bool {
		return c.lostMajority() && c.s.is(raft.Follower) && c.inTerm()
	},
	status.LostMajority:  claim.lostMajority,
	status.SawHigherTerm: claim.sawHigherTerm,
	status.ForcedElection: func(c claim) bool {
		return c.sawHigherTerm() && c.peer.was(func(past change) bool {
			return past.Role == raft.Candidate && past.Term == c.Term && past.at <= c.At
		})
	},
	status.SmallerSideCampaigns: func(c claim) bool {
		return !c.settings().PreVote && c.some(c.hasQuorum) &&
			c.some(func(s *server) bool { return s.is(raft.Candidate) && !c.hasQuorum(s) }) &&
			c.untouched().neverElects(func(id raft.NodeID) bool {
				return !c.hasQuorum(c.server(id))
			})
	},
	status.NowRestart: func(c claim) bool { return !c.s.alive && !c.s.gone && c.someSnapshot() },
	status.NowReplace: func(c claim) bool { return c.s.gone && c.someSnapshot() },

	status.Durable: func(c claim) bool {
		if !isConfirmed(c) || !c.lawful() || c.volatile() {
			return false
		}
		return c.lastAction(0, trace.CommandChange, trace.CommandWipe, trace.CommandDisk) >= 0 ||
			enough(c.count(c.s.config, c.saved))
	},
	status.InMemory:      func(c claim) bool { return isConfirmed(c) && c.volatile() },
	status.MayTakeEffect: isUnknown,
	status.SentAgain: func(c claim) bool {
		// The oracle reads entries from the disk, so it cannot count unsaved or compacted copies.
		leader := c.leader()
		mayHideCopy := leader.Saved < leader.Last.Index || leader.Base.Index > 0
		return c.lawful() && c.retried() != nil &&
			(mayHideCopy || copiesOf(c.Key, c.Value, leader, leader.Saved) > 1)
	},
	status.ConfirmationOnItsWay: func(c claim) bool {
		return isAnswered(c) || (isWaiting(c) && c.some(func(s *server) bool {
			commit := s.Commit
			for _, past := range s.past { // a crash resets the commit index
				commit = max(commit, past.Commit)
			}
			return copiesOf(c.Key, c.Value, s, commit) > 0 || s.Saved < s.Commit ||
				s.Base.Index >= c.Entry.Index
		}))
	},
	status.CannotConfirm: ofAttempt(func(c claim, a *attempt) bool {
		return c.lawful() && a.outcome() == 0 && c.leading() && !c.hasQuorum(c.s) &&
			c.cannotCommitNow(c.s)
	}),
	status.BeingCopied: func(c claim) bool {
		return isAppended(c) && c.available(c.s) && c.counted(c.answers(c.s))
	},
	status.TowardsLeader: func(c claim) bool { return isOnItsWay(c) && c.s.leads() },

	status.NewestTerm: func(c claim) bool {
		return c.Term == c.newestTerm() || c.some(func(s *server) bool {
			return !s.alive && s.damage() != 0
		})
	},
	status.VotersUp: func(c claim) bool {
		return c.some(func(s *server) bool {
			return c.count(raft.Configuration{Voters: s.config.Voters},
				(*server).runs) == tallyOf(&c.Statement)
		})
	},
	status.Learners: func(c claim) bool {
		return c.some(func(s *server) bool { return len(s.config.Learners) == int(c.Number) })
	},
	status.IsLeader: claim.leading,
	status.LeadsCutOff: func(c claim) bool {
		return c.s.leads() && !c.hasQuorum(c.s) && c.some(func(s *server) bool {
			return s.running && !c.delivers(c.s, s) && !c.delivers(s, c.s)
		})
	},
	status.InOldTerm:    func(c claim) bool { return c.s.Term < c.OtherTerm },
	status.WaitsForDisk: func(c claim) bool { return c.s.voteUnsaved() },
}

// someSnapshot reports whether some server has a snapshot with an entry that the statement's lacks.
func (c claim) someSnapshot() bool {
	return c.some(func(s *server) bool {
		return s.was(func(past change) bool { return past.Commit > c.s.Last.Index })
	}) || c.s.gone
}
