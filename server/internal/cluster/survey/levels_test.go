package survey

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestStatusNamesTheMemberThatBlocksWritesOrIsTooOld(t *testing.T) {
	const unannounced = -1
	for _, c := range []struct {
		group, required, second int
		refused, problem        string
		canCommit               bool
	}{
		{0, 0, 3, "", "", true},
		{0, 0, unannounced, "", "", true},
		{3, 3, unannounced, "", "", true},
		{0, 0, 2, "write are refused, because S2 has an older version: upgrade it", "", true},
		{1, 3, 2, "write are refused", "too old", true},
		{3, 3, 2, "", "too old", false},
	} {
		v := &report{}
		v.ID, v.Leader = 1, new(raft.NodeID(1))
		v.metrics = fmt.Sprintf("raftarium_feature_level %d\nraftarium_required_feature_level %d\n",
			c.group, c.required)
		if c.second != unannounced {
			v.metrics += fmt.Sprintf("raftarium_peer_feature_level{peer=\"S2\"} %d\n", c.second)
		}
		ids := []raft.NodeID{1, 2}
		s := Survey{Machine: "kv", Leader: 1, ids: ids, Members: wire.Configuration{Voters: ids},
			Servers: []Server{{ID: 1, Role: "leader"}, {ID: 2, Role: "follower"}}}
		s.readLevels(v)
		s.assess()
		has := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !has(s.RefusedWrites, c.refused) || !has(s.Servers[1].Problem, c.problem) || s.CanCommit != c.canCommit {
			t.Errorf("%+v: the survey is %+v", c, s)
		}
	}
}
