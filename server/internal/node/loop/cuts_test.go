package loop

import (
	"fmt"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestExpiringCutsEndUnlessTheyAreRenewed(t *testing.T) {
	c, start := cutSets{permanent: wire.Cut{To: []raft.NodeID{2}}}, time.Now()
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	want := func(seconds int, cuts string) {
		t.Helper()
		if got := fmt.Sprint(c.active(1, at(seconds))); got != cuts {
			t.Errorf("after %d s: got %s, want %s", seconds, got, cuts)
		}
	}
	out, in := []wire.Direction{{From: 1, To: 2}}, []wire.Direction{{From: 3, To: 1}}
	_ = c.update(1, &wire.ExpiringCutRequest{Cut: []wire.Direction{out[0], in[0], {From: 2, To: 3}}}, at(0))
	want(0, "[{{S1 S2} 0} {{S1 S2} 30000} {{S3 S1} 30000}]")
	_ = c.update(1, &wire.ExpiringCutRequest{Renew: out}, at(20))
	want(29, "[{{S1 S2} 0} {{S1 S2} 21000} {{S3 S1} 1000}]")
	want(30, "[{{S1 S2} 0} {{S1 S2} 20000}]")

	_ = c.update(1, &wire.ExpiringCutRequest{Heal: out, Renew: in}, at(30))
	_ = c.update(1, &wire.ExpiringCutRequest{Renew: out}, at(31))
	want(31, "[{{S1 S2} 0}]") // a renewal restores neither an expired nor a healed cut
}
