package main

import (
	"cmp"
	"net/http"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/hub"
)

// watch lets viewers attach to this node and see the whole cluster. The hub that listens to the
// other nodes begins with the first viewer. Nobody acts from here: faults belong to who started
// the nodes.
type watch struct {
	cfg    server.Config
	server *server.Server
	mu     sync.Mutex
	hub    *hub.Hub
	over   bool

	group  string   // empty for the first one
	others []*watch // of the first one: those of the other groups
}

// OfGroup returns what lets viewers see another group.
func (w *watch) OfGroup(name string) http.Handler {
	w.mu.Lock()
	defer w.mu.Unlock()
	g := &watch{cfg: w.cfg, server: w.server, group: name, over: w.over}
	w.others = append(w.others, g)
	return g
}

// groups returns the names of all groups, if there are several.
func (w *watch) groups() (names []string) {
	all := w.server.Groups()
	if len(all) > 1 {
		for i := range all {
			names = append(names, all[i].Name)
		}
	}
	return names
}

// machine returns the state machine of the group.
func (w *watch) machine() string {
	for _, g := range w.server.Groups() {
		if g.Name == w.group {
			return g.Machine
		}
	}
	return w.cfg.Machine
}

// ServeHTTP implements http.Handler.
func (w *watch) ServeHTTP(rw http.ResponseWriter, r *http.Request) {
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

// open gives the hub, beginning it if need be; nil when the node is shutting down.
func (w *watch) open() *hub.Hub {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.over || w.hub != nil {
		return w.hub
	}
	w.hub = hub.New(hub.Config{Cluster: server.ClusterOf(w.cfg.Cluster, w.group),
		Group: w.group, Groups: w.groups, Members: w.members(), Secrets: w.server.Secrets,
		NeedsSecret: w.server.NeedsSecret, TLS: w.server.TLS(), Dial: w.server.Dial,
		Store: w.cfg.Store, Machine: w.machine(), Title: "seen from " + w.cfg.ID.String(),
		Build: w.cfg.Build, Raft: raft.DefaultConfig(), May: mayWatch, Log: w.cfg.Log,
		AwaitViewer: true})
	return w.hub
}

// members lists who takes part by now, and this node.
func (w *watch) members() (ms []trace.Member) {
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

// followTime is how often the hub of a node is told who takes part, while it has viewers.
const followTime = 500 * time.Millisecond

// follow lets a hub listen to those who come to take part.
func (w *watch) follow(h *hub.Hub, done <-chan struct{}) {
	t := time.NewTicker(followTime)
	defer t.Stop()
	for first := true; ; first = false {
		for _, m := range w.members() {
			h.Join(m)
			if !first { // what the servers still know of the past has to come before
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
func (w *watch) reportProcess(h *hub.Hub, m trace.Member) {
	facts := []trace.Fact{{Name: "Address", Value: m.Address}}
	if m.ID == w.cfg.ID {
		facts = append(facts, trace.Fact{Name: "Process", Value: strconv.Itoa(os.Getpid())})
	}
	if n := h.State().Node(m.ID); n != nil && m.Address != "" && n.Fact("Address") != m.Address {
		h.Tell(trace.Measured{Node: m.ID, Facts: facts})
	}
}

// close ends the hub; its viewers are told.
func (w *watch) close() {
	w.mu.Lock()
	h := w.hub
	w.hub, w.over = nil, true
	others := w.others
	w.mu.Unlock()
	for _, g := range others {
		g.close()
	}
	if h != nil {
		h.Close()
	}
}

// mayWatch says why viewers may only watch.
func mayWatch(hub.Visitor) string {
	return "servers started with 'raftarium serve' can only be watched"
}
