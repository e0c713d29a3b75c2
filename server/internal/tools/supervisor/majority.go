package supervisor

// This file checks that a new server can join before it is started. Only a majority of the voters
// can add it, and a voter that has lost its data never returns.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
)

// checkCanJoin returns an error unless a majority of the voters still has its data. Voters that are
// down or paused count if they can return. The server wiping, which may be 0, is about to lose its
// data and does not count. The caller holds the lock.
func (s *Supervisor) checkCanJoin(wiping raft.NodeID) error {
	config := facts.ConfigFor(s.hub.State(), nil)
	if len(config.Voters) == 0 {
		return nil // no server has reported yet
	}

	if !facts.Count(config, s.keepsData).Enough() {
		remedy := "restore a backup, or start a new cluster in another --data"
		if s.cfg.Store == "memory" {
			remedy = "for a new cluster, stop raftarium run and start it again"
		}
		return fmt.Errorf("no server can be added, because too many voters have lost their "+
			"data; %s", remedy)
	}

	if err := s.checkNotDeleted(wiping); err != nil {
		return err
	}

	remains := func(id raft.NodeID) bool { return id != wiping && s.keepsData(id) }
	if !facts.Count(config, remains).Enough() {
		return fmt.Errorf("%v cannot be wiped, because the other voters that have their data are "+
			"too few to add its replacement", wiping)
	}
	return nil
}

// checkNotDeleted returns an error if the cluster's data directory was deleted or emptied. A new
// server needs the files in it. The server leaving, which may be 0, is the one to be replaced.
func (s *Supervisor) checkNotDeleted(leaving raft.NodeID) error {
	if s.cfg.Store == "memory" {
		return nil
	}
	if _, err := os.Stat(s.cluster.path("cluster.json")); !errors.Is(err, os.ErrNotExist) {
		return nil
	}

	const reason = "because the cluster's data directory was deleted; run 'raftarium backup " +
		"FILE' before you stop any server, and restore that backup as a new cluster"
	if leaving == 0 {
		return errors.New("no server can be added, " + reason)
	}
	return fmt.Errorf("%v cannot be restarted or replaced, "+reason, leaving)
}

// keepsData reports whether a server is running, or can start with its vote and its log. The caller
// holds the lock.
func (s *Supervisor) keepsData(id raft.NodeID) bool {
	p := s.nodes[id]
	switch {
	case p == nil || p.heir != 0:
		return false
	case p.Cmd != nil || !p.HasRun:
		return true
	}
	return s.cfg.Store != "memory" && s.hasData(id) && !s.hasLostLog(id)
}

// hasLostLog reports whether a server with a file store has started before, and now has no log
// files. Such a server cannot start again, even if the other files of its store remain.
func (s *Supervisor) hasLostLog(id raft.NodeID) bool {
	if n := facts.Node(s.hub.State(), id); n == nil || n.Boot == 0 {
		return false // a new store may not have a segment yet
	}

	segments, err := os.ReadDir(filepath.Join(s.cluster.path(id.String()), "log"))
	if err != nil {
		return errors.Is(err, os.ErrNotExist)
	}
	return len(segments) == 0
}
