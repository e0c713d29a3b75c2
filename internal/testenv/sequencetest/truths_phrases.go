package sequencetest

// This file lists the statements that are true of an event at a lifeline.

import (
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
		c.addElection(&t, &b.Note, s)
		c.addReplication(&t, &b.Note, s, peers)
		c.addExtension(&t, &b.Note, s)
	case trace.Saved:
		t.addIf(b.Last.Index == s.after.last && b.Term == s.after.term, "fsync")
		t.addIf(b.Last.Index > 0, "fsync up to entry %d", b.Last.Index)
		t = append(t, "fsync of an earlier write", "earlier fsync", "fsync ≤")
	case trace.SaveFailed:
		t.add("fsync fails")
	case trace.Started:
		t.addIf(b.Restart, "restarts")
		t.add("currentTerm %d", b.Term)
		t.addIf(b.Vote == 0, "votedFor null")
		t.addIf(b.Vote != 0, "votedFor %s", c.name(b.Vote))
		t.add("last entry %d", s.after.last)
	case trace.Crashed:
		t.addIf(b.Why == "killed", "killed")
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
	t.addIf(n.Why == raft.WhyElectionTimeout, "election timeout")
	switch n.Kind {
	case raft.NoteTermAdvanced:
		t.add("currentTerm %d", n.Term)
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
		t.addIf(n.Kind == raft.NoteBecameLearner, "learner")
		t.addIf(s.before.role == raft.Leader, "steps down")
		t.addIf(n.Peer == 0, "knows no leader")
		t.addIf(n.Peer != 0, "follows %s", c.name(n.Peer))
	case raft.NoteVoteGranted:
		t.addIf(!n.Pre, "votedFor %s", c.name(n.Peer))
	}
}

func (c *checker) addReplication(t *truths, n *raft.Note, s *effect, peers []raft.NodeID) {
	entries := indexRange(n.From, n.To)
	switch n.Kind {
	case raft.NoteCreated, raft.NoteAppended:
		t.add("appends %s", entries)
		t.add("log ends at %d", s.after.last)
		t.add("adds %s", entries)
		noop := len(n.Entries) > 0 && n.Entries[0].Kind == raft.EntryNoop
		t.addIf(noop, "appends no-op %s", entries)
	case raft.NoteForgot:
		t.add("has lost acknowledged entry %d", n.Index)
	case raft.NoteTruncated:
		t.add("deletes %s", entries)
	case raft.NoteAppendRefused:
		t.addIf(n.Index > s.before.last, "has no entry %d", n.Index)
		t.addIf(n.Why == raft.WhyLogConflict, "its entry %d has term %d", n.Index, s.termAtIndex)
	case raft.NoteCommitAdvanced:
		t.addIf(s.before.known, "commitIndex %d → %d", s.before.commit, n.Index)
		t.add("commitIndex = %d", n.Index)
		t.add("%d of %d", n.Count, len(s.before.config.Voters))
	case raft.NoteProgress:
		names := c.names(peers)
		t.addIf(s.before.known, "matchIndex[%s] %d → %d", names, s.before.match, n.Match)
		t.add("matchIndex[%s] = %d", names, n.Match)
		t.add("nextIndex[%s] = %d", names, n.Next)
	}
}

// addExtension covers snapshots, reads, membership changes and leadership transfers.
func (c *checker) addExtension(t *truths, n *raft.Note, s *effect) {
	switch n.Kind {
	case raft.NoteSnapshotOffered:
		t.add("%s needs the snapshot", c.name(n.Peer))
	case raft.NoteSnapshotInstalled:
		t.add("installs snapshot up to %d", n.Index)
	case raft.NoteSnapshotTaken:
		t.add("snapshot up to %d", n.Index)
	case raft.NoteCompacted:
		t.add("compacts log up to %d", n.Index)
	case raft.NoteReadBegun:
		t.add("readIndex %d", n.Index)
		t.add("round %d", n.Round)
	case raft.NoteReadConfirmed:
		t.add("may read at index %d", n.Index)
		t.add("%d of %d", n.Count, len(s.before.config.Voters))
		t.addIf(n.Why == raft.WhyLease, "lease")
	case raft.NoteConfigured:
		config := s.after.config
		t.addIf(!config.Joint(), "voters {%s}", c.names(config.Voters))
		t.add("joint voters {%s} and {%s}", c.names(config.Outgoing), c.names(config.Voters))
		t.add("learners {%s}", c.names(config.Learners))
	case raft.NoteTransferBegun:
		t.add("transfer to %s", c.name(n.Peer))
	}
}
