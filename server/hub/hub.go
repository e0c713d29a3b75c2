// Package hub streams the events of a whole cluster to viewers, such as the web UI and 'raftarium
// attach'. A hub merges the events of all servers into one order, and checks Raft's properties. A
// slow viewer never blocks a server: the hub drops events for it, and reports how many.
//
// Most programs need only [Mount]. [New] starts a hub that you serve yourself, for example in a
// process that is not a server.
package hub

import (
	"crypto/tls"
	"log/slog"
	"net/http"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server"
	merging "github.com/raftarium/raftarium/server/internal/hub"
)

// Config describes the cluster of a Hub, and who may watch it.
type Config struct {
	Cluster uuid.UUID
	Members []trace.Member // with their addresses

	// Secret authenticates the hub to the servers. If Secrets is not nil, it is called instead to
	// get the current secrets, so that they can be rotated. See Server.Secrets.
	Secret  string
	Secrets func() []string
	// TLS returns the configuration for the next connection to a server, as the result of
	// Server.TLS does. If TLS is nil, connections are not encrypted.
	TLS func() *tls.Config

	// Guard restricts the stream to viewers that may read keys, and ends it when their token is
	// revoked. If it is nil, a hub that is mounted on a Server uses that server's guard. A hub
	// with neither accepts only local clients, and rejects cross-origin requests.
	Guard *server.Guard

	// Title, Store, Machine and the timeouts in Raft are only displayed to viewers.
	Title, Store, Machine string
	Raft                  raft.Config

	// Log receives an error for each property that is violated. If it is nil, slog.Default is used.
	Log *slog.Logger
}

// Hub merges and checks the events of a cluster. Its viewers can only watch.
type Hub struct{ hub *merging.Hub }

// New starts a hub, which connects to the servers. Call Close to end it.
func New(cfg Config) *Hub {
	return &Hub{merging.New(merging.Config{Cluster: cfg.Cluster, Members: cfg.Members,
		Secret: cfg.Secret, Secrets: cfg.Secrets, TLS: cfg.TLS, Guard: cfg.Guard, Title: cfg.Title,
		Store: cfg.Store, Machine: cfg.Machine, Raft: cfg.Raft, Log: cfg.Log})}
}

// ServeHTTP serves the websocket /v1/watch. It authorizes viewers as Config.Guard describes. The
// Host and Origin headers must be checked by Guard.Wrap, as they are after Server.Mount.
func (h *Hub) ServeHTTP(w http.ResponseWriter, r *http.Request) { h.hub.ServeHTTP(w, r) }

// Join connects to a server that has joined the cluster, or that has a new address.
func (h *Hub) Join(m trace.Member) { h.hub.Join(m) }

// Leave disconnects from a server that was removed permanently.
func (h *Hub) Leave(id raft.NodeID) { h.hub.Leave(id) }

// Tell adds an event that no server can report, such as a trace.Crashed. The channel is closed once
// the event is in the merged stream. It stays open if the hub ends first.
func (h *Hub) Tell(body trace.Body) (told <-chan struct{}) { return h.hub.Tell(body) }

// Close ends the hub, informs its viewers, and waits until all its goroutines have ended.
func (h *Hub) Close() { h.hub.Close() }
