package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
)

// ExposeConnections registers metrics for the number of client connections, their limit and
// evictions.
func (m *Meter) ExposeConnections(stats func() connlimit.Stats) {
	gauge := func(name, help string, value func() int) {
		m.process.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Namespace: namespace,
			Name: name, Help: help}, func() float64 { return float64(value()) }))
	}
	gauge("client_connections", "Open connections on which a client has sent a request.",
		func() int { return stats().Clients })
	gauge("client_connections_limit", "How many connections of clients the limit on open files "+
		"allows.", func() int { return stats().Limit })
	for why, value := range map[string]func() uint64{
		"idle":    func() uint64 { return stats().Idle },
		"busy":    func() uint64 { return stats().Busy },
		"refused": func() uint64 { return stats().Refused },
	} {
		m.process.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
			Namespace: namespace, Name: "connections_shed_total",
			Help: "Connections that were closed because of the limit on open files: idle ones, " +
				"busy ones such as streams, and new ones that were refused.",
			ConstLabels: prometheus.Labels{"why": why}},
			func() float64 { return float64(value()) }))
	}
}
