package statustest

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// request returns the request that the statement is about. It is nil if there is no such request.
func (c claim) request() request {
	r := c.requestAt(c.Client, c.At)
	if r == nil || r[0].at != c.At || r[0].Op != c.Op || r[0].Key != c.Key {
		return nil
	}
	return r
}

// of returns a check that applies a condition to the statement's request.
func of(holds func(c claim, r request) bool) func(claim) bool {
	return func(c claim) bool { r := c.request(); return r != nil && holds(c, r) }
}

// ofAttempt is like of, for the last attempt, which must have gone to the statement's server.
func ofAttempt(holds func(c claim, a *attempt) bool) func(claim) bool {
	return of(func(c claim, r request) bool {
		return r.last().Node == c.Server && holds(c, r.last())
	})
}

// ofRound is like ofAttempt, but the read may also have gone to a follower that has asked the
// statement's server for its commit index.
func ofRound(holds func(c claim, a *attempt) bool) func(claim) bool {
	return of(func(c claim, r request) bool {
		a := r.last()
		return holds(c, a) &&
			(a.Node == c.Server || sent(&c.traffic, func(m *message, _ *raft.ReadIndex) bool {
				return m.From == a.Node && m.To == c.Server && m.arrivedAt >= a.Due
			}))
	})
}

// kept reports whether the newest leader, if it is not outdated, may have a confirmed write.
func (m *moment) kept(r request) bool {
	leader, result := m.leader(), r.last().result
	outdated := m.some(func(s *server) bool {
		return s.was(func(past change) bool {
			return past.Role == raft.Leader && past.Term > leader.Term
		})
	})
	return leader.ID == 0 || outdated || leader.mayHave(result.Index, result.Term) ||
		m.some(func(s *server) bool { return s.leads() && s.Term == leader.Term && s != leader })
}

// lost reports whether a confirmed write is missing from every disk, or from the log of a server
// that has committed its index or has led a later term.
func (m *moment) lost(r request) bool {
	if !r.succeeded() || r[0].Op == "get" {
		return false
	}
	result := r.last().result
	return !m.some(func(s *server) bool { return !s.mayLack(result.Index, result.Term) }) ||
		(!m.lawful() && m.some(func(s *server) bool {
			return s.mayLack(result.Index, result.Term) && s.was(func(past change) bool {
				return past.Commit >= result.Index || (past.Role == raft.Leader &&
					past.Term >= result.Term)
			})
		}))
}

// missed reports whether a read has missed a write of the visitor that was confirmed before it
// began.
func (m *moment) missed(read request, value string) bool {
	if !read.succeeded() || read.last().result.Value == value {
		return false
	}

	wasConfirmedBefore := slices.ContainsFunc(m.visitors(), func(w request) bool {
		return w[0].Op != "get" && w[0].Key == read[0].Key && w[0].Value == value &&
			w.succeeded() && w.last().endedAt <= read[0].at
	})
	return wasConfirmedBefore && (!m.lawful() || m.volatile())
}

func (c claim) returned(r request) bool { return r.succeeded() && r.last().result.Value == c.Value }

// copiesOf counts the entries of a write on a server's disk, up to an index.
func copiesOf(key, value string, s *server, upTo raft.Index) (n int) {
	for _, e := range s.image.Entries {
		if command, err := machine.DecodeCommand(e.Data); err == nil && e.Index <= upTo &&
			command.Key == key && command.Value == value {
			n++
		}
	}
	return n
}

var (
	isWaiting   = of(func(c claim, r request) bool { return c.waiting(r) })
	isConfirmed = of(func(c claim, r request) bool {
		if !r.succeeded() {
			return false
		}
		if c.Op == "transfer" || (c.Op == "change" && r.last().tookEffect()) {
			return true
		}
		return !r.administers() && c.kept(r)
	})
	isLost     = of(func(c claim, r request) bool { return c.lost(r) })
	isOutdated = of(func(c claim, r request) bool { return c.returned(r) && c.missed(r, c.Text) })
	isRepeated = of(func(c claim, r request) bool {
		return c.rule == "no-serial-numbers" && len(r) > 1 &&
			(copiesOf(r[0].Key, r[0].Value, c.s, c.s.Commit) > 1 || c.s.Saved < c.s.Commit)
	})
	isUnknown  = of(func(c claim, r request) bool { return c.givenUp(r) && r.uncertain() })
	isOnItsWay = ofAttempt(func(c claim, a *attempt) bool { return !a.received && c.now < a.Due })
	isAnswered = ofAttempt(func(c claim, a *attempt) bool {
		return a.result == nil && a.outcome() == raft.OutcomeOK
	})
	isAppended = ofAttempt(func(c claim, a *attempt) bool {
		if !a.received || a.outcome() != 0 || !c.pending() {
			return false
		}
		if c.s.Saved < c.Entry.Index {
			return true
		}
		return copiesOf(a.Key, a.Value, c.s, c.Entry.Index) >
			copiesOf(a.Key, a.Value, c.s, c.Entry.Index-1)
	})
)

