package sequencetest

// This file lists the statements that are true of an event at a lifeline.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// phraseTruths returns what a phrase may say about the event with ordinal k. peers are the servers
// that all events of the phrase name.
func (c *checker) phraseTruths(k int, lifeline raft.NodeID, peers []raft.NodeID) (t truths) {
	s := &c.effects[k]
	switch b := c.Events[k].Body.(type) {
	case trace.Decided:
		t.addReason(b.Note.Why)
		if b.Note.Kind == raft.NoteBecameLearner {
			isOutsider := c.statusAfter(lifeline, k).Outsider
			t.addIf(isOutsider, "not a member")
			t.addIf(!isOutsider, "learner")
		}
		for _, id := range s.cutOff { // for "cannot reach S1, S2"
			t.add("%s", c.name(id))
		}
		c.addCommit(&t, k)
		c.addJointMajorities(&t, k)
		c.addResetReason(&t, k)
		c.addElection(&t, &b.Note, s)
		c.addReplication(&t, &b.Note, s, peers)
		c.addExtension(&t, &b.Note, s)
	case trace.Saved:
		isCurrent := b.Last.Index == s.after.last && b.Term == s.after.term &&
			b.Vote == s.after.vote && b.Last.Term == s.after.log.Last().Term
		t.addIf(isCurrent || !s.after.known, "fsync$")
		t.addIf(!isCurrent, "fsync of an earlier write")
		t.addIf(b.Last.Index > 0, "fsync up to entry %d", b.Last.Index)
		t.addIf(c.hasFsync(), "disk write ends")
		t.addIf(c.hasFsync(), "saves %s", indexRange(s.before.saved.Index+1, b.Last.Index))
	case trace.SaveFailed:
		t.add("disk write failed")
	case trace.Started:
		t.addIf(b.Restart, "restarts")
		t.add("currentTerm %d", b.Term)
		t.addIf(b.Vote == 0, "votedFor null")
		t.addIf(b.Vote != 0, "votedFor %s", c.name(b.Vote))
		t.add("last entry %d", s.after.last)
		t.add("log ends at %d", s.after.last)
	case trace.Crashed:
		t.add("%s", b.Why)
	case trace.Paused:
		t.add("paused")
	case trace.Resumed:
		t.add("resumed")
	case trace.Applied:
		t.add("applies %s", indexRange(b.From, b.To))
	case trace.Requested:
		t.addArguments(b.Key, b.Value)
	case trace.Answered:
		t.addOutcome(b.Outcome, b.Why, b.Index)
	case trace.Returned:
		t.addArguments(c.requestByID[b.Request].key, c.requestByID[b.Request].value)
		t.addOutcome(b.Outcome, b.Why, b.Index)
	case trace.KeyFrame:
		if status := c.statusAfter(lifeline, k); status.Health != sequence.Unknown {
			t.add("%v", status)
		}
	}
	return t
}

func (c *checker) addElection(t *truths, n *raft.Note, s *effect) {
	voters := len(s.before.config.Voters)
	t.addIf(n.Why == raft.WhyElectionTimeout, "times out")
	t.addIf(n.Why == raft.WhyAsked, "forced election")

	switch n.Kind {
	case raft.NoteTermAdvanced:
		t.add("currentTerm %d", n.Term)
		t.add("enters term %d", n.Term)
	case raft.NoteBecamePreCand:
		t.add("pre-candidate")
	case raft.NoteBecameCandidate:
		t.add("candidate")
		t.add("term %d", n.Term)
		t.addIf(n.Why == raft.WhyPreVoteWon, "%d of %d pre-votes", s.before.votes, voters)
	case raft.NoteBecameLeader:
		t.add("leader")
		t.add("term %d", n.Term)
		t.add("%d of %d votes", n.Count, voters)
	case raft.NoteBecameFollower, raft.NoteBecameLearner:
		t.addIf(n.Kind == raft.NoteBecameFollower, "follower")
		t.add("term %d", s.after.term)
		t.addIf(s.before.role == raft.Leader, "steps down")
		t.addIf(n.Peer == 0, "knows no leader")
		t.addIf(n.Peer != 0, "follows %s", c.name(n.Peer))
	case raft.NoteVoteGranted:
		t.addIf(!n.Pre, "votedFor %s", c.name(n.Peer))
		t.addIf(!n.Pre, "votes for %s", c.name(n.Peer))
		t.addIf(n.Pre, "would vote for %s", c.name(n.Peer))
		t.addIf(s.after.vote == 0, "votedFor null")
	case raft.NoteVoteRefused:
		c.addRefusal(t, n, s)
	}
}

