package host

import (
	"maps"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Cloner is an engine that can be copied, as raft.Node can.
type Cloner interface {
	// CloneEngine returns a copy that goes on in the same way; neither changes the other.
	CloneEngine() Engine
}

// Clone copies a host at rest, for an environment of its own. Its core must be a raft.Node or a
// Cloner.
func (h *Host) Clone(env Env) *Host {
	c := *h
	c.machine, c.env = h.machine.Clone(), env
	c.view, c.clone = nil, cloneResource(c.machine)
	if h.levels != nil {
		c.levels = env.(LevelEnv)
	}
	if h.runner != nil {
		c.runner, c.backlog = env.(MachineRunner), h.backlog.clone()
		c.backlog.job.machine, c.backlog.job.env = c.machine, env
	}
	if n := h.Node(); n != nil {
		c.node = n.Clone()
	} else {
		c.node = h.node.(Cloner).CloneEngine()
	}
	c.queue, c.writes = slices.Clone(h.queue), slices.Clone(h.writes)
	c.requests = maps.Clone(h.requests)
	c.arriving = h.arriving.clone()
	c.restore = nil
	c.out, c.batch = raft.Output{}, h.batch.clone()
	c.kv, c.expirer = c.KV(), h.expirer.clone()
	return &c
}
