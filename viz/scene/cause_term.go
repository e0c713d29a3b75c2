package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file explains why a server's term rises, or why pre-vote keeps it from rising.

// preVoteCause explains the pre-vote that a server is holding.
func (b *pen) preVoteCause(n *trace.NodeState, votes tally) cause {
	stays := b.p.words.around("Its term stays ", uint64(n.Term), "")
	if votes.needs > 0 && votes.of-votes.no < votes.needs {
		return cause{text: "Would lose: no election", detail: stays, brief: stays}
	}
	return cause{text: "Asks whether it could win", detail: stays, brief: stays}
}

// termCause explains a leader that has stepped down because of a higher term, and a pre-vote that
// has ended without an election.
func (b *pen) termCause(i int, n *trace.NodeState) cause {
	w, past := &b.p.words, b.past.server(n.ID)
	switch {
	case b.hides(HideTerms|HideRoles) || n.Role != raft.Follower:
	case past.deposedBy != 0 && n.Leader == 0:
		return cause{text: "Saw a higher term: steps down", brief: "Steps down",
			detail: w.pair(w.name(past.deposedBy), " was in ", b.termText(n))}
	case past.preVoted && (b.recent(n.Since, &b.p.servers[i].oldElection) ||
		slices.Contains(b.v.Spotlight.servers, n.ID)):
		stays := w.around("Its term stays ", uint64(n.Term), "")
		return cause{text: "Only asked: no election", detail: stays, brief: stays}
	}
	return cause{}
}
