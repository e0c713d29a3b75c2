package facts

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Majority returns the smallest majority of a number of voters.
func Majority(voters int) int { return voters/2 + 1 }

// Share is a count among one list of voters.
type Share struct{ Yes, Of int }

// ShareOf counts the voters that match.
func ShareOf(voters []raft.NodeID, matches func(raft.NodeID) bool) Share {
	share := Share{Of: len(voters)}
	for _, id := range voters {
		if matches(id) {
			share.Yes++
		}
	}
	return share
}

// Needs returns the size of a majority.
func (s Share) Needs() int { return Majority(s.Of) }

// Enough reports whether the share is a majority.
func (s Share) Enough() bool { return s.Yes >= s.Needs() }

// Tally is a count among the voters of a configuration. Old is zero unless it is joint.
type Tally struct{ New, Old Share }

// Count counts the voters that match. Learners and removed servers never count.
func Count(config raft.Configuration, matches func(raft.NodeID) bool) Tally {
	return Tally{ShareOf(config.Voters, matches), ShareOf(config.Outgoing, matches)}
}

// Among counts the voters that are in a list.
func Among(config raft.Configuration, ids []raft.NodeID) Tally {
	return Count(config, func(id raft.NodeID) bool { return slices.Contains(ids, id) })
}

// Joint reports whether the tally has two halves.
func (t Tally) Joint() bool { return t.Old.Of > 0 }

// Enough reports whether the tally is a majority, of both halves if it is joint (section 6).
func (t Tally) Enough() bool { return t.Spare() >= 0 }

// Spare returns how many of the counted voters can fail, whichever they are, with the rest still a
// majority. It is negative if there is no majority.
func (t Tally) Spare() int {
	spare := t.New.Yes - t.New.Needs()
	if t.Joint() {
		spare = min(spare, t.Old.Yes-t.Old.Needs())
	}
	return spare
}

// Reach counts the voters that a server reaches. Raft servers do not forward messages, so a server
// can win an election or commit an entry only if these are enough.
func Reach(s *trace.State, config raft.Configuration, id raft.NodeID) Tally {
	return Count(config, func(peer raft.NodeID) bool { return Reaches(s, id, peer) })
}

// VotedFor reports whether a candidate has counted a server's vote or pre-vote. It counts its own
// vote only once that is saved.
func VotedFor(candidate *trace.NodeState, id raft.NodeID) bool {
	return slices.ContainsFunc(candidate.Tally, func(b trace.Ballot) bool {
		return b.Peer == id && b.Granted
	})
}

// Votes counts the votes or pre-votes that a candidate has received.
func Votes(config raft.Configuration, candidate *trace.NodeState) Tally {
	return Count(config, func(id raft.NodeID) bool { return VotedFor(candidate, id) })
}

// Acknowledged reports whether a leader knows that a server has saved its log up to an index.
func Acknowledged(leader *trace.NodeState, id raft.NodeID, index raft.Index) bool {
	return (id == leader.ID && SavedUpTo(leader) >= index) ||
		slices.ContainsFunc(leader.Progress, func(p trace.Progress) bool {
			return p.Peer == id && p.Match >= index
		})
}

// KnownCopies counts the saved copies of an entry that a leader knows of.
func KnownCopies(config raft.Configuration, leader *trace.NodeState, index raft.Index) Tally {
	return Count(config, func(id raft.NodeID) bool { return Acknowledged(leader, id, index) })
}
