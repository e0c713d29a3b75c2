package eventtext

// This file describes the decisions about votes.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// grantedText describes a granted vote. What the candidate's log holds is known from the state
// as long as it stands: a candidate's log does not change.
func grantedText(n *raft.Note, s *trace.State, me *trace.NodeState, v Voice) string {
	if !n.Pre {
		if me != nil && me.Term == n.Term && me.Vote == n.Peer {
			return v.reasoned(n, fmt.Sprintf("votes for %v in term %d again", n.Peer, n.Term),
				"its first answer may have been lost")
		}
		if me != nil && me.Term == n.Term && me.Vote != 0 {
			return fmt.Sprintf("votes for %v in term %d, although it has already voted for %v",
				n.Peer, n.Term, me.Vote)
		}
		if me != nil && me.Boot <= 1 { // who has restarted may have forgotten one, as bugs have it
			return fmt.Sprintf("votes for %v, its first vote in term %d", n.Peer, n.Term)
		}
		return fmt.Sprintf("votes for %v in term %d", n.Peer, n.Term)
	}

	text := fmt.Sprintf("would vote for %v in term %d", n.Peer, n.Term)
	c := facts.Node(s, n.Peer)
	if v.Distrusts(n) || me == nil || !facts.Running(c) || c.Role != raft.PreCandidate {
		return text
	}

	theirs, own := c.Log.Last(), me.Log.Last()
	switch {
	case theirs.Index == own.Index && theirs.Term == own.Term:
		if own.Index == 0 {
			return text + ": both logs are empty"
		}
		return fmt.Sprintf("%s: both logs end with entry %d of term %d", text, own.Index, own.Term)
	case facts.LogBehind(own, theirs) != 0:
		return fmt.Sprintf("%s: the log of %v %s, its own %s", text, n.Peer,
			endsText(theirs.Index, theirs.Term), endsText(own.Index, own.Term))
	}
	return text
}

// refusedText describes a refused vote, with the values that caused the refusal.
func refusedText(ev *trace.Event, n *raft.Note, me *trace.NodeState, v Voice) string {
	text := fmt.Sprintf("does not vote for %v in term %d", n.Peer, n.Term)
	if n.Pre {
		text = fmt.Sprintf("would not vote for %v in term %d", n.Peer, n.Term)
	}
	if v.Distrusts(n) {
		return text
	}

	text += ": "
	if me == nil {
		return text + n.Why.String()
	}

	last := me.Log.Last()
	switch {
	case n.Why == raft.WhyLogBehindTerm && !n.Pre && me.Leader == n.Peer && last.Term == n.Term:
		return text + "the request is late, and it already has newer entries from that server"
	case n.Why == raft.WhyLogBehindTerm || n.Why == raft.WhyLogBehindIndex:
		return fmt.Sprintf("%sthe log of %v %s, its own %s", text, n.Peer,
			endsText(n.Index, n.LogTerm), endsText(last.Index, last.Term))
	case n.Why == raft.WhyAlreadyVoted && me.Vote == me.ID:
		return text + "it has already voted for itself"
	case n.Why == raft.WhyAlreadyVoted && me.Vote != 0:
		return fmt.Sprintf("%sit has already voted for %v in this term", text, me.Vote)
	case n.Why == raft.WhyStaleTerm:
		return fmt.Sprintf("%sit is already in term %d", text, me.Term)
	case n.Why == raft.WhyLeaderAlive && me.Role == raft.Leader:
		return fmt.Sprintf("%sit leads term %d itself", text, me.Term)
	case n.Why == raft.WhyLeaderAlive && me.Leader != 0 && me.DeadlineFrom > 0:
		return fmt.Sprintf("%sit heard from its leader %v %s", text, me.Leader,
			ago(ev.At-me.DeadlineFrom))
	case n.Why == raft.WhyLeaderKnown && me.Leader != 0:
		return fmt.Sprintf("%s%v leads this term", text, me.Leader)
	}
	return text + n.Why.String()
}

// ballotText describes a reply that a candidate has received to its vote request.
func ballotText(ev *trace.Event, n *raft.Note, s *trace.State, me *trace.NodeState) string {
	what := "vote"
	if n.Pre {
		what = "pre-vote"
	}
	if n.Kind == raft.NoteVoteDenied {
		return fmt.Sprintf("gets no %s from %v for term %d: %s", what, n.Peer, n.Term, n.Why)
	}
	whose := "the " + what + " of " + n.Peer.String()
	if n.Peer == ev.ID.Node {
		whose = "its own " + what
	}
	return fmt.Sprintf("counts %s for term %d: %s so far", whose, n.Term, votesText(n, s, me, what))
}
