package statustest

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// pending reports whether the statement's server leads, and has not committed the statement's
// entry.
func (c claim) pending() bool { return c.leading() && c.has(c.s) && c.s.Commit < c.Entry.Index }

func (c claim) knownCopies() bool {
	return c.pending() && c.counted(c.acknowledged(c.s, c.Entry.Index)) && !c.majority()
}

// saved reports whether a server has the statement's entry on its disk, or a snapshot that covers
// it.
func (c claim) saved(s *server) bool { return s.Saved >= c.Entry.Index && c.has(s) }

// atMost reports whether the statement's count is not more than that of the matching voters. The
// page does not count a server of which it cannot be sure.
func (c claim) atMost(config raft.Configuration, matches func(*server) bool) bool {
	t, claimed := c.count(config, matches), tallyOf(&c.Statement)
	return t.of == claimed.of && t.yes >= claimed.yes && t.oldYes >= claimed.oldYes
}

// agrees returns a predicate for the servers that a leader or a candidate has counted.
func (c claim) agrees(s *server) bool {
	if c.Entry.Index == 0 {
		return c.s.votedFor(s)
	}
	return c.acknowledged(c.s, c.Entry.Index)(s)
}

func (c claim) agreeing() bool {
	return c.count(raft.Configuration{Voters: c.Servers.IDs()}, c.agrees) == tallyOf(&c.Statement)
}

func (c claim) unacknowledged(matches func(*server) bool) bool {
	return c.pending() && c.lists(func(s *server) bool {
		return c.s.counts(s) && !c.acknowledged(c.s, c.Entry.Index)(s) && matches(s)
	})
}

// knowsCommitted checks a statement that names a leader's commit index.
func (c claim) knowsCommitted() bool { return c.leading() && c.s.Commit == raft.Index(c.Number) }

// sendsSnapshot reports whether a server has sent a snapshot to one that lacks its first entries.
func (c claim) sendsSnapshot(from, to *server) bool {
	return to.Last.Index < from.Base.Index &&
		sent(&c.traffic, func(m *message, _ *raft.InstallSnapshot) bool {
			return m.From == from.ID && m.To == to.ID
		})
}

// truncated reports whether the statement's server has had its entry, and lacks it now.
func (c claim) truncated() bool { return c.s.had(c.Entry.Index, c.Entry.Term) && c.lacks(c.s) }

// neverCommitted reports whether no server has the statement's entry as a committed one.
func (c claim) neverCommitted() bool {
	return c.lawful() && !c.some(func(s *server) bool {
		return s.Commit >= c.Entry.Index && !c.lacks(s)
	})
}

// retried returns the visitor's write that the statement names, if it has had several attempts.
func (c claim) retried() request {
	for _, r := range c.visitors() {
		if len(r) > 1 && r[0].Client == c.Client && r[0].Key == c.Key && r[0].Value == c.Value {
			return r
		}
	}
	return nil
}

// appliedAgain reports whether an earlier entry on the disk of the statement's server has the same
// write as the statement's entry.
func (c claim) appliedAgain() bool {
	command, err := machine.DecodeCommand(c.s.stored(c.Entry.Index).Data)
	return err == nil && copiesOf(command.Key, command.Value, c.s, c.Entry.Index) > 1
}

