package server_test

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
	"github.com/raftarium/raftarium/store/storetest"
)

func TestGobStoreConforms(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	storetest.Run(t, func(t *testing.T, dir string) store.Store { return openGobStore(t, dir) })
}

// gobStore is a store.Store that shares no code with the built-in ones, and has none of the
// optional methods. It appends every call to a journal, which it replays when it is opened. A
// store for production must also fsync, discard a torn last record and reclaim space.
type gobStore struct {
	mu        sync.Mutex
	err       error
	journal   *os.File
	image     raft.Image
	snapshots []gobSnapshot // oldest first
	incoming  map[raft.SnapshotRef][]byte
	installs  int // snapshots received from a leader
}

type gobSnapshot struct {
	Ref  raft.SnapshotRef
	Data []byte
}

// gobRecord is one call of Write or SaveSnapshot.
type gobRecord struct {
	Writes   []raft.Write
	Snapshot *gobSnapshot
}

func openGobStore(t testing.TB, dir string) *gobStore {
	t.Helper()
	path := filepath.Join(dir, "journal")
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	s := &gobStore{journal: f, incoming: map[raft.SnapshotRef][]byte{}}
	data, err := os.ReadFile(path)
	for from := bytes.NewReader(data); err == nil && from.Len() > 0; {
		var r gobRecord
		if err = gob.NewDecoder(from).Decode(&r); err == nil {
			err = s.apply(r)
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	clear(s.incoming)
	return s
}

// locked calls f unless the store has failed or is closed.
func (s *gobStore) locked(f func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return s.err
	}
	return f()
}

func (s *gobStore) commit(r gobRecord) error {
	if s.err = s.apply(r); s.err == nil {
		s.err = gob.NewEncoder(s.journal).Encode(r)
	}
	return s.err
}

func (s *gobStore) apply(r gobRecord) error {
	if r.Snapshot != nil {
		s.addSnapshot(*r.Snapshot)
	}
	for _, w := range r.Writes {
		if !s.applyLog(w) || !s.applyIncoming(w) || !s.compact(w.CompactTo) {
			return fmt.Errorf("write %d: %w", w.ID, store.ErrMisuse)
		}
	}
	return nil
}

func (s *gobStore) applyLog(w raft.Write) bool {
	im := &s.image
	if w.HardState {
		im.Term, im.Vote, im.Doubtful, im.Forgot = w.Term, w.Vote, w.Doubtful, w.Forgot
	}
	if w.TruncateFrom != 0 {
		if w.TruncateFrom <= im.Snapshot.Index {
			return false
		}
		im.Entries = im.Entries[:min(len(im.Entries), int(w.TruncateFrom-im.Base.Index-1))]
	}
	last := im.Last()
	for _, e := range w.Entries {
		if e.Index != last.Index+1 || e.Pos != last.Pos {
			return false
		}
		im.Entries, last = append(im.Entries, e), last.After(e)
	}
	return true
}

func (s *gobStore) applyIncoming(w raft.Write) bool {
	if c := w.Chunk; c != nil {
		if c.Offset+uint64(len(c.Data)) > c.Snapshot.Size {
			return false
		}
		if c.Offset == 0 || s.incoming[c.Snapshot] == nil {
			s.incoming[c.Snapshot] = make([]byte, c.Snapshot.Size)
		}
		copy(s.incoming[c.Snapshot][c.Offset:], c.Data)
	}
	if w.Finish == nil {
		return true
	}
	snap := gobSnapshot{w.Finish.Snapshot, s.incoming[w.Finish.Snapshot]}
	delete(s.incoming, snap.Ref)
	s.addSnapshot(snap)
	s.installs++
	if !w.Finish.KeepLog {
		s.image.Base, s.image.Entries = snap.Ref.Mark, nil
	}
	return snap.intact() && s.compact(snap.Ref.Mark)
}

func (s *gobStore) compact(to raft.Mark) bool {
	im := &s.image
	if to.Index <= im.Base.Index {
		return true
	}
	if to.Index > im.Snapshot.Index || !s.hasMark(to) {
		return false
	}
	im.Entries, im.Base = im.Entries[to.Index-im.Base.Index:], to
	return true
}

// hasMark reports whether m is a position in the log, or before it.
func (s *gobStore) hasMark(m raft.Mark) bool {
	at := s.image.Base
	for _, e := range s.image.Entries {
		if e.Index <= m.Index {
			at = at.After(e)
		}
	}
	return at == m || m.Index < at.Index
}

func (s gobSnapshot) intact() bool {
	return s.Ref.Size == uint64(len(s.Data)) &&
		s.Ref.CRC == crc32.Checksum(s.Data, crc32.MakeTable(crc32.Castagnoli))
}

func (s *gobStore) addSnapshot(snap gobSnapshot) {
	all := append(slices.DeleteFunc(s.snapshots, func(old gobSnapshot) bool {
		return old.Ref.Index == snap.Ref.Index
	}), snap)
	slices.SortFunc(all, func(a, b gobSnapshot) int { return cmp.Compare(a.Ref.Index, b.Ref.Index) })
	s.snapshots, s.image.Snapshot = all[max(0, len(all)-2):], all[len(all)-1].Ref
}

func (s *gobStore) Kind() string { return "gob" }

func (s *gobStore) Write(ws []raft.Write) error {
	return s.locked(func() error { return s.commit(gobRecord{Writes: ws}) })
}

func (s *gobStore) SaveSnapshot(ref raft.SnapshotRef, data []byte) error {
	snap := gobSnapshot{ref, bytes.Clone(data)}
	conflicts := func(old gobSnapshot) bool { return old.Ref.Index == ref.Index && old.Ref != ref }
	return s.locked(func() error {
		if !snap.intact() || !s.hasMark(ref.Mark) || slices.ContainsFunc(s.snapshots, conflicts) {
			return store.ErrMisuse
		}
		return s.commit(gobRecord{Snapshot: &snap})
	})
}

func (s *gobStore) Load() (im raft.Image, err error) {
	err = s.locked(func() error {
		im = s.image
		im.Entries = slices.Clone(im.Entries)
		return nil
	})
	return im, err
}

func (s *gobStore) Entries(from, to raft.Index, size int) (entries []raft.Entry, err error) {
	im, err := s.Load()
	if err != nil || from <= im.Base.Index {
		return nil, cmp.Or(err, store.ErrGone)
	}
	if from > im.Base.Index+raft.Index(len(im.Entries)) {
		return nil, store.ErrNotYet
	}
	for _, e := range im.Entries[from-im.Base.Index-1:] {
		if size -= len(e.Data); e.Index > from && (e.Index > to || size < 0) {
			break
		}
		entries = append(entries, e)
	}
	return entries, nil
}

func (s *gobStore) Find(pos uint64) (raft.Index, error) {
	im, err := s.Load()
	if err != nil || pos < im.Base.Pos {
		return 0, cmp.Or(err, store.ErrGone)
	}
	for _, e := range im.Entries {
		if pos < e.Pos+uint64(len(e.Data)) {
			return e.Index, nil
		}
	}
	return 0, store.ErrNotYet
}

func (s *gobStore) Snapshot(ref raft.SnapshotRef) (data []byte, err error) {
	err = s.locked(func() error {
		for _, snap := range s.snapshots {
			if snap.Ref == ref {
				data = bytes.Clone(snap.Data)
				return nil
			}
		}
		return store.ErrGone
	})
	return data, err
}

func (s *gobStore) Chunk(ref raft.ChunkRef) (raft.Chunk, error) {
	data, err := s.Snapshot(ref.Snapshot)
	if errors.Is(err, store.ErrGone) {
		return raft.Chunk{ChunkRef: ref, Gone: true}, nil
	}
	data = data[min(ref.Offset, uint64(len(data))):]
	return raft.Chunk{ChunkRef: ref, Data: data[:min(ref.Size, uint64(len(data)))]}, err
}

func (s *gobStore) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if errors.Is(s.err, store.ErrClosed) {
		return nil
	}
	s.err = store.ErrClosed
	return s.journal.Close()
}
