package founders

// This file starts and ends the waiting state.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// goal is where a leader's log ended when that leader first contacted the waiting server.
type goal struct {
	leader  raft.NodeID // 0 before any contact
	term    raft.Term
	index   raft.Index
	reached bool // the server has persisted the log up to there
}

func (g *Gate) waiting() bool { return len(g.file.Holders) > 0 }

// awaitMembersOf makes holders of the members that a peer with data lists, because the cluster
// outlives the loss of that peer's disk.
func (g *Gate) awaitMembersOf(peer raft.NodeID, record *wire.Record) {
	members := record.Members
	if len(members) == 0 { // release 0.7 announces none
		members = []raft.NodeID{peer}
	}
	for _, id := range members {
		if r := g.recordOf(id); id != g.id && (r == nil || r.HasData) {
			g.addHolder(id)
		}
	}
}

func (g *Gate) addHolder(id raft.NodeID) {
	g.file.Holders = without(union(g.file.Holders, []raft.NodeID{id}), g.id)
}

func (g *Gate) dropHolder(id raft.NodeID) { g.file.Holders = without(g.file.Holders, id) }

// compareLogs learns from a message whether its sender is a holder.
func (g *Gate) compareLogs(m *raft.Message) {
	var end raft.Mark // of the sender's log
	switch body := m.Body.(type) {
	case *raft.RequestVote:
		end = raft.Mark{Index: body.LastIndex, Term: body.LastTerm}
	case *raft.AppendEntries:
		end = raft.Mark{Index: body.Last, Term: m.Term}
	case *raft.InstallSnapshot:
		end = raft.Mark{Index: body.Snapshot.Index, Term: m.Term}
	default:
		return
	}
	last, listed := g.status.Last, g.config.Member(m.From)
	ahead := end.Term > last.Term || end.Term == last.Term && end.Index > last.Index
	switch holder := slices.Contains(g.file.Holders, m.From); {
	case ahead && !holder && (!g.hasData() || g.waiting()), // 6
		ahead && !holder && g.status.Doubtful && !listed: // 10
		g.addHolder(m.From)
		g.decide()
	case !ahead && holder && !fromLeader(m) && (listed || end.Index == 0): // 14
		g.dropHolder(m.From)
		g.decide()
	}
	if m.Body.Kind() == raft.KindAppendEntries && g.waiting() && m.Term > g.goal.term {
		g.goal = goal{leader: m.From, term: m.Term, index: end.Index}
	}
}

// checkProgress ends the wait if the server has caught up, and reports whether anything changed.
//
// An entry of a term implies the whole log with which that term's leader was elected. If the server
// has also voted in that term, that log includes its own addition to the cluster. This second
// condition needs no leader, so it also ends a wait that an earlier release has left in the file.
func (g *Gate) checkProgress() (changed bool) {
	st := &g.status
	if !g.hasData() || st.Applied < st.Snapshot.Index { // the snapshot may not be durable yet
		return false
	}
	reached := st.Last.Term == g.goal.term && st.Saved >= g.goal.index
	changed, g.goal.reached = reached != g.goal.reached, reached
	if reached && !g.hasWrongVoters() || // 11
		st.Last.Term == st.Term && st.Saved == st.Last.Index && g.config.Member(st.Vote) { // 12
		g.file.Holders = nil
		return true
	}
	return changed
}

// hasWrongVoters reports whether the server has caught up with a leader, but still has the voters
// from its settings, and those do not include that leader.
func (g *Gate) hasWrongVoters() bool {
	return g.goal.reached && g.file.Voters == nil && !g.config.Member(g.goal.leader) &&
		slices.Equal(g.config.Members(), g.file.Configured)
}

// union returns the sorted IDs that are in any of the lists.
func union(lists ...[]raft.NodeID) []raft.NodeID {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// without returns a copy of list that lacks id.
func without(list []raft.NodeID, id raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(list), func(other raft.NodeID) bool {
		return other == id
	})
}
