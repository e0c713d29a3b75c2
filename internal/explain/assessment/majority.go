package assessment

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Answer is the answer to a question that the observer may be unable to decide.
type Answer uint8

// The answers.
const (
	Unknown Answer = iota
	Yes
	No
)

// Obstacle says why a server would not win an election that began now.
type Obstacle uint8

// The obstacles.
const (
	ObstacleUnknown Obstacle = iota
	NoObstacle
	NotRunning
	NotAVoter
	TooFewReached
	LogBehind
	VotesInDoubt // it needs the vote of a server whose disk has lost data, and not all would agree
)

// Messages describes the messages in flight that concern a server.
type Messages struct {
	// Vote is set if a vote for it is in flight.
	Vote bool
	// LateVote is set if a vote is in flight for an election that it has given up.
	LateVote bool
	// Snapshot is the snapshot that it is receiving. Its Index is 0 if there is none.
	Snapshot Transfer
}

// Transfer is a snapshot on its way to a server.
type Transfer = trace.Transfer

// maxScannedFlights limits a search that runs in every frame.
const maxScannedFlights = 700

// assessLinks records which links deliver nothing.
func (a *Assessment) assessLinks(s *trace.State) {
	n, allLost := len(a.Servers), s.Settings.Loss >= facts.TotalLoss
	for i := range s.Links {
		l := &s.Links[i]
		if !allLost && !facts.Blocked(l.Link) {
			continue
		}
		if len(a.blocked) == 0 {
			a.blockAll(allLost)
		}
		if from, to := a.position(l.From), a.position(l.To); from >= 0 && to >= 0 {
			a.blocked[from*n+to] = facts.Blocked(l.Link)
		}
	}
	if allLost && len(a.blocked) == 0 {
		a.blockAll(true)
	}
}

func (a *Assessment) blockAll(blocked bool) {
	n := len(a.Servers)
	a.blocked = slices.Grow(a.blocked, n*n)[:n*n]
	clear(a.blocked)
	for i := 0; blocked && i < n*n; i++ {
		a.blocked[i] = true
	}
}

// Partitioned reports whether some link delivers nothing.
func (a *Assessment) Partitioned() bool { return len(a.blocked) > 0 }

// Delivers reports whether the network carries messages in one direction, whether or not the two
// servers are running.
func (a *Assessment) Delivers(from, to *Server) bool {
	return len(a.blocked) == 0 || from == to || !a.blocked[from.position*len(a.Servers)+to.position]
}

// Linked reports whether the network carries messages in both directions. A server that is
// Unreachable is never linked to one that is not.
func (a *Assessment) Linked(s, peer *Server) bool {
	if !a.Delivers(s, peer) || !a.Delivers(peer, s) {
		return false
	}
	isOneCutOff := (s.Unreachable && peer.Runs()) || (peer.Unreachable && s.Runs())
	return !isOneCutOff
}

// Reaches reports whether a server can get a reply from a peer. A server always reaches itself.
func (a *Assessment) Reaches(s, peer *Server) bool {
	if s == peer {
		return true
	}
	if !a.Linked(s, peer) {
		return false
	}
	return peer.Runs() || peer.Report == ReportedActive || peer.Report == ReportedBehind
}

// possible counts the voters that a server may reach and that match. A voter whose state is not
// known counts as matching.
func (a *Assessment) possible(s *Server, matches func(*Server) bool) Tally {
	return facts.Count(s.Config, func(id raft.NodeID) bool {
		peer := a.Server(id)
		if peer == nil {
			return true
		}
		mayReach := peer == s || (peer.MayRun() && a.Linked(s, peer))
		return mayReach && (!peer.Current || matches(peer))
	})
}

