package upstream

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/tools/control"
	"github.com/raftarium/raftarium/server/internal/tools/remote"
	"github.com/raftarium/raftarium/server/wire"
)

// servers is the immutable result of one round of status requests to the members of a Raft group.
type servers struct {
	pool       *endpoint.Pool
	machine    string
	members    []raft.NodeID // sorted; according to the server with the highest term
	responding map[raft.NodeID]*endpoint.View
}

func askServers(ctx context.Context, pool *endpoint.Pool) *servers {
	s := &servers{pool: pool, responding: map[raft.NodeID]*endpoint.View{}}
	views := pool.ProbeAll(ctx, pool.Addresses(), remote.StatusRound)
	newest := endpoint.Newest(views)
	if newest == nil {
		return s
	}
	s.machine = newest.Machine
	for _, m := range newest.Members {
		s.members = append(s.members, m.ID)
	}
	slices.Sort(s.members)
	for i := range views {
		if v := &views[i]; v.Err == nil && slices.Contains(s.members, v.ID) {
			s.responding[v.ID] = v
		}
	}
	return s
}

func (s *servers) respondingIDs() []raft.NodeID { return slices.Sorted(maps.Keys(s.responding)) }

// checkResponds returns an error unless id is a member that has responded.
func (s *servers) checkResponds(id raft.NodeID) error {
	switch {
	case !slices.Contains(s.members, id):
		return control.Unknown(id, s.members)
	case s.responding[id] == nil:
		return fmt.Errorf("%v is not responding", id)
	}
	return nil
}

// leader returns the responding server that leads in the highest term, or 0.
func (s *servers) leader() (leader raft.NodeID) {
	for id, v := range s.responding {
		if v.IsLeader() && (leader == 0 || v.Term > s.responding[leader].Term) {
			leader = id
		}
	}
	return leader
}

// leaderOrAny returns the leader, or else any responding server. At least one must have responded.
func (s *servers) leaderOrAny() raft.NodeID {
	if leader := s.leader(); leader != 0 {
		return leader
	}
	return s.respondingIDs()[0]
}

// cuts returns the directions of either the expiring or the permanent cuts.
func (s *servers) cuts(expiring bool) (directions []wire.Direction) {
	for _, v := range s.responding {
		for _, c := range v.Cuts {
			if expiring == (c.ExpiresInMillis > 0) && !slices.Contains(directions, c.Direction) {
				directions = append(directions, c.Direction)
			}
		}
	}
	return directions
}

// cutStates returns the states of the responding servers that allow faults.
func (s *servers) cutStates() (states []*wire.CutState) {
	for _, v := range s.responding {
		if v.CutState != nil {
			states = append(states, v.CutState)
		}
	}
	return states
}

// sender returns a Sender for the responding servers.
func (s *servers) sender() control.Sender {
	return func(ctx context.Context, id raft.NodeID, method, path string,
		body []byte) (*http.Response, error) {
		return s.pool.Send(ctx, s.responding[id].Address,
			&endpoint.Request{Method: method, Path: path, Body: body})
	}
}
