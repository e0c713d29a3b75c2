package serversearch

// This file restarts servers with a kept machine, and checks what they do with its database.

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/testenv/crashfs"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// resetsPrefix, followed by a reason, is the name of a counter.
const resetsPrefix = "resets because "

// crashAndReopen kills and starts a server, sometimes with an older database or without one.
func (c *cluster) crashAndReopen() {
	n := c.target()
	c.kill(n, oneIn(c.random, 2))
	switch c.random.IntN(6) {
	case 0:
		c.deleteDatabase(n)
	case 1, 2:
		c.rollBack(n, c.random.IntN(30))
	}
	c.start(n)
}

func (c *cluster) deleteDatabase(n *node) {
	c.actionf("delete the database of %v", n.id)
	n.database = &version{}
}

// rollBack undoes the latest transactions in the database of a stopped server.
func (c *cluster) rollBack(n *node, transactions int) {
	for ; transactions > 0 && n.database.previous != nil; transactions-- {
		n.database = n.database.previous
	}
	c.actionf("roll the database of %v back to index %d", n.id, n.database.index)
}

// startKept starts a server with a keptMachine, which must resume if and only if its state is
// valid.
func (c *cluster) startKept(p *process) error {
	n := p.node
	random := rand.New(rand.NewPCG(c.seed, uint64(n.id)<<32|n.boots.Load()))
	p.kept = &keptMachine{cluster: c, id: n.id, random: split(random)}
	p.kept.current.Store(n.database)

	valid, err := c.databaseIsValid(n)
	if err != nil {
		return err
	}

	if err := registerList(p.server, p.kept); err != nil {
		return err
	}
	if err := p.server.Start(context.Background()); err != nil {
		return err
	}

	switch reason := p.kept.reset; {
	case reason == "" && !valid:
		c.failf(safe, "%v resumes from the invalid position %q", n.id, n.database.position)
	case reason == "":
		c.count("resumes", 1)
		c.background.Go(func() { c.captureAfterResume(n, random) })
	case valid:
		c.failf(recovers, "%v resets a valid database because %s", n.id, reason)
	default:
		c.count(resetsPrefix+string(reason), 1)
	}
	return nil
}

// databaseIsValid reports whether a stopped server's database is at its snapshot, or at a later
// entry of its log. It reads a copy of the disk.
func (c *cluster) databaseIsValid(n *node) (bool, error) {
	f, err := store.OpenFile(dataDir, store.Identity{Cluster: c.id, Node: n.id},
		disk{FS: n.disk.IfLost(crashfs.KeepAll), deletion: &deletion{}})
	if err != nil {
		return false, err
	}
	defer f.Close()
	im, err := f.Load()
	at := im.Base
	for i := 0; i < len(im.Entries) && at.Index < n.database.index; i++ {
		at = im.After(at, i)
	}
	return at.Index >= im.Snapshot.Index &&
		n.database.position == host.PositionOf(c.id.String(), at), err
}

// captureAfterResume requests snapshots and backups while a server may still be skipping entries.
// It checks the backups, and the monitor checks the snapshots.
func (c *cluster) captureAfterResume(n *node, random *rand.Rand) {
	via := c.newHTTP(c.directHost) // has no connection to the previous process
	for range random.IntN(4) {
		time.Sleep(upTo(random, time.Millisecond, 500*time.Millisecond))
		if oneIn(random, 2) {
			c.send(via, request{n.id, wire.FirstGroup, http.MethodPost, "/v1/admin/snapshot", "",
				probeTimeout})
			continue
		}
		r := c.send(via, request{n.id, wire.FirstGroup, http.MethodGet, "/v1/backup", "",
			probeTimeout})
		_, state, ok := strings.Cut(r.body, snapshotPrefix)
		if !ok {
			continue
		}
		c.count("backups", 1)
		if !strings.HasPrefix(state, fmt.Sprintf("%d ", r.index)) {
			c.failf(safe, "a backup of %v at index %d has the state %.20q", n.id, r.index, state)
		}
	}
}
