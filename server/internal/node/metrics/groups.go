package metrics

import (
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/raftarium/raftarium/server/wire"
)

// groups holds the registries of a server's additional Raft groups. Their metrics have the same
// names as those of the first group, plus a "group" label.
type groups struct {
	mu    sync.Mutex
	names []string
	all   prometheus.Gatherers
}

// Add includes the metrics of an additional Raft group in m's Handler.
func (m *Meter) Add(name string, group *Meter) {
	m.groups.mu.Lock()
	defer m.groups.mu.Unlock()
	m.groups.names = append(m.groups.names, name)
	m.groups.all = append(m.groups.all, group.Registry)
}

// Handler serves GET /metrics. The optional "group" parameter restricts the output to one Raft
// group.
func (m *Meter) Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		one := r.URL.Query().Get("group")
		wanted := prometheus.Gatherers{m.process}
		if one == "" || one == wire.FirstGroup {
			wanted = append(wanted, m.Registry)
		}
		m.groups.mu.Lock()
		for i, name := range m.groups.names {
			if one == "" || one == name {
				wanted = append(wanted, m.groups.all[i])
			}
		}
		m.groups.mu.Unlock()
		promhttp.HandlerFor(wanted, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	})
}
