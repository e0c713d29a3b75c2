package statereader

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// show emits the events that bring the shown state of a server up to date.
func (o *Overlay) show(s *server) {
	shown, inferred := o.shown.Node(s.id), o.inferred.Node(s.id)
	if !s.changed || shown == nil || !shown.Alive || shown.Boot != s.process.boot {
		return
	}
	o.showElection(s, shown, inferred)
	o.showElectionTimer(s, shown)
	o.showLog(s, shown, inferred)
	for _, n := range s.notes {
		if n.Kind == raft.NoteProgress && shown.Role == raft.Leader && shown.Term == inferred.Term {
			o.note(s, trace.Inferred, n)
		}
	}
	o.showCommit(s, shown, inferred)
	o.showStorage(s, shown, inferred)
	s.changed, s.notes = false, s.notes[:0]
}

// or returns the reading if it can be shown, and otherwise the inferred value.
func (r *reading) or(inferred int64) (int64, trace.How) {
	if r.state == readable {
		return r.value, trace.Sampled
	}
	return inferred, trace.Inferred
}

// showElection shows the term, the vote and the role. The role is inferred, unless Trial.Complete
// has found it.
func (o *Overlay) showElection(s *server, shown, inferred *trace.NodeState) {
	p := s.process
	value, termHow := p.term.or(int64(inferred.Term))
	term, isNewTerm := raft.Term(value), raft.Term(value) != shown.Term
	if isNewTerm {
		o.note(s, termHow, raft.Note{Kind: raft.NoteTermAdvanced, Term: term})
	}
	vote, voteHow := shown.Vote, trace.Inferred
	if termHow == trace.Sampled && p.vote.state == readable {
		vote, voteHow = raft.NodeID(p.vote.value), trace.Sampled
	} else if inferred.Term == term {
		vote = inferred.Vote
	}

	role, leader := shown.Role, shown.Leader
	switch {
	case inferred.Term == term:
		role, leader = inferred.Role, inferred.Leader
	case isNewTerm && vote == s.id:
		role = raft.Candidate
	case isNewTerm:
		role = raft.Follower
	}
	roleHow := trace.Inferred
	if actual, ok := p.fields.readRole(&p.variables); ok {
		if actual != role {
			leader = 0
		}
		role, roleHow = actual, trace.Sampled
	}
	switch changed := role != shown.Role; {
	case role == raft.Candidate && (changed || isNewTerm):
		o.note(s, roleHow, raft.Note{Kind: raft.NoteBecameCandidate, Term: term})
		how := voteHow
		if vote != s.id {
			how = trace.Inferred
		}
		o.note(s, how, raft.Note{Kind: raft.NoteVoteCounted, Term: term, Peer: s.id, Count: 1})
	case role == raft.PreCandidate && changed:
		o.note(s, trace.Inferred, raft.Note{Kind: raft.NoteBecamePreCand, Term: term + 1})
	case role == raft.Follower && (changed || leader != shown.Leader):
		o.note(s, trace.Inferred, raft.Note{Kind: raft.NoteBecameFollower, Term: term,
			Peer: leader})
	}
	if vote != shown.Vote {
		o.note(s, voteHow, raft.Note{Kind: raft.NoteVoteGranted, Term: term, Peer: vote})
	}
	for _, n := range s.notes {
		if n.Kind == raft.NoteVoteCounted && n.Peer != s.id && n.Term == term {
			o.note(s, trace.Inferred, n)
		}
	}
	if role == raft.Leader && (shown.Role != raft.Leader || isNewTerm) {
		o.note(s, roleHow, raft.Note{Kind: raft.NoteBecameLeader, Term: term,
			Count: uint32(len(shown.Tally))})
	}
}

func (s *server) base() raft.Index              { return s.marks[0].Index }
func (s *server) last() raft.Mark               { return s.marks[len(s.marks)-1] }
func (s *server) markAt(i raft.Index) raft.Mark { return s.marks[i-s.base()] }