var logChecks = checks{
	status.CountsCopies:   claim.knownCopies,
	status.AwaitsMajority: claim.knownCopies,
	status.AwaitsReplies: func(c claim) bool {
		return c.knownCopies() && enough(c.count(c.s.config, c.has))
	},
	status.JustCommitted: func(c claim) bool {
		return c.leading() && c.s.Commit >= c.Entry.Index &&
			c.counted(c.acknowledged(c.s, c.Entry.Index)) && c.majority() &&
			enough(c.count(c.s.config, c.saved))
	},
	status.BelievesSaved: func(c claim) bool {
		return c.leading() && !c.lawful() && c.s.Commit >= c.Entry.Index
	},
	status.SavedOn: func(c claim) bool {
		return c.some(func(s *server) bool { return c.atMost(s.config, c.saved) })
	},

	status.VotersAgree:  func(c claim) bool { return c.agreeing() && c.majority() },
	status.VotersTooFew: func(c claim) bool { return c.agreeing() && !c.majority() },
	status.NeedsBoth:    func(c claim) bool { return c.lawful() && c.s.Joint },
	status.CountsBoth:   func(c claim) bool { return c.s.Joint && c.counted(c.agrees) },

	status.EntryCommitted: func(c claim) bool {
		return c.knowsCommitted() && c.Entry.Index <= c.s.Commit
	},
	status.NonePending: func(c claim) bool {
		return c.knowsCommitted() && c.s.Commit == c.s.Last.Index && !c.ledLater(c.Term)
	},
	status.EntryAbsent: func(c claim) bool {
		return c.leading() && c.s.Last.Index == raft.Index(c.Number) &&
			c.Entry.Index > c.s.Last.Index
	},
	status.CommittedElsewhere: func(c claim) bool {
		return c.pending() && c.everCommitted(c.Entry.Index, c.Entry.Term)
	},
	status.EntryUndecided: func(c claim) bool { return c.pending() && c.Entry.Term < c.s.Term },
	status.NeedsOwnTerm: func(c claim) bool {
		return c.lawful() && c.pending() && c.OtherTerm == c.Entry.Term && c.OtherTerm < c.Term
	},
	status.EntryPending: func(c claim) bool {
		return c.pending() &&
			!c.some(func(s *server) bool { return s.Commit >= c.Entry.Index && !c.lacks(s) })
	},
	status.EntryCopies: claim.knownCopies,
	status.NotArrived:  func(c claim) bool { return c.unacknowledged(c.lacks) },
	status.BeingSaved: func(c claim) bool {
		return c.unacknowledged(func(s *server) bool { return c.has(s) && s.Saved < c.Entry.Index })
	},
	status.Unacknowledged: func(c claim) bool { return c.unacknowledged(c.saved) },
	status.LacksEntry:     func(c claim) bool { return c.lacks(c.s) },
	status.OnlyInMemory: func(c claim) bool {
		return c.s.alive && c.has(c.s) && c.s.Saved < c.Entry.Index
	},

	status.NeedsSnapshot: func(c claim) bool {
		return c.newest(c.peer) && !c.s.gone && c.s.Last.Index < c.peer.Base.Index
	},
	status.FarBehind: func(c claim) bool {
		return c.sendsSnapshot(c.peer, c.s) && c.s.Last.Index == c.Entry.Index-raft.Index(c.Number)
	},
	status.SendsSnapshot: func(c claim) bool { return c.s.leads() && c.sendsSnapshot(c.s, c.peer) },
	status.Installed: func(c claim) bool {
		return c.s.Base.Index == c.Entry.Index && c.s.Leader == c.Peer &&
			c.Number == int64(c.s.Base.Index) &&
			sent(&c.traffic, func(m *message, body *raft.InstallSnapshot) bool {
				return m.From == c.Peer && m.To == c.s.ID && body.Snapshot.Index == c.Entry.Index
			})
	},
	status.Compacted: func(c claim) bool {
		return c.s.Base.Index == c.Entry.Index && c.s.Snapshot.Index >= c.Entry.Index
	},
	status.Overwritten: func(c claim) bool {
		hasReplacement := c.Entry.Index <= c.s.Last.Index
		return c.truncated() && c.neverCommitted() && hasReplacement
	},
	status.LogRepaired: func(c claim) bool { return c.truncated() && c.neverCommitted() },
	status.RetryIsSafe: func(c claim) bool {
		r := c.retried()
		return c.truncated() && r != nil && r.succeeded() && c.kept(r)
	},
	status.TryRemoved: func(c claim) bool {
		r := c.retried()
		return c.truncated() && c.neverCommitted() && r != nil && !r.succeeded()
	},
	status.WillBeReplaced: func(c claim) bool {
		f, leader := c.untouched(), c.leader()
		return c.has(c.s) && c.lacks(leader) && f.within(eventually, func() bool {
			then, _ := f.cluster.Status(c.s.ID)
			return then.Last.Term == leader.Term && then.Commit >= c.Entry.Index
		})
	},
	status.Relearns: func(c claim) bool {
		knewMore := c.s.was(func(past change) bool { return past.Commit > c.s.Commit })
		return c.s.Boot > 1 && knewMore && c.s.Last.Index > c.s.Commit
	},
	status.SkipsRetry: func(c claim) bool {
		return c.lawful() && c.s.Commit >= c.Entry.Index &&
			(c.s.Saved < c.Entry.Index || c.appliedAgain())
	},
}

// snapshotUnsaved reports whether a server has discarded entries for a snapshot that is not on its
// disk.
func (c claim) snapshotUnsaved() bool {
	return c.s.fields.FieldByName("unsavedSnapshot").Uint() > 0
}

// beforeCrash reports whether a server's state just before one of its crashes matches.
func (c claim) beforeCrash(matches func(change) bool) bool {
	return c.s.changed(func(before, after change) bool {
		return before.alive && !after.alive && matches(before)
	}) >= 0
}

// votedIn reports whether the statement's server has voted for a candidate in the statement's term.
func (c claim) votedIn(candidate raft.NodeID) bool {
	return c.s.was(func(past change) bool {
		return past.Term == c.Term && past.Vote == candidate
	}) || sent(&c.traffic, func(m *message, reply *raft.RequestVoteReply) bool {
		return m.From == c.s.ID && m.To == candidate && reply.Granted && !reply.Pre &&
			reply.ForTerm == c.Term
	})
}