// holdsRead reports whether the statement's server leads, and has not answered a read.
func holdsRead(c claim, a *attempt) bool {
	return c.leading() && a.Op == "get" && a.received && a.outcome() == 0
}

// replied counts the voters that have answered the statement's server since a read reached it.
func (c claim) replied(a *attempt) bool {
	return c.atMost(c.s.config, func(s *server) bool {
		return s == c.s || sent(&c.traffic, func(m *message, _ *raft.AppendEntriesReply) bool {
			return m.From == s.ID && m.To == c.s.ID && m.sentAt >= a.Due && m.arrivedAt > 0
		})
	})
}

func unconfirmed(r request) bool { return r.last().outcome() != raft.OutcomeOK }

func (r request) administers() bool { return r[0].Op == "change" || r[0].Op == "transfer" }

// heldBy reports whether a server has received an attempt of a change or a transfer since it last
// started, and has not answered it.
func (r request) heldBy(s *server) bool {
	started := s.changed(func(before, after change) bool { return !before.alive && after.alive })
	return r.administers() && s.alive && slices.ContainsFunc(r, func(a *attempt) bool {
		return a.Node == s.ID && a.received && !a.answered && a.Due >= started
	})
}

// catchesUp reports whether a leader's change or transfer cannot go on until a peer has caught up.
func catchesUp(leader, peer *server, op string) bool {
	if !leader.leads() {
		return false
	} else if op == "transfer" {
		return leader.Transfer == peer.ID &&
			!leader.core.FieldByName("transfer").FieldByName("sent").Bool()
	}
	change := leader.core.FieldByName("change")
	if change.IsNil() {
		return false
	}
	for _, newcomer := range change.Elem().FieldByName("newcomers").Seq2() {
		if raft.NodeID(newcomer.FieldByName("id").Uint()) == peer.ID {
			return !newcomer.FieldByName("done").Bool()
		}
	}
	return false
}

