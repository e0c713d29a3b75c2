//go:build linux

package main

import (
	"context"
	"errors"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

func openDatabase(t *testing.T) *boltkv.Machine {
	t.Helper()
	db, err := boltkv.Open(filepath.Join(t.TempDir(), "state.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func TestThePeerSkipsEntriesThatItsDatabaseHas(t *testing.T) {
	db, key := openDatabase(t), []byte("counter")
	var log []*raft.Log
	for i := range uint64(3) { // each restart replays the whole log
		log = append(log, &raft.Log{Index: i + 1, Data: boltkv.Increment(key)})
		fsm := &hashicorpDatabase{db: db}
		if err := fsm.loadIndex(); err != nil {
			t.Fatal(err)
		}
		fsm.ApplyBatch(log)
	}
	if got, err := db.Get(key); err != nil || string(got) != "3" {
		t.Errorf("the counter is %q, want 3; error: %v", got, err)
	}
}

// lossyReplica acknowledges all commands, but drops them while lose is set.
type lossyReplica struct {
	replica
	db   *boltkv.Machine
	lose bool
}

func (r *lossyReplica) barrier(context.Context) error { return nil }

func (r *lossyReplica) propose(_ context.Context, command []byte) ([]byte, error) {
	if r.lose {
		return nil, nil
	}
	return r.db.Apply(core.Entry{Kind: core.EntryCommand, Data: command}), nil
}

func TestTheDatabaseChecksDetectALostWrite(t *testing.T) {
	r := &lossyReplica{db: openDatabase(t)}
	d := &database{machine: r.db, replica: r}
	for _, r.lose = range []bool{false, false, true} {
		read, err := d.writeProbe(t.Context())
		if err := errors.Join(err, d.write(t.Context(), 0)); err != nil {
			t.Fatal(err)
		}
		if err := read(t.Context()); errors.Is(err, errWrongResult) != r.lose {
			t.Errorf("with lose=%v, the read returned %v", r.lose, err)
		}
	}
	if total, err := d.total(); err != nil || total != 2 {
		t.Errorf("the total is %d, want 2; error: %v", total, err)
	}
}
