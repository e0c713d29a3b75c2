package repair

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/datadir"
)

// The data directory records no addresses, so no member can be probed. Each member then counts as
// running unless --lost names it.
func TestMembersCountAsRunningUnlessDeclaredLost(t *testing.T) {
	three, joint := []raft.NodeID{1, 2, 3}, []raft.NodeID{1, 4, 5}
	for _, c := range []struct {
		config raft.Configuration
		lost   []raft.NodeID
		want   string // part of the error; empty for success
	}{
		{raft.Configuration{Voters: three}, nil, "--lost 2,3"},
		{raft.Configuration{Voters: three}, []raft.NodeID{2}, "--lost 3"},
		{raft.Configuration{Voters: three}, []raft.NodeID{2, 3}, ""},
		{raft.Configuration{Voters: three}, []raft.NodeID{1}, "not another member"},
		{raft.Configuration{Voters: joint, Outgoing: three}, []raft.NodeID{2, 3}, ""},
		{raft.Configuration{Voters: three[:1]}, nil, ""},
		{raft.Configuration{Voters: three[1:2], Learners: three[:1]}, nil, "--lost 2"},
	} {
		v := &datadir.Report{Directory: t.TempDir(), Node: 1, Config: c.config}
		_, err := checkQuorumLost(t.Context(), v, c.lost)
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v without %v: got %v, want %q", c.config, c.lost, err, c.want)
		}
	}
}

func TestRunDirNeedsConsecutiveServersUnderOneParent(t *testing.T) {
	for dirs, want := range map[string]string{"d/S1 d/S2/": "d", "d/S1 d/S3": "", "d/S1 e/S2": ""} {
		if got := RunDir(strings.Fields(dirs)); got != want {
			t.Errorf("%s: got %q, want %q", dirs, got, want)
		}
	}
}
