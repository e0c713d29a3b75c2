// Package timeseries derives the data points for the web UI's charts from the Prometheus metrics of
// a Raftarium or etcd server.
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

// Values holds one sample of a server's time series, keyed by name:
//
//	writes          successful writes per second
//	failed          requests per second that were refused, or have no result
//	latency, fsync  99th percentile of successful writes and of fsyncs, in seconds
//	slowFsync       duration of a write and its fsync in seconds while the disk is slow; else 0
//	slowRoundTrip   the leader's longest round trip in seconds while a link is slow
//	free, size      bytes on the data disk, or in the backend quota for etcd
//	memory          resident memory of the process, in bytes
//	cpu             CPU usage, in cores
//	lag             entries that the server has not persisted yet, according to the leader
//
// A value that is not available is omitted. Names may be added but never removed.
type Values map[string]float64

// source defines how a value is computed. Its metrics field holds the name of the Raftarium metric,
// followed by the name of the equivalent etcd metric.
type source struct {
	name    string
	compute func(was, is *dto.MetricFamily, seconds float64) float64
	metrics [2]string
}

var sources = []source{
	{"writes", rate, [2]string{successfulWrites, "etcd_server_proposals_committed_total"}},
	{"latency", p99, [2]string{successfulWrites}},
	{"failed", rate, [2]string{failedRequests}},
	{"fsync", p99, [2]string{"raftarium_fsync_seconds",
		"etcd_disk_wal_fsync_duration_seconds"}},
	{"slowFsync", current, [2]string{"raftarium_slow_fsync_seconds"}},
	{"slowRoundTrip", highest, [2]string{"raftarium_slow_round_trip_seconds"}},
	{"free", current, [2]string{"raftarium_disk_free_bytes"}},
	{"size", current, [2]string{"raftarium_disk_size_bytes", "etcd_server_quota_backend_bytes"}},
	{"memory", current, [2]string{"process_resident_memory_bytes"}},
	{"cpu", rate, [2]string{"process_cpu_seconds_total"}},
}

const (
	lagMetric  = "raftarium_follower_lag_entries"
	lastMetric = "raftarium_last_index"
	usedMetric = "etcd_mvcc_db_total_size_in_bytes"
)

// Reading is one scrape of a server's metrics.
type Reading struct {
	at       time.Time
	families map[string]*dto.MetricFamily
}

// Read parses metrics in the Prometheus text format that were scraped at the given time.
func Read(text io.Reader, at time.Time) (*Reading, error) {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	all, err := parser.TextToMetricFamilies(text)
	if err != nil {
		return nil, err
	}
	splitRequests(all)

	r := &Reading{at: at, families: map[string]*dto.MetricFamily{}}
	for name, f := range all {
		if name == lagMetric || name == lastMetric || name == usedMetric ||
			slices.ContainsFunc(sources,
				func(s source) bool { return slices.Contains(s.metrics[:], name) }) {
			r.families[name] = f
		}
	}
	return r, nil
}

// Since computes the values for the interval since an earlier reading of the same server. If last
// is nil, rates and percentiles are omitted.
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
			if value := s.compute(was, is, seconds); !math.IsNaN(value) && !math.IsInf(value, 0) {
				v[s.name] = value
			}
		}
	}
	if used := r.families[usedMetric]; used != nil && v["size"] > 0 {
		v["free"] = max(0, v["size"]-sum(used))
	}
	return v
}

// Lag returns how many entries each follower is behind. It is empty unless the server is the
// leader. It omits the followers that have confirmed nothing to this leader: their lag is unknown.
func (r *Reading) Lag() map[raft.NodeID]float64 {
	lag := map[raft.NodeID]float64{}
	for _, m := range r.families[lagMetric].GetMetric() {
		if last := sum(r.families[lastMetric]); last > 0 && value(m) >= last {
			continue
		}
		for _, l := range m.GetLabel() {
			id, err := strconv.ParseUint(strings.TrimPrefix(l.GetValue(), "S"), 10, 32)
			if l.GetName() == "peer" && err == nil {
				lag[raft.NodeID(id)] = value(m)
			}
		}
	}
	return lag
}

// current returns the current value of a gauge.
func current(_, is *dto.MetricFamily, _ float64) float64 { return sum(is) }

// highest returns the maximum over all series of a metric.
func highest(_, is *dto.MetricFamily, _ float64) (largest float64) {
	for _, m := range is.GetMetric() {
		largest = max(largest, value(m))
	}
	return largest
}

// rate returns the per-second increase of a counter, or of a histogram's sample count. It returns
// NaN if the counter was reset by a restart.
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

// value returns the value of a counter or gauge, or the sample count of a histogram.
func value(m *dto.Metric) float64 {
	return m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetUntyped().GetValue() +
		float64(m.GetHistogram().GetSampleCount())
}

// p99 estimates the 99th percentile of the samples added to a histogram between two readings, by
// linear interpolation within a bucket.
func p99(was, is *dto.MetricFamily, _ float64) float64 {
	if was == nil || len(is.GetMetric()) != 1 || len(was.GetMetric()) != 1 {
		return math.NaN()
	}
	now, before := is.GetMetric()[0].GetHistogram(), was.GetMetric()[0].GetHistogram()
	count := float64(now.GetSampleCount()) - float64(before.GetSampleCount())
	if count <= 0 {
		return math.NaN()
	}
	low, below := 0.0, 0.0 // upper bound and cumulative count of the previous bucket
	for i, b := range now.GetBucket() {
		upTo := float64(b.GetCumulativeCount())
		if i < len(before.GetBucket()) { // a sum of no series has no buckets
			upTo -= float64(before.GetBucket()[i].GetCumulativeCount())
		}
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
