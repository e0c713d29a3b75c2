package timeseries

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft"
)

func read(t *testing.T, at int64, text string) *Reading {
	t.Helper()
	r, err := Read(strings.NewReader(text), time.Unix(at, 0))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// serverMetrics returns the metrics text of a server that has served the given number of writes, of
// which slow took up to 0.2 s. It has also refused some, and has rejected as many that were invalid.
func serverMetrics(writes, slow, refused int) string {
	return fmt.Sprintf(`# TYPE raftarium_request_duration_seconds histogram
raftarium_request_duration_seconds_bucket{kind="put",result="ok",le="0.1"} %d
raftarium_request_duration_seconds_bucket{kind="put",result="ok",le="0.2"} %d
raftarium_request_duration_seconds_bucket{kind="put",result="ok",le="+Inf"} %[2]d
raftarium_request_duration_seconds_count{kind="put",result="ok"} %[2]d
raftarium_request_duration_seconds_count{kind="get",result="ok"} %[2]d
raftarium_request_duration_seconds_count{kind="put",result="refused"} %[3]d
raftarium_request_duration_seconds_count{kind="put",result="invalid"} %[3]d
# TYPE raftarium_disk_free_bytes gauge
raftarium_disk_free_bytes 5e9
# TYPE raftarium_follower_lag_entries gauge
raftarium_follower_lag_entries{peer="S2"} 7
# TYPE go_goroutines gauge
go_goroutines 9
`, writes-slow, writes, refused)
}

func TestWhatAPageShowsOfAServer(t *testing.T) {
	first, then := read(t, 100, serverMetrics(1000, 0, 0)), read(t, 110, serverMetrics(1200, 4, 0))
	if v := first.Since(nil); v["free"] != 5e9 || len(v) != 1 {
		t.Errorf("the first reading says %v", v)
	}
	v := then.Since(first)
	if v["writes"] != 20 || math.Abs(v["latency"]-0.15) > 1e-9 || v["free"] != 5e9 || v["failed"] != 0 {
		t.Errorf("200 writes in 10 s, 4 of them slow, are %v", v)
	}
	if lag := then.Lag(); len(lag) != 1 || lag[raft.NodeID(2)] != 7 {
		t.Errorf("the others are behind by %v", lag)
	}
	if v := first.Since(then); len(v) != 1 {
		t.Errorf("after a restart the counters begin anew, and say %v", v)
	}
	if v := then.Since(then); len(v) != 1 {
		t.Errorf("no time at all says %v", v)
	}
}

func TestRefusedWritesAreNotChartedAsWrites(t *testing.T) {
	v := read(t, 110, serverMetrics(1000, 0, 100)).Since(read(t, 100, serverMetrics(1000, 0, 0)))
	if _, hasLatency := v["latency"]; hasLatency || v["writes"] != 0 || v["failed"] != 10 {
		t.Errorf("100 refused writes in 10 s are %v", v)
	}
}

func TestWhatAPageShowsOfAnEtcd(t *testing.T) {
	text := func(committed int) string {
		return fmt.Sprintf("etcd_server_proposals_committed_total %d\n"+
			"etcd_server_quota_backend_bytes 2000\netcd_mvcc_db_total_size_in_bytes 500\n", committed)
	}
	v := read(t, 102, text(30)).Since(read(t, 100, text(10)))
	if v["writes"] != 10 || v["size"] != 2000 || v["free"] != 1500 || len(v) != 3 {
		t.Errorf("%v", v)
	}
}

func TestSlowDisksAndLinksAreRead(t *testing.T) {
	v := read(t, 100, `raftarium_slow_fsync_seconds 0.41
raftarium_slow_round_trip_seconds{peer="S2"} 0.3
raftarium_slow_round_trip_seconds{peer="S3"} 0.2
`).Since(nil)
	if v["slowFsync"] != 0.41 || v["slowRoundTrip"] != 0.3 {
		t.Errorf("the values are %v", v)
	}
}

func TestAFollowerThatTheLeaderHasNotReachedHasNoLag(t *testing.T) {
	r, err := Read(strings.NewReader(`# TYPE raftarium_last_index gauge
raftarium_last_index 60
# TYPE raftarium_follower_lag_entries gauge
raftarium_follower_lag_entries{peer="S2"} 59
raftarium_follower_lag_entries{peer="S3"} 60
`), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if lag := r.Lag(); len(lag) != 1 || lag[2] != 59 {
		t.Errorf("got %v, want only S2 with 59", lag)
	}
}
