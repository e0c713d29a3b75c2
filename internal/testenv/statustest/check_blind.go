package statustest

// This file checks the statements of a blind run. A kind that is not listed here must pass the same
// check as in any simulation.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// blindClaim is a statement at a moment of a blind run.
type blindClaim struct {
	claim
	run *BlindRun
}

// Check returns an error unless a statement is true now.
func (r *BlindRun) Check(s status.Statement) error {
	check, ok := blindChecks[s.Kind]
	if s.Kind.Scope() == status.OfRequest {
		check, ok = blindClaim.isAtServer, true
	}
	if !ok {
		return r.Oracle.Check(s)
	}
	if m := r.present(); !check(blindClaim{claim{m, s, m.server(s.Server), m.server(s.Peer)}, r}) {
		return falseError(s)
	}
	return nil
}

// suffers returns a predicate for the servers that have a fault of one of the kinds.
func (c blindClaim) suffers(kinds ...outsideFaultKind) func(*server) bool {
	return func(s *server) bool {
		return slices.ContainsFunc(c.run.faults, func(f outsideFault) bool {
			return f.server == s.ID && slices.Contains(kinds, f.kind)
		})
	}
}

// unseen reports whether a server's events do not reach the viewer.
func (c blindClaim) unseen(s *server) bool {
	return !c.run.view.isConnected || !s.running || !c.delivers(c.server(c.run.view.hub), s)
}

// eachLink reports whether all links from the statement's peers to its servers match.
func (c blindClaim) eachLink(matches func(peer, s *server) bool) bool {
	return c.Peers.Len > 0 && !slices.ContainsFunc(c.Peers.IDs(), func(id raft.NodeID) bool {
		return !c.lists(func(s *server) bool { return matches(c.server(id), s) })
	})
}

// linksFail reports whether the connections fail for the stated reason.
func (c blindClaim) linksFail() bool {
	return c.Age <= faultAge && c.eachLink(func(peer, s *server) bool {
		refused := c.delivers(peer, s) && !s.alive
		fails := !s.running || !c.delivers(peer, s)
		hasWrongReason := (c.Text == observation.Refused && !refused) ||
			(c.Text == observation.NoAnswer && refused)
		return fails && !hasWrongReason
	})
}

// roundTrip returns the mean of a link's slow round trips. Every other ping suffers the jitter.
func (c blindClaim) roundTrip(peer, s *server) raft.Time {
	there, back := c.run.view.link(peer.ID, s.ID), c.run.view.link(s.ID, peer.ID)
	delay := there.Delay + back.Delay
	if delay >= 100*raft.Millisecond {
		return delay + there.Jitter/2
	}
	return delay + there.Jitter
}

// linksAreSlow reports whether all links are slow, and the slowest takes the stated time.
func (c blindClaim) linksAreSlow() bool {
	var slowest raft.Time
	return c.eachLink(func(peer, s *server) bool {
		slowest = max(slowest, c.roundTrip(peer, s))
		return c.roundTrip(peer, s) >= 100*raft.Millisecond
	}) && near(c.Took, slowest) && c.Age <= faultAge+raft.Second
}

// diskIsSlow reports whether the disks take the stated time, in the stated operation.
func (c blindClaim) diskIsSlow() bool {
	blamesWrite := c.Kind == status.KindOf(condition.DiskWritesSlow)
	return c.lists(func(s *server) bool {
		return near(c.Took, raft.Time(s.disk("Slow").Int())) &&
			blamesWrite == spendsTimeInWrite(s.ID)
	})
}

// near reports whether a stated value is within a fifth of the true one.
func near[T ~int64](stated, truth T) bool { return 5*max(stated-truth, truth-stated) <= truth }

// actionsWithin returns the commands of a kind that a server got in the statement's window.
func (c blindClaim) actionsWithin(s *server, kind trace.CommandKind) (times []raft.Time) {
	for _, a := range c.Cluster.Actions() {
		if a.Command.Kind == kind && a.Command.Node == s.ID && a.At >= c.now-c.Window-raft.Second {
			times = append(times, a.At)
		}
	}
	return times
}

// restarted reports whether the server has restarted at least as often as a peer has seen.
func (c blindClaim) restarted() bool {
	return c.lists(func(s *server) bool {
		return c.Number > 0 && len(c.actionsWithin(s, trace.CommandRestart)) >= int(c.Number)
	})
}

func (c blindClaim) didNotRun(s *server) bool {
	var total raft.Time
	resumes := c.actionsWithin(s, trace.CommandResume)
	for i, paused := range c.actionsWithin(s, trace.CommandPause)[:len(resumes)] {
		total += resumes[i] - paused
	}
	return near(c.Took, total) && (c.Number == 1) == (len(resumes) == 1)
}

func (c blindClaim) isBehind(s *server) bool {
	return c.eachLink(func(leader, _ *server) bool {
		return leader.leads() && !c.acknowledged(leader, leader.Commit)(s)
	})
}

