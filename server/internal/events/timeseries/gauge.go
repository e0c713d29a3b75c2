// Package timeseries reads from the metrics of a server what a page shows of it as curves: ours and
// those of an etcd.
package timeseries

import (
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/raftarium/raftarium/raft"
)

// Values are what is known of a server at a moment, by these names:
//
//	writes         writes a second
//	latency, fsync seconds that 99 of 100 writes, and syncs, did not exceed
//	slowFsync      seconds that an fsync takes while the disk is slow; otherwise 0
//	slowRoundTrip  seconds that the leader's longest round trip takes while it is slow
//	free, size     bytes on the disk with the data; of an etcd, in its quota
//	memory         bytes of the process
//	cpu            processors that it uses
//	lag            entries that it has not saved yet, as the leader knows
//
// What is not known, or did not happen, is missing. Names only come to them.
type Values map[string]float64

// source is where a value comes from: ours, then etcd's.
type source struct {
	name    string
	how     func(was, is *dto.MetricFamily, seconds float64) float64
	metrics [2]string
}

var sources = []source{
	{"writes", rate, [2]string{"raftarium_append_seconds",
		"etcd_server_proposals_committed_total"}},
	{"latency", slowest, [2]string{"raftarium_append_seconds"}},
	{"fsync", slowest, [2]string{"raftarium_fsync_seconds",
		"etcd_disk_wal_fsync_duration_seconds"}},
	{"slowFsync", level, [2]string{"raftarium_slow_fsync_seconds"}},
	{"slowRoundTrip", highest, [2]string{"raftarium_slow_round_trip_seconds"}},
	{"free", level, [2]string{"raftarium_disk_free_bytes"}},
	{"size", level, [2]string{"raftarium_disk_size_bytes", "etcd_server_quota_backend_bytes"}},
	{"memory", level, [2]string{"process_resident_memory_bytes"}},
	{"cpu", rate, [2]string{"process_cpu_seconds_total"}},
}

const (
	lagMetric  = "raftarium_follower_lag_entries"
	usedMetric = "etcd_mvcc_db_total_size_in_bytes"
)

// Reading is what the metrics of a server said at a moment.
type Reading struct {
	at       time.Time
	families map[string]*dto.MetricFamily
}

// Read reads the text of GET /metrics.
func Read(text io.Reader, at time.Time) (*Reading, error) {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	all, err := parser.TextToMetricFamilies(text)
	if err != nil {
		return nil, err
	}
	r := &Reading{at: at, families: map[string]*dto.MetricFamily{}}
	for name, f := range all {
		if name == lagMetric || name == usedMetric || slices.ContainsFunc(sources,
			func(s source) bool { return slices.Contains(s.metrics[:], name) }) {
			r.families[name] = f
		}
	}
	return r, nil
}

// Since returns the values of the time since an earlier reading of the same server. Without one,
// they are those that need no time.
func (r *Reading) Since(last *Reading) Values {
	v := Values{}
	for _, s := range sources {
		for _, name := range s.metrics {
			is := r.families[name]
			if is == nil {
				continue
			}
			var was *dto.MetricFamily
			seconds := 0.0
			if last != nil {
				was, seconds = last.families[name], r.at.Sub(last.at).Seconds()
			}
			if value := s.how(was, is, seconds); !math.IsNaN(value) && !math.IsInf(value, 0) {
				v[s.name] = value
			}
		}
	}
	if used := r.families[usedMetric]; used != nil && v["size"] > 0 {
		v["free"] = max(0, v["size"]-sum(used))
	}
	return v
}

// Lag returns how far the other servers are behind this one, if it leads.
func (r *Reading) Lag() map[raft.NodeID]float64 {
	lag := map[raft.NodeID]float64{}
	for _, m := range r.families[lagMetric].GetMetric() {
		for _, l := range m.GetLabel() {
			id, err := strconv.ParseUint(strings.TrimPrefix(l.GetValue(), "S"), 10, 32)
			if l.GetName() == "peer" && err == nil {
				lag[raft.NodeID(id)] = value(m)
			}
		}
	}
	return lag
}

// level is a value as it is.
func level(_, is *dto.MetricFamily, _ float64) float64 { return sum(is) }

// highest returns the largest of a metric's values.
func highest(_, is *dto.MetricFamily, _ float64) (largest float64) {
	for _, m := range is.GetMetric() {
		largest = max(largest, value(m))
	}
	return largest
}

// rate is how much a value grows in a second; that of a histogram is its count. After a restart it
// began anew.
func rate(was, is *dto.MetricFamily, seconds float64) float64 {
	if was == nil || seconds <= 0 || sum(is) < sum(was) {
		return math.NaN()
	}
	return (sum(is) - sum(was)) / seconds
}

func sum(f *dto.MetricFamily) (all float64) {
	for _, m := range f.GetMetric() {
		all += value(m)
	}
	return all
}

// value is that of a metric of any type; of a histogram it is the count.
func value(m *dto.Metric) float64 {
	return m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetUntyped().GetValue() +
		float64(m.GetHistogram().GetSampleCount())
}

// slowest is what 99 of 100 did not exceed, as far as the buckets of a histogram tell.
func slowest(was, is *dto.MetricFamily, _ float64) float64 {
	if was == nil || len(is.GetMetric()) != 1 || len(was.GetMetric()) != 1 {
		return math.NaN()
	}
	now, before := is.GetMetric()[0].GetHistogram(), was.GetMetric()[0].GetHistogram()
	count := float64(now.GetSampleCount()) - float64(before.GetSampleCount())
	if count <= 0 || len(now.GetBucket()) != len(before.GetBucket()) {
		return math.NaN()
	}
	low, below := 0.0, 0.0 // the bound of the bucket before, and how many are up to there
	for i, b := range now.GetBucket() {
		upTo := float64(b.GetCumulativeCount() - before.GetBucket()[i].GetCumulativeCount())
		if upTo >= 0.99*count {
			if math.IsInf(b.GetUpperBound(), 1) {
				return low
			}
			return low + (b.GetUpperBound()-low)*(0.99*count-below)/(upTo-below)
		}
		low, below = b.GetUpperBound(), upTo
	}
	return low
}
