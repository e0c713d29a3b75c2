package server

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/auth/authz"
	"github.com/raftarium/raftarium/server/internal/node/api"
	"github.com/raftarium/raftarium/server/internal/transport/peers"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Guard decides which HTTP requests and websockets a server accepts, and which of them may do more
// than clients may. Its fields are the address on which the server listens (Bind), the names under
// which it can be reached (Hosts), the pages of other origins that may use it (Origins, Public),
// the Token and the Secret that authorize requests, and the longest body of a request (MaxBody).
type Guard = authz.Guard

// HostNames returns the host names in a list that a person wrote: school.example,
// school.example:8080, http://school.example/raft/ and [::1]:8080 each name one. Ports and paths
// are ignored, because a server answers under a name at every port. An item may hold several names,
// separated by commas or spaces. The error says what is wrong with a name.
func HostNames(written []string) ([]string, error) { return authz.HostNames(written) }

// PageOrigins returns the origins of pages in a list that a person wrote: https://school.example,
// https://school.example:443/raft/ and HTTPS://School.Example are the same origin. Items may hold
// several, as in HostNames. The error says what is wrong with an origin.
func PageOrigins(written []string) ([]string, error) { return authz.PageOrigins(written) }

// Problem is an error that describes why a request did not succeed: an HTTP Status and one
// sentence, Text. If Outcome is raft.OutcomeUnknown the request may still be applied; otherwise it
// will not be. Retry means that the same request may succeed soon. Why is the core's reason, and
// Leader the server that leads, where they are known. Index, Term and Pos are the place of a read
// that found nothing, or of the first entry that is still kept.
type Problem = respond.Problem

// PeerHello is the first frame of a member that wants to send messages to another one, as JSON. It
// identifies the member and its cluster, and has the addresses of the members that it knows.
type PeerHello = peers.Hello

// PeerProtocol is what the other members of the cluster can ask of a server. Their secret was
// checked before.
type PeerProtocol interface {
	// Greet accepts a peer's hello, or returns an error that says why the peer is refused.
	Greet(h PeerHello) error
	// Receive takes a message from a peer whose hello was accepted. It waits while the node is too
	// busy. After an error no more messages of this peer are taken.
	Receive(h PeerHello, m raft.Message) error
}

var _ PeerProtocol = (*peers.Peers)(nil)

// ClientProtocol is what clients and administrators can ask of a server. Its errors are *Problem. A
// server that does not lead names the leader in it, and the caller asks there. It has the requests
// of the first release; the HTTP API has more.
type ClientProtocol interface {
	// Do executes a command on keys and values. A read is linearizable: this server answers it once
	// it has applied the index that the leader names.
	Do(ctx context.Context, c machine.Command) (Place, machine.Result, error)
	// Append appends a body to the ledger.
	Append(ctx context.Context, body []byte) (Place, error)
	// Entry reads a committed body of the ledger from this server. It reports a missing body only
	// after asking the leader how far the ledger is committed.
	Entry(ctx context.Context, i raft.Index) (Place, []byte, error)
	// Bytes reads the committed bodies of the ledger as one sequence of bytes: from a position on,
	// up to size bytes, MaxValue and the committed position. The place is that of the first byte.
	// It is after pos if members were changed there.
	Bytes(ctx context.Context, pos, size uint64) (Place, []byte, error)
	// Call calls a registered handler.
	Call(ctx context.Context, name string, body []byte) ([]byte, error)
	// Metadata returns the members of the cluster and its leader, as far as this server knows.
	Metadata() wire.Metadata
	// Transfer transfers leadership to a server, or to the best one if to is 0, and waits until it
	// leads.
	Transfer(ctx context.Context, to raft.NodeID) (Place, error)
	// Change changes the members and waits until the change is committed.
	Change(ctx context.Context, change raft.Change) (Place, error)
}

var _ ClientProtocol = (*api.Service)(nil)

// Place is the position of a committed entry: its Index and Term, and Pos, the byte position of a
// ledger's body.
type Place = api.Place

// Written is the JSON answer to a successful write.
type Written = api.Written

// Keys passes requests for keys to kv and all others to next. A key is the rest of the path as it
// was sent, unescaped once. A ServeMux would clean slashes and dots out of it and redirect a
// request for a//b to the key a/b, so Keys must stand before every mux.
func Keys(kv, next http.Handler) http.Handler { return api.Keys(kv, next) }

// Methods returns the methods that a mux takes for the path of a request, in the form of the header
// Allow; empty if there are none. Methods that only the pattern rest would take are left out.
func Methods(mux *http.ServeMux, r *http.Request, rest string) string {
	return api.Methods(mux, r, rest)
}

// NodeStatusOf converts the status of a running node for JSON.
func NodeStatusOf(st *raft.Status, store string) wire.NodeStatus {
	return api.NodeStatusOf(st, store)
}
