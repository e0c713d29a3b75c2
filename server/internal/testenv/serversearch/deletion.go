package serversearch

// This file deletes the data directories of running servers.

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// deletion is the state of one process's data directory, which crashfs does not model: there, every
// directory always exists, and a file has no link count. It is safe for concurrent use.
type deletion struct {
	mu        sync.Mutex
	isDeleted bool
	recreated []string // the directories that the server has created since
}

func (d *deletion) happened() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.isDeleted
}

// recreate records that the server has created a directory, with its parents.
func (d *deletion) recreate(dir string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isDeleted {
		d.recreated = append(d.recreated, dir+"/")
	}
}

// lacks reports whether a directory was deleted, and has not been created again.
func (d *deletion) lacks(dir string) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	isInside := func(other string) bool { return strings.HasPrefix(other, dir+"/") }
	return d.isDeleted && !slices.ContainsFunc(d.recreated, isInside)
}

// segmentFile is a log segment that reports its link count. If it was opened after the deletion, it
// is a new file.
type segmentFile struct {
	store.Handle
	deletion *deletion
	isNew    bool
}

// Stat returns a value of which only the method Sys may be called.
func (f segmentFile) Stat() (fs.FileInfo, error) {
	return linkInfo{isDeleted: !f.isNew && f.deletion.happened()}, nil
}

type linkInfo struct {
	fs.FileInfo
	isDeleted bool
}

// deleteFiles deletes the data directory of a running server. Its files stay readable until the
// server stops, as a real server's memory mappings do.
func (c *cluster) deleteFiles(n *node) {
	c.actionf("delete the data directory of %v", n.id)
	c.count("deleted directories", 1)
	c.allow(causeDeletedLog)

	p := n.process.Load()
	p.deletion.mu.Lock()
	defer p.deletion.mu.Unlock()
	p.deletion.isDeleted = true
}

// deleteOneDirectory deletes the files of a minority, and then follows the manual. Meanwhile a
// second fault may take away the quorum of intact servers.
func (c *cluster) deleteOneDirectory() {
	n := c.target()
	if c.plan.memory || !detectsDeletion || !c.prepareLoss(n) || !n.isRunning() {
		return
	}
	c.deleteFiles(n)
	if oneIn(c.random, 2) {
		c.injectFault()
	}
	time.Sleep(upTo(c.random, time.Second, 4*time.Second))
	c.checkNothingIsAcknowledged()

	// The empty server must meet a member before it could elect itself.
	c.heal()
	for _, other := range c.inService() {
		if other != n {
			c.start(other)
		}
	}
	time.Sleep(contactTime)
	c.wipe(n)
	c.start(n)
	time.Sleep(contactTime)
}

// checkNothingIsAcknowledged writes to each group whose running voters with files are no quorum.
func (c *cluster) checkNothingIsAcknowledged() {
	isIntact := map[raft.NodeID]bool{}
	for _, n := range c.running() {
		isIntact[n.id] = !n.process.Load().deletion.happened()
	}

	lacksQuorum := func(group string) bool {
		members := c.monitor.group(group).members
		return !survey.HasQuorum(members.Voters, members.Outgoing, isIntact)
	}
	for _, w := range c.groups {
		// The members may change during the write.
		if lacksQuorum(w.group) && w.probe() && lacksQuorum(w.group) && c.pending == nil {
			c.failf(safe, "the group %s acknowledges a write that no quorum has on a disk", w.group)
		}
	}
}

// deleteMostDirectories deletes the files of a majority of the voters, or of all servers, while
// writes are in flight. A backup must then have every acknowledged write.
func (c *cluster) deleteMostDirectories() {
	voters := c.monitor.group(wire.FirstGroup).members.Voters
	affected := c.inService()
	if oneIn(c.random, 2) {
		affected = nil
		for _, id := range voters[(len(voters)-1)/2:] {
			affected = append(affected, c.nodes[id])
		}
	}

	c.monitor.leaveModel()
	var writes sync.WaitGroup
	for _, w := range c.groups {
		for range burstRequests {
			delay := upTo(c.random, 20*time.Millisecond)
			writes.Go(func() {
				time.Sleep(delay)
				w.probe()
			})
		}
	}
	for _, n := range affected {
		time.Sleep(upTo(c.random, time.Millisecond, 10*time.Millisecond))
		c.deleteFiles(n)
	}
	c.changeLeaderAfterDeletion(len(voters))
	c.checkNothingIsAcknowledged()
	writes.Wait()

	time.Sleep(stableTime)
	output := c.checkStatus()
	if !strings.Contains(output, "raftarium backup") {
		c.failf(honest, "log files were deleted, but 'status' advises no backup: %s", output)
	}
	c.rescueWithBackup()
}

// changeLeaderAfterDeletion often kills the leader, if a quorum remains, or transfers leadership.
func (c *cluster) changeLeaderAfterDeletion(voters int) {
	time.Sleep(upTo(c.random, 10*time.Millisecond, time.Second))
	leader, _ := c.monitor.group(c.anyGroup()).leader()
	switch kind := c.random.IntN(3); {
	case kind == 0 && voters >= 3 && leader != 0:
		c.kill(c.nodes[leader], false)
	case kind == 1:
		c.transfer()
	}
}

// rescueWithBackup replaces the cluster with one that is restored from a new backup, and checks the
// histories there.
func (c *cluster) rescueWithBackup() {
	file := filepath.Join(c.tempDir(), "backup")
	if output, status := c.command("backup %s", file); status != 0 {
		c.failf(recovers, "a backup fails after log files were deleted: %s", output)
		return
	}
	c.count("rescues", 1)

	c.restoreCluster(c.additionalGroups(), file)
	if !c.recover() || !c.awaitHealthy() {
		return
	}
	for _, w := range c.groups {
		w.verify()
	}
}
