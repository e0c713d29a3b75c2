package board

import (
	"fmt"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// Election is the outcome if a server campaigns in the next term while the logs stay as they are.
type Election struct {
	Candidate raft.NodeID
	Wins      bool   // whatever the unknown logs are
	Undecided bool   // the known logs do not decide the outcome
	Votes     []Vote // one for each server, including the candidate
}

// Vote is the response of one server to a candidate.
type Vote struct {
	Voter     raft.NodeID
	Grants    bool
	Undecided bool // the voter's or the candidate's log is unknown
	Why       string
}

func elections(p *Position) (all []Election) {
	for _, candidate := range p.Servers() {
		e, granted, open := Election{Candidate: candidate}, 0, 0
		for _, voter := range p.Servers() {
			v := Vote{Voter: voter}
			v.Undecided = dependsOnUnknownLog(p, candidate, voter)
			if v.Undecided {
				v.Why = "One of the two logs is unknown."
				open++
			} else {
				v.Grants, v.Why = vote(p, candidate, voter)
				if v.Grants {
					granted++
				}
			}
			e.Votes = append(e.Votes, v)
		}

		e.Wins = granted >= facts.Majority(len(p.Logs))
		e.Undecided = !e.Wins && granted+open >= facts.Majority(len(p.Logs))
		all = append(all, e)
	}
	return all
}

// dependsOnUnknownLog reports whether the voter's response to the candidate may depend on a log
// that the position does not show.
func dependsOnUnknownLog(p *Position, candidate, voter raft.NodeID) bool {
	if voter == candidate || p.IsDown(voter) || p.IsDown(candidate) {
		return false
	}
	if p.IsUnknown(voter) {
		return true
	}
	// A voter with an empty log grants its vote whatever the candidate's log is, because every log
	// is at least as up to date as an empty log.
	return p.IsUnknown(candidate) && p.Log(voter) != ""
}

func vote(p *Position, candidate, voter raft.NodeID) (grants bool, why string) {
	theirs, own := p.Log(candidate).Last(), p.Log(voter).Last()
	ownTerm, theirTerm := p.OwnTerm(own.Term), p.OwnTerm(theirs.Term)
	ownIndex, theirIndex := p.LastIndex(int(own.Index)), p.LastIndex(int(theirs.Index))

	switch behind := facts.LogBehind(theirs, own); {
	case p.IsDown(voter):
		return false, "It is down."
	case p.IsDown(candidate):
		return false, fmt.Sprintf("%v is down, and asks for no votes.", p.Name(candidate))
	case voter == candidate:
		return true, "It votes for itself."
	case p.IsShifted() && own.Index == 0:
		return true, fmt.Sprintf("Its log ends at entry %d.", ownIndex)
	case p.IsShifted() && theirs.Index == 0:
		return false, fmt.Sprintf("It has entries after entry %d, and %v has none.", theirIndex,
			p.Name(candidate))
	case own.Index == 0:
		return true, "Its log is empty."
	case theirs.Index == 0:
		return false, fmt.Sprintf("It has entries, and %v has none.", p.Name(candidate))
	case behind == raft.WhyLogBehindTerm:
		return false, fmt.Sprintf("Its last term, %d, is later than %d.", ownTerm, theirTerm)
	case behind == raft.WhyLogBehindIndex:
		return false, fmt.Sprintf("Same last term, but its log is longer: %d > %d.", ownIndex,
			theirIndex)
	case own.Term == theirs.Term:
		return true, fmt.Sprintf("Same last term, and its log is not longer: %d ≤ %d.", ownIndex,
			theirIndex)
	case own.Index > theirs.Index:
		return true, fmt.Sprintf("Longer, but its last term, %d, is before %d.", ownTerm, theirTerm)
	}
	return true, fmt.Sprintf("Its last term, %d, is before %d.", ownTerm, theirTerm)
}

// hasMajority reports whether a majority would vote for a log, if the given servers are down.
func hasMajority(logs []Log, candidate Log, isDown func(raft.NodeID) bool) bool {
	votes := 0
	for i, l := range logs {
		if l.rank() <= candidate.rank() && (isDown == nil || !isDown(serverAt(i))) {
			votes++
		}
	}
	return votes >= facts.Majority(len(logs))
}
