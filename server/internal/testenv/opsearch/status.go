package opsearch

// This file checks the verdict of 'raftarium status' against what has really happened.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/wire"
)

// checkStatus asks all running servers. It leaves out their refusals, which always fail the status.
func (c *cluster) checkStatus() {
	var all []wire.Metadata
	var working []*replica
	for r := range c.replicas {
		if r.group > 0 || r.hasWrongList() { // its configuration does conflict with the others
			continue
		}
		all = append(all, *r.metadata())
		if r.leadsAllVoters() {
			working = append(working, r)
		}
	}
	hasStray := slices.ContainsFunc(c.servers, func(s *server) bool { return s.stray })
	switch err := survey.CheckHistories(all, all); {
	case err != nil && !hasStray && c.histories[0].last() > 0:
		c.fail("honest", "there is one history, but the status says: %v", err)
	case err == nil && len(working) > 1:
		c.fail("honest", "%v and %v both commit, but the status is fine", working[0].server.id,
			working[1].server.id)
	}
}

// metadata returns the replica's response to a request for its status.
func (r *replica) metadata() *wire.Metadata {
	return &wire.Metadata{ID: r.server.id, Term: r.status.Term, Leader: &r.status.Leader,
		Configuration: wire.ConfigurationOf(&r.config),
		Nodes:         []wire.NodeStatus{api.NodeStatusOf(&r.status, "file")}}
}

func (r *replica) leadsAllVoters() bool {
	return r.status.Role == raft.Leader && !slices.ContainsFunc(r.config.Voters,
		func(id raft.NodeID) bool {
			voter := r.cluster.server(id).replicas[r.group]
			return voter == nil || !voter.follows(r)
		})
}