// carriesTraffic reports whether the links have carried the stated traffic during some three of the
// last six seconds.
func (c blindClaim) carriesTraffic() bool {
	var bytes int64
	for _, m := range c.messages {
		if m.sentAt <= c.now-7*raft.Second {
			continue
		}
		if (c.Peers.Has(m.From) && c.Servers.Has(m.To)) ||
			(c.Peers.Has(m.To) && c.Servers.Has(m.From)) {
			bytes += bytesOf(&m.Message)
		}
	}
	return 3*c.Bytes <= bytes+bytes/5
}

// commitsAsStated compares the statement with the writes that the leader has recently confirmed.
func (c blindClaim) commitsAsStated() bool {
	var slow, all int64
	for _, a := range c.attempts {
		reported := a.confirmedAt <= c.now-observation.ReportInterval
		if a.Op == "put" && a.Node == c.Server && a.confirmedAt > c.now-5*raft.Second && reported {
			all++
			if a.confirmedAt-a.at > c.Took+10*raft.Millisecond {
				slow++
			}
		}
	}
	return c.leading() && max(5*c.Number-all, all-5*c.Number) <= all/2+5 && 20*slow <= all+20
}

// isAtServer checks a statement about a request. The viewer sees no client, so it can only claim
// that a server has the request or has refused it.
func (c blindClaim) isAtServer() bool {
	refused := c.Kind == status.AttemptRefused || c.Kind == status.Refused
	return slices.ContainsFunc(c.attempts, func(a *attempt) bool {
		isSameRequest := a.Op == c.Op && a.Key == c.Key && a.Value == c.Value
		if !a.received || !isSameRequest || a.confirmedAt != 0 {
			return false
		}
		if refused && !a.answered {
			return false
		}
		if c.Kind == status.Appended {
			return !a.answered && c.has(c.s)
		}
		return true
	})
}

// survives checks a statement about tolerance. The viewer may leave out a server that is waiting
// for a snapshot, because nothing can be committed with that server until it has caught up.
func (c blindClaim) survives() bool {
	reliesOnDeleted := func(s *server) bool {
		return c.hasDeletedLog(s) && !c.suffers(stuckDisk, fullDisk)(s)
	}
	if c.Number > 0 && c.some(reliesOnDeleted) {
		return false
	}
	if c.tolerates() {
		return true
	}
	base := c.leader().Base.Index
	for _, s := range c.servers[1:] {
		s.catchingUp = s.Last.Index < base && c.answers(c.leader())(s)
	}
	defer func() {
		for _, s := range c.servers {
			s.catchingUp = false
		}
	}()
	return c.tolerates()
}

// cannotTell reports whether the viewer lacks information, or the cluster is really impaired.
func (c blindClaim) cannotTell() bool {
	return c.some(c.unseen) || c.some(func(s *server) bool {
		return s.Saved < c.leader().Commit || c.suffers(crashLoop)(s)
	})
}

func (c blindClaim) hasDeletedLog(s *server) bool { return s.ID == c.run.view.logDeleted }

func (c blindClaim) logsAreDeleted() bool { return c.lists(c.hasDeletedLog) }

