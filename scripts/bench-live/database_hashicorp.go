//go:build linux

package main

import (
	"cmp"
	"io"
	"strconv"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

// hashicorpDatabase adapts boltkv to raft.BatchingFSM. It stores the index of the last applied
// entry as the position, and skips the entries that hashicorp/raft replays after a restart.
type hashicorpDatabase struct {
	db      *boltkv.Machine
	applied uint64
	batch   []core.Entry // reused by ApplyBatch
}

// loadIndex reads the applied index from the database.
func (d *hashicorpDatabase) loadIndex() error {
	position, err := d.db.Position()
	if err != nil {
		return err
	}
	d.applied, err = strconv.ParseUint(cmp.Or(string(position), "0"), 10, 64)
	return err
}

// Apply implements raft.FSM.
func (d *hashicorpDatabase) Apply(entry *raft.Log) any {
	return d.ApplyBatch([]*raft.Log{entry})[0]
}

// ApplyBatch implements raft.BatchingFSM. The results are nil, because no caller uses them.
func (d *hashicorpDatabase) ApplyBatch(entries []*raft.Log) []any {
	d.batch = d.batch[:0]
	for _, entry := range entries {
		if entry.Type == raft.LogCommand && entry.Index > d.applied {
			d.batch = append(d.batch, core.Entry{Kind: core.EntryCommand, Data: entry.Data})
			d.applied = entry.Index
		}
	}
	if len(d.batch) > 0 {
		d.db.ApplyBatch(d.batch, machine.Position(strconv.FormatUint(d.applied, 10)))
	}
	return make([]any, len(entries))
}

// Snapshot implements raft.FSM.
func (d *hashicorpDatabase) Snapshot() (raft.FSMSnapshot, error) {
	write, release := d.db.StreamWithRelease()
	return hashicorpSnapshot{write, release}, nil
}

// Restore implements raft.FSM.
func (d *hashicorpDatabase) Restore(from io.ReadCloser) error {
	if err := d.db.RestoreFrom(from); err != nil {
		return err
	}
	return d.loadIndex()
}