// assessReach decides whether a server reaches a majority. Raft servers do not forward messages,
// so only such a server can win an election or commit an entry.
func (a *Assessment) assessReach(s *Server) {
	s.Reach = a.Count(s.Config, func(peer *Server) bool { return a.Reaches(s, peer) })
	switch {
	case s.Suffrage == SuffrageUnknown && len(a.Config.Voters) > 0:
	case s.Reach.Enough():
		s.Majority = Yes
	case !a.possible(s, func(*Server) bool { return true }).Enough():
		s.Majority = No
	}
}

// assessElections decides for each server whether it reaches a majority, and can be elected.
func (a *Assessment) assessElections() {
	var previous *Server
	for i := range a.Servers {
		s := &a.Servers[i]
		if len(s.ballots) > 0 {
			s.Votes = facts.Count(s.Config, s.VotedFor)
			s.Refusals = facts.Count(s.Config, func(id raft.NodeID) bool {
				return slices.ContainsFunc(s.ballots, func(b trace.Ballot) bool {
					return b.Peer == id && !b.Granted
				})
			})
		}
		switch {
		case !s.Runs():
			if s.Liveness != LivenessUnknown {
				s.Obstacle = NotRunning
			} else if !s.Member() {
				s.Obstacle = NotAVoter
			}
		case previous != nil &&
			a.alike(s, previous): // this saves most of the work in large clusters
			s.Reach, s.Majority, s.Obstacle = previous.Reach, previous.Majority, previous.Obstacle
		default:
			a.assessReach(s)
			s.Obstacle, previous = a.obstacleOf(s), s
		}
	}
}

// alike reports whether two running servers have the same chances in an election.
func (a *Assessment) alike(s, other *Server) bool {
	n := len(a.Servers)
	for i := 0; i < n && a.Partitioned(); i++ {
		if peer := &a.Servers[i]; a.Linked(s, peer) != a.Linked(other, peer) {
			return false
		}
	}
	mayNeedDoubtfulVote := other.Obstacle == VotesInDoubt || other.Obstacle == ObstacleUnknown
	if mayNeedDoubtfulVote && a.Find(func(v *Server) bool { return v.Doubtful }) != nil {
		return false // only one of the two may be the former leader
	}
	return s.Last == other.Last && s.Suffrage == other.Suffrage && s.Counts(s.ID) &&
		other.Counts(other.ID) && !s.OtherVoters && !other.OtherVoters
}

func (a *Assessment) obstacleOf(s *Server) Obstacle {
	agrees := func(voter *Server) bool { return !voter.Ahead(s) }
	sure := func(voter *Server) bool { return a.Reaches(s, voter) && voter.Runs() && agrees(voter) }

	switch {
	case s.Suffrage == SuffrageUnknown && len(a.Config.Voters) > 0:
		return ObstacleUnknown
	case !s.Counts(s.ID):
		// A voter that is being removed can lead until it learns that the change is committed.
		// Until then it also campaigns if a server that still counts it needs its log.
		needed := s.Role != raft.Learner ||
			a.Find(func(peer *Server) bool { return peer.Runs() && peer.Counts(s.ID) }) != nil
		if s.Role == raft.Leader || (s.ConfigIndex > s.Commit && needed) {
			return ObstacleUnknown
		}
		return NotAVoter
	case s.Majority == No:
		return TooFewReached
	case a.Count(s.Config, func(v *Server) bool { return sure(v) && !v.Doubtful }).Enough():
		return NoObstacle
	case !a.possible(s, agrees).Enough():
		return LogBehind
	case !a.Count(s.Config, sure).Enough():
		return ObstacleUnknown
	case a.Find(func(v *Server) bool { return s.Config.Member(v.ID) && !sure(v) }) != nil:
		if a.mayBeFormerLeader(s) {
			return ObstacleUnknown // a doubtful vote may count for it; see raft.Config.Reelect
		}
		return VotesInDoubt
	}
	return NoObstacle
}

