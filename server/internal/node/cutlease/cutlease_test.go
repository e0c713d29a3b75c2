package cutlease

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestATableIsBoundedAndHealsWhenItIsFull(t *testing.T) {
	var table Table
	now, link := time.Now(), []wire.Direction{{From: 1, To: 2}}
	cut := func(owner int, at int64) error {
		return table.Update(&wire.ExpiringCutRequest{Lease: &wire.CutLease{Owner: fmt.Sprint(owner),
			Boot: table.State(now).Boot, Cuts: []wire.LinkChange{{Direction: link[0], AtMicros: at}}}}, now)
	}
	if cut(0, math.MaxInt64) == nil {
		t.Error("a cut that cannot be healed was accepted")
	}
	for i := range maxOwners + 1 {
		if err := cut(i, now.Add(time.Hour).UnixMicro()); (err != nil) != (i == maxOwners) {
			t.Errorf("owner %d: %v", i, err)
		}
	}
	for i := range raft.NodeID(maxDirections) {
		link = append(link, wire.Direction{From: 2, To: i})
	}
	if err := table.Update(&wire.ExpiringCutRequest{Heal: link}, now); err != nil || len(table.Deadlines()) > 0 {
		t.Errorf("cuts from a clock that is ahead were not healed: %v", err)
	}
	if s := table.State(now.Add(Lifetime)); len(s.Owners) > 0 || len(s.Healed) != maxDirections {
		t.Errorf("%d owners and %d heals remain", len(s.Owners), len(s.Healed))
	}
}
