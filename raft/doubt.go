package raft

import "github.com/raftarium/raftarium/raft/quorum"

// A node is doubtful when its store cannot tell whether its log has lost what was acknowledged:
// damage in the last batch may be a torn write, or a lost promise. It serves no reads, and its
// votes, its own included, are marked: they count only in an election that every member granted.
// Who kept an acknowledged entry grants nobody without it, so such an election loses nothing; and
// a cluster whose nodes all lost power, or a cluster of one, elects again. Learners are asked
// too, as what was lost may be the configuration that gave them their vote: a server is a learner
// before it is a voter, so whoever holds the entry is a member for all who do not. Doubt ends
// when the log has caught up with what a leader's log held at first contact. reelect.go has the one
// exception to the rule about votes, and RECOVERY.md the safety argument.
//
// A learner campaigns if the voters cannot win without it: if all voters have lost entries that it
// still has, it would otherwise reject them forever. It transfers leadership once it has committed
// an entry of its term. With Config.LimitCampaigns, it also waits until a quorum has recovered.
//
// A removed server does the same, because the voters may have lost the entry that removed it. No
// leader contacts a removed server, so it cannot wait for one to end its campaigns. With
// Config.LimitCampaigns, a rejected request therefore allows only one campaign. Voters that still
// cannot elect a leader ask again, which allows the next one. A learner is not limited, because
// candidates ask it only after they have received a response from a doubtful voter.

// isNeededBy reports whether this server should campaign although it is not a voter, after it has
// rejected a candidate for the given reason.
func (n *Node) isNeededBy(candidate NodeID, why Reason) bool {
	if n.role != Learner || why != WhyLogBehindTerm && why != WhyLogBehindIndex {
		return false
	}
	// A candidate that has missed its own removal keeps asking even if the cluster is healthy.
	removed := !n.conf().Member(candidate) && n.confIndex() <= n.commit
	return !n.cfg.LimitCampaigns || !removed
}

// votersAreRecovering reports whether so many voters are recovering from a loss of data that the
// others do not form a quorum. A non-voting leader must not step down then. It appends a no-op for
// each recovering voter (forgot.go), and may not have replicated those yet. Its log would remain
// the most up to date, so it would be elected and step down again indefinitely.
func (n *Node) votersAreRecovering() bool {
	voters, recovering := n.conf().Voters, 0
	for _, id := range voters {
		if p := n.peer(id); p != nil && p.regain != 0 {
			recovering++
		}
	}
	return n.cfg.LimitCampaigns && len(voters)-recovering < quorum.Majority(len(voters))
}

// heardInDoubt remembers what a leader's log held at first contact: in the first append that was
// sent to this incarnation. One that was on its way before tells less than what was acknowledged
// since; and once a leader knows of this incarnation it counts no word of the one before.
func (n *Node) heardInDoubt(m *Message, a *AppendEntries) {
	if n.forgot {
		n.recordLeaderLogEnd(m, a)
		if a.Reminder.regains() && n.rules.FirstContact(m.ToBoot, n.cfg.Boot) {
			n.doubtTerm, n.doubtFrom, n.doubtUntil = m.Term, m.From, a.Reminder.Regain
		}
		return
	}
	if !n.doubtful || !n.rules.FirstContact(m.ToBoot, n.cfg.Boot) ||
		n.doubtTerm == m.Term && n.doubtFrom == m.From {
		return
	}
	n.doubtTerm, n.doubtFrom, n.doubtUntil, n.doubtProven = m.Term, m.From, a.Last, 0
}

// provenInDoubt takes a prefix that is proven equal to the leader's.
func (n *Node) provenInDoubt(proven Index) {
	if n.doubtful {
		n.doubtProven = max(n.doubtProven, proven)
		n.settleDoubt()
	}
}

// settleDoubt ends the doubt when all that the leader's log held at first contact is saved here; of
// a server that has forgotten more, when the entry that its leader made for it is committed.
func (n *Node) settleDoubt() {
	has := n.doubtProven
	switch {
	case n.forgot && n.installing:
		return // what is committed is not saved yet
	case n.forgot:
		has = n.commit
	}
	if !n.doubtful || n.doubtFrom == 0 || n.doubtTerm != n.term ||
		min(has, n.log.saved()) < n.doubtUntil {
		return
	}
	if n.role == Leader {
		n.trust(WhyQuorumSaved)
	} else {
		n.trust(WhyCaughtUp)
	}
}

func (n *Node) trust(why Reason) {
	n.doubtful, n.forgot = false, false
	n.saveHardState()
	n.note(Note{Kind: NoteTrusted, Why: why, Peer: n.doubtFrom, Index: n.doubtUntil})
}

// beginInDoubt keeps the doubt across further restarts: it is saved like term and vote.
func (n *Node) beginInDoubt() {
	if n.doubtful {
		why := WhyDoubtful
		if n.forgot {
			why = WhyForgot
			n.listen()
		}
		n.saveHardState()
		n.note(Note{Kind: NoteDoubtful, Why: why, Index: n.log.lastIndex()})
		n.beginCaution()
	}
}

// askLearners asks the members without a vote as well, once a vote is doubtful: whoever gave it may
// have lost a configuration in which they have one.
func (n *Node) askLearners() {
	r, need := &RequestVote{ForTerm: n.term}, n.hardWrite
	if n.role == PreCandidate {
		r, need = &RequestVote{Pre: true, ForTerm: n.term + 1}, 0
	}
	last := n.log.last()
	r.LastIndex, r.LastTerm = last.Index, last.Term
	for _, id := range n.conf().Learners {
		if id != n.cfg.ID && !n.conf().Voter(id) {
			n.send(id, r, need)
		}
	}
	n.learnersAsked = true
}

// tallyLearners counts the ballots of the members without a vote, which matter where a vote is
// doubtful.
func (n *Node) tallyLearners() (t quorum.Tally) {
	for _, id := range n.conf().Learners {
		if n.conf().Voter(id) {
			continue
		}
		t.Of++
		if n.ballotOf(id).granted {
			t.Yes++
		}
	}
	return t
}
