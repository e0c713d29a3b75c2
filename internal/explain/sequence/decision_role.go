package sequence

// This file builds the texts of the notes about terms, votes and roles.

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func (d *decision) describeRole() note {
	switch d.Kind {
	case raft.NoteTermAdvanced:
		n := d.newTerm()
		n.persistent = true
		return n
	case raft.NoteVoteGranted:
		return d.describeVote()
	case raft.NoteVoteRefused:
		if reason := d.refusalReason(); reason != "" {
			return note{text: fmt.Sprintf("no: %s", reason), tone: Quiet, routine: true}
		}
	case raft.NoteBecameFollower:
		return d.describeFollower()
	case raft.NoteBecameLearner:
		switch {
		case d.before.Role == raft.Learner:
		case d.isOutsider(d.before.ID):
			return note{text: "not a member", tone: Strong, minor: d.Why == raft.WhyStarted}
		default:
			return note{text: "learner", tone: Strong}
		}
	case raft.NoteBecamePreCand:
		n := d.campaign("pre-candidate")
		n.routine = d.before.Role == raft.PreCandidate
		return n
	case raft.NoteBecameCandidate:
		n := d.campaign(fmt.Sprintf("candidate, term %d", d.Term))
		n.persistent, n.impliesTerm = true, true
		return n
	case raft.NoteBecameLeader:
		n := note{text: "leader", tone: Strong, emphasis: NewLeader, quorum: d.quorum()}
		if d.Term != 0 {
			n.text, n.impliesTerm = fmt.Sprintf("leader of term %d", d.Term), true
		}
		// A server with a bug may count replies that are no votes.
		isMiscounted := d.server(d.before.ID).campaign != nil && len(n.quorum)+1 < int(d.Count)
		if share := d.share(int(d.Count)); share != "" && !isMiscounted {
			n.reason = fmt.Sprintf("%s votes", share)
		} else if !isMiscounted {
			n.reason = d.jointMajorities(facts.Votes(facts.ConfigFor(d.state, d.before), d.before))
		}
		return n
	case raft.NoteQuorumLost:
		return note{text: "no contact with a majority", origin: spontaneous}
	case raft.NoteStopped:
		return note{text: "stops", tone: Strong}
	}
	return note{}
}

func (d *decision) newTerm() note {
	return note{text: fmt.Sprintf("currentTerm %d", d.Term),
		summary: fmt.Sprintf("enters term %d", d.Term)}
}

func (d *decision) describeVote() note {
	switch {
	case d.Pre:
		return note{text: fmt.Sprintf("would vote for %s", d.name(d.Peer)), routine: true}
	case d.Peer == 0:
		return note{text: "votedFor null", persistent: true}
	}
	return note{text: fmt.Sprintf("votedFor %s", d.name(d.Peer)), persistent: true,
		summary: fmt.Sprintf("votes for %s", d.name(d.Peer)), impliesTerm: d.cause != nil,
		routine: d.before.Vote == d.Peer && d.before.Term == d.Term}
}

// refusalReason says why the server has refused a vote or a pre-vote, or "" if that is not known.
func (d *decision) refusalReason() string {
	voter := d.before
	knowsLeader := d.Why == raft.WhyLeaderAlive || d.Why == raft.WhyLeaderKnown
	switch {
	case d.Why == raft.WhyLogBehindTerm || d.Why == raft.WhyLogBehindIndex:
		return fmt.Sprintf("log of %s is behind", d.name(d.Peer))
	case !d.isCurrent:
	case d.Why == raft.WhyAlreadyVoted && voter.Vote == voter.ID:
		return "voted for itself"
	case d.Why == raft.WhyAlreadyVoted && voter.Vote != 0:
		return fmt.Sprintf("voted for %s", d.name(voter.Vote))
	case d.Why == raft.WhyStaleTerm:
		return fmt.Sprintf("already in term %d", voter.Term)
	case knowsLeader && voter.Role == raft.Leader:
		return "is the leader"
	case knowsLeader && voter.Leader != 0:
		return fmt.Sprintf("follows %s", d.name(voter.Leader))
	}
	return reasonText(d.Why)
}

func (d *decision) describeFollower() note {
	switch {
	case d.before.Role != raft.Follower:
		n := note{text: "follower", tone: Strong}
		if d.Term != 0 {
			n.summary, n.impliesTerm = fmt.Sprintf("follower, term %d", d.Term), true
		}
		if d.before.Role == raft.Leader && d.isCurrent {
			n.prelude = "steps down"
		}
		return n
	case d.before.Term != d.Term:
		return d.newTerm()
	case d.isPolled() && d.Peer != 0:
		return note{text: fmt.Sprintf("follows %s", d.name(d.Peer))}
	case d.isPolled():
		return note{text: "knows no leader"}
	}
	return note{}
}

// forcedElection is the prelude of an election that a command has started.
const forcedElection = "forced election"

// campaign returns the note for the start of an election or a pre-vote, with what triggered it.
func (d *decision) campaign(role string) note {
	n := note{text: role, tone: Strong}
	switch {
	case d.how != trace.Exact:
	case d.Why == raft.WhyElectionTimeout:
		n.prelude = "times out"
	case d.Why == raft.WhyAsked:
		n.prelude = forcedElection
	case d.Why == raft.WhyPreVoteWon:
		votes := facts.Votes(facts.ConfigFor(d.state, d.before), d.before)
		n.prelude = d.jointMajorities(votes)
		if share := d.share(votes.New.Yes); share != "" {
			n.prelude = fmt.Sprintf("%s pre-votes", share)
		}
		n.quorum = d.quorum()
	}
	return n
}
