package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protodelim"
)

// disk persists a node's Raft state in an append-only file, and mirrors it in a MemoryStorage for
// the library.
type disk struct {
	*raft.MemoryStorage
	file *os.File
}

// open opens or creates the named file and replays its records into memory.
func open(name string) (*disk, error) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	d := &disk{raft.NewMemoryStorage(), f}
	for r := bufio.NewReader(f); err == nil; {
		m := &raftpb.Message{}
		if err = protodelim.UnmarshalFrom(r, m); err == nil {
			err = d.load(m)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("reading %s: %w; remove it to begin anew", name, err)
	}
	return d, nil
}

// save persists the entries, snapshot and hard state of a Ready, and returns after fsync.
func (d *disk) save(rd *raft.Ready) error {
	m := &raftpb.Message{Entries: rd.Entries, Snapshot: rd.Snapshot}
	if hs := rd.HardState; hs != nil {
		m.Term, m.Vote, m.Commit = hs.Term, hs.Vote, hs.Commit
	}
	if rd.MustSync || rd.HardState != nil || !raft.IsEmptySnap(rd.Snapshot) {
		var b bytes.Buffer
		_, err := protodelim.MarshalTo(&b, m)
		if err == nil {
			_, err = d.file.Write(b.Bytes())
		}
		if err == nil {
			err = d.file.Sync()
		}
		if err != nil {
			return err
		}
	}
	return d.load(m)
}

// load applies one record of the file to the in-memory storage.
func (d *disk) load(m *raftpb.Message) error {
	if !raft.IsEmptySnap(m.Snapshot) {
		if err := d.ApplySnapshot(m.Snapshot); err != nil {
			return err
		}
	}
	if m.Term != nil {
		hs := &raftpb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
		if err := d.SetHardState(hs); err != nil {
			return err
		}
	}
	return d.Append(m.Entries)
}
