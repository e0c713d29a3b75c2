package released

import (
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/client"
)

// The cluster starts as one server of the last release. It gains a current server, which then
// leads, and another server of the last release.
func TestTheClientChangesTheMembersOfAReleasedCluster(t *testing.T) {
	testenv.SkipIfShort(t)
	old := releasedBinary(t)
	t.Parallel()
	c, ctx := newCluster(t, t.TempDir(), 3, 1), t.Context()
	for i, program := range []string{old, currentBinary, old} {
		c.start(program, i+1)
	}
	admin, err := client.New(c.addresses[:1], client.Options{Token: c.token})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	for _, id := range []raft.NodeID{2, 3} {
		if err := admin.AddMember(ctx, id, c.addresses[id-1]); err != nil {
			t.Fatal(err)
		}
		if leader, err := admin.TransferLeadership(ctx, id); leader != id || err != nil {
			t.Fatalf("the transfer to %v returned %v, %v", id, leader, err)
		}
	}
	if err := admin.RemoveMember(ctx, 1); err != nil {
		t.Fatal(err)
	}
	members, err := admin.Members(ctx)
	if err != nil || len(members) != 2 || members[0] != (client.Member{ID: 2, Address: c.addresses[1]}) {
		t.Errorf("the members are %v, %v", members, err)
	}
}
