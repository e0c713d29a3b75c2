package hashicorpraft

import (
	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// snapshotStore wraps a raft.SnapshotStore to record the snapshots that are saved.
type snapshotStore struct {
	raft.SnapshotStore
	observer *observer
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64,
	conf raft.Configuration, confIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, conf, confIndex, trans)
	if err != nil {
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, observer: s.observer, conf: conf,
		mark: core.Mark{Index: core.Index(index), Term: core.Term(term)}}, nil
}

// snapshotSink wraps a raft.SnapshotSink to record the snapshot when it is complete.
type snapshotSink struct {
	raft.SnapshotSink
	observer *observer
	mark     core.Mark
	conf     raft.Configuration
	size     uint64

	finished bool // closed or cancelled; guarded by the observer's lock
}

func (s *snapshotSink) Write(b []byte) (int, error) {
	n, err := s.SnapshotSink.Write(b)
	s.size += uint64(n)
	return n, err
}

// Close records the snapshot only on the first call. The sink is closed twice: by the program's
// Persist method, and then by the library.
func (s *snapshotSink) Close() error {
	err := s.SnapshotSink.Close()
	if err == nil {
		s.finish(func() { s.observer.snapshotted(s) })
	}
	return err
}

// Cancel discards the snapshot, and prevents a later Close from recording it.
func (s *snapshotSink) Cancel() error {
	s.finish(func() {})
	return s.SnapshotSink.Cancel()
}

// finish calls report unless the sink was closed or cancelled before.
func (s *snapshotSink) finish(report func()) {
	s.observer.record(func() {
		if !s.finished {
			s.finished = true
			report()
		}
	})
}

// snapshotted records a completed snapshot. There are three cases: the leader sent the snapshot,
// Raft.Restore wrote it from a backup, or the node took it of its own state.
func (w *observer) snapshotted(s *snapshotSink) {
	w.pollIndexes()
	switch sent := w.installing; {
	case sent != nil && core.Index(sent.LastLogIndex) == s.mark.Index:
		w.installed(s, w.State().Leader)
	case s.mark.Index > w.State().Log.Last().Index:
		// Only Raft.Restore writes a snapshot beyond the end of the log. It skips at least one
		// index, which forces every follower to install the snapshot.
		w.installed(s, w.ID)
	default:
		w.Note(core.Note{Kind: core.NoteSnapshotTaken, Index: s.mark.Index, LogTerm: s.mark.Term,
			Size: s.size})
	}
}

// installed records a snapshot that replaces the node's state. from is the leader that sent it, or
// the node itself for a restored backup.
func (w *observer) installed(s *snapshotSink, from core.NodeID) {
	n := core.Note{Kind: core.NoteSnapshotInstalled, Why: core.WhySnapshotResets, Peer: from,
		Index: s.mark.Index, LogTerm: s.mark.Term, Size: s.size}
	if term, held := w.State().Log.TermAt(n.Index); held && term == n.LogTerm {
		n.Why = core.WhySnapshotKeepsLog
	}
	w.Note(n)
	if n.Index > w.State().Commit {
		w.Note(core.Note{Kind: core.NoteCommitAdvanced, Why: core.WhySnapshotHolds, Index: n.Index,
			LogTerm: n.LogTerm})
	}
	w.Tell(trace.Loaded{Snapshot: core.SnapshotRef{Mark: s.mark, Size: s.size}})
	w.configure(n.Index, w.know(s.conf), core.WhyNone)
	w.saved(w.State().Vote)
}
