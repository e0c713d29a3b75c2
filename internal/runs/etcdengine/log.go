package etcdengine

import (
	etcd "go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"

	"github.com/raftarium/raftarium/raft"
)

// log mirrors the node's log as raft.Entry values, including entries that are not yet persisted.
type log struct {
	base    raft.Mark
	entries []raft.Entry
	marks   []raft.Mark // marks[i] identifies the log up to and including entries[i]
}

func (l *log) restore(im *raft.Image) {
	l.base = im.Base
	for _, e := range im.Entries {
		l.add(e)
	}
}

func (l *log) last() raft.Mark {
	if k := len(l.marks); k > 0 {
		return l.marks[k-1]
	}
	return l.base
}

func (l *log) mark(i raft.Index) (raft.Mark, bool) {
	switch k := int(i) - int(l.base.Index); {
	case k == 0:
		return l.base, true
	case k > 0 && k <= len(l.marks):
		return l.marks[k-1], true
	}
	return raft.Mark{}, false
}

// from returns the entries from index i to the end of the log.
func (l *log) from(i raft.Index) []raft.Entry {
	k := min(i-l.base.Index-1, raft.Index(len(l.entries)))
	return l.entries[k:len(l.entries):len(l.entries)]
}

func (l *log) add(e raft.Entry) {
	e.Pos = l.last().Pos
	l.entries, l.marks = append(l.entries, e), append(l.marks, l.last().After(e))
}

// cut truncates the log, removing the entry at index from and all later entries.
func (l *log) cut(from raft.Index) {
	k := from - l.base.Index - 1
	l.entries, l.marks = l.entries[:k:k], l.marks[:k:k]
}

// compact discards the entries up to and including m. If the log does not contain m, it is reset to
// an empty log that starts after m.
func (l *log) compact(m raft.Mark) {
	if own, ok := l.mark(m.Index); !ok || own != m {
		*l = log{base: m}
		return
	}
	k := m.Index - l.base.Index
	l.base, l.entries, l.marks = m, l.entries[k:], l.marks[k:]
}

// disk is the etcd Storage that holds the node's persisted state. MemoryStorage can only provide a
// configuration from a snapshot, so disk adds the cluster's initial configuration.
type disk struct {
	*etcd.MemoryStorage
	initial raftpb.ConfState
}

// InitialState implements etcd's Storage.
func (d disk) InitialState() (raftpb.HardState, raftpb.ConfState, error) {
	hard, conf, err := d.MemoryStorage.InitialState()
	if len(conf.Voters) == 0 { // there is no snapshot yet
		conf = d.initial
	}
	return hard, conf, err
}

func restoredDisk(im *raft.Image, conf raft.Configuration) (disk, error) {
	state := confState(&conf)
	d := disk{etcd.NewMemoryStorage(), state}
	if m := im.Base; m.Index > 0 {
		if err := d.ApplySnapshot(raftpb.Snapshot{Metadata: raftpb.SnapshotMetadata{
			ConfState: state, Index: uint64(m.Index), Term: uint64(m.Term)}}); err != nil {
			return d, err
		}
	}
	if err := d.Append(toEtcdEntries(im.Entries)); err != nil {
		return d, err
	}
	if s := im.Snapshot; s.Index > im.Base.Index {
		if _, err := d.CreateSnapshot(uint64(s.Index), &state, nil); err != nil {
			return d, err
		}
	}
	return d, d.SetHardState(raftpb.HardState{Term: uint64(im.Term), Vote: uint64(im.Vote),
		Commit: uint64(max(im.Commit, im.Snapshot.Index))})
}

// toEtcdEntries converts entries to etcd's type. The payload of a configuration entry is not
// converted, because only core interprets it.
func toEtcdEntries(entries []raft.Entry) []raftpb.Entry {
	var all []raftpb.Entry
	for i := range entries {
		e := &entries[i]
		p := raftpb.Entry{Index: uint64(e.Index), Term: uint64(e.Term), Data: e.Data}
		if e.Kind == raft.EntryConfig {
			p.Type = raftpb.EntryConfChangeV2
		}
		all = append(all, p)
	}
	return all
}
