package opsearch

// This file models 'raftarium restore --from-node'. Package serversearch runs the real command.

import (
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/founders"
	"github.com/raftarium/raftarium/server/wire"
)

// restoreFromLearner creates a new cluster from the learner with the longest log, if a learner
// advises that. It reports whether one did.
func (c *cluster) restoreFromLearner() bool {
	var best *replica
	for r := range c.replicas {
		advises := slices.ContainsFunc(r.gate.mismatches(), func(m wire.Mismatch) bool {
			return strings.Contains(m.Text, "restore --from-node")
		})
		isEligible := advises && c.isMember(r.server.id) && c.leader(r.group) == nil &&
			r.dir.lastIndex() > 0
		if !isEligible {
			continue
		}
		if best == nil || (r.group == best.group && r.dir.lastIndex() > best.dir.lastIndex()) {
			best = r
		}
	}

	if best == nil {
		return false
	}

	c.logf("REMEDY for group %d: restore from %v", best.group, best.server.id)
	c.restore(best.server)
	return true
}

// restore replaces the cluster with one whose only server is the survivor. The new cluster has
// another UUID, so the old directories no longer matter.
func (c *cluster) restore(survivor *server) {
	old, voters := survivor.dirs, []raft.NodeID{survivor.id}
	for _, s := range c.servers {
		s.stop()
		s.dirs, s.list, s.isNew, s.stray = [groups]directory{}, nil, false, false
	}
	c.founders, c.histories, c.pending, c.lostHalf = voters, [groups]history{}, nil, false
	if old[1].lastIndex() == 0 || (c.Start.Catalog && !old[0].holds(c.added.entry)) {
		c.added, old[1] = nil, directory{}
	}
	for group := range old {
		if old[group].lastIndex() > 0 {
			survivor.dirs[group] = old[group].restoredFor(voters)
		}
	}
	c.interruptRestore()
	survivor.list = voters
	survivor.start()
}

// restoredFor returns a new directory with the same log, followed by a configuration of voters.
func (d *directory) restoredFor(voters []raft.NodeID) directory {
	im, last := d.image, d.image.Base
	for i := range im.Entries {
		last = im.After(last, i)
	}
	config, file := raft.Configuration{Voters: voters}, founders.New(voters, "kv")
	im.Vote, im.Doubtful, im.Forgot = 0, false, false
	im.Entries = append(slices.Clone(im.Entries), raft.Entry{Index: last.Index + 1, Term: last.Term,
		Pos: last.Pos, Kind: raft.EntryConfig, Data: []byte(config.Pack())})
	return directory{image: im, snapshot: d.snapshot, founders: string(file.Encode()),
		founding: voters}
}
