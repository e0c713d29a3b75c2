package engine

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/raft"
)

// inferredState estimates a server's internal state: it is the state that a server following the
// paper would have after the same messages. Each change is emitted as a raft.Note, from which the
// browser page draws the server. The safety checks in package judge do not use this estimate.
type inferredState struct {
	e      *server
	role   raft.Role
	term   raft.Term
	vote   raft.NodeID
	leader raft.NodeID
	votes  []raft.NodeID
	match  map[raft.NodeID]raft.Index

	log     []raft.Entry
	marks   []raft.Mark // indexed by log index; marks[0] is the empty log
	commit  raft.Index
	applied raft.Index // last index passed to the host for applying
	applyTo raft.Index

	saved     raft.Write // the last write passed to the host
	savedLast raft.Index // last index of the log prefix that is unchanged since that write
	savedLen  raft.Index
}

func newInferredState(e *server, im *raft.Image) *inferredState {
	p := &inferredState{e: e, term: im.Term, vote: im.Vote, log: slices.Clone(im.Entries),
		marks: []raft.Mark{{}}, saved: raft.Write{Term: im.Term, Vote: im.Vote}}
	for _, entry := range p.log {
		p.marks = append(p.marks, p.last().After(entry))
	}
	p.savedLast, p.savedLen = p.last().Index, p.last().Index
	return p
}

func (p *inferredState) status() raft.Status {
	return raft.Status{ID: p.e.id, Boot: p.e.boot, Role: p.role, Term: p.term, Vote: p.vote,
		Leader: p.leader, Commit: p.commit, Applied: p.applied, Last: p.last(), Saved: p.savedLast}
}

func (p *inferredState) emitNote(n raft.Note) {
	n.Cause = p.e.cause
	p.e.out.Notes = append(p.e.out.Notes, n)
}

// advanceTerm steps down to term if it is newer, and reports whether term is now the current term.
func (p *inferredState) advanceTerm(term raft.Term) bool {
	if term > p.term {
		p.term, p.vote, p.leader = term, 0, 0
		p.emitNote(raft.Note{Kind: raft.NoteTermAdvanced, Term: term})
		p.becomeFollower(0)
	}
	return term == p.term
}

func (p *inferredState) becomeFollower(leader raft.NodeID) {
	if p.role != raft.Follower || p.leader != leader {
		p.role, p.leader = raft.Follower, leader
		p.emitNote(raft.Note{Kind: raft.NoteBecameFollower, Term: p.term, Peer: leader})
	}
}

func (p *inferredState) becomeLeader(term raft.Term) bool {
	if p.advanceTerm(term) && p.role != raft.Leader {
		p.role, p.leader, p.match = raft.Leader, p.e.id, map[raft.NodeID]raft.Index{}
		p.emitNote(raft.Note{Kind: raft.NoteBecameLeader, Term: term, Count: uint32(len(p.votes))})
	}
	return term == p.term
}

func (p *inferredState) state(term raft.Term, leader bool) {
	if leader {
		p.becomeLeader(term)
	} else if p.advanceTerm(term) && p.role == raft.Leader {
		p.becomeFollower(0)
	}
}

func (p *inferredState) campaign(m *judge.Message) {
	mayVoteInTerm := m.Term > p.term || (m.Term == p.term && p.vote == 0)
	switch {
	case m.Kind == dialect.PreVote && m.Term >= p.term && p.role != raft.PreCandidate:
		p.role, p.leader = raft.PreCandidate, 0
		p.emitNote(raft.Note{Kind: raft.NoteBecamePreCand, Term: p.term + 1})
	case m.Kind == dialect.Vote && mayVoteInTerm:
		if m.Term > p.term {
			p.emitNote(raft.Note{Kind: raft.NoteTermAdvanced, Term: m.Term})
		}
		p.role, p.term, p.vote, p.leader, p.votes = raft.Candidate, m.Term, p.e.id, 0, nil
		p.emitNote(raft.Note{Kind: raft.NoteBecameCandidate, Term: m.Term})
		p.countVote(p.e.id)
	default:
		return
	}
	if m.HasLast {
		p.setLast(m.Last)
	}
}

func (p *inferredState) countVote(voter raft.NodeID) {
	if !slices.Contains(p.votes, voter) {
		p.votes = append(p.votes, voter)
		p.emitNote(raft.Note{Kind: raft.NoteVoteCounted, Term: p.term, Peer: voter,
			Count: uint32(len(p.votes))})
	}
}

