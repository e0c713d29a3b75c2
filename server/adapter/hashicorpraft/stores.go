package hashicorpraft

import (
	"github.com/hashicorp/raft"

	ours "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// What the library calls the numbers and texts that it saves beside its log.
const (
	currentTerm  = "CurrentTerm"
	lastVoteTerm = "LastVoteTerm"
	lastVoteCand = "LastVoteCand"
)

// stableStore sees the terms and votes that are saved.
type stableStore struct {
	raft.StableStore
	watch *watch
}

func (s *stableStore) SetUint64(key []byte, value uint64) error {
	err := s.StableStore.SetUint64(key, value)
	if err == nil && string(key) == currentTerm {
		s.watch.tell(func() { s.watch.enter(ours.Term(value)) })
	}
	return err
}

func (s *stableStore) Set(key, value []byte) error {
	err := s.StableStore.Set(key, value)
	if err == nil && string(key) == lastVoteCand {
		s.watch.tell(func() { s.watch.vote(s.watch.ids[string(value)]) })
	}
	return err
}

// enter takes a term that the node has saved: as a candidate it stands for it.
func (w *watch) enter(term ours.Term) {
	s := w.State()
	if term <= s.Term {
		return
	}
	if w.standing {
		why := ours.WhyElectionTimeout
		if s.Role == ours.PreCandidate {
			why = ours.WhyPreVoteWon
		} else if w.handed {
			why, w.handed = ours.WhyTransfer, false
		}
		w.Note(ours.Note{Kind: ours.NoteBecameCandidate, Why: why, Term: term})
	} else {
		w.Note(ours.Note{Kind: ours.NoteTermAdvanced, Why: ours.WhyHigherTerm, Term: term})
	}
	w.saved(0)
}

// vote takes a vote that the node has saved.
func (w *watch) vote(candidate raft.ServerID) {
	s, id := w.State(), number(candidate)
	switch {
	case id == w.ID:
		w.Note(ours.Note{Kind: ours.NoteVoteCounted, Term: s.Term, Peer: id, Count: 1})
	case candidate != "":
		w.Note(ours.Note{Kind: ours.NoteVoteGranted, Term: s.Term, Peer: id})
	default:
		return // it is not known where that address is
	}
	w.saved(id)
}

func (w *watch) saved(vote ours.NodeID) {
	s := w.State()
	w.Tell(trace.Saved{Term: s.Term, Vote: vote, Last: s.Log.Last()})
}

// logStore sees the entries that are saved and removed.
type logStore struct {
	raft.LogStore
	watch *watch
}

// commitTracker has the methods that raft.CommitTrackingLogStore adds to a log store. It is
// declared here because version 1.7 of the library does not have that interface.
type commitTracker interface {
	StageCommitIndex(index uint64) error
	GetCommitIndex() (uint64, error)
}

// logStore wraps a log store. The library finds optional features by type assertions, so the
// wrapper tracks the commit index if and only if the store does.
func (w *watch) logStore(inner raft.LogStore) raft.LogStore {
	l := &logStore{inner, w}
	if tracker, ok := inner.(commitTracker); ok {
		return &struct {
			*logStore
			commitTracker
		}{l, tracker}
	}
	return l
}

// IsMonotonic implements raft.MonotonicLogStore.
func (l *logStore) IsMonotonic() bool {
	m, ok := l.LogStore.(raft.MonotonicLogStore)
	return ok && m.IsMonotonic()
}

func (l *logStore) StoreLog(log *raft.Log) error {
	err := l.LogStore.StoreLog(log)
	if err == nil {
		l.watch.tell(func() { l.watch.extend([]*raft.Log{log}) })
	}
	return err
}

func (l *logStore) StoreLogs(logs []*raft.Log) error {
	err := l.LogStore.StoreLogs(logs)
	if err == nil {
		l.watch.tell(func() { l.watch.extend(logs) })
	}
	return err
}

func (l *logStore) DeleteRange(first, last uint64) error {
	err := l.LogStore.DeleteRange(first, last)
	if err == nil {
		l.watch.tell(func() { l.watch.remove(ours.Index(first), ours.Index(last)) })
	}
	return err
}

// extend tells entries that were saved.
func (w *watch) extend(logs []*raft.Log) {
	for len(logs) > 0 {
		term, held := w.State().Log.TermAt(ours.Index(logs[0].Index))
		if !held || term != ours.Term(logs[0].Term) {
			break
		}
		logs = logs[1:] // it was there when the node began to be watched
	}
	if len(logs) == 0 {
		return
	}
	if w.found(logs) {
		return
	}
	for rest := logs; len(rest) > 0; {
		k := 1
		for k < len(rest) && rest[k].Term == rest[0].Term {
			k++
		}
		w.append(rest[:k])
		rest = rest[k:]
	}
	for _, l := range logs {
		if l.Type == raft.LogConfiguration {
			w.configure(ours.Index(l.Index), w.know(raft.DecodeConfiguration(l.Data)), ours.WhyNone)
		}
	}
	w.saved(w.State().Vote)
	w.look()
}

// found takes the entry with which the cluster is founded. No leader has made it, so the node
// begins with it.
func (w *watch) found(logs []*raft.Log) bool {
	s, l := w.State(), logs[0]
	if l.Index != 1 || l.Type != raft.LogConfiguration || s.Leader != 0 || s.Log.Last().Index != 0 {
		return false
	}
	conf := w.know(raft.DecodeConfiguration(l.Data))
	w.Tell(trace.Started{Term: ours.Term(l.Term), Runs: []trace.Run{{From: 1, To: 1,
		Term: ours.Term(l.Term)}}})
	w.configure(1, conf, ours.WhyStarted)
	return true
}

// append tells entries of one term: a leader has made its own, and got all others.
func (w *watch) append(logs []*raft.Log) {
	s, last := w.State(), logs[len(logs)-1]
	n := ours.Note{Kind: ours.NoteAppended, Peer: s.Leader, LogTerm: ours.Term(last.Term),
		From: ours.Index(logs[0].Index), To: ours.Index(last.Index), Digest: digest(last)}
	if s.Role == ours.Leader && s.Term == n.LogTerm {
		n.Kind, n.Peer, n.LogTerm, n.Term, n.Why = ours.NoteCreated, 0, 0, s.Term, ours.WhyProposed
		if n.Entries = entries(logs); n.Entries[0].Kind == ours.EntryNoop {
			n.Why = ours.WhyNewTerm
		}
		for i, l := range logs {
			switch l.Type {
			case raft.LogConfiguration:
				n.Entries[i].Data = []byte(w.know(raft.DecodeConfiguration(l.Data)))
			case raft.LogCommand:
				n.Entries[i].Data = w.Shown(l.Data)
			}
		}
	}
	w.Note(n)
}

// digest tells entries apart. It is that of one entry, not of the log up to it: what was before may
// be in a snapshot.
func digest(l *raft.Log) ours.Digest {
	return ours.Digest(0).Append(ours.Term(l.Term), ours.EntryKind(l.Type), l.Data)
}

// remove tells entries that were removed: the end of a log that differs from the leader's, or the
// beginning, which is in a snapshot.
func (w *watch) remove(first, last ours.Index) {
	s := w.State()
	end := s.Log.Last().Index
	if last < end || first <= s.Log.Base.Index+1 {
		if last = min(last, s.Snapshot.Index); last > s.Log.Base.Index {
			term, _ := s.Log.TermAt(last)
			w.Note(ours.Note{Kind: ours.NoteCompacted, Index: last, LogTerm: term})
		}
		return
	}
	if first > end {
		return
	}
	term, _ := s.Log.TermAt(first)
	w.Note(ours.Note{Kind: ours.NoteTruncated, Why: ours.WhyLogConflict, Peer: s.Leader,
		LogTerm: term, From: first, To: end})
	if k := len(w.confs) - 1; k > 0 && w.confs[k].index >= first {
		before := w.confs[k-1]
		w.confs = w.confs[:k-1]
		w.configure(before.index, before.packed, ours.WhyLogConflict)
	}
}