func (c claim) erased() bool {
	return c.truncated() && c.everCommitted(c.Entry.Index, c.Entry.Term) && !c.lawful()
}

func (c claim) violated(check string, matches func(v trace.Violation) bool) bool {
	return slices.ContainsFunc(c.violations,
		func(v trace.Violation) bool { return v.Check == check && matches(v) })
}

var harmChecks = checks{
	status.SavesFirst: func(c claim) bool {
		return c.lawful() && (c.s.voteUnsaved() || c.s.Saved < c.s.Last.Index) &&
			!sent(&c.traffic, func(m *message, reply *raft.AppendEntriesReply) bool {
				return m.From == c.s.ID && m.Term == c.s.Term && reply.Success &&
					reply.Match > c.s.Saved &&
					c.s.Boot == 1
			})
	},
	status.VotedEarly: func(c claim) bool {
		return c.s.voteUnsaved() &&
			sent(&c.traffic, func(m *message, reply *raft.RequestVoteReply) bool {
				return m.From == c.s.ID && reply.Granted && !reply.Pre && reply.ForTerm == c.s.Term
			})
	},
	status.RepliedEarly: func(c claim) bool {
		return c.s.stored(c.Entry.Index).Term != c.Entry.Term &&
			sent(&c.traffic, func(m *message, reply *raft.AppendEntriesReply) bool {
				return m.From == c.s.ID && reply.Success && reply.Match >= c.Entry.Index
			})
	},
	status.DiscardedEarly: func(c claim) bool { return c.s.running && c.snapshotUnsaved() },
	status.StuckButLeads:  func(c claim) bool { return c.s.leads() && c.s.disk("Stuck").Bool() },
	status.MemoryLost:     func(c claim) bool { return c.volatile() && c.s.gone },
	status.SnapshotLost:   func(c claim) bool { return !c.s.alive && c.snapshotUnsaved() },
	status.DiskReplaced: func(c claim) bool {
		return !c.s.alive && c.s.damage() == trace.DamageEmpty
	},
	status.DiskCorrupt: func(c claim) bool {
		return !c.s.alive && (c.s.damage() == trace.DamageTail || c.s.damage() == trace.DamageLog)
	},
	status.VoteLost: func(c claim) bool {
		return c.votedIn(c.Peer) && (c.s.Term < c.Term || c.s.Vote == 0 || c.s.gone)
	},
	status.EntryErased: func(c claim) bool {
		return c.lacks(c.s) && c.beforeCrash(func(past change) bool {
			return past.Last.Index == c.Entry.Index &&
				(past.Saved < c.Entry.Index || c.volatile() || !c.lawful())
		})
	},
	status.DiskLostEntry: func(c claim) bool {
		return (c.lacks(c.s) || c.s.gone) &&
			c.beforeCrash(func(past change) bool { return past.Last.Index >= c.Entry.Index })
	},
	status.DataGone:     func(c claim) bool { return c.cannotStart() && c.snapshotUnsaved() },
	status.DataUnusable: claim.cannotStart,

	status.RuleOff: func(c claim) bool {
		return c.rule != "" && c.Text == status.RuleName(c.rule)
	},
	status.Inferred: func(c claim) bool { return c.Oracle.Inferred },
	status.Violated: func(c claim) bool {
		return c.violated(c.Remark, func(v trace.Violation) bool { return v.Text == c.Text })
	},
	status.TwoLeaders: func(c claim) bool {
		return c.leading() && c.peer.leads() && c.peer.Term == c.Term
	},
	status.VotedTwice: func(c claim) bool {
		first := c.Servers.IDs()[0]
		return c.inTerm() && first != c.Peer && c.votedIn(first) && c.votedIn(c.Peer)
	},
	status.ErasedHere: claim.erased,
	status.ErasedByOldTerm: func(c claim) bool {
		return c.erased() && sent(&c.traffic, func(m *message, _ *raft.AppendEntries) bool {
			return m.To == c.s.ID && m.Term == c.OtherTerm && m.Term < c.Entry.Term &&
				m.arrivedAt > 0
		})
	},
	status.ErasedByDelay: func(c claim) bool {
		return c.erased() && sent(&c.traffic, func(m *message, _ *raft.AppendEntries) bool {
			return m.To == c.s.ID && m.delayed && m.arrivedAt > 0
		})
	},
	status.Disagrees: func(c claim) bool {
		committed := func(past change) bool { return past.Commit >= c.Entry.Index }
		return c.has(c.s) && c.lacks(c.peer) && c.s.was(committed) && c.peer.was(committed)
	},
	status.LeadsWithout: func(c claim) bool {
		return c.s.leads() && c.lacks(c.s) && c.everCommitted(c.Entry.Index, c.Entry.Term)
	},
	status.Blamed: func(c claim) bool {
		return c.violated(c.Remark, func(v trace.Violation) bool {
			return slices.Contains(v.Nodes, c.s.ID)
		})
	},
}
