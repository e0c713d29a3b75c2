package server

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/server/internal/node/groups"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Groups returns this server's view of each Raft group, starting with wire.FirstGroup. It returns
// nil before Start.
func (s *Server) Groups() []wire.GroupStatus {
	if !s.serving.Load() {
		return nil
	}
	return s.groups.Status()
}

// validateGroups returns an error if c.Groups has invalid, duplicate or too many names.
func (c *Config) validateGroups() error {
	for i, name := range c.Groups {
		if err := catalog.CheckName(name); err != nil {
			return fmt.Errorf("Groups: %w", err)
		}
		if c.CustomStore != nil && name != wire.FirstGroup {
			return fmt.Errorf("Groups contains %s, but CustomStore holds only one group; further "+
				"groups need a built-in store", name)
		}
		if slices.Contains(c.Groups[:i], name) {
			return fmt.Errorf("Groups contains %s twice", name)
		}
	}
	if len(c.Groups) >= wire.MaxGroups {
		return fmt.Errorf("Groups has %d names; a server has at most %d groups, with the first one",
			len(c.Groups), wire.MaxGroups)
	}
	return nil
}

// minBacklogBytes exceeds the large commands that are replicated at once, so that a small
// Config.MaxBytes does not make a server with a fast machine refuse commands.
const minBacklogBytes = 4 << 20

// groupsConfig returns the subset of the settings that package groups needs.
func (c *Config) groupsConfig() *groups.Config {
	return &groups.Config{Cluster: c.Cluster, Store: c.Store, CustomStore: c.CustomStore,
		Memory: c.Memory, MarkerDir: c.MarkerDir, New: c.New, Machine: c.Machine, Groups: c.Groups,
		Node: loop.Config{Raft: c.Raft, Log: c.Log, Clock: c.Clock, SnapshotEvery: c.SnapshotEvery,
			SystemClock: c.systemClock,
			RetainBytes: c.RetainBytes, RetainAge: c.RetainAge, Withhold: c.Withhold, Cut: c.Cut,
			MaxBacklogBytes: uint64(max(c.MaxBytes, minBacklogBytes)), Dir: c.Dir, FS: c.FS}}
}
