package adapter

import (
	"encoding/json"
	"maps"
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

// Path is the URL path at which 'raftarium attach' expects a Handler.
const Path = "/raftarium/"

// writeTimeout is how long a client may fail to read before its connection is closed.
const writeTimeout = 10 * time.Second

// Handler serves the events of a program's nodes over HTTP. Mount it at Path.
type Handler struct {
	mu      sync.Mutex
	nodes   map[raft.NodeID]*Node
	peers   []string
	sockets *wsconn.Sockets
}

var _ http.Handler = (*Handler)(nil)

// NewHandler returns a handler for the given nodes.
func NewHandler(nodes ...*Node) *Handler {
	h := &Handler{nodes: map[raft.NodeID]*Node{}, sockets: wsconn.NewSockets()}
	for _, n := range nodes {
		h.Add(n)
	}
	return h
}

// Add adds a node. It replaces any earlier node with the same name.
func (h *Handler) Add(n *Node) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.nodes[n.ID] = n
}

// Peers sets the HTTP URLs of the other members, such as http://10.0.0.2:8080, and returns h.
// 'raftarium attach' can then discover the whole cluster from one address.
func (h *Handler) Peers(urls ...string) *Handler {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.peers = append(h.peers, urls...)
	return h
}

// Close closes all event streams and waits for their handlers to return.
func (h *Handler) Close() { h.sockets.Close() }

// Status is the JSON response that a Handler serves at Path.
type Status struct {
	Raftarium int      `json:"raftarium"` // the major version of the event format
	Engine    string   `json:"engine"`    // the Raft library
	Nodes     []Member `json:"nodes"`     // the nodes that this handler serves
	Members   []Member `json:"members"`   // all known members, including Nodes
	Peers     []string `json:"peers"`     // the URLs of the other members
	Why       string   `json:"why"`       // the reason if a node is unsupported
	Hint      string   `json:"hint"`      // the command that attaches to this program
}

// Member is a node's name and its ID in events (see Number).
type Member struct {
	Name   string      `json:"name"`
	Number raft.NodeID `json:"number"`
}

// ServeHTTP serves a Status at Path, and each node's event stream at Path + "NUMBER/v1/stream". It
// rejects requests with an Origin header, so that scripts on web pages cannot read the streams.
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
	_ = e.Encode(h.status(r.Host)) // a write error means that the client has disconnected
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
		maps.Copy(names, n.names)
		n.mu.Unlock()
	}
	for id, name := range names {
		s.Members = append(s.Members, Member{name, id})
	}
	return s
}

// noopGauge is a connection gauge for stream.Handler that does nothing.
type noopGauge struct{}

func (noopGauge) Inc() {}
func (noopGauge) Dec() {}

// serve streams the node's events to a websocket client.
func (n *Node) serve(w http.ResponseWriter, r *http.Request, sockets *wsconn.Sockets) {
	do := func(f func(raft.Time)) bool {
		n.mu.Lock()
		defer n.mu.Unlock()
		f(clock())
		return true
	}
	(&stream.Handler{Recorder: &n.recorder, Post: do, Clock: clock, WriteTimeout: writeTimeout,
		Do: func(_ <-chan struct{}, f func(raft.Time)) bool { return do(f) },
		Header: func() trace.Header {
			return trace.Header{Major: trace.Major, Minor: trace.Minor, Kind: trace.Live,
				Engine: n.Engine}
		}, Sockets: sockets, Connections: noopGauge{}}).ServeHTTP(w, r)
}
