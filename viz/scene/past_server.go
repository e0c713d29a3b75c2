package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// pastServer holds the last decisions of one server that the picture explains.
type pastServer struct {
	id          raft.NodeID
	reset       timerReset
	timedOut    bool // its last campaign started because its election timer ran out
	commit      pastCommit
	compactedAt raft.Time
	lastTerm    raft.Term // of the last entry that it appended; 0 if unknown
	truncated   trace.Run // the entries of one term with which its last truncation started
}

// timerReset is a reset of a server's election timer.
type timerReset struct {
	at, deadline raft.Time
	before       raft.Time // the time of the previous reset; 0 if unknown
	left         float32   // the fraction of the timeout that was left
	byLeader     bool
}

// pastCommit is an advance of a server's commit index.
type pastCommit struct {
	at     raft.Time
	index  raft.Index
	copies int // the saved copies that a leader counted
}

// server returns a server's last recorded decisions, or the zero value if there are none.
func (p *Past) server(id raft.NodeID) pastServer {
	for i := range p.servers {
		if p.servers[i].id == id {
			return p.servers[i]
		}
	}
	return pastServer{}
}

// decided records a decision of a server.
func (p *Past) decided(id raft.NodeID, at raft.Time, note *raft.Note) {
	i := slices.IndexFunc(p.servers, func(s pastServer) bool { return s.id == id })
	if i < 0 {
		if i = len(p.servers); i >= maxPastRecords {
			return
		}
		p.servers = append(p.servers, pastServer{id: id})
	}
	switch s := &p.servers[i]; note.Kind {
	case raft.NoteDeadlineSet:
		r := &s.reset
		if r.at != at {
			r.before, r.left = r.at, fractionLeft(r.at, r.deadline, at)
		}
		r.at, r.deadline, r.byLeader = at, at+note.Left, note.Why == raft.WhyHeardLeader
	case raft.NoteBecamePreCand, raft.NoteBecameCandidate:
		s.timedOut = note.Why == raft.WhyElectionTimeout ||
			s.timedOut && note.Why == raft.WhyPreVoteWon
	case raft.NoteCommitAdvanced:
		s.commit = pastCommit{at, note.Index, int(note.Count)}
	case raft.NoteAppended, raft.NoteCreated:
		s.lastTerm = note.LogTerm
	case raft.NoteCompacted:
		s.compactedAt = at
	case raft.NoteTruncated:
		// The note has only the term of the first entry. If the last has the same, so have all.
		s.truncated = trace.Run{From: note.From, To: note.From, Term: note.LogTerm}
		if s.lastTerm == note.LogTerm {
			s.truncated.To = note.To
		}
	}
}
