package survey_test

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/wire"
)

func TestRandomFaultsAreNoEvidenceOfTwoHistories(t *testing.T) {
	for seed := uint64(1); seed <= 10; seed++ {
		c, err := sim.New(sim.Swarm(seed, sim.SwarmSpan))
		if err != nil {
			t.Fatal(err)
		}
		var earlier []wire.Metadata
		for now := raft.Time(0); now < sim.SwarmSpan; now += 20 * raft.Millisecond {
			for reached := raft.Time(-1); reached < now; {
				if _, reached, err = c.Next(now, nil); err != nil {
					t.Fatal(err)
				}
			}
			var later []wire.Metadata
			for id := raft.NodeID(1); id <= sim.MaxNodes; id++ {
				if st, up := c.Status(id); up {
					conf, _ := st.Config.Unpack()
					later = append(later, wire.Metadata{ID: id, Configuration: wire.ConfigurationOf(&conf),
						Digests: map[raft.Index]string{st.Last.Index: fmt.Sprint(st.Last.Digest)},
						Nodes:   []wire.NodeStatus{api.NodeStatusOf(&st, "file")}})
				}
			}
			if err := survey.CheckHistories(append(earlier, later...), later); err != nil {
				t.Errorf("seed %d at %d us (repeat with -run %s): %v", seed, now, t.Name(), err)
				break
			}
			earlier = later
		}
	}
}
