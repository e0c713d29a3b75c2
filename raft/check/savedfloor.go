package check

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file checks the restarts of real servers across gaps. While its events were missing, a
// server may have truncated its log for a new leader, so a shorter log alone proves nothing. Some
// entries, however, can never be truncated.

// savedFloor is a lower bound on a server's persisted term and log. Unlike the checker's copy of
// that log, it stays valid across a gap in the server's events.
type savedFloor struct {
	// The server has saved the log of the leader of term, up to index.
	term  raft.Term
	index raft.Index
	// commit is the highest index that the server has committed in term.
	commit raft.Index
	// permanent is an index up to which the server has saved committed entries.
	permanent raft.Index
	by        trace.EventID
}

// trackSaved raises a server's floor with one of its events, even if its state is not known.
func (c *Checker) trackSaved(n *node, body trace.Body) {
	switch b := body.(type) {
	case trace.Saved:
		c.raiseFloor(n, b.Last.Term, b.Last.Index)
		if !n.armed {
			n.savedTerm, n.savedVote, n.savedBy = b.Term, b.Vote, c.at
		}
	case trace.Sent:
		if r, ok := b.Message.Body.(*raft.AppendEntriesReply); ok && r.Success {
			c.raiseFloor(n, b.Message.Term, r.Match)
		}
	case trace.Decided:
		c.trackNote(n, &b.Note)
	}
}

func (c *Checker) trackNote(n *node, note *raft.Note) {
	switch note.Kind {
	case raft.NoteCommitAdvanced:
		if note.LogTerm == n.floor.term && n.term <= n.floor.term {
			n.floor.commit = max(n.floor.commit, note.Index)
		}
		if n.armed && !n.durableUnsure {
			n.floor.permanent = max(n.floor.permanent, min(note.Index, n.durable))
		}
	case raft.NoteForgot:
		c.admitsRollback(n, note)
		n.floor = savedFloor{}
	case raft.NoteDoubtful:
		n.floor = savedFloor{}
	}
}

// raiseFloor records that a server has saved the log of a term's leader up to an index.
func (c *Checker) raiseFloor(n *node, term raft.Term, index raft.Index) {
	switch f := &n.floor; {
	case term > f.term:
		*f = savedFloor{term: term, index: index, permanent: c.committedPart(f), by: c.at}
	case term == f.term && index > f.index:
		f.index, f.by = index, c.at
	}
}

// committedPart returns the index up to which no leader can make the server truncate. An entry that
// is committed only in a later term does not count: another leader may replace it on this server
// before that (Figure 8 of the paper).
func (c *Checker) committedPart(f *savedFloor) raft.Index {
	commit := f.commit
	for _, r := range slices.Backward(c.facts.chosen) {
		if r.byTerm <= f.term {
			commit = max(commit, r.To)
			break
		}
	}
	return max(f.permanent, min(f.index, commit))
}

// belowFloor returns what a server has provably lost if it has restarted, and is now in a term with
// a log that ends at an index.
func (c *Checker) belowFloor(n *node, term raft.Term, logEnd raft.Index) lostLog {
	required := c.committedPart(&n.floor)
	if term <= n.floor.term { // only the leader of a later term causes a truncation
		required = max(required, n.floor.index)
	}
	if logEnd >= required {
		return lostLog{}
	}
	return lostLog{shortLogText(n.id, required, logEnd), n.floor.by}
}

// maxStartEvents is more than the number of events that a server records between its start and its
// report that it is in doubt.
const maxStartEvents = 8

// floorAtKeyFrame compares the key frame that ends a gap with the floor if the server has restarted
// during the gap. It then raises the floor.
func (c *Checker) floorAtKeyFrame(n *node, f *trace.NodeState) {
	hasRestarted := n.startUnseen || f.Boot != n.boot
	mayBeInDoubt := f.Doubtful || (hasRestarted && f.LastN <= maxStartEvents)
	if mayBeInDoubt || !f.Alive || (hasRestarted && f.Store == memoryStore) {
		n.floor = savedFloor{}
		return
	}

	if hasRestarted {
		if lost := c.belowFloor(n, f.Term, f.Log.Last().Index); lost.text != "" {
			c.violate(restartsTrue, n, lost.text, nil, lost.event)
		}
		// The floor's term has had a leader, so even a server that was in doubt during the gap
		// cannot have recovered in an earlier term.
		if f.Term < n.floor.term {
			c.violate(votesKept, n, olderTermText(n.id, n.floor.term, f.Term), nil, n.floor.by)
		}
	}

	c.raiseFloor(n, f.SavedLast.Term, f.SavedLast.Index)
	if term, ok := f.Log.TermAt(f.SavedLast.Index); ok && term == f.SavedLast.Term {
		n.floor.permanent = max(n.floor.permanent, min(f.Commit, f.SavedLast.Index))
	}
}

// admitsRollback handles a server that learns from its leader that it lacks entries which it has
// acknowledged. That proves a loss even if the acknowledgement fell into a gap.
func (c *Checker) admitsRollback(n *node, note *raft.Note) {
	if !n.armed || n.doubtful || note.Index <= note.To {
		return
	}
	c.violate(restartsTrue, n, shortLogText(n.id, note.Index, note.To), []raft.NodeID{note.Peer})
}

func shortLogText(id raft.NodeID, saved, end raft.Index) string {
	return fmt.Sprintf("%v had saved its log up to index %d and came back with a log that ends at "+
		"%d.", id, saved, end)
}

func olderTermText(id raft.NodeID, saved, now raft.Term) string {
	return fmt.Sprintf("%v had saved term %d and came back with term %d.", id, saved, now)
}
