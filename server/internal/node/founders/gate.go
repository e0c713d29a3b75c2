package founders

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/protocol/mismatch"
	"github.com/raftarium/raftarium/server/wire"
)

// Gate is the state machine of one Raft group on one server. The rules in its comments refer to
// the table in the package comment.
//
// Its inputs are Observe, Meet, FollowFirst, RecordGroup, ConfirmNew, Admit and Saved. After an
// input, the caller must call Steer before it steps the core, start the write that NextSave
// returns, and announce the record in View if it has changed. While the log is empty, the caller
// must also step the core and call Observe before each other input, because queued inputs may
// create the first entry. A Gate is not safe for concurrent use.
type Gate struct {
	id       raft.NodeID
	settings Settings
	file     File // the persistent state, which may not be on the disk yet
	disk     disk
	peers    []peer // sorted by ID
	first    *View  // of the server's first group; nil in that group

	now     raft.Time
	status  raft.Status
	config  raft.Configuration // status.Config, unpacked
	heardAt raft.Time          // when a leader's message was last admitted, or the server started
	goal    goal
	blocks  bool // while waiting, the server has withheld its vote from a candidate

	confirmed bool // see ConfirmNew

	view    *View
	order   order         // what the core should do
	steered bool          // the core has received order
	emptied []raft.NodeID // peers with empty logs, of which the core does not know yet
}

// peer is what another server has last announced.
type peer struct {
	id          raft.NodeID
	incarnation uint32
	record      *wire.Record // nil if it has announced none
}

func (g *Gate) hasData() bool { return g.status.Last.Index > 0 }

// isFounded reports whether a log has more than the uncommitted first entry of a first leader.
func isFounded(st *raft.Status) bool { return st.Commit > 0 || st.Last.Index > 1 }

// Observe passes the time and the core's status. It must be the first input, and follow each step.
func (g *Gate) Observe(now raft.Time, st *raft.Status) {
	g.now = now
	if g.view == nil {
		g.heardAt = now
	}
	changed := st.Config != g.status.Config || st.Leader != g.status.Leader ||
		g.hasData() != (st.Last.Index > 0) || isFounded(st) != isFounded(&g.status)
	if st.Config != g.status.Config {
		g.config, _ = st.Config.Unpack() // the core has validated it
	}
	g.status = *st
	if (g.waiting() && g.checkProgress()) || changed {
		g.decide()
	}
}

// Meet passes what a peer has announced. record is nil if it has announced none. incarnation
// changes whenever the peer restarts.
func (g *Gate) Meet(id raft.NodeID, incarnation uint32, record *wire.Record) {
	i, found := g.find(id)
	if !found {
		g.peers = slices.Insert(g.peers, i, peer{id: id})
	}
	p, hasData := &g.peers[i], record != nil && record.HasData
	if p.incarnation == incarnation && p.record != nil && p.record.HasData && !hasData {
		// A running process never loses its entries, so ignore this record. Either the peer omitted
		// it from an oversized hello, or it is older than one that arrived on another connection.
		return
	}
	p.incarnation, p.record = incarnation, record
	switch {
	case hasData && (!g.hasData() || g.waiting()): // rule 5
		g.awaitMembersOf(id, record)
	case !hasData && record != nil: // rule 13
		g.dropEmpty(id)
	}
	g.decide()
}

func (g *Gate) find(id raft.NodeID) (index int, found bool) {
	return slices.BinarySearchFunc(g.peers, id, func(p peer, id raft.NodeID) int {
		return int(p.id) - int(id)
	})
}

// recordOf returns the record that a peer has announced, or nil.
func (g *Gate) recordOf(id raft.NodeID) *wire.Record {
	if i, found := g.find(id); found {
		return g.peers[i].record
	}
	return nil
}

// FollowFirst passes the view of the server's first group to an additional group.
func (g *Gate) FollowFirst(first *View) {
	g.first = first
	g.decide()
}

// decide derives the file, the order for the core and the view from the rest of the state.
func (g *Gate) decide() {
	f := &g.file
	for _, id := range f.Holders {
		if g.first != nil && slices.Contains(g.first.foreign, id) { // rule 22
			g.dropEmpty(id)
		}
	}
	if !slices.Contains(f.Holders, f.Best.Server) {
		f.Best = LogEnd{}
	}
	if !g.waiting() {
		g.goal, g.blocks = goal{}, false
	}

	switch {
	case g.hasData(): // rule 9
		f.Unconfirmed, f.Mismatched = false, false
	case !g.waiting() && !g.settings.FromCatalog:
		f.Voters, f.Unconfirmed = g.expectedVoters(), true
	}
	g.confirmed = g.confirmed && !g.hasData() && !g.waiting()

	if !g.settings.Additional {
		g.updateInventory()
	}

	if next := g.nextOrder(); next.kind != g.order.kind ||
		!slices.Equal(next.voters, g.order.voters) {
		g.order, g.steered = next, false
	}
	g.updateView()

	for _, p := range g.peers {
		if !g.hasData() && p.record != nil {
			f.Mismatched = f.Mismatched || g.view.Refuses(p.id) ||
				mismatch.VotersDiffer(&g.view.Record, p.record)
		}
	}

	g.disk.dirty = g.settings.Dir != ""
}
