package adapter

import (
	"encoding/json"
	"net/http"
	"path"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/events/stream"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// Path is where 'raftarium attach' looks for a Handler.
const Path = "/raftarium/"

// patience is how long a viewer may take no frame until its connection is closed.
const patience = 10 * time.Second

// Handler serves the events of the nodes of one program. A program mounts it at Path.
type Handler struct {
	mu      sync.Mutex
	nodes   map[raft.NodeID]*Node
	peers   []string
	sockets *wsconn.Sockets
}

var _ http.Handler = (*Handler)(nil)

// NewHandler returns the handler of some nodes.
func NewHandler(nodes ...*Node) *Handler {
	h := &Handler{nodes: map[raft.NodeID]*Node{}, sockets: wsconn.NewSockets()}
	for _, n := range nodes {
		h.Add(n)
	}
	return h
}

// Add adds a node, in place of an earlier one with that name.
func (h *Handler) Add(n *Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.nodes[n.ID] = n
}

// Peers names the URLs of the programs of other members, as http://10.0.0.2:8080. So one address is
// enough to see all of them.
func (h *Handler) Peers(urls ...string) *Handler {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.peers = append(h.peers, urls...)
	return h
}

// Close ends the connections of all viewers, and returns after that.
func (h *Handler) Close() { h.sockets.Close() }

// Status is what a Handler answers at Path.
type Status struct {
	Raftarium int      `json:"raftarium"` // the major version of the events
	Engine    string   `json:"engine"`    // the library
	Nodes     []Member `json:"nodes"`     // whose events are here
	Members   []Member `json:"members"`   // that these nodes know by name, themselves included
	Peers     []string `json:"peers"`     // URLs of other programs
	Why       string   `json:"why"`       // why nothing can be shown; empty for most
	Hint      string   `json:"hint"`      // for people
}

// Member is a node and its number.
type Member struct {
	Name   string      `json:"name"`
	Number raft.NodeID `json:"number"`
}

// ServeHTTP answers with a Status, or below it with the event stream of a node. Scripts of web
// pages cannot read the streams: browsers say from which page a websocket comes.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Origin") != "" {
		http.Error(w, "web pages may not read this; use 'raftarium attach'", http.StatusForbidden)
		return
	}
	at, streams := strings.CutSuffix(r.URL.Path, "/v1/stream")
	if !streams {
		h.serveStatus(w, r)
		return
	}
	number, err := strconv.ParseUint(path.Base(at), 10, 32)
	h.mu.Lock()
	n := h.nodes[raft.NodeID(number)]
	h.mu.Unlock()
	if err != nil || n == nil {
		http.Error(w, "no node has the number "+path.Base(at)+" here", http.StatusNotFound)
		return
	}
	n.serve(w, r, h.sockets)
}

func (h *Handler) serveStatus(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	_ = e.Encode(h.status(r.Host)) // the client may be gone
}

func (h *Handler) status(host string) Status {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := Status{Raftarium: trace.Major, Peers: h.peers, Hint: "raftarium attach http://" + host}
	names := map[raft.NodeID]string{}
	for id, n := range h.nodes {
		s.Engine = n.Engine
		if n.Why != "" {
			s.Why = n.Why
			continue
		}
		s.Nodes = append(s.Nodes, Member{n.Name, id})
		n.mu.Lock()
		for id, name := range n.names {
			names[id] = name
		}
		n.mu.Unlock()
	}
	for id, name := range names {
		s.Members = append(s.Members, Member{name, id})
	}
	return s
}

// uncounted is for stream.Handler, which counts connections.
type uncounted struct{}

func (uncounted) Inc() {}
func (uncounted) Dec() {}

// serve sends the events of a node to a viewer.
func (n *Node) serve(w http.ResponseWriter, r *http.Request, sockets *wsconn.Sockets) {
	do := func(f func(raft.Time)) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		f(clock())
		return true
	}
	(&stream.Handler{Recorder: &n.recorder, Post: do, Clock: clock, Patience: patience,
		Do: func(_ <-chan struct{}, f func(raft.Time)) bool { return do(f) },
		Header: func() trace.Header {
			return trace.Header{Major: trace.Major, Minor: trace.Minor, Kind: trace.Live,
				Engine: n.Engine}
		}, Sockets: sockets, Connections: uncounted{}}).ServeHTTP(w, r)
}