func (c *checker) addRefusal(t *truths, n *raft.Note, s *effect) {
	switch n.Why {
	case raft.WhyLogBehindTerm, raft.WhyLogBehindIndex:
		t.add("no: log of %s is behind", c.name(n.Peer))
	case raft.WhyAlreadyVoted:
		t.addIf(s.before.vote == s.server, "no: voted for itself")
		t.add("no: voted for %s", c.name(s.before.vote))
	case raft.WhyStaleTerm:
		t.add("no: already in term %d", s.before.term)
	case raft.WhyLeaderAlive, raft.WhyLeaderKnown:
		t.addIf(s.before.role == raft.Leader, "no: is the leader")
		t.addIf(s.before.role != raft.Leader, "no: follows %s", c.name(s.before.leader))
	}
}

// addAppended covers a phrase about new entries, whose events may each report a part of them.
func (c *checker) addAppended(t *truths, p *sequence.Phrase, at place) {
	first, last := int(p.Ordinals[0]), int(p.Ordinals[len(p.Ordinals)-1])
	appends := func(k int) bool {
		n := noteOf(&c.Events[k])
		return k >= first && n != nil && (n.Kind == raft.NoteCreated || n.Kind == raft.NoteAppended)
	}
	n := noteOf(&c.Events[first])
	if n != nil && n.Kind == raft.NoteTruncated {
		t.addIf(slices.ContainsFunc(c.cells[at][phraseMark], appends), "replaces %s",
			indexRange(n.From, n.To))
	}
	if !appends(first) || !appends(last) {
		return
	}
	to := noteOf(&c.Events[last]).To
	t.add("appends %s", indexRange(n.From, to))
	term, _ := c.effects[last].after.log.TermAt(to)
	t.addIf(c.wasSaved(at.lifeline, entryID{to, term}, last, c.endOfBox(at)-1), "saves %s",
		indexRange(n.From, to))
}

func (c *checker) addCommit(t *truths, k int) {
	n, s := noteOf(&c.Events[k]), &c.effects[k]
	if n.Kind != raft.NoteCommitAdvanced {
		return
	}
	t.addIf(s.before.known, "commitIndex %d → %d", s.before.commit, n.Index)
	t.addIf(s.before.known, "commits %s", indexRange(s.before.commit+1, n.Index))
	t.add("commitIndex = %d", n.Index)
	t.add("commits up to %d", n.Index)
	c.addAuthors(t, &s.after.log, s.before.commit+1, n.Index)
	if n.Why == raft.WhyQuorumSaved {
		voters := len(s.before.config.Voters)
		t.addIf(2*int(n.Count) > voters, "majority: %d of %d", n.Count, voters)
	}
}

// addAuthors adds the labels that are true if background clients proposed the entries from..to.
func (c *checker) addAuthors(t *truths, log *trace.Log, from, to raft.Index) {
	var count raft.Index
	for index := from; index <= to; index++ {
		if term, _ := log.TermAt(index); c.background[entryID{index, term}] {
			count++
		}
	}
	t.addIf(count == 1 && from == to, "for another client")
	t.addIf(count == to-from+1, "for other clients")
	t.addIf(count > 0, "partly for other clients")
}

