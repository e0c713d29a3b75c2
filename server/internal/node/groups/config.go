package groups

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

// Config holds the settings of the server's first Raft group, from which the settings of the
// additional groups are derived. Except for Node, the fields are documented in server.Config.
type Config struct {
	// Node is the template for a group's node. The group fills in the store, the state machine, the
	// transport and the metrics.
	Node loop.Config

	Cluster     uuid.UUID
	Store       string
	CustomStore store.Store
	Memory      uint64
	New         bool
	MarkerDir   string
	Machine     string
	Groups      []string
}

// RaftID derives, from a group's UUID, the ID that identifies the group in Raft messages. The ID is
// never zero.
func RaftID(group uuid.UUID) raft.GroupID {
	return raft.GroupID(binary.BigEndian.Uint64(group[:8]) | 1)
}

// forGroup returns the settings of an additional group. boot is the server's boot number, which
// grows with each restart.
func (c Config) forGroup(name string, f *catalog.Founding, boot uint32) Config {
	n := &c.Node
	c.Cluster = catalog.ID(c.Cluster, name)
	c.Machine = f.Machine
	c.MarkerDir, n.NewMarker = "", "" // only the first group has a data marker
	c.New = c.New || boot == f.Boots[n.Raft.ID]
	if c.Machine != "ledger" {
		n.RetainBytes, n.RetainAge = 0, 0
	}
	if c.Store == store.KindFile {
		n.Dir = catalog.Dir(n.Dir, name)
	}
	n.Raft.Group, n.Raft.Members = RaftID(c.Cluster), f.Members
	n.Raft.Seed = testhook.Seed(n.Raft.ID, n.Raft.Group)
	n.Log = n.Log.With("group", name)
	n.MachineType = loop.MachineType{}
	return c
}

// soleFounder reports whether this server is the only initial member of the group.
func (c *Config) soleFounder() bool {
	return slices.Equal(c.Node.Raft.Members, []raft.NodeID{c.Node.Raft.ID})
}

// space returns the size of the disk that holds the data and its free space, in bytes. It returns
// an error if the file system does not report a size, like ramfs or a tmpfs without a limit.
func (c *Config) space() (size, free uint64, err error) {
	measure := diskspace.Space
	if fs, ok := c.Node.FS.(interface {
		Space(dir string) (size, free uint64, err error)
	}); ok {
		measure = fs.Space
	}
	size, free, err = measure(c.Node.Dir)
	// Some file systems report the largest possible number instead of 0.
	if err == nil && (size == 0 || max(size, free) >= 1<<62) {
		err = errors.ErrUnsupported
	}
	return size, free, err
}

// free returns the free space on the disk that holds the data, in bytes.
func (c *Config) free() (uint64, error) {
	_, free, err := c.space()
	return free, err
}
