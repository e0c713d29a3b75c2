// Package catalog defines how the Raft groups of a cluster are named and recorded. Servers read
// these records at startup, and a restore writes them for a new cluster.
//
// Each group other than the first is recorded in two places. Every server's data directory has the
// group's store in groups/NAME and its initial configuration (Founding) in groups/NAME.json. If the
// first group is a key-value store, it also holds the Founding under Key, which is how a new server
// discovers the group.
package catalog

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Folder is the subdirectory of a data directory that holds the groups other than the first.
const Folder = "groups"

// KeyPrefix is the prefix of the keys that list the groups in the first group's key-value store.
const KeyPrefix = "\x00groups/"

// MaxName is the maximum length of a group's name, in bytes.
const MaxName = 32

// Founding is the initial configuration of a group. It is the same on all servers.
type Founding struct {
	Machine string        `json:"machine"`
	Members []raft.NodeID `json:"members"` // the voters, sorted
	// Boots holds the boot number of each member that was running when the group was added. A
	// server's boot number grows with each restart. If a member has no data for the group but still
	// has this boot number, it has not restarted since, so it is new to the group and cannot have
	// lost data.
	Boots map[raft.NodeID]uint32 `json:"boots,omitempty"`
}

// CheckName returns an error if name is not a valid name for a group.
func CheckName(name string) error {
	invalid := func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') && r != '-' }
	if name == "" || len(name) > MaxName || strings.ContainsFunc(name, invalid) ||
		name[0] < 'a' || name[0] > 'z' {
		return fmt.Errorf("the name of a group has up to %d lower-case letters, digits and "+
			"hyphens, and begins with a letter; %s does not", MaxName, respond.Quote(name))
	}
	return nil
}

// ID returns the UUID of a group. The first group has the cluster's UUID. The UUID of any other
// group is derived from the cluster's UUID and the group's name.
func ID(cluster uuid.UUID, group string) uuid.UUID {
	if group == wire.FirstGroup || group == "" {
		return cluster
	}
	return uuid.NewSHA1(cluster, []byte(group))
}

// Key returns the key under which a group is recorded in the first group's key-value store. The key
// contains the cluster's UUID, so a cluster that was restored from a backup ignores the records of
// the original cluster.
func Key(cluster uuid.UUID, group string) string {
	return KeyPrefix + cluster.String() + "/" + group
}

// Dir returns the directory of a group's store within a server's data directory.
func Dir(data, group string) string {
	if group == wire.FirstGroup {
		return data
	}
	return filepath.Join(data, Folder, group)
}
