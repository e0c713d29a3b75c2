package engine

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// maxJump limits how many entries one message can add to an inferred log, because a buggy program
// can send an arbitrarily large index.
const maxJump = 10_000

// entry returns the log entry that the page draws for an index and term. The result is cached so
// that all servers show the same entry. An entry without a known client write is drawn as a no-op.
func (s *Session) entry(at dialect.Mark, value int64) raft.Entry {
	e, known := s.entries[at]
	if !known {
		e = s.newEntry(at, value)
		s.entries[at] = e
	}
	return e
}

// Entry returns the entry to draw for an index and term. value is the client's value in it, or 0 if
// the caller does not know it. Unlike entry, it leaves the cache and therefore the run unchanged.
func (s *Session) Entry(index raft.Index, term raft.Term, value int64) raft.Entry {
	at := dialect.Mark{Index: index, Term: term}
	if e, known := s.entries[at]; known && (value == 0 || e.Kind == raft.EntryCommand) {
		return e
	}
	return s.newEntry(at, cmp.Or(value, s.Judge.History.Value(at)))
}

func (s *Session) newEntry(at dialect.Mark, value int64) raft.Entry {
	e := raft.Entry{Index: at.Index, Term: at.Term, Kind: raft.EntryNoop}
	if r := s.clients.byValue[value]; r != nil {
		e.Kind = raft.EntryCommand
		e.Data = machine.Command{Op: machine.OpPut, Key: r.command.Key,
			Value: r.command.Value}.Encode()
	}
	return e
}

func (p *inferredState) last() raft.Mark { return p.marks[len(p.marks)-1] }

func (p *inferredState) contains(e dialect.Mark) bool {
	return e.Index <= p.last().Index && p.marks[e.Index].Term == e.Term
}

// extendTo makes the inferred log contain the entry last and all entries before it, replacing any
// conflicting entries. It does nothing if one of the missing entries cannot be found in
// judge.History.
func (p *inferredState) extendTo(last dialect.Mark, from raft.NodeID) {
	history := p.e.Judge.History
	var missing []dialect.Mark
	for e, known := last, true; !p.contains(e); {
		missing = append(missing, e)
		e, known = history.At(last, e.Index-1)
		if !known || len(missing) > maxJump {
			return
		}
	}
	if len(missing) > 0 {
		p.truncate(missing[len(missing)-1].Index-1, from)
	}
	for _, e := range slices.Backward(missing) {
		p.add(p.e.entry(e, history.Value(e)), from)
	}
}

// setLast extends or truncates the inferred log so that it ends with the given entry.
func (p *inferredState) setLast(last dialect.Mark) {
	p.extendTo(last, 0)
	if p.contains(last) {
		p.truncate(last.Index, 0)
	}
}

// truncate removes the entries after an index.
func (p *inferredState) truncate(last raft.Index, from raft.NodeID) {
	if last >= p.last().Index {
		return
	}
	m := p.marks[last]
	p.emitNote(raft.Note{Kind: raft.NoteTruncated, Peer: from, From: last + 1, To: p.last().Index,
		LogTerm: p.marks[last+1].Term, Digest: m.Digest, Pos: m.Pos})
	p.log, p.marks = p.log[:last:last], p.marks[:last+1]
	p.savedLast = min(p.savedLast, last)
}

func (p *inferredState) add(e raft.Entry, from raft.NodeID) {
	e.Pos = p.last().Pos
	m := p.last().After(e)
	p.log, p.marks = append(p.log, e), append(p.marks, m)
	n := raft.Note{Kind: raft.NoteAppended, Peer: from, LogTerm: e.Term, From: e.Index, To: e.Index,
		Digest: m.Digest, Pos: m.Pos}
	notes := p.e.out.Notes
	switch k := len(notes) - 1; {
	case from == 0:
		n.Kind, n.LogTerm, n.Term, n.Entries = raft.NoteCreated, 0, e.Term, []raft.Entry{e}
		if e.Kind == raft.EntryCommand {
			n.Why = raft.WhyProposed
		}
	case k >= 0 && notes[k].Kind == raft.NoteAppended && notes[k].LogTerm == e.Term:
		n.From, p.e.out.Notes = notes[k].From, notes[:k]
	}
	p.emitNote(n)
}

// created appends a write that the MIT lab's Start method has accepted. Earlier entries that have
// not appeared in a message yet, such as a new leader's no-op, are added as no-ops.
func (p *inferredState) created(index raft.Index, term raft.Term, value int64) {
	if _, sent := p.e.Judge.History.Place(value); sent || p.role != raft.Leader || term != p.term ||
		index > p.last().Index+maxJump {
		return
	}
	for p.last().Index+1 < index {
		p.add(p.e.entry(dialect.Mark{Index: p.last().Index + 1, Term: term}, 0), 0)
	}
	p.add(p.e.entry(dialect.Mark{Index: p.last().Index + 1, Term: term}, value), 0)
}

func (p *inferredState) advanceCommit(index raft.Index, from raft.NodeID) {
	index = min(index, p.last().Index)
	if index > p.commit {
		p.commit = index
		p.emitNote(raft.Note{Kind: raft.NoteCommitAdvanced, Peer: from, Index: index,
			LogTerm: p.marks[index].Term})
	}
}

// committed marks the entry that holds a written value as committed and applied.
func (p *inferredState) committed(value int64) {
	if at, ok := p.e.Judge.History.Place(value); ok && p.contains(at) {
		p.advanceCommit(at.Index, 0)
		p.applyTo = max(p.applyTo, at.Index)
	}
}

// finishStep asks the host to save and apply the changes of this step, so that the page draws the
// entries as saved and applied.
func (p *inferredState) finishStep() {
	e := p.e
	if l := e.Loss; l != nil && l.Server == e.id && l.At == e.now {
		p.setLast(l.Last)
	}
	if !e.course {
		p.applyTo = p.commit
	}
	if to := min(p.applyTo, p.last().Index); to > p.applied {
		e.out.Apply, p.applied = p.log[p.applied:to:to], to
	}
	w := raft.Write{ID: p.saved.ID + 1, Cause: e.cause, Term: p.term, Vote: p.vote,
		HardState: p.term != p.saved.Term || p.vote != p.saved.Vote,
		Entries:   slices.Clone(p.log[p.savedLast:])}
	if p.savedLast < p.savedLen {
		w.TruncateFrom = p.savedLast + 1
	}
	if !w.Empty() {
		e.out.Save, p.saved, p.savedLast, p.savedLen = w, w, p.last().Index, p.last().Index
	}
}