var requestChecks = checks{
	status.Waiting: isWaiting,
	status.RetryingBlind: of(func(c claim, r request) bool {
		return c.waiting(r) && len(r) > 1 && r.uncertain()
	}),
	status.Redirected: of(func(c claim, r request) bool {
		return c.waiting(r) && slices.ContainsFunc(r, func(a *attempt) bool {
			return a.answer != nil && a.answer.Leader == c.Peer
		})
	}),
	status.Confirmed: isConfirmed,
	status.ConfirmedOnRetry: func(c claim) bool {
		return isConfirmed(c) && c.request().uncertain()
	},
	status.Answered: of(func(c claim, r request) bool {
		return c.returned(r) && c.Value != ""
	}),
	status.FoundNothing: of(func(c claim, r request) bool {
		return c.returned(r) && c.Value == "" &&
			!slices.ContainsFunc(c.visitors(), func(w request) bool {
				return w[0].Op != "get" && w[0].Key == c.Key && w.succeeded() &&
					w.last().endedAt <= c.At
			})
	}),
	status.AnsweredElsewhere: of(func(c claim, r request) bool {
		return r.succeeded() && r.last().Node == c.Server && r[0].Node == c.Peer && c.s != c.peer
	}),
	status.Refused:    of(func(c claim, r request) bool { return c.givenUp(r) && !r.uncertain() }),
	status.Unanswered: isUnknown,
	status.WriteOverwritten: of(func(c claim, r request) bool {
		return c.givenUp(r) && !c.some(func(s *server) bool {
			return !s.gone && s.Saved >= c.Entry.Index &&
				copiesOf(r[0].Key, r[0].Value, s, s.Saved) > 0
		})
	}),
	status.Endangered: of(func(c claim, r request) bool {
		return r.succeeded() && c.newest(c.peer) && c.lacks(c.peer)
	}),
	status.Lost:         isLost,
	status.AppliedTwice: isRepeated,
	status.Outdated:     isOutdated,
	status.MissedWrite:  isOutdated,
	status.NoReadWaits: func(c claim) bool {
		return !slices.ContainsFunc(c.attempts, func(a *attempt) bool {
			return a.Op == "get" && a.outcome() == 0
		}) && !slices.ContainsFunc(c.visitors(), func(r request) bool {
			return r[0].Op == "get" && !r.succeeded() && !c.givenUp(r)
		})
	},

	status.OnItsWay: isOnItsWay,
	status.SentToStopped: ofAttempt(func(c claim, a *attempt) bool {
		return a.outcome() == 0 && c.stopped()
	}),
	status.Forgotten: ofAttempt(func(c claim, a *attempt) bool {
		return a.outcome() == 0 && c.s.changed(func(before, after change) bool {
			return !before.alive && after.alive
		}) >= a.at
	}),
	status.Appended: isAppended,
	status.AwaitsRound: ofAttempt(func(c claim, a *attempt) bool {
		return holdsRead(c, a) && c.lawful() && c.Count.New.Of == len(c.s.config.Voters)
	}),
	status.AwaitsOwnTerm: ofAttempt(func(c claim, a *attempt) bool {
		return holdsRead(c, a) && c.s.mayLack(c.s.Commit, c.s.Term)
	}),
	status.AwaitsLeader: ofAttempt(func(c claim, a *attempt) bool {
		return c.lawful() && a.Op == "get" && a.received && a.outcome() == 0 && !c.s.leads() &&
			c.s.Leader == c.Peer && c.newest(c.peer)
	}),
	status.Received: ofAttempt(func(c claim, a *attempt) bool {
		return (a.received && a.outcome() == 0) || c.request().heldBy(c.s)
	}),
	// What a request is said to wait for must not have happened yet.
	status.AwaitsCatchUp: of(func(c claim, r request) bool {
		last := c.s.Last
		pending := c.peer.mayLack(last.Index, last.Term)
		if c.Text != "catch up with" {
			pending = c.peer.mayHave(last.Index, last.Term) && !c.confirmedBy(c.peer, last.Index)
		}
		return c.waiting(r) && r.heldBy(c.s) && catchesUp(c.s, c.peer, c.Op) && pending
	}),
	status.AwaitsElection: of(func(c claim, r request) bool {
		transfer := c.s.core.FieldByName("transfer")
		return c.waiting(r) && r.heldBy(c.s) && c.s.Transfer == c.Peer &&
			transfer.FieldByName("sent").Bool() &&
			!c.ledLater(raft.Term(transfer.FieldByName("term").Uint()))
	}),
	status.AwaitsNewLeader: of(func(c claim, r request) bool {
		return c.waiting(r) && r.heldBy(c.s) && c.peer.was(func(won change) bool {
			return won.Role == raft.Leader && !c.ledLater(won.Term) &&
				!c.s.was(func(own change) bool { return own.Term == won.Term && own.Leader != 0 })
		})
	}),
	status.AwaitsConfiguration: of(func(c claim, r request) bool {
		return c.waiting(r) && c.Op == "change" && c.pending() &&
			c.s.ConfigIndex == c.Entry.Index && c.s.config.Joint() == (c.Text == "joint") &&
			!(c.lawful() && c.Entry.Term == c.Term && c.everCommitted(c.Entry.Index, c.Entry.Term))
	}),
	status.AnswerOnItsWay: isAnswered,
	status.AttemptRefused: of(isLatestRefusal),
	status.AttemptUnanswered: ofAttempt(func(c claim, a *attempt) bool {
		return a.outcome() != 0 && a.outcome() != raft.OutcomeOK &&
			a.outcome() != raft.OutcomeRefused
	}),
	status.Asks: of(func(c claim, r request) bool {
		// A replacement takes two changes, of which only the first follows a command.
		replaces := c.Op == "change" && c.client(c.Client).FieldByName("patient").Bool()
		yours := c.Text == "You ask"
		if r.last().Node != c.Server || r.succeeded() {
			return false
		}
		return yours == c.beginsRequest(r[0]) || (yours && replaces)
	}),

	status.ChecksLeadership: ofAttempt(holdsRead),
	status.CountsReplies: ofAttempt(func(c claim, a *attempt) bool {
		return holdsRead(c, a) && c.replied(a) && !c.majority()
	}),
	status.StillLeads: ofRound(func(c claim, a *attempt) bool {
		return c.leading() && c.hasQuorum(c.s) && c.replied(a) && c.majority()
	}),
	status.TrustsLease: ofRound(func(c claim, a *attempt) bool {
		return c.leading() && c.settings().Leases && a.received
	}),
	status.ReadTooEarly: ofRound(func(c claim, a *attempt) bool {
		return c.rule != "" && a.received && c.s.was(func(past change) bool {
			return past.Role == raft.Leader && past.Term == c.Term && past.at <= a.Due &&
				c.s.mayLack(past.Commit, c.Term)
		})
	}),
	status.DidNotCheck: ofRound(func(c claim, a *attempt) bool {
		return slices.Contains([]string{"read-without-round", "read-proven-by-old-round",
			"no-majority"}, c.rule) && a.received
	}),

	status.AnsweredOld: func(c claim) bool {
		return isOutdated(c) && c.request().last().Node == c.Server
	},
	status.AnsweredWithout: func(c claim) bool {
		return isOutdated(c) && c.request().last().Node == c.Server
	},
	status.RepeatedHere: isRepeated,

	status.GaveNoValue: ofAttempt(func(c claim, a *attempt) bool {
		return a.result == nil || a.result.Value == ""
	}),
	status.GaveValue: ofAttempt(func(c claim, a *attempt) bool {
		return a.outcome() == raft.OutcomeOK && a.result != nil && a.result.Value == c.Value
	}),
	status.WriteIsLost: isLost,
	status.ServerConfirmed: ofAttempt(func(c claim, a *attempt) bool {
		return a.outcome() == raft.OutcomeOK
	}),
	status.NobodyToConfirm: of(func(c claim, r request) bool {
		return !r.succeeded() && !c.some((*server).leads)
	}),
	status.TooFewCopies: of(func(c claim, r request) bool {
		return unconfirmed(r) && c.pending() && c.atMost(c.s.config, c.has) && !c.majority()
	}),
	status.NotConfirmed: of(func(c claim, r request) bool { return unconfirmed(r) }),
}
