package cmdflag

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestTimeoutFlagsSetTheCore(t *testing.T) {
	for _, c := range []struct {
		options Timeouts
		want    [3]raft.Time
	}{
		{Timeouts{election: 150e6}, [3]raft.Time{150_000, 300_000, 30_000}},
		{Timeouts{election: 1e9, heartbeat: 100e6}, [3]raft.Time{1e6, 2e6, 100_000}},
	} {
		r := c.options.Config(raft.DefaultConfig())
		if got := [3]raft.Time{r.ElectionMin, r.ElectionMax, r.Heartbeat}; got != c.want {
			t.Errorf("%+v sets %v", c.options, got)
		}
	}
}
