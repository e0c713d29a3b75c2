package inference

import (
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// Each file in testdata is a whole scrape of a member that has just handed over its leadership.
func TestTheMetricsOfEachVersionAreRead(t *testing.T) {
	for version, keepAliveSize := range map[string]int64{"3.4": 30, "3.5": 30, "3.6": 20, "3.7": 2} {
		f, err := os.Open("testdata/metrics-" + version + ".txt.gz")
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		z, err := gzip.NewReader(f)
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(z)
		if err != nil {
			t.Fatal(err)
		}

		m, err := ReadMetrics(Trim(text))
		if err != nil {
			t.Fatalf("%s: %v", version, err)
		}
		if m.ID != 0x5e7ff58e4a0e572b || !strings.HasPrefix(m.Version, version) || m.Transfers != 1 ||
			m.Leads || m.StartedAt == 0 || m.CPU == 0 || m.Fsyncs == 0 || m.SlowFsyncs.Count != 0 ||
			m.KeepAliveBytes == 0 || m.KeepAliveBytes%keepAliveSize != 0 || len(m.Peers) != 2 {
			t.Errorf("%s: %+v", version, m)
		}
		for id, p := range m.Peers {
			if !p.Active || p.SentBytes == 0 || p.ReceivedBytes == 0 || p.RoundTrips.Count != 2 {
				t.Errorf("%s: the peer %v is %+v", version, id, p)
			}
		}
	}
}

func TestOtherResponsesAreNotMetrics(t *testing.T) {
	for _, text := range []string{"", "<html>etcd_", "process_cpu_seconds_total 1\n", "etcd_server_id{\n"} {
		if _, err := ReadMetrics(Trim([]byte(text))); !errors.Is(err, etcd.ErrNoMetrics) {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestFsyncsAreCountedByTheirBuckets(t *testing.T) {
	m, err := ReadMetrics([]byte(`etcd_server_id{server_id="1"} 1
# TYPE etcd_disk_wal_fsync_duration_seconds histogram
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.004"} 100
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.064"} 100
etcd_disk_wal_fsync_duration_seconds_bucket{le="0.128"} 101
etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 102
etcd_disk_wal_fsync_duration_seconds_sum 10.4
etcd_disk_wal_fsync_duration_seconds_count 102
`))
	if want := (Timer{2, 10100 * raft.Millisecond}); err != nil || m.Fsyncs != 102 || m.SlowFsyncs != want {
		t.Errorf("got %+v and %v, want the slow fsyncs %v", m, err, want)
	}
}
