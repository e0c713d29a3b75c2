package remote

// A server's hub receives events only from the members that this server can reach. This file
// compares the servers by that, so that a Watcher reads from one that shows as much as possible.

import (
	"cmp"
	"math"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/wire"
)

// Ranks holds, for each server of the cluster that has responded, how many members it reaches,
// including itself. A removed server has the rank 0. 'raftarium run' has the ID 0 and the highest
// rank, because its hub does not run inside a server.
type Ranks map[raft.NodeID]int

// Rank returns the ranks of the servers in one round of status requests.
func Rank(p *endpoint.Pool, views []endpoint.View) Ranks {
	views = slices.DeleteFunc(slices.Clone(views), func(v endpoint.View) bool {
		return v.Err != nil || !p.Belongs(v.Address, &v.Metadata)
	})
	ranks := Ranks{}
	if len(views) == 0 {
		return ranks
	}
	// A server may not know that it was removed, and its term may be the highest. Its commit index
	// is lower than that of the remaining members.
	newest := slices.MaxFunc(views, func(a, b endpoint.View) int {
		return cmp.Compare(commitIndex(&a), commitIndex(&b))
	})
	for i := range views {
		ranks[views[i].ID] = rankOf(&views[i], newest.Members)
	}
	return ranks
}

// sort moves the views of the servers with the highest rank to the front. It keeps the order of
// equal servers.
func (r Ranks) sort(views []endpoint.View) {
	rank := func(v *endpoint.View) int {
		if v.Err != nil {
			return 0
		}
		return r[v.ID]
	}
	slices.SortStableFunc(views, func(a, b endpoint.View) int {
		return cmp.Compare(rank(&b), rank(&a))
	})
}

// rankOf returns the rank of one server, given the cluster's current members.
func rankOf(v *endpoint.View, members []wire.MemberStatus) (rank int) {
	isMember := func(id raft.NodeID) bool {
		return slices.ContainsFunc(members, func(m wire.MemberStatus) bool { return m.ID == id })
	}
	if v.ID == 0 {
		return math.MaxInt
	}
	if !isMember(v.ID) {
		return 0
	}
	for _, m := range v.Members {
		if m.Unreachable == "" && isMember(m.ID) {
			rank++
		}
	}
	return rank
}

func commitIndex(v *endpoint.View) (index raft.Index) {
	for i := range v.Nodes {
		index = max(index, v.Nodes[i].CommitIndex)
	}
	return index
}
