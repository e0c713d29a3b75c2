package statereader

import "github.com/raftarium/raftarium/raft"

// claim is what a message says about the state of its sender. Zero values say nothing.
type claim struct {
	term raft.Term
	// likelyTerm is the sender's term if it follows the paper. A reply has no other.
	likelyTerm raft.Term
	vote       raft.NodeID
	commit     raft.Index

	// The log contains previous and the entries from first to end.
	previous, first, end mark
	isLast               bool       // the log ends with end
	matched              raft.Index // the log is at least this long
}

// mark identifies a log entry.
type mark struct {
	index raft.Index
	term  raft.Term
}

// claimOf returns the claim of a message. hasLast is set if the program's vote requests were
// confirmed to say where the log ends.
func claimOf(m *raft.Message, hasLast bool) claim {
	var c claim
	switch b := m.Body.(type) {
	case *raft.RequestVote:
		if !b.Pre {
			c.term, c.vote = b.ForTerm, m.From
		}
		if hasLast {
			c.end, c.isLast = mark{b.LastIndex, b.LastTerm}, true
		}
	case *raft.RequestVoteReply:
		if b.Granted && !b.Pre {
			c.likelyTerm, c.vote = b.ForTerm, m.To
		}
	case *raft.AppendEntries:
		c.term, c.commit = m.Term, b.Commit
		c.previous = mark{b.PrevIndex, b.PrevTerm}
		if n := len(b.Entries); n > 0 {
			c.first = mark{b.Entries[0].Index, b.Entries[0].Term}
			c.end = mark{b.Entries[n-1].Index, b.Entries[n-1].Term}
		}
	case *raft.AppendEntriesReply:
		if b.Success {
			c.likelyTerm, c.matched = m.Term, b.Match
		}
	case *raft.InstallSnapshot:
		c.term = m.Term
	}

	c.likelyTerm = max(c.likelyTerm, c.term)
	return c
}

// marks returns the entries that the log must contain. The term of an entry is 0 if it is unknown.
func (c *claim) marks() [4]mark { return [4]mark{c.previous, c.first, c.end, {index: c.matched}} }
