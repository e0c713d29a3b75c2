package survey

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestOnlyASlowLeaderWithAFasterVoterGetsAdvice(t *testing.T) {
	for _, c := range []struct {
		slow [3]bool
		want bool
	}{{[3]bool{true}, true}, {[3]bool{false, true}, false}, {[3]bool{true, true, true}, false}} {
		s := Survey{Leader: 1}
		for i, slow := range c.slow {
			r := Server{ID: raft.NodeID(i + 1), Role: "follower", Member: "voter"}
			if slow {
				r.observed = slowDisk(700, false)
				s.readLatency(&r, "# metrics\n", "")
			}
			s.Servers = append(s.Servers, r)
		}
		if advice := s.SlowLeaderAdvice(); (advice != "") != c.want {
			t.Errorf("with the slow disks %v, the advice is %q", c.slow, advice)
		}
	}
}
