package timeseries

// A server has one histogram of its clients' requests, with a series for each kind and result. This
// file adds those up to the two histograms that the charts need.

import (
	dto "github.com/prometheus/client_model/go"

	"github.com/raftarium/raftarium/server/internal/node/metrics"
)

const (
	requestsMetric = "raftarium_request_duration_seconds"

	// These are not exported by any server. splitRequests derives them.
	successfulWrites = "successful writes"
	failedRequests   = "failed requests"
)

// splitRequests adds successfulWrites and failedRequests to the metrics of a Raftarium server.
func splitRequests(families map[string]*dto.MetricFamily) {
	// A series appears only after its first request, so an idle server lacks requestsMetric.
	if families[lastMetric] == nil && families[requestsMetric] == nil {
		return
	}

	writes, failures := &dto.Histogram{}, &dto.Histogram{}
	for _, m := range families[requestsMetric].GetMetric() {
		switch kind := Label(m, "kind"); Label(m, "result") {
		case "ok":
			if metrics.IsWrite(kind) {
				addHistogram(writes, m.GetHistogram())
			}
		case "refused", "unknown", "failed":
			if kind != "call" { // what its handler has proposed or read is counted instead
				addHistogram(failures, m.GetHistogram())
			}
		}
	}

	families[successfulWrites] = &dto.MetricFamily{Metric: []*dto.Metric{{Histogram: writes}}}
	families[failedRequests] = &dto.MetricFamily{Metric: []*dto.Metric{{Histogram: failures}}}
}

// Label returns the value of a label of a series, or "" if it has none with that name.
func Label(m *dto.Metric, name string) string {
	for _, l := range m.GetLabel() {
		if l.GetName() == name {
			return l.GetValue()
		}
	}
	return ""
}

// addHistogram adds the samples of h to sum. Both must have the same bounds, unless sum is empty.
func addHistogram(sum, h *dto.Histogram) {
	sum.SampleCount = new(sum.GetSampleCount() + h.GetSampleCount())
	for i, b := range h.GetBucket() {
		if i == len(sum.Bucket) {
			sum.Bucket = append(sum.Bucket, &dto.Bucket{UpperBound: b.UpperBound})
		}
		total := sum.Bucket[i].GetCumulativeCount() + b.GetCumulativeCount()
		sum.Bucket[i].CumulativeCount = &total
	}
}
