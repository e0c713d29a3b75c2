package hashicorpraft

import (
	"github.com/hashicorp/raft"

	ours "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// snapshotStore sees the snapshots that are saved.
type snapshotStore struct {
	raft.SnapshotStore
	watch *watch
}

func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64,
	conf raft.Configuration, confIndex uint64, trans raft.Transport) (raft.SnapshotSink, error) {
	sink, err := s.SnapshotStore.Create(version, index, term, conf, confIndex, trans)
	if err != nil {
		return nil, err
	}
	return &snapshotSink{SnapshotSink: sink, watch: s.watch, conf: conf,
		mark: ours.Mark{Index: ours.Index(index), Term: ours.Term(term)}}, nil
}

// snapshotSink reports a snapshot when it is complete.
type snapshotSink struct {
	raft.SnapshotSink
	watch *watch
	mark  ours.Mark
	conf  raft.Configuration
	size  uint64

	finished bool // closed or cancelled; guarded by the watch's lock
}

func (s *snapshotSink) Write(b []byte) (int, error) {
	n, err := s.SnapshotSink.Write(b)
	s.size += uint64(n)
	return n, err
}

// Close reports the snapshot only once, although the program's Persist closes the sink and the
// library then closes it again.
func (s *snapshotSink) Close() error {
	err := s.SnapshotSink.Close()
	if err == nil {
		s.finish(func() { s.watch.snapshotted(s) })
	}
	return err
}

// Cancel keeps a later Close from reporting a snapshot that was discarded.
func (s *snapshotSink) Cancel() error {
	s.finish(func() {})
	return s.SnapshotSink.Cancel()
}

// finish calls report unless the sink was closed or cancelled before.
func (s *snapshotSink) finish(report func()) {
	s.watch.tell(func() {
		if !s.finished {
			s.finished = true
			report()
		}
	})
}

// snapshotted reports a snapshot that the leader has sent, that Raft.Restore has written, or that
// the node has taken of its own state.
func (w *watch) snapshotted(s *snapshotSink) {
	w.look()
	switch sent := w.receives; {
	case sent != nil && ours.Index(sent.LastLogIndex) == s.mark.Index:
		w.installed(s, w.State().Leader)
	case s.mark.Index > w.State().Log.Last().Index:
		// Restore skips at least one index, so that every follower needs the snapshot.
		w.installed(s, w.ID)
	default:
		w.Note(ours.Note{Kind: ours.NoteSnapshotTaken, Index: s.mark.Index, LogTerm: s.mark.Term,
			Size: s.size})
	}
}

// installed reports a snapshot that replaces the node's state. from is the node itself for a backup
// that was restored.
func (w *watch) installed(s *snapshotSink, from ours.NodeID) {
	n := ours.Note{Kind: ours.NoteSnapshotInstalled, Why: ours.WhySnapshotResets, Peer: from,
		Index: s.mark.Index, LogTerm: s.mark.Term, Size: s.size}
	if term, held := w.State().Log.TermAt(n.Index); held && term == n.LogTerm {
		n.Why = ours.WhySnapshotKeepsLog
	}
	w.Note(n)
	if n.Index > w.State().Commit {
		w.Note(ours.Note{Kind: ours.NoteCommitAdvanced, Why: ours.WhySnapshotHolds, Index: n.Index,
			LogTerm: n.LogTerm})
	}
	w.Tell(trace.Loaded{Snapshot: ours.SnapshotRef{Mark: s.mark, Size: s.size}})
	w.configure(n.Index, w.know(s.conf), ours.WhyNone)
	w.saved(w.State().Vote)
}