// sent updates the inferred state for a message that the server sends.
func (p *inferredState) sent(m *judge.Message) {
	switch {
	case m.Kind == dialect.Other:
	case m.Reply && m.Request != nil:
		p.replied(m, m.Request)
	case m.Reply:
		p.advanceTerm(m.Term)
	case m.Kind == dialect.Vote || m.Kind == dialect.PreVote:
		p.campaign(m)
	case p.becomeLeader(m.Term):
		if len(m.Entries) > 0 {
			p.extendTo(m.End(), 0)
		}
		p.advanceCommit(m.Commit, 0)
	}
}

func (p *inferredState) replied(m *judge.Message, d *judge.Delivery) {
	if d.Kind == dialect.PreVote {
		return
	}
	p.advanceTerm(m.Term)
	if (m.Answer == dialect.No && d.Term > p.term) || !p.advanceTerm(d.Term) {
		return
	}
	switch {
	case d.Kind == dialect.Vote && d.Accepted() && p.vote != d.From:
		p.becomeFollower(p.leader)
		p.vote = d.From
		p.emitNote(raft.Note{Kind: raft.NoteVoteGranted, Term: p.term, Peer: d.From})
	case d.Kind == dialect.Snapshot:
		p.becomeFollower(d.From)
		if d.HasLast {
			p.extendTo(d.Last, d.From)
			p.advanceCommit(d.Last.Index, d.From)
		}
	case d.Kind == dialect.Append:
		p.becomeFollower(d.From)
		if d.Accepted() && len(d.Entries) > 0 {
			p.extendTo(d.End(), d.From)
		}
		if d.Accepted() && d.HasPrev && p.contains(d.End()) {
			p.advanceCommit(min(d.Commit, d.End().Index), d.From)
		}
	}
}

// delivered updates the inferred state for a reply that the server receives.
func (p *inferredState) delivered(m *judge.Message) {
	d := m.Request
	if d == nil || d.Term != p.term || !d.Accepted() {
		return
	}
	switch end := d.End().Index; {
	case d.Kind == dialect.Vote && p.role == raft.Candidate:
		p.countVote(m.From)
	case d.Kind == dialect.Append && p.role == raft.Leader && end > p.match[m.From]:
		p.match[m.From] = end
		p.emitNote(raft.Note{Kind: raft.NoteProgress, Peer: m.From, State: raft.Replicate,
			Match: end, Next: end + 1})
	}
}

// body converts a translated message into the raft.Body that the page draws.
func (p *inferredState) body(m *judge.Message) raft.Body {
	d := m.Request
	switch {
	case m.Kind == dialect.Other || m.Opaque:
		return &raft.Foreign{Name: m.Name, Class: "other", Text: m.Name}
	case m.Reply && d != nil && d.Kind == dialect.Snapshot:
		return &raft.InstallSnapshotReply{Snapshot: snapshotAt(d.Last), Installed: m.Term <= d.Term}
	case m.Reply && (d == nil || m.Answer == dialect.Unknown):
		return &raft.Foreign{Name: m.Name, Class: "reply", Text: m.Name}
	case m.Reply && d.Kind == dialect.Append && d.Accepted():
		return &raft.AppendEntriesReply{Success: true, Match: d.End().Index}
	case m.Reply && d.Kind == dialect.Append:
		return &raft.AppendEntriesReply{Rejected: d.Prev.Index}
	case m.Reply:
		return &raft.RequestVoteReply{Pre: d.Kind == dialect.PreVote, ForTerm: d.Term,
			Granted: d.Accepted()}
	case m.Kind == dialect.Snapshot:
		return &raft.InstallSnapshot{Snapshot: snapshotAt(m.Last), Done: true}
	case m.Kind == dialect.Append:
		body := &raft.AppendEntries{PrevIndex: m.Prev.Index, PrevTerm: m.Prev.Term,
			Commit: m.Commit, Last: p.last().Index}
		for _, e := range m.Entries {
			body.Entries = append(body.Entries, p.e.entry(e.Mark, e.Value))
		}
		return body
	}
	return &raft.RequestVote{Pre: m.Kind == dialect.PreVote, ForTerm: m.Term,
		LastIndex: m.Last.Index, LastTerm: m.Last.Term}
}

func snapshotAt(last dialect.Mark) raft.SnapshotRef {
	return raft.SnapshotRef{Index: last.Index, Term: last.Term}
}
