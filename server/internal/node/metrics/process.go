package metrics

import (
	"runtime"
	"strconv"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/raftarium/raftarium/server/internal/node/diskspace"
	"github.com/raftarium/raftarium/store"
)

// exposeUsage shows what the server takes of its machine: memory, processor time and open files,
// as every program in Go tells them, and the room on its disk.
func (m *Meter) exposeUsage(r *Reader) {
	m.process.MustRegister(
		collectors.NewGoCollector(),
		&serialized{Collector: collectors.NewProcessCollector(collectors.ProcessCollectorOpts{})},
		prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
			Name: "request_body_bytes", Help: "Memory used by the bodies of open requests."},
			func() float64 { return float64(r.Bodies()) }),
	)
	if _, _, err := diskspace.Space("."); err == nil && r.Dir != "" {
		m.process.MustRegister(diskspace.NewCollector(namespace, r.Dir))
	}
}

// serialized makes concurrent requests take turns at a collector that opens files, so that they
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

// buildInfo tells in its labels which program this is; its value is always 1.
func buildInfo(r *Reader) prometheus.Collector {
	labels := prometheus.Labels{"version": r.Build, "go_version": runtime.Version(),
		"store_format": strconv.Itoa(store.Format), "peer_protocol": strconv.Itoa(r.Peers)}
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace, Name: "build_info",
		Help:        "The version of the program, in the labels; the value is always 1.",
		ConstLabels: labels}, func() float64 { return 1 })
}