// mayBeFormerLeader reports whether a server may have led the term of its last entry, and not
// restarted since.
func (a *Assessment) mayBeFormerLeader(s *Server) bool {
	if s.Doubtful || s.Last.Term == 0 {
		return false
	}
	if s.Term == s.Last.Term && s.Vote != s.ID {
		return false
	}

	// A leader has every entry of its own term.
	return a.Find(func(other *Server) bool {
		return other.Last.Term == s.Last.Term && other.Last.Index > s.Last.Index
	}) == nil
}

// DisksAllowElection reports whether a server, and enough of the voters that would vote for it, can
// save their votes.
func (a *Assessment) DisksAllowElection(s *Server) bool {
	return !s.Disk.Blocks() && a.Count(s.Config, func(voter *Server) bool {
		return a.Reaches(s, voter) && !voter.Ahead(s) && !voter.Disk.Blocks()
	}).Enough()
}

// Ahead reports whether a server's log is more up to date than a candidate's (section 5.4.1).
func (s *Server) Ahead(candidate *Server) bool {
	return facts.LogBehind(raft.Mark{Index: candidate.Last.Index, Term: candidate.Last.Term},
		raft.Mark{Index: s.Last.Index, Term: s.Last.Term}) != 0
}

// VotedFor reports whether a candidate or a leader has counted a server's vote or pre-vote. It
// counts its own vote only once that is saved.
func (s *Server) VotedFor(id raft.NodeID) bool {
	return slices.ContainsFunc(s.ballots, func(b trace.Ballot) bool {
		return b.Peer == id && b.Granted
	})
}

// RefusedBy reports whether a candidate has counted a voter's refusal with the given reason.
func (s *Server) RefusedBy(id raft.NodeID, why raft.Reason) bool {
	return slices.Contains(s.ballots, trace.Ballot{Peer: id, Why: why})
}

// MayWin reports whether a server can be elected, or may still win the election that it has begun
// with votes that were cast before a fault.
func (a *Assessment) MayWin(s *Server) bool {
	if s.Obstacle == NoObstacle || s.Obstacle == ObstacleUnknown {
		return true
	}
	return s.Runs() && s.Role == raft.Candidate && (s.Messages.Vote ||
		a.Count(s.Config, func(v *Server) bool {
			return s.VotedFor(v.ID) || (a.Reaches(s, v) && !v.Ahead(s))
		}).Enough())
}

// assessMessages reads the messages that are in flight.
func (a *Assessment) assessMessages(state *trace.State) {
	for i := range a.Servers {
		s, in := &a.Servers[i], state.Nodes[i].Incoming
		// The state keeps a transfer that was abandoned, for example because its sender was
		// deposed.
		if s.Current && in.Offset < in.Size && in.From == s.Follows && in.Index > s.Commit {
			s.Messages.Snapshot = in
		}
	}

	for i := max(len(state.Flights)-maxScannedFlights, 0); i < len(state.Flights); i++ {
		f := &state.Flights[i]
		to, flying := a.Server(f.Message.To), f.Fate == trace.Flying
		if to == nil || !to.Current {
			continue
		}

		if f.Why == trace.DropClosed && to.Runs() {
			from := a.Server(f.Message.From)
			a.unexplainedLoss = a.unexplainedLoss || (from.Runs() && from.Observed == nil)
		}

		switch m := f.Message.Body.(type) {
		case *raft.RequestVoteReply:
			if flying && m.Granted && !m.Pre {
				to.Messages.Vote = true
				to.Messages.LateVote = to.Messages.LateVote || m.ForTerm < to.Term ||
					to.Role == raft.PreCandidate
			}
		case *raft.InstallSnapshot:
			if flying && m.Offset == 0 && m.Snapshot.Index > to.Commit &&
				to.Messages.Snapshot.Index == 0 {
				to.Messages.Snapshot = Transfer{From: f.Message.From, Index: m.Snapshot.Index,
					Size: m.Snapshot.Size}
			}
		}
	}
}
