package metrics

import (
	"runtime"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/raftarium/raftarium/internal/logstore"
	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/server/internal/node/logqueue"
)

// exposeUsage registers the standard Go and process collectors, gauges for request body memory and
// disk space, and the counter of dropped log lines.
func (m *Meter) exposeUsage(r *Config) {
	m.process.MustRegister(
		collectors.NewGoCollector(),
		&serialized{Collector: collectors.NewProcessCollector(collectors.ProcessCollectorOpts{})},
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
			Name: "request_body_bytes", Help: "Memory used by the bodies of open requests."},
			func() float64 { return float64(r.Bodies()) }),
		prometheus.NewCounterFunc(prometheus.CounterOpts{Namespace: namespace,
			Name: "log_lines_dropped_total",
			Help: "Lines that were dropped because the output was blocked or not writable."},
			func() float64 { return float64(logqueue.Dropped()) }),
	)
	if _, _, err := diskspace.Space("."); err == nil && r.Dir != "" {
		m.process.MustRegister(diskspace.NewCollector(namespace, r.Dir))
	}
}

// serialized runs one Collect at a time on a collector that opens files, so that concurrent scrapes
// need only one file descriptor.
type serialized struct {
	prometheus.Collector
	mu sync.Mutex
}

// Collect implements prometheus.Collector.
func (s *serialized) Collect(out chan<- prometheus.Metric) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.Collector.Collect(out)
}

// buildInfo returns a gauge whose labels describe this build. Its value is always 1.
func buildInfo(r *Config) prometheus.Collector {
	labels := prometheus.Labels{"version": r.Build, "go_version": runtime.Version(),
		"store_format": strconv.Itoa(logstore.Format), "peer_protocol": strconv.Itoa(r.Peers)}
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace, Name: "build_info",
		Help:        "The version of the program, in the labels; the value is always 1.",
		ConstLabels: labels}, func() float64 { return 1 })
}