// blindChecks has the checks of the kinds that depend on what the viewer sees.
var blindChecks = merged(healthChecks, map[*status.Kind]func(c blindClaim) bool{
	status.KindOf(condition.LogDeleted): blindClaim.logsAreDeleted,
	status.LosesDataAtStop:              blindClaim.logsAreDeleted,
	status.BackUpFirst:                  blindClaim.logsAreDeleted,

	status.KindOf(condition.Restarting): blindClaim.restarted,
	status.KindOf(condition.Restarted):  blindClaim.restarted,
	status.KindOf(condition.NotResponding): func(c blindClaim) bool {
		return c.linksFail() && c.lists(c.unseen)
	},
	status.KindOf(condition.LinkDown): blindClaim.linksFail,
	status.ConnectionsFail:            blindClaim.linksFail,
	status.KindOf(condition.ShutDown): func(c blindClaim) bool {
		return c.lists(func(s *server) bool { return !s.alive && c.suffers(shutDown)(s) })
	},
	status.UnevenLink: func(c blindClaim) bool {
		return c.some(func(s *server) bool {
			return c.suffers(lossyLink)(s) || c.suffers(throttled, pausedOnce)(s)
		})
	},
	status.KindOf(condition.DiskStuck): func(c blindClaim) bool {
		return c.lists(c.suffers(stuckDisk)) && c.Age <= faultAge
	},
	status.KindOf(condition.DiskFull): func(c blindClaim) bool {
		return c.lists(c.suffers(fullDisk))
	},
	status.KindOf(condition.DidNotRun): func(c blindClaim) bool {
		return c.lists(c.didNotRun)
	},
	status.KindOf(condition.DiskSlow):       blindClaim.diskIsSlow,
	status.KindOf(condition.DiskWritesSlow): blindClaim.diskIsSlow,
	status.KindOf(condition.LinkSlow):       blindClaim.linksAreSlow,
	status.KindOf(condition.RepliesSlow): func(c blindClaim) bool {
		return c.linksAreSlow() || c.lists(c.suffers(throttled, pausedOnce))
	},
	status.KindOf(condition.Behind): func(c blindClaim) bool { return c.lists(c.isBehind) },
	status.KindOf(condition.CatchingUp): func(c blindClaim) bool {
		return c.lists(c.isBehind) && c.eachLink(func(leader, s *server) bool {
			return s.Last.Index < leader.Base.Index && c.Bytes > 0
		})
	},

	status.Lasts: func(c blindClaim) bool { return c.Age <= faultAge+raft.Second },
	status.OthersConnect: func(c blindClaim) bool {
		return c.eachLink(func(peer, s *server) bool { return s.running && c.delivers(peer, s) })
	},
	status.RunsButCutOff: func(c blindClaim) bool {
		return c.eachLink(func(peer, s *server) bool { return s.running && !c.delivers(peer, s) })
	},
	status.NobodyListens: func(c blindClaim) bool {
		return c.lists(func(s *server) bool { return !s.alive })
	},
	status.CauseUnknown: func(c blindClaim) bool {
		return c.eachLink(func(peer, s *server) bool { return !s.running || !c.delivers(peer, s) })
	},
	status.CarriesTraffic: blindClaim.carriesTraffic,

	status.CommitsUnderLoad: blindClaim.commitsAsStated,
	status.StillCommits:     func(c blindClaim) bool { return c.leading() && c.available(c.s) },
	status.HasSpare:         func(c blindClaim) bool { return c.Number > 0 && c.survives() },
	status.HasNoSpare: func(c blindClaim) bool {
		return c.Number == 0 && (c.survives() || c.tolerance(c.leader().config) == 0)
	},
	status.WritesThereFail: func(c blindClaim) bool {
		return c.lists(func(s *server) bool {
			leader := c.leader()
			if s.Leader != 0 {
				return false
			}
			return !c.hasQuorum(s) || (leader.ID != 0 && !c.answers(leader)(s))
		})
	},
	status.TooManyRefuse: func(c blindClaim) bool { return c.blocked() },
	status.CommitUnknown: blindClaim.cannotTell,

	status.Survives:        blindClaim.survives,
	status.SurvivesFewer:   blindClaim.survives,
	status.SurvivesNone:    blindClaim.survives,
	status.TooFewConnected: blindClaim.survives,

	status.MustNotFail: func(c blindClaim) bool {
		id := c.Servers.IDs()[0]
		kill := trace.Command{Kind: trace.CommandKill, Node: id}
		return c.survives() || c.after("kill "+id.String(), kill).neverCommits(anyone)
	},

	// With all servers in view, these two would also imply that certain other links work.
	status.MessagesCut: func(c blindClaim) bool {
		return c.eachLink(func(peer, s *server) bool { return !c.delivers(peer, s) })
	},
	status.HearLeader: func(c blindClaim) bool {
		return c.lists(func(s *server) bool { return s.Leader == c.Peer && c.delivers(c.peer, s) })
	},
	// These two state only the size of a majority.
	status.NeedsVotes: func(c blindClaim) bool { return c.Count.New.Of == c.Cluster.Servers() },
	status.CommitsWith: func(c blindClaim) bool {
		return c.available(c.s) && c.Count.New.Of == c.Cluster.Servers()
	},
	status.NoReadWaits: func(c blindClaim) bool {
		return !slices.ContainsFunc(c.attempts, func(a *attempt) bool {
			return a.Op == "get" && a.received && !a.answered && a.result == nil &&
				c.server(a.Node).alive
		})
	},

	status.WinUnknown: func(c blindClaim) bool { return len(c.run.faults) > 0 },

	status.ServiceUnknown: blindClaim.cannotTell,
	status.ToleranceUnknown: func(c blindClaim) bool {
		return c.cannotTell() || c.some(c.hasDeletedLog) || c.run.isImpaired()
	},
	status.Unreported: func(c blindClaim) bool { return c.unseen(c.s) },
	status.Silent:     func(c blindClaim) bool { return c.unseen(c.s) },
	status.NotVisible: func(c blindClaim) bool { return c.unseen(c.s) },
	status.NotKnown:   func(c blindClaim) bool { return c.lists(c.unseen) },
	status.OutOfSight: func(c blindClaim) bool { return c.lists(c.unseen) },
	status.AccordingTo: func(c blindClaim) bool {
		return c.lists(func(s *server) bool { return s.Leader == c.Server && s.Term == c.Term })
	},
	status.ReportNoLeader: func(c blindClaim) bool {
		return c.lists(func(s *server) bool { return s.Leader == 0 })
	},
	status.NoLeader: func(c blindClaim) bool { return !c.some((*server).leads) },
	status.NoLeaderKnown: func(c blindClaim) bool {
		return !c.some(func(s *server) bool { return s.leads() && !c.unseen(s) })
	},
})
