package narration

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// PastServer holds what the picture needs to animate a server's timer, and to label its messages.
type PastServer struct {
	id    raft.NodeID
	Reset TimerReset
	round uint64 // of the heartbeats that its reads are waiting for; 0 for none

	received     trace.EventID // the last message that was delivered to it
	commitSource trace.EventID // the last message before its commit index advanced

	replies []countedReply // since it last campaigned, in the order of their arrival
}

// countedReply is a vote that a server has received, or a matchIndex that it has learned. The
// server's own saves count as replies from itself.
type countedReply struct {
	from    raft.NodeID
	voteFor raft.Term
	match   raft.Index
}

// maxCountedReplies limits PastServer.replies. The oldest ones are dropped first.
const maxCountedReplies = 64

// countVote records a delivered message if it grants a vote.
func (s *PastServer) countVote(m *raft.Message) {
	if reply, ok := m.Body.(*raft.RequestVoteReply); ok && reply.Granted && !reply.Pre {
		s.count(countedReply{from: m.From, voteFor: reply.ForTerm})
	}
}

// count records a reply, unless it repeats an earlier one.
func (s *PastServer) count(r countedReply) {
	if slices.Contains(s.replies, r) {
		return
	}
	if len(s.replies) == maxCountedReplies {
		s.replies = slices.Delete(s.replies, 0, 1)
	}
	s.replies = append(s.replies, r)
}

// TimerReset is a reset of a server's election timer.
type TimerReset struct {
	At, deadline raft.Time
	Before       raft.Time // the time of the previous reset; 0 if unknown
	Left         float32   // the fraction of the timeout that was left
	ByLeader     bool
}

// unknownServer stands in for a server without a record. It is never written.
var unknownServer PastServer

// Server returns a server's record, which is zero if there is none.
func (p *Past) Server(id raft.NodeID) *PastServer {
	for i := range p.servers {
		if p.servers[i].id == id {
			return &p.servers[i]
		}
	}
	return &unknownServer
}

// record returns a server's record for writing. Past the limit, it returns one that is not kept.
func (p *Past) record(id raft.NodeID) *PastServer {
	if s := p.Server(id); s != &unknownServer {
		return s
	}
	if len(p.servers) >= maxPastRecords {
		return new(PastServer)
	}
	p.servers = append(p.servers, PastServer{id: id})
	return &p.servers[len(p.servers)-1]
}

// decided records a decision of a server.
func (s *PastServer) decided(at raft.Time, note *raft.Note) {
	switch note.Kind {
	case raft.NoteDeadlineSet:
		r := &s.Reset
		if r.At != at {
			r.Before, r.Left = r.At, FractionLeft(r.At, r.deadline, at)
		}
		r.At = at
		r.deadline = at + note.Left
		r.ByLeader = note.Why == raft.WhyHeardLeader
	case raft.NoteBecameCandidate:
		s.replies = s.replies[:0]
	case raft.NoteProgress:
		s.count(countedReply{from: note.Peer, match: note.Match})
	case raft.NoteCommitAdvanced:
		s.commitSource = s.received
	case raft.NoteReadBegun:
		s.round = note.Round
	case raft.NoteReadConfirmed:
		if note.Round >= s.round {
			s.round = 0
		}
	case raft.NoteBecameFollower, raft.NoteBecameLearner, raft.NoteBecameLeader:
		s.round = 0
	}
}

// checkedLeader returns the leader whose waiting read a message serves, or 0. Such a message is a
// heartbeat of the read's round, or the reply to one.
func (p *Past) checkedLeader(m *raft.Message) raft.NodeID {
	leader, round := raft.NodeID(0), uint64(0)
	switch body := m.Body.(type) {
	case *raft.AppendEntries:
		if body.Heartbeat() {
			leader, round = m.From, body.Round
		}
	case *raft.AppendEntriesReply:
		if body.Success {
			leader, round = m.To, body.Round
		}
	}
	if waiting := p.Server(leader).round; waiting == 0 || round < waiting {
		return 0
	}
	return leader
}
