package world_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A lease is known from its note, and ends with the role, with the process, and while the leader
// hands over.
func TestALeaseIsFolded(t *testing.T) {
	held := raft.Note{Kind: raft.NoteLeaseHeld, Round: 2, Left: 130 * raft.Millisecond}
	for name, body := range map[string]trace.Body{
		"a step down": note(raft.Note{Kind: raft.NoteBecameFollower, Term: 1}),
		"a crash":     trace.Crashed{Node: 1, Why: "killed"},
		"a transfer":  note(raft.Note{Kind: raft.NoteTransferBegun, Peer: 2}),
	} {
		st := led()
		st.note(1, held)
		n := st.s.Node(1)
		if n.LeaseFrom != st.s.At || n.Lease != st.s.At+held.Left {
			t.Fatalf("at %d the lease runs from %d to %d", st.s.At, n.LeaseFrom, n.Lease)
		}
		if st.tell(1, 1, body); n.Lease != 0 || n.LeaseFrom != 0 {
			t.Errorf("behind %s the lease still runs from %d to %d", name, n.LeaseFrom, n.Lease)
		}
	}
}
