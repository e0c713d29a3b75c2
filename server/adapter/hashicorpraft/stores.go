package hashicorpraft

import (
	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The keys under which the library persists its term and vote in the StableStore.
const (
	currentTerm  = "CurrentTerm"
	lastVoteTerm = "LastVoteTerm"
	lastVoteCand = "LastVoteCand"
)

// stableStore wraps a raft.StableStore to record the terms and votes that are persisted.
type stableStore struct {
	raft.StableStore
	observer *observer
}

func (s *stableStore) SetUint64(key []byte, value uint64) error {
	err := s.StableStore.SetUint64(key, value)
	if err == nil && string(key) == currentTerm {
		s.observer.record(func() { s.observer.advanceTerm(core.Term(value)) })
	}
	return err
}

func (s *stableStore) Set(key, value []byte) error {
	err := s.StableStore.Set(key, value)
	if err == nil && string(key) == lastVoteCand {
		s.observer.record(func() { s.observer.vote(s.observer.ids[string(value)]) })
	}
	return err
}

// advanceTerm records a newly persisted term. If the node is a candidate, the new term starts its
// election.
func (w *observer) advanceTerm(term core.Term) {
	s := w.State()
	if term <= s.Term {
		return
	}
	if w.campaigning {
		why := core.WhyElectionTimeout
		if s.Role == core.PreCandidate {
			why = core.WhyPreVoteWon
		} else if w.transferring {
			why, w.transferring = core.WhyTransfer, false
		}
		w.Note(core.Note{Kind: core.NoteBecameCandidate, Why: why, Term: term})
	} else {
		w.Note(core.Note{Kind: core.NoteTermAdvanced, Why: core.WhyHigherTerm, Term: term})
	}
	w.saved(0)
}

// vote records a newly persisted vote.
func (w *observer) vote(candidate raft.ServerID) {
	s, id := w.State(), number(candidate)
	switch {
	case id == w.ID:
		w.Note(core.Note{Kind: core.NoteVoteCounted, Term: s.Term, Peer: id, Count: 1})
	case candidate != "":
		w.Note(core.Note{Kind: core.NoteVoteGranted, Term: s.Term, Peer: id})
	default:
		return // the candidate's address could not be mapped to a server ID
	}
	w.saved(id)
}

func (w *observer) saved(vote core.NodeID) {
	s := w.State()
	w.Tell(trace.Saved{Term: s.Term, Vote: vote, Last: s.Log.Last()})
}

// logStore wraps a raft.LogStore to record the entries that are stored and deleted.
type logStore struct {
	raft.LogStore
	observer *observer
}

// commitTracker has the methods that raft.CommitTrackingLogStore adds to a log store. It is
// declared here because version 1.7 of the library does not have that interface.
type commitTracker interface {
	StageCommitIndex(index uint64) error
	GetCommitIndex() (uint64, error)
}

// logStore wraps a log store. The library detects optional features with type assertions, so the
// wrapper implements commitTracker if and only if the wrapped store does.
func (w *observer) logStore(inner raft.LogStore) raft.LogStore {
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
		l.observer.record(func() { l.observer.extend([]*raft.Log{log}) })
	}
	return err
}

func (l *logStore) StoreLogs(logs []*raft.Log) error {
	err := l.LogStore.StoreLogs(logs)
	if err == nil {
		l.observer.record(func() { l.observer.extend(logs) })
	}
	return err
}

func (l *logStore) DeleteRange(first, last uint64) error {
	err := l.LogStore.DeleteRange(first, last)
	if err == nil {
		l.observer.record(func() { l.observer.remove(core.Index(first), core.Index(last)) })
	}
	return err
}

// extend records newly stored entries and any configuration changes among them.
func (w *observer) extend(logs []*raft.Log) {
	for len(logs) > 0 {
		term, held := w.State().Log.TermAt(core.Index(logs[0].Index))
		if !held || term != core.Term(logs[0].Term) {
			break
		}
		logs = logs[1:] // this entry was already part of the recorded initial state
	}
	if len(logs) == 0 {
		return
	}
	if w.bootstrap(logs) {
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
			w.configure(core.Index(l.Index), w.know(raft.DecodeConfiguration(l.Data)), core.WhyNone)
		}
	}

	w.saved(w.State().Vote)
	w.pollIndexes()
}

// bootstrap records the initial configuration entry of a new cluster, and reports whether logs
// starts with that entry. No leader created the entry, so it is recorded as the node's initial
// state.
func (w *observer) bootstrap(logs []*raft.Log) bool {
	s, l := w.State(), logs[0]
	if l.Index != 1 || l.Type != raft.LogConfiguration || s.Leader != 0 || s.Log.Last().Index != 0 {
		return false
	}
	conf := w.know(raft.DecodeConfiguration(l.Data))
	w.Tell(trace.Started{Term: core.Term(l.Term), Runs: []trace.Run{{From: 1, To: 1,
		Term: core.Term(l.Term)}}})
	w.configure(1, conf, core.WhyStarted)
	return true
}

// append records entries of a single term: as created if this node leads that term, and as received
// otherwise.
func (w *observer) append(logs []*raft.Log) {
	s, last := w.State(), logs[len(logs)-1]
	n := core.Note{Kind: core.NoteAppended, Peer: s.Leader, LogTerm: core.Term(last.Term),
		From: core.Index(logs[0].Index), To: core.Index(last.Index), Digest: digest(last)}
	if s.Role == core.Leader && s.Term == n.LogTerm {
		n.Kind, n.Peer, n.LogTerm, n.Term, n.Why = core.NoteCreated, 0, 0, s.Term, core.WhyProposed
		n.Entries = entries(logs)
		if n.Entries[0].Kind == core.EntryNoop {
			n.Why = core.WhyNewTerm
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

// digest returns a hash that identifies an entry. Unlike the digests of Raftarium's own Raft core,
// the hash covers only this entry and not the preceding entries, which may have been compacted.
func digest(l *raft.Log) core.Digest {
	return core.Digest(0).Append(core.Term(l.Term), core.EntryKind(l.Type), l.Data)
}

// remove records deleted entries, either as a compaction of the log's prefix or as a truncation of
// a suffix that conflicts with the leader's log.
func (w *observer) remove(first, last core.Index) {
	s := w.State()
	end := s.Log.Last().Index
	if last < end || first <= s.Log.Base.Index+1 {
		last = min(last, s.Snapshot.Index)
		if last > s.Log.Base.Index {
			term, _ := s.Log.TermAt(last)
			w.Note(core.Note{Kind: core.NoteCompacted, Index: last, LogTerm: term})
		}
		return
	}
	if first > end {
		return
	}
	term, _ := s.Log.TermAt(first)
	w.Note(core.Note{Kind: core.NoteTruncated, Why: core.WhyLogConflict, Peer: s.Leader,
		LogTerm: term, From: first, To: end})
	if k := len(w.confs) - 1; k > 0 && w.confs[k].index >= first {
		before := w.confs[k-1]
		w.confs = w.confs[:k-1]
		w.configure(before.index, before.packed, core.WhyLogConflict)
	}
}
