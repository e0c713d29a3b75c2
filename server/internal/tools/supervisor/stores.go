package supervisor

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/internal/system/fileowner"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/store"
)

// The supervisor creates the store of each new node before starting it. A node without a store has
// therefore lost its data, and must not rejoin under the same ID. It could vote twice in one term,
// or help elect a leader that lacks entries that the node had acknowledged.

// createStores creates the stores of a new cluster, and then clears the Making flag in
// cluster.json. No node starts while that flag is set, so createStores can safely resume an
// interrupted attempt. However, an older release ignores the flag and may have started the nodes.
// If any node has run, createStores only checks that no store is missing.
func (c *cluster) createStores() error {
	for _, id := range c.ids() {
		in, err := logstore.Inspect(c.path(id.String()), logstore.ReadOnly())
		if err == nil && in.Boot > 0 {
			return c.checkStoresExist()
		}
	}
	for _, id := range c.ids() {
		if err := c.createStore(id); err != nil {
			return err
		}
	}
	c.Making, c.fresh = false, true
	return c.write(c.dir)
}

// Adopt turns dir into the data directory of a local cluster, which Start can then run. dir must
// contain the restored stores of the nodes, in subdirectories S1, S2 and so on.
func Adopt(dir string, id uuid.UUID, machine string, nodes int) error {
	if err := checkDir(dir); err != nil {
		return err
	}
	path := filepath.Join(dir, "cluster.json")
	if settings, err := readHeld(path); settings != nil || err != nil {
		return fmt.Errorf("%s holds a cluster already", dir)
	}
	c := cluster{UUID: id, Nodes: nodes, Machine: machine, Store: store.KindFile}
	return c.write(dir)
}

// createStore creates the empty store of a new node.
func (c *cluster) createStore(id raft.NodeID) error {
	dir := c.path(id.String())
	if err := fileowner.Mkdir(dir, 0o700); err != nil && !errors.Is(err, os.ErrExist) {
		return fmt.Errorf("making the data directory of %v: %w", id, err)
	}
	f, err := store.OpenFile(dir, store.Identity{Cluster: c.UUID, Node: id}, store.OS())
	if err == nil {
		err = f.Close()
	}
	if err != nil {
		return fmt.Errorf("making the store of %v: %w", id, err)
	}
	return nil
}

// checkStoresExist returns an error if any node has lost its store. A node that is still joining as
// the replacement for another node is exempt. Such a node restarts with an empty store, and its
// vote is restricted like that of any server that may have lost data.
func (c *cluster) checkStoresExist() error {
	var lost []raft.NodeID
	for _, id := range c.ids() {
		exists, err := logstore.Holds(c.path(id.String()), logstore.ReadOnly())
		if err != nil {
			return fmt.Errorf("looking for the data of %v: %w", id, err)
		}
		joining := slices.ContainsFunc(c.Successions, func(s succession) bool {
			return s.New == id
		})
		if !exists && !joining {
			lost = append(lost, id)
		}
	}
	switch len(lost) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("the data of %v is missing, and without its vote and log it must not "+
			"take part again: restore %s (is its volume mounted?), or start a new cluster in "+
			"another --data", lost[0], c.path(lost[0].String()))
	}
	return fmt.Errorf("the data of %s is missing, and without their votes and logs they must not "+
		"take part again: restore their folders in %s (are the volumes mounted?), or start a new "+
		"cluster in another --data", list(lost), c.dir)
}

// checkNoStores returns an error if dir already contains a node's store, so that a new cluster is
// not created on top of an old cluster's data.
func checkNoStores(dir string, ids []raft.NodeID) error {
	for _, id := range ids {
		path := filepath.Join(dir, id.String())
		exists, err := logstore.Holds(path, logstore.ReadOnly())
		if err != nil {
			return fmt.Errorf("looking for data in %s: %w", path, err)
		}
		if exists {
			return fmt.Errorf("%s holds the data of %v, but %s is missing, which names its "+
				"cluster: restore that file, or start a new cluster in another --data", path, id,
				filepath.Join(dir, "cluster.json"))
		}
	}
	return nil
}
