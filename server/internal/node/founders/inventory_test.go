package founders

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

// The group's initial voter is S1, which S2 has replaced. With Join, S2 waits for S1 as a non-voter.
func TestOnlyANewGroupOutsideTheCatalogTakesTheCurrentVoters(t *testing.T) {
	complete, listed := wire.Record{AllGroups: true}, wire.Record{AllGroups: true, Groups: []string{"a"}}
	for _, test := range []struct {
		catalog            bool
		inventory          wire.Record
		unaided, confirmed raft.InputKind
	}{
		{false, complete, raft.InputFound, raft.InputFound},
		{false, listed, raft.InputSuspend, raft.InputFound},
		{false, wire.Record{}, raft.InputSuspend, raft.InputFound},
		{true, complete, raft.InputJoin, raft.InputJoin},
		{true, listed, raft.InputSuspend, raft.InputJoin},
		{true, wire.Record{}, raft.InputJoin, raft.InputJoin},
		{true, wire.Record{Latecomer: true}, raft.InputSuspend, raft.InputJoin},
	} {
		g := openGate(t, wire.Record{Voters: one, Machine: "kv"}, "", func(s *Start, st *raft.Status) {
			s.Name, s.Additional, s.FromCatalog, st.Doubtful = "a", true, test.catalog, true
		})
		test.inventory.Voters = one
		g.FollowFirst(&View{Record: test.inventory, currentVoters: []raft.NodeID{2}})
		unaided := g.order.kind
		g.ConfirmNew()
		if unaided != test.unaided || g.order.kind != test.confirmed {
			t.Errorf("%+v: got the order %d, and %d after a confirmation", test, unaided, g.order.kind)
		}
	}
}
