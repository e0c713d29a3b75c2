package founders

// This file starts and ends the waiting state.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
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
	// A removed server omits itself, but its data still counts if this server would otherwise found
	// a cluster with other voters.
	if mismatch.VotersDiffer(&g.view.Record, record) {
		members = union(members, []raft.NodeID{peer})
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

// dropEmpty records that a peer has none of the group's entries.
func (g *Gate) dropEmpty(id raft.NodeID) {
	g.file.Holders, g.emptied = without(g.file.Holders, id), append(g.emptied, id)
}

// logEndOf returns the end of the sender's log, if the message shows it.
func logEndOf(m *raft.Message) (end LogEnd, ok bool) {
	switch body := m.Body.(type) {
	case *raft.RequestVote:
		return LogEnd{m.From, body.LastTerm, body.LastIndex}, true
	case *raft.AppendEntries:
		return LogEnd{m.From, m.Term, body.Last}, true
	case *raft.InstallSnapshot:
		return LogEnd{m.From, body.Snapshot.Term, body.Snapshot.Index}, true
	}
	return end, false
}

// compareLogs learns from a message whether its sender is a holder.
func (g *Gate) compareLogs(m *raft.Message) {
	end, ok := logEndOf(m)
	if !ok {
		return
	}

	listed := g.config.Member(m.From)
	isEstablished := g.hasData() && !g.waiting()
	if isEstablished && (listed || !g.status.Doubtful) { // rule 10
		return
	}
	if fromLeader(m) && m.Term <= g.goal.term {
		return // this is not the leader's first contact
	}

	switch best := &g.file.Best; {
	case end.aheadOf(LogEnd{Term: g.status.Last.Term, Index: g.status.Last.Index}): // rule 6
		// A later report replaces an earlier one, which may have included unsaved entries.
		g.addHolder(m.From)
		if end.aheadOf(*best) || best.Server == m.From {
			*best = end
		}
	case end.Index == 0: // rule 14
		g.dropEmpty(m.From)
	case listed && !fromLeader(m): // rule 14
		g.file.Holders = without(g.file.Holders, m.From)
	}

	if m.Body.Kind() == raft.KindAppendEntries {
		g.goal = goal{leader: m.From, term: m.Term, index: end.Index}
	}
	g.blocks = g.blocks || end.Index == 0 || g.knowsBetterLog(m)
	g.decide()
}

// knowsBetterLog reports whether a server that may have lost data must ignore a candidate, because
// a holder has a more up-to-date log. That is unnecessary if the candidate lists the holder,
// because a doubtful vote counts only together with the votes of all members.
func (g *Gate) knowsBetterLog(m *raft.Message) bool {
	end, ok := logEndOf(m)
	if !ok || !g.status.Doubtful || fromLeader(m) || !g.file.Best.aheadOf(end) {
		return false
	}
	r := g.recordOf(m.From)
	return r == nil || !slices.Contains(r.Members, g.file.Best.Server)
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
	voted := st.Last.Term == st.Term && st.Saved == st.Last.Index && g.config.Member(st.Vote)
	if (reached && !g.hasWrongVoters()) || voted { // rules 11 and 12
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

// union returns the sorted values that are in any of the lists.
func union[T cmp.Ordered](lists ...[]T) []T {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// without returns a copy of list that lacks the given IDs.
func without(list []raft.NodeID, ids ...raft.NodeID) []raft.NodeID {
	return slices.DeleteFunc(slices.Clone(list), func(id raft.NodeID) bool {
		return slices.Contains(ids, id)
	})
}
