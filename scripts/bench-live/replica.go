//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/rpc"
	"os"
	"path/filepath"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/server/example/boltkv"
)

// replicaVariable is the environment variable that makes this program run as a replica. Its value
// is a replicaConfig in JSON.
const replicaVariable = "BENCH_LIVE_REPLICA"

// replicaConfig holds the settings of a process that embeds one of the libraries.
type replicaConfig struct {
	System  string   // ourName, or a key of logStores
	Peers   []string // the Raft addresses of all replicas
	Index   int      // the position of this replica in Peers
	Control string   // the address of its replicaService
	Dir     string
	Cluster uuid.UUID
	Secret  string

	Database  bool          // replicate boltkv instead of accounts
	Disk      time.Duration // if not 0, the sleep that replaces an fsync of the log
	Restarted bool          // Dir has the data of an earlier process
}

// replica is one embedded server of either Raft library.
type replica interface {
	isLeader() bool
	// propose returns the result of a command after it is committed and applied.
	propose(ctx context.Context, command []byte) ([]byte, error)
	// barrier makes a subsequent read of the database linearizable. The replica must be the leader,
	// and a proposal must have succeeded in its term.
	barrier(ctx context.Context) error
	// awaitSnapshot returns once the replica has saved its first snapshot.
	awaitSnapshot(ctx context.Context) error
	// total returns the number of commands that this replica has applied to accounts.
	total(ctx context.Context) (uint64, error)
}

// runReplica runs a replica until the benchmark closes its control connection.
func runReplica(settings string) error {
	var cfg replicaConfig
	if err := json.Unmarshal([]byte(settings), &cfg); err != nil {
		return fmt.Errorf("reading %s: %w", replicaVariable, err)
	}
	service, err := startReplica(&cfg)
	if err != nil {
		return err
	}
	if err := rpc.RegisterName("Replica", service); err != nil {
		return err
	}
	l, err := net.Listen("tcp", cfg.Control)
	if err != nil {
		return err
	}
	defer l.Close()
	conn, err := l.Accept()
	if err != nil {
		return err
	}
	rpc.ServeConn(conn)
	return nil
}

// startReplica opens the database, if there is one, and starts the library.
func startReplica(cfg *replicaConfig) (s replicaService, err error) {
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return s, err
	}
	var db *boltkv.Machine
	if cfg.Database {
		db, err = boltkv.Open(filepath.Join(cfg.Dir, "state.db"))
		if err != nil {
			return s, err
		}
	}
	start := startHashicorpReplica
	if cfg.System == ourName {
		start = startOurReplica
	}
	s.replica, err = start(cfg, db)
	s.started = time.Now()
	if cfg.Database {
		s.database = &database{machine: db, replica: s.replica}
	}
	return s, err
}
