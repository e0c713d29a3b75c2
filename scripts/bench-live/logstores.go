//go:build linux

package main

import (
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
	wal "github.com/hashicorp/raft-wal"
	walfs "github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/segment"
	"go.etcd.io/bbolt"
)

// hashicorpStore persists the log, the term and the vote of hashicorp/raft.
type hashicorpStore interface {
	raft.LogStore
	raft.StableStore
	io.Closer
}

// logStores holds the log stores of hashicorp/raft, by the value of -against that selects them.
var logStores = map[string]struct {
	title, module string
	open          func(cfg *replicaConfig) (hashicorpStore, error)
}{
	hashicorpName: {"raft-boltdb", "github.com/hashicorp/raft-boltdb/v2", openBoltDB},
	raftWALName:   {"raft-wal", "github.com/hashicorp/raft-wal", openWAL},
}

// openBoltDB opens raft-boltdb. It does not write bbolt's free list, which raises throughput
// at no cost in durability.
func openBoltDB(cfg *replicaConfig) (hashicorpStore, error) {
	return raftboltdb.New(raftboltdb.Options{Path: filepath.Join(cfg.Dir, "raft.db"),
		BoltOptions: &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType}})
}

// openWAL opens raft-wal in a subdirectory. It uses the default segments of 64 MiB, and
// omits the metrics collector and the optional log verifier that Consul adds, which only cost time.
func openWAL(cfg *replicaConfig) (hashicorpStore, error) {
	dir := filepath.Join(cfg.Dir, "wal")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	if cfg.Disk > 0 {
		files := segment.NewFiler(dir, walDisk{walfs.New(), cfg.Disk})
		return wal.Open(dir, wal.WithSegmentFiler(files))
	}
	return wal.Open(dir)
}