func (o *Overlay) showLog(s *server, shown, inferred *trace.NodeState) {
	want, how := s.process.log, trace.Sampled
	if s.process.logState != readable {
		// The engine infers no snapshots, so a snapshot that is already shown stays.
		want, how = log{base: s.base()}, trace.Inferred
		for i := want.base + 1; i <= inferred.Log.Last().Index; i++ {
			term, _ := inferred.Log.TermAt(i)
			want.entries = append(want.entries, entry{term: term})
		}
	}
	if want.base != s.base() {
		o.showSnapshot(s, want.base)
	}
	same := want.base
	for same < min(want.last(), s.last().Index) &&
		want.entries[same-want.base].term == s.markAt(same+1).Term {
		same++
	}
	if kept := s.markAt(same); same < s.last().Index {
		o.note(s, how, raft.Note{Kind: raft.NoteTruncated, From: same + 1, To: s.last().Index,
			LogTerm: s.markAt(same + 1).Term, Digest: kept.Digest, Pos: kept.Pos})
		s.marks = s.marks[:same-want.base+1]
	}
	o.showEntries(s, how, want.entries[same-want.base:], shown.Leader)
}

// showSnapshot makes the shown log start after the index base.
func (o *Overlay) showSnapshot(s *server, base raft.Index) {
	end, known := o.committed[base]
	why := raft.WhySnapshotResets
	if base > s.base() && base <= s.last().Index && (!known || s.markAt(base).Term == end.Term) {
		s.marks, why = s.marks[base-s.base():], raft.WhySnapshotKeepsLog
		o.committed[base] = s.marks[0]
	} else {
		end.Index = base
		s.marks = []raft.Mark{end}
	}
	end = s.marks[0]
	o.note(s, trace.Sampled, raft.Note{Kind: raft.NoteSnapshotInstalled, Why: why, Index: base,
		LogTerm: end.Term, Digest: end.Digest, Pos: end.Pos})
}

// showEntries appends entries to the shown log. The first server to show an entry has created it.
func (o *Overlay) showEntries(s *server, how trace.How, entries []entry, leader raft.NodeID) {
	var notes []raft.Note
	for _, added := range entries {
		at := mark{s.last().Index + 1, added.term}
		e, exists := o.entries[at]
		if !exists {
			e = o.Entry(at.index, at.term, added.value)
			o.entries[at] = e
		}
		e.Pos = s.last().Pos
		s.marks = append(s.marks, s.last().After(e))

		n := raft.Note{Kind: raft.NoteAppended, Peer: leader, LogTerm: e.Term, From: e.Index,
			To: e.Index, Digest: s.last().Digest, Pos: s.last().Pos}
		switch k := len(notes) - 1; {
		case !exists:
			n.Kind, n.Peer, n.LogTerm, n.Term = raft.NoteCreated, 0, 0, e.Term
			n.Entries = []raft.Entry{e}
			if e.Kind == raft.EntryCommand {
				n.Why = raft.WhyProposed
			}
		case k >= 0 && notes[k].Kind == raft.NoteAppended && notes[k].LogTerm == e.Term:
			n.From, notes = notes[k].From, notes[:k]
		}
		notes = append(notes, n)
	}

	for _, n := range notes {
		o.note(s, how, n)
	}
}

// showCommit shows the commit index, as far as the shown log has entries for it.
func (o *Overlay) showCommit(s *server, shown, inferred *trace.NodeState) {
	value, how := s.process.commit.or(int64(inferred.Commit))
	commit := min(max(raft.Index(value), s.base()), s.last().Index)
	if commit == shown.Commit {
		return
	}
	for i := max(shown.Commit, s.base()) + 1; i <= commit; i++ {
		o.committed[i] = s.markAt(i)
	}
	o.note(s, how, raft.Note{Kind: raft.NoteCommitAdvanced, Index: commit,
		LogTerm: s.markAt(commit).Term})
}

// showStorage displays all of the state as if it were persisted, as the engine does, and all
// committed entries as applied.
func (o *Overlay) showStorage(s *server, shown, inferred *trace.NodeState) {
	if shown.Term != shown.SavedTerm || shown.Vote != shown.SavedVote ||
		s.last() != shown.SavedLast {
		s.writes++
		o.emit(s, trace.Exact, trace.Saved{Write: s.writes, Term: shown.Term, Vote: shown.Vote,
			Last: s.last()})
	}
	if shown.Applied < s.base() {
		o.emit(s, trace.Exact, trace.Loaded{Snapshot: shown.Snapshot})
	}
	applied := shown.Commit
	if o.Applies {
		applied = min(inferred.Applied, s.last().Index)
	}
	if applied > shown.Applied {
		o.emit(s, trace.Exact, trace.Applied{From: shown.Applied + 1, To: applied})
	}
}
