//go:build linux

package main

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	core "github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/example/boltkv"
)

// hashicorpReplica embeds hashicorp/raft with one of logStores, and is the raft.BatchingFSM for
// accounts. It departs from the defaults only for speed, at no cost in durability: it batches
// proposals, caches recent entries as Consul does, and keeps its database at a restart. After a
// restart, it also uses Raftarium's shorter election timeout.
type hashicorpReplica struct {
	node *raft.Raft

	mu    sync.Mutex
	state accounts
}

// startHashicorpReplica starts a hashicorp/raft server. Its state machine is db or, if db is nil,
// an in-memory table of accounts.
func startHashicorpReplica(cfg *replicaConfig, db *boltkv.Machine) (replica, error) {
	const retainedSnapshots, cachedEntries, pooledConnections = 2, 512, 3
	snapshots, err := raft.NewFileSnapshotStore(cfg.Dir, retainedSnapshots, os.Stderr)
	if err != nil {
		return nil, err
	}
	store, err := logStores[cfg.System].open(cfg)
	if err != nil {
		return nil, err
	}
	log, err := raft.NewLogCache(cachedEntries, store)
	if err != nil {
		return nil, err
	}

	own := cfg.Peers[cfg.Index]
	transport, err := raft.NewTCPTransport(own, nil, pooledConnections, operationTimeout, os.Stderr)
	if err != nil {
		return nil, err
	}

	settings := raft.DefaultConfig()
	settings.LocalID, settings.LogLevel, settings.BatchApplyCh = raft.ServerID(own), "error", true
	if cfg.Restarted {
		// Both libraries then choose their timeouts between this value and twice this value.
		timeout := time.Duration(core.DefaultConfig().ElectionMin) * time.Microsecond
		settings.HeartbeatTimeout, settings.ElectionTimeout = timeout, timeout
		settings.LeaderLeaseTimeout = timeout
	} else {
		var members raft.Configuration
		for _, address := range cfg.Peers {
			members.Servers = append(members.Servers,
				raft.Server{ID: raft.ServerID(address), Address: raft.ServerAddress(address)})
		}
		err = raft.BootstrapCluster(settings, log, store, snapshots, transport, members)
		if err != nil {
			return nil, err
		}
	}

	r := &hashicorpReplica{}
	var fsm raft.BatchingFSM = r
	if db != nil {
		kept := &hashicorpDatabase{db: db}
		if err := kept.loadIndex(); err != nil {
			return nil, err
		}
		// The database persists its state and its applied index, so the library does not have to
		// restore a snapshot at startup.
		fsm, settings.NoSnapshotRestoreOnStart = kept, true
	}

	r.node, err = raft.NewRaft(settings, fsm, log, store, snapshots, transport)
	return r, err
}

func (r *hashicorpReplica) isLeader() bool { return r.node.State() == raft.Leader }

func (r *hashicorpReplica) propose(_ context.Context, command []byte) ([]byte, error) {
	future := r.node.Apply(command, 0) // a timeout would cost a timer for each call
	if err := future.Error(); err != nil {
		return nil, err
	}
	result, _ := future.Response().([]byte)
	return result, nil
}

func (r *hashicorpReplica) barrier(context.Context) error { return r.node.VerifyLeader().Error() }

func (r *hashicorpReplica) awaitSnapshot(context.Context) error { return r.node.Snapshot().Error() }

func (r *hashicorpReplica) total(context.Context) (uint64, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state.total(), nil
}

// Apply implements raft.FSM.
func (r *hashicorpReplica) Apply(entry *raft.Log) any { return r.ApplyBatch([]*raft.Log{entry})[0] }

// ApplyBatch implements raft.BatchingFSM.
func (r *hashicorpReplica) ApplyBatch(entries []*raft.Log) []any {
	r.mu.Lock()
	defer r.mu.Unlock()
	results := make([]any, len(entries))
	for i, entry := range entries {
		if entry.Type == raft.LogCommand {
			results[i] = r.state.deposit(entry.Data)
		}
	}
	return results
}

// Snapshot implements raft.FSM.
func (r *hashicorpReplica) Snapshot() (raft.FSMSnapshot, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	snapshot := r.state.snapshot()
	write := func(to io.Writer) error {
		_, err := to.Write(snapshot)
		return err
	}
	return hashicorpSnapshot{write: write}, nil
}

// Restore implements raft.FSM.
func (r *hashicorpReplica) Restore(from io.ReadCloser) error {
	snapshot, err := io.ReadAll(from)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.state.restore(snapshot)
}

// hashicorpSnapshot is a snapshot of either state machine.
type hashicorpSnapshot struct {
	write   func(io.Writer) error
	release func() // may be nil
}

// Persist implements raft.FSMSnapshot.
func (s hashicorpSnapshot) Persist(sink raft.SnapshotSink) error {
	if err := s.write(sink); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release implements raft.FSMSnapshot.
func (s hashicorpSnapshot) Release() {
	if s.release != nil {
		s.release()
	}
}
