package opsearch

// This file interrupts a restore. Package unfinished runs on a crashfs, and decides whether the new
// server starts. The stores on that disk only stand for the modelled directories.

import (
	"math/rand/v2"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/server/internal/node/unfinished"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

const restoredDir = "/restored"

var restoredGroups = [groups]string{wire.FirstGroup, "second"}

// interruptRestore cuts the power during up to two attempts of a restore. After each, the operator
// tries to start the server, and repeats the restore if that is refused.
func (c *cluster) interruptRestore() {
	random := rand.New(rand.NewPCG(c.Seed, uint64(c.now)))
	disk := crashfs.New(random.Uint64())
	for range 1 + random.IntN(2) {
		trial := disk.Clone(0)
		_ = writeRestore(trial) // the last attempt reports the error
		call := 1 + random.IntN(len(trial.Calls()))
		disk.CrashAt(call)
		_ = writeRestore(disk)
		disk = disk.Restart(crashfs.KeepSome)
		c.logf("the power fails at call %d of the restore", call)

		if len(disk.Names()) > 0 && unfinished.Check(disk, restoredDir) == nil {
			c.checkRestored(disk)
			return
		}
	}

	if err := writeRestore(disk); err != nil {
		c.fail("no dead end", "an interrupted restore cannot be repeated: %v", err)
		return
	}
	c.checkRestored(disk.Restart(crashfs.KeepNone))
}

// writeRestore restores empty stores for all groups.
func writeRestore(disk store.FS) error {
	cluster := uuid.New()
	tx := &unfinished.Transaction{FS: disk, Disown: func(string, uuid.UUID) error { return nil }}
	if err := tx.Add(restoredDir); err != nil {
		return err
	}
	if err := tx.Begin(cluster, restoredGroups[1:]); err != nil {
		return err
	}

	for _, name := range restoredGroups {
		f, err := logstore.OpenFileWith(unfinished.StoreDir(restoredDir, name),
			store.Identity{Cluster: catalog.ID(cluster, name), Node: 1}, disk,
			logstore.FileOptions{Ahead: -1})
		if err != nil {
			return err
		}
		if err := f.Close(); err != nil {
			return err
		}
	}
	return tx.Commit()
}

// checkRestored checks that a directory on which a server starts has all groups.
func (c *cluster) checkRestored(disk store.FS) {
	for _, name := range restoredGroups {
		in, err := logstore.Inspect(catalog.Dir(restoredDir, name), disk)
		if err != nil || in.Report.Segments == 0 {
			c.fail("safe", "a server starts on a restore that lacks the group %s: %v", name, err)
		}
	}
}
