package hub

import (
	"cmp"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	merging "github.com/raftarium/raftarium/server/internal/hub"
	"github.com/raftarium/raftarium/server/internal/protocol/catalog"
	"github.com/raftarium/raftarium/server/wire"
)

// Mount makes s serve the events of its whole cluster at /v1/watch, which 'raftarium attach',
// 'raftarium record' and the web UI read. Call it once on every server, before Start. Viewers need
// the same permission as clients that read keys, and cannot send commands. 'raftarium attach
// --allow-control' uses the HTTP API for those.
//
// No events are collected until the first viewer connects. Server.Shutdown disconnects the viewers.
func Mount(s *server.Server) error { return s.Mount("GET /v1/watch", &mounted{server: s}) }

// mounted serves /v1/watch for one Raft group of a server. It starts a Hub for the first viewer.
type mounted struct {
	cfg    server.Config
	server *server.Server
	mu     sync.Mutex
	hub    *merging.Hub
	over   bool

	group  string     // empty for the first group
	others []*mounted // the handlers of the other groups; only the first group has them
}

// ServerStarting receives the server's configuration before any other method is called.
func (w *mounted) ServerStarting(cfg server.Config) { w.cfg = cfg }

// OfGroup returns the handler for another Raft group.
func (w *mounted) OfGroup(name string) http.Handler {
	w.mu.Lock()
	defer w.mu.Unlock()
	g := &mounted{cfg: w.cfg, server: w.server, group: name, over: w.over}
	w.others = append(w.others, g)
	return g
}

// groups returns the names of all groups, if there are several.
func (w *mounted) groups() (names []string) {
	all := w.server.Groups()
	if len(all) > 1 {
		for i := range all {
			names = append(names, all[i].Name)
		}
	}
	return names
}

// machine returns the state machine of the group.
func (w *mounted) machine() string {
	for _, g := range w.server.Groups() {
		if g.Name == cmp.Or(w.group, wire.FirstGroup) {
			return g.Machine
		}
	}
	return w.cfg.Machine
}

// ServeHTTP implements http.Handler.
func (w *mounted) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
	h := w.open()
	if h == nil {
		http.Error(rw, "the server is shutting down", http.StatusServiceUnavailable)
		return
	}
	done := make(chan struct{})
	followed := make(chan struct{})
	go func() {
		defer close(followed)
		w.follow(h, done)
	}()
	defer func() { close(done); <-followed }()
	h.ServeHTTP(rw, r)
}

// open returns the hub, and starts it if necessary. It returns nil during shutdown.
func (w *mounted) open() *merging.Hub {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.over || w.hub != nil {
		return w.hub
	}
	w.hub = merging.New(merging.Config{Cluster: catalog.ID(w.cfg.Cluster, w.group),
		Group: w.group, Groups: w.groups, Members: w.members(), Secrets: w.server.Secrets,
		TLS: w.server.TLS(), Dial: w.server.Dial,
		Store: w.cfg.Store, Machine: w.machine(), Title: "seen from " + w.cfg.ID.String(),
		Build: w.cfg.Build, Raft: w.cfg.Raft, May: mayWatch, Log: w.cfg.Log,
		AwaitViewer: true,
		Guard:       w.server.Guard()})
	return w.hub
}

// members returns the current members and this server, sorted by ID.
func (w *mounted) members() (ms []trace.Member) {
	own := w.cfg.ID
	ms = []trace.Member{{ID: own, Name: own.String(), Address: cmp.Or(w.cfg.Members[own],
		w.cfg.Joined[own])}}
	for _, m := range w.server.Metadata().Members {
		if m.ID != own {
			ms = append(ms, trace.Member{ID: m.ID, Name: m.Name, Address: m.Address})
		}
	}
	slices.SortFunc(ms, func(a, b trace.Member) int { return cmp.Compare(a.ID, b.ID) })
	return ms
}

// followTime is how often the member list of a hub is refreshed while it has viewers.
const followTime = 500 * time.Millisecond

// follow adds new members to the hub until done is closed.
func (w *mounted) follow(h *merging.Hub, done <-chan struct{}) {
	t := time.NewTicker(followTime)
	defer t.Stop()
	for first := true; ; first = false {
		for _, m := range w.members() {
			h.Join(m)
			if !first { // the servers' event histories must come first
				w.reportProcess(h, m)
			}
		}
		select {
		case <-t.C:
		case <-done:
			return
		}
	}
}

// reportProcess sends viewers a member's address if it has changed. It includes the process ID only
// for the local server, because the other IDs are not known here.
func (w *mounted) reportProcess(h *merging.Hub, m trace.Member) {
	facts := []trace.Fact{{Name: "Address", Value: m.Address}}
	if m.ID == w.cfg.ID {
		facts = append(facts, trace.Fact{Name: "Process", Value: strconv.Itoa(os.Getpid())})
	}
	if n := h.State().Node(m.ID); n != nil && m.Address != "" && n.Fact("Address") != m.Address {
		h.Tell(trace.Measured{Node: m.ID, Facts: facts})
	}
}

// ServerStopping closes the hubs of all groups, which notify their viewers.
func (w *mounted) ServerStopping() {
	w.mu.Lock()
	h := w.hub
	w.hub, w.over = nil, true
	others := w.others
	w.mu.Unlock()
	for _, g := range others {
		g.ServerStopping()
	}
	if h != nil {
		h.Close()
	}
}

// mayWatch returns the reason why viewers cannot send commands.
func mayWatch(merging.Visitor) string {
	return "a page that is connected directly to a server can only watch; to act on the cluster, " +
		"run 'raftarium attach' with --allow-control"
}
