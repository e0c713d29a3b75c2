package supervisor

import (
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/credential"
	"github.com/raftarium/raftarium/server/internal/tools/supervisor/rundir"
)

// cluster is what a data directory says of the cluster in it.
type cluster struct {
	UUID    uuid.UUID `json:"cluster"`
	Nodes   int       `json:"nodes"` // that it began with: S1, S2, ...
	Machine string    `json:"machine"`
	Store   string    `json:"store"`
	// Present are the nodes that there are, when these are others by now, and Next the next free
	// id. Successions are under way.
	Present     []raft.NodeID `json:"present,omitempty"`
	Next        raft.NodeID   `json:"next,omitempty"`
	Successions []succession  `json:"successions,omitempty"`
	// Making says that the stores of a new cluster are being made: none of its nodes has run.
	Making bool `json:"making,omitempty"`

	fresh  bool // none of its nodes has run yet
	dir    string
	secret string
	token  string
}

// openCluster opens or makes the data directory and finds an address for every node. Others on the
// machine have no business in it: it holds secrets and values. A cluster on the memory store is a
// new one each time, as what its nodes knew is gone.
func openCluster(cfg Config) (c cluster, unlock func(), err error) {
	if err := checkRestoreFinished(cfg.Dir); err != nil {
		return c, nil, err
	}
	if err := checkDir(cfg.Dir); err != nil {
		return c, nil, err
	}
	if unlock, err = rundir.Lock(cfg.Dir); err != nil {
		return c, nil, err
	}
	if c, err = readCluster(cfg); err != nil {
		unlock()
		return c, nil, err
	}
	return c, unlock, nil
}

// readCluster reads or makes what the data directory holds.
func readCluster(cfg Config) (c cluster, err error) {
	c = cluster{UUID: uuid.New(), Nodes: cfg.Nodes, Machine: cfg.Machine, Store: cfg.Store}
	if c, err = keepCluster(cfg.Dir, c); err != nil {
		return c, err
	}
	c.dir = cfg.Dir
	switch {
	case c.Store == "memory":
		c.fresh = true
	case c.Making:
		err = c.createStores()
	default:
		err = c.checkStoresExist()
	}
	if err != nil {
		return c, err
	}
	if c.secret, err = keepSecret(c.path("secret")); err != nil {
		return c, err
	}
	c.token, err = keepSecret(c.path("token"))
	return c, err
}

// keepCluster reads cluster.json, or writes it for a new cluster. On the memory store every cluster
// is a new one; but it does not take the place of one that has something to lose.
func keepCluster(dir string, fresh cluster) (cluster, error) {
	path := filepath.Join(dir, "cluster.json")
	held, err := readHeld(path)
	if err != nil {
		return fresh, err
	}
	if held == nil || held.Store == "memory" && fresh.Store == "memory" {
		if held == nil {
			if err := checkNoStores(dir, fresh.ids()); err != nil {
				return fresh, err
			}
		}
		fresh.Making = fresh.Store != "memory"
		return fresh, fresh.write(dir)
	}
	if c := held; c.Nodes != fresh.Nodes || c.Machine != fresh.Machine || c.Store != fresh.Store {
		return fresh, fmt.Errorf("%s holds a cluster with %s: use the same flags, or another "+
			"--data",
			dir, c.differs(&fresh))
	}
	return *held, nil
}

// differs names the settings of a cluster that are others than those of a start.
func (c *cluster) differs(now *cluster) string {
	var all []string
	for _, s := range []struct {
		flag     string
		held, is any
	}{{"nodes", c.Nodes, now.Nodes}, {"machine", c.Machine, now.Machine},
		{"store", c.Store, now.Store}} {
		if s.held != s.is {
			all = append(all, fmt.Sprintf("--%s %v, not %v", s.flag, s.held, s.is))
		}
	}
	return strings.Join(all, ", and with ")
}

// write makes cluster.json say what is so now.
func (c *cluster) write(dir string) error {
	return rundir.WriteSettings(filepath.Join(dir, "cluster.json"), c)
}

// readHeld reads what cluster.json says; nil when there is none.
func readHeld(path string) (*cluster, error) {
	var c cluster
	err := rundir.ReadSettings(path, &c)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	if c.UUID == uuid.Nil || c.Nodes < 1 {
		return nil, rundir.Damaged(path, "it does not name a cluster")
	}
	if !c.countable() {
		return nil, rundir.Damaged(path, "its list of nodes is not valid")
	}
	return &c, nil
}

// countable reports whether the nodes have ids of their own, and are no more than there may be.
func (c *cluster) countable() bool {
	if c.Nodes > maxPresent || len(c.Present) > maxPresent || c.Next >= raft.FirstOutsider {
		return false
	}
	ids := c.ids()
	return ids[0] > 0 && ids[len(ids)-1] < raft.FirstOutsider-1 &&
		len(slices.Compact(slices.Clone(ids))) == len(ids)
}

// keepSecret reads a secret from a file, or makes one. Only the owner may read the file.
func keepSecret(path string) (string, error) {
	s, err := credential.ReadSecret(path)
	switch {
	case err == nil:
		if err := os.Chmod(path, 0o600); err != nil {
			return "", fmt.Errorf("making %s readable for its owner alone: %w", path, err)
		}
		return s, nil
	case !errors.Is(err, os.ErrNotExist):
		return "", fmt.Errorf("%w; correct the file, or delete it to get a new secret", err)
	}
	var raw [32]byte
	_, _ = rand.Read(raw[:]) // never fails, as its documentation says
	s = hex.EncodeToString(raw[:])
	return s, logstore.WriteWhole(path, []byte(s+"\n"), 0o600)
}

func (c *cluster) path(name string) string { return filepath.Join(c.dir, name) }

// ids lists the nodes that there are, sorted.
func (c *cluster) ids() []raft.NodeID {
	if len(c.Present) > 0 {
		return slices.Sorted(slices.Values(c.Present))
	}
	var ids []raft.NodeID
	for i := range c.Nodes {
		ids = append(ids, raft.NodeID(i+1))
	}
	return ids
}

// next gives the next free id.
func (c *cluster) next() raft.NodeID {
	next := max(c.Next, raft.NodeID(c.Nodes)+1)
	for _, id := range c.Present {
		next = max(next, id+1)
	}
	return next
}

// clone copies what may change.
func (c *cluster) clone() cluster {
	d := *c
	d.Present, d.Successions = slices.Clone(c.Present), slices.Clone(c.Successions)
	return d
}