// addJointMajorities covers the two counts of a decision in a joint configuration. Each must be a
// majority. It may be less than the number of supporters, because a leader may ignore a reply.
func (c *checker) addJointMajorities(t *truths, k int) {
	config := c.effects[k].before.config
	if !config.Joint() || !c.completesMajority(k) {
		return
	}
	supporters := []raft.NodeID{c.effects[k].server}
	for _, m := range c.messages {
		if m.dropped == 0 && m.head != none && m.head < k && c.counts(k, m) {
			supporters = append(supporters, m.from)
		}
	}
	support := facts.Among(config, supporters)
	for oldCount := support.Old.Needs(); oldCount <= support.Old.Yes; oldCount++ {
		for newCount := support.New.Needs(); newCount <= support.New.Yes; newCount++ {
			t.add("%d of %d old and %d of %d new", oldCount, len(config.Outgoing), newCount,
				len(config.Voters))
		}
	}
}

// addResetReason covers the reasons for which a leader lowers a matchIndex.
func (c *checker) addResetReason(t *truths, k int) {
	n := noteOf(&c.Events[k])
	if n.Kind != raft.NoteProgress || n.Match >= c.effects[k].before.match {
		return
	}
	t.add("progress is reset")
	for i := range k {
		s := &c.effects[i]
		if s.server != n.Peer {
			continue
		}
		note := noteOf(&c.Events[i])
		t.addIf(note != nil && note.Kind == raft.NoteForgot, "%s has lost data", c.name(n.Peer))
		t.addIf(c.Events[i].Body.Kind() == trace.KindStarted && c.Events[i].ID.Boot > 1,
			"%s has restarted", c.name(n.Peer))
	}
}

func (c *checker) addReplication(t *truths, n *raft.Note, s *effect, peers []raft.NodeID) {
	entries := indexRange(n.From, n.To)
	switch n.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		t.add("log ends at %d", s.after.last)
		c.addAuthors(t, &s.after.log, n.From, n.To)
		noop := len(n.Entries) > 0 && n.Entries[0].Kind == raft.EntryNoop
		t.addIf(noop, "appends no-op %s", entries)
	case raft.NoteForgot:
		t.add("has lost acknowledged entry %d", n.Index)
	case raft.NoteTruncated:
		t.add("deletes %s", entries)
	case raft.NoteAppendRefused:
		t.addIf(n.Index > s.before.last, "has no entry %d", n.Index)
		t.addIf(n.Why == raft.WhyLogConflict, "its entry %d has term %d", n.Index, s.termAtIndex)
	case raft.NoteProgress:
		names := c.names(peers)
		t.addIf(s.before.known, "matchIndex[%s] %d → %d", names, s.before.match, n.Match)
		t.add("matchIndex[%s] = %d", names, n.Match)
		t.add("nextIndex[%s] = %d", names, n.Next)
		t.addIf(n.Match == 0 && s.before.match > 0, "forgets how far the logs match")
	}
}

// addExtension covers snapshots, reads, membership changes and leadership transfers.
func (c *checker) addExtension(t *truths, n *raft.Note, s *effect) {
	switch n.Kind {
	case raft.NoteSnapshotOffered:
		t.add("%s needs the snapshot", c.name(n.Peer))
		t.add("compacted up to %d", s.after.log.Base.Index)
	case raft.NoteSnapshotInstalled:
		t.add("installs snapshot up to %d", n.Index)
	case raft.NoteSnapshotTaken:
		t.add("snapshot up to %d", n.Index)
	case raft.NoteCompacted:
		t.add("compacts log up to %d", n.Index)
		t.add("compacts its log")
	case raft.NoteReadBegun:
		t.add("readIndex %d", n.Index)
		t.add("round %d", n.Round)
	case raft.NoteReadConfirmed:
		t.add("may read at index %d", n.Index)
		t.add("confirmed by %d of %d", n.Count, len(s.before.config.Voters))
		t.addIf(n.Why == raft.WhyLease, "lease")
	case raft.NoteConfigured:
		c.addConfiguration(t, s.before.config, s.after.config)
	case raft.NoteTransferBegun:
		t.add("transfer to %s", c.name(n.Peer))
	}
}
