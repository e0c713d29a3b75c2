package founders

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/wire"
)

func TestALearnerTakesOverOnlyIfEveryEmptyVoterHasTheMemoryStore(t *testing.T) {
	file, memory := &wire.Record{}, &wire.Record{Memory: true}
	for name, test := range map[string]struct {
		s1, s3   *wire.Record
		dir      string // of the learner
		standsIn bool
		remedy   string
	}{
		"memory":               {s1: memory, s3: memory, dir: "d2", standsIn: true},
		"partly caught up":     {s1: memory, s3: &wire.Record{HasData: true, Waiting: true}, standsIn: true},
		"files":                {s1: file, s3: file, dir: "d2", remedy: "restore --from-node"},
		"mixed":                {s1: memory, s3: file, dir: "d2", remedy: "restore --from-node"},
		"a learner in memory":  {s1: file, s3: file, remedy: "keep the learner running"},
		"a voter is down":      {s1: memory},
		"a voter has its data": {s1: file, s3: &wire.Record{HasData: true}},
	} {
		g := openGate(t, wire.Record{Voters: one, HasData: true}, "", func(s *Start, st *raft.Status) {
			s.Dir = test.dir
			st.Config = (&raft.Configuration{Voters: []raft.NodeID{1, 3}, Learners: []raft.NodeID{2}}).Pack()
		})
		g.Meet(1, 1, test.s1)
		g.Meet(3, 1, test.s3)
		advice := ""
		for _, m := range g.View().Mismatches(func(id raft.NodeID) bool { return id != 0 }) {
			advice += m.Text
		}
		if standsIn := g.order.kind == raft.InputStandIn; standsIn != test.standsIn ||
			!strings.Contains(advice, test.remedy) ||
			strings.Contains(advice, "mount the volume") != (test.remedy != "") {
			t.Errorf("%s: it takes over: %v; its advice: %q", name, standsIn, advice)
		}
	}
}
