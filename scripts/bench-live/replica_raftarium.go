//go:build linux

package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"path/filepath"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/scripts/internal/harness"
	library "github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/example/boltkv"
	"github.com/raftarium/raftarium/store"
)

// ourReplica embeds a Raftarium server with the file store and the default settings.
type ourReplica struct{ server *library.Server }

// startOurReplica starts a Raftarium server. Its state machine is db or, if db is nil, an in-memory
// table of accounts.
func startOurReplica(cfg *replicaConfig, db *boltkv.Machine) (replica, error) {
	members := map[raft.NodeID]string{}
	for i, address := range cfg.Peers {
		members[raft.NodeID(i+1)] = address
	}
	settings := library.Config{ID: raft.NodeID(cfg.Index + 1), Members: members,
		Cluster: cfg.Cluster, Secret: cfg.Secret, Dir: filepath.Join(cfg.Dir, "raft"),
		New: !cfg.Restarted}
	if cfg.Disk > 0 {
		settings.FS = ourDisk{store.OS(), cfg.Disk}
	}
	s, err := library.New(settings)
	if err != nil {
		return nil, err
	}
	var m machine.StateMachine = &ourMachine{}
	if db != nil {
		m = db
	}
	if err := s.RegisterStateMachine(m); err != nil {
		return nil, err
	}
	return ourReplica{s}, s.Start(context.Background())
}

func (r ourReplica) isLeader() bool { return r.server.Status().Role == raft.Leader }

func (r ourReplica) propose(ctx context.Context, command []byte) ([]byte, error) {
	_, result, err := r.server.Propose(ctx, command)
	return result, err
}

func (r ourReplica) barrier(ctx context.Context) error {
	_, err := r.server.Barrier(ctx)
	return err
}

// awaitSnapshot waits for the first snapshot. It does not request one, because loading the keys has
// already appended Config.SnapshotEvery entries.
func (r ourReplica) awaitSnapshot(ctx context.Context) error {
	for r.server.Status().Snapshot.Index == 0 {
		if err := harness.Sleep(ctx, pollInterval); err != nil {
			return fmt.Errorf("waiting for a snapshot: %w", err)
		}
	}
	return nil
}

func (r ourReplica) total(ctx context.Context) (uint64, error) {
	_, result, err := r.server.Read(ctx, []byte("total"))
	if err != nil {
		return 0, err
	}
	return binary.LittleEndian.Uint64(result), nil
}

// ourMachine adapts accounts to machine.StateMachine.
type ourMachine struct{ state accounts }

var _ machine.BatchApplier = (*ourMachine)(nil)

// Name implements machine.StateMachine.
func (m *ourMachine) Name() string { return "accounts" }

// Apply implements machine.StateMachine.
func (m *ourMachine) Apply(e raft.Entry) []byte {
	if e.Kind != raft.EntryCommand {
		return nil
	}
	return m.state.deposit(e.Data)
}

// ApplyBatch implements machine.BatchApplier.
func (m *ourMachine) ApplyBatch(entries []raft.Entry, _ machine.Position) [][]byte {
	results := make([][]byte, len(entries))
	for i, e := range entries {
		results[i] = m.Apply(e)
	}
	return results
}

// Read implements machine.StateMachine. Every query returns the total.
func (m *ourMachine) Read([]byte) []byte {
	return binary.LittleEndian.AppendUint64(nil, m.state.total())
}

// Snapshot implements machine.StateMachine.
func (m *ourMachine) Snapshot() []byte { return m.state.snapshot() }

// Restore implements machine.StateMachine.
func (m *ourMachine) Restore(snapshot []byte) error { return m.state.restore(snapshot) }

// Clone implements machine.StateMachine.
func (m *ourMachine) Clone() machine.StateMachine { return &ourMachine{m.state} }
