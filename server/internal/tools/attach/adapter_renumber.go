package attach

import (
	"bytes"
	"slices"
	"strconv"
	"sync"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/adapter"
)

// renumber maps node IDs that are hashes of names to small sequential IDs, which the UI shows as
// S1, S2 and so on. It is safe for concurrent use.
type renumber struct {
	mu   sync.Mutex
	to   map[raft.NodeID]raft.NodeID
	last raft.NodeID
}

// of returns the ID that the UI uses for a node. IDs that are not hashes are returned unchanged.
func (r *renumber) of(id raft.NodeID) raft.NodeID {
	if id < adapter.FirstHashed || id >= raft.FirstOutsider {
		return id
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.to[id] == 0 {
		r.last++
		r.to[id] = r.last
	}
	return r.to[id]
}

// text replaces the hashed node IDs in a text. Plain substitution is safe because hashed IDs have
// ten digits, and no other number in these texts is that long.
func (r *renumber) text(b []byte) []byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, to := range r.to {
		b = bytes.ReplaceAll(b, strconv.AppendUint(nil, uint64(id), 10),
			strconv.AppendUint(nil, uint64(to), 10))
	}
	return b
}

// item replaces all node IDs in an event. ID lists, which may be shared with other events, are
// copied instead of modified.
func (r *renumber) item(it *framing.StreamItem) {
	ev := &it.Event
	ev.ID.Node, ev.Cause.Node = r.of(ev.ID.Node), r.of(ev.Cause.Node)

	switch b := ev.Body.(type) {
	case trace.Decided:
		b.Note.Peer, b.Note.Config = r.of(b.Note.Peer), r.packed(b.Note.Config)
		ev.Body = b
	case trace.Sent:
		r.message(&b.Message)
		ev.Body = b
	case trace.Delivered:
		b.Msg.Node = r.of(b.Msg.Node)
		ev.Body = b
	case trace.Dropped:
		b.Msg.Node = r.of(b.Msg.Node)
		ev.Body = b
	case trace.Started:
		b.Vote, b.Members = r.of(b.Vote), r.list(b.Members)
		b.Snapshot.Config = r.packed(b.Snapshot.Config)
		ev.Body = b
	case trace.Saved:
		b.Vote = r.of(b.Vote)
		ev.Body = b
	case trace.Loaded:
		b.Snapshot.Config = r.packed(b.Snapshot.Config)
		ev.Body = b
	case trace.KeyFrame:
		if b.State != nil {
			for i := range b.State.Nodes {
				r.node(&b.State.Nodes[i])
			}
		}
	}

	if it.Received != nil {
		r.message(it.Received)
	}
}

func (r *renumber) message(m *raft.Message) {
	m.From, m.To = r.of(m.From), r.of(m.To)
	if s, ok := m.Body.(*raft.InstallSnapshot); ok {
		s.Snapshot.Config = r.packed(s.Snapshot.Config)
	}
}

func (r *renumber) node(n *trace.NodeState) {
	for _, id := range []*raft.NodeID{&n.ID, &n.Vote, &n.Leader, &n.SavedVote, &n.HandsTo,
		&n.Incoming.From} {
		*id = r.of(*id)
	}
	for i := range n.Tally {
		n.Tally[i].Peer = r.of(n.Tally[i].Peer)
	}
	for i := range n.Progress {
		n.Progress[i].Peer = r.of(n.Progress[i].Peer)
	}
	slices.SortFunc(n.Progress, func(a, b trace.Progress) int { return int(a.Peer) - int(b.Peer) })
	n.Members, n.Config = r.list(n.Members), r.packed(n.Config)
	n.Snapshot.Config = r.packed(n.Snapshot.Config)
}

func (r *renumber) list(ids []raft.NodeID) []raft.NodeID {
	all := make([]raft.NodeID, len(ids))
	for i, id := range ids {
		all[i] = r.of(id)
	}
	slices.Sort(all)
	return all
}

func (r *renumber) packed(p raft.Packed) raft.Packed {
	c, err := p.Unpack()
	if p == "" || err != nil {
		return p
	}
	c.Voters = r.list(c.Voters)
	c.Outgoing = r.list(c.Outgoing)
	c.Learners = r.list(c.Learners)
	return c.Pack()
}
