// Package peers is the transport for Raft messages between servers.
//
// Connections are one-way websockets. Each server dials every peer and sends on that connection
// (links.go, link.go), and only receives on the connections that its peers have dialed
// (receive.go). A connection starts with a JSON Hello, followed by one binary frame per message.
// Heartbeats and votes use a second connection, so that large messages cannot delay them
// (priority.go). All Raft groups on a server share these connections (groups.go). Delivery is best
// effort, because Raft retransmits.
//
// Both ends of a peer connection send pings, because TCP can take 15 minutes to notice a dead
// connection. The sender's pings can queue after 4 MiB of data, so they alone would time out on a
// slow link. TCP_USER_TIMEOUT works only on Linux, and not through a proxy.
package peers

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/tcpdial"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Version is the version of the peer protocol. A peer with a different version is rejected.
const Version = 1

// Hello is the JSON handshake that a server sends first on each peer connection. It identifies the
// sender and its cluster.
type Hello struct {
	Version int         `json:"version"`
	Group   uint64      `json:"group,string"`
	Cluster uuid.UUID   `json:"cluster"`
	From    raft.NodeID `json:"from"`
	Boot    uint32      `json:"boot"`
	// Level is the sender's feature level, which determines the commands that it can apply.
	Level uint32 `json:"level,omitempty"`
	// Address is the sender's own address, and Addresses holds the addresses that it knows for
	// other servers. The sender repeats the hello when they change.
	Address   string                 `json:"address,omitempty"`
	Addresses map[raft.NodeID]string `json:"addresses,omitempty"`
	// Record is the sender's record of its cluster. GroupRecords holds those of the additional
	// groups, by name.
	Record       *wire.Record            `json:"record,omitempty"`
	GroupRecords map[string]*wire.Record `json:"groupRecords,omitempty"`
	// Process is a random number that the sender chooses at startup. It lets the receiver detect a
	// restart even if Boot repeats, which can happen after the sender loses its data directory.
	// A hello without it is refused; see checkRelease.
	Process uint32 `json:"process,omitempty"`
	// Serial is a sequence number that starts again at 1 after a restart. Hellos on different
	// connections can arrive out of order, and the receiver ignores the records of the older one.
	Serial uint64 `json:"serial,omitempty"`
	// Stopping is set once the sender has begun a clean shutdown. It is only used to describe that
	// to operators.
	Stopping bool `json:"stopping,omitempty"`
}

// Peers manages one server's connections to the other servers. Its exported fields must be set
// before first use.
type Peers struct {
	Self    Hello // this server's hello, without Addresses
	Signer  *hmacauth.Signer
	Book    *address.Book
	Log     *slog.Logger
	Meter   *metrics.Meter
	Sockets *wsconn.Sockets
	Forward *http.Client // see NewForwarder
	TLS     tlsconfig.Config
	Dial    connlimit.DialFunc // see Dialer
	Store   store.Store        // source of entry payloads that are not in memory

	// Deliver passes an incoming message to the node loop. It blocks while the loop's queue is
	// full, and returns false if the loop has stopped.
	Deliver       func(m raft.Message) bool
	OnLost        func(m *raft.Message) // a connection failed before m was sent
	OnUnsent      func(m *raft.Message) // m's entries could not be read from the store
	OnPingTimeout func(id raft.NodeID)  // the peer stopped responding to pings
	// OnRoundTrip, if not nil, is called with the time that a peer took to answer a ping.
	OnRoundTrip func(id raft.NodeID, took time.Duration)

	// OnDisconnect is called when any peer connection has closed, after the last message from that
	// connection was delivered.
	OnDisconnect func()
	// Announce adds the records to this server's hello, and Meet receives each accepted hello
	// before the messages that follow it. Both may be nil.
	Announce, Meet func(h *Hello)
	// Post schedules f to run on the node loop.
	Post func(f func(now raft.Time)) bool

	inbound         connections // inbound main connections
	inboundPriority connections // inbound priority connections
	shutdowns       shutdowns
	outdated        sync.Map // the IDs of the peers whose last hello checkRelease refused

	// Once the node loop is running, only it may access these fields.
	Cut    map[raft.NodeID]bool // peers whose outgoing messages are dropped (fault injection)
	links  []*link
	config raft.Packed // the configuration last passed to Configure

	groups groupState
}

// hello returns this server's encoded Hello, including the current addresses of its peers.
func (p *Peers) hello() []byte {
	h := p.Self
	h.Stopping = p.shutdowns.own.Load()
	h.Addresses = p.Book.All()
	delete(h.Addresses, h.From)
	if p.Announce != nil {
		p.Announce(&h)
	}
	b, err := json.Marshal(h)
	if len(b) > maxHello { // hundreds of groups with dozens of voters
		h.GroupRecords = nil
		b, err = json.Marshal(h)
	}
	if err != nil {
		panic(err) // a Hello contains only numbers and strings
	}
	return b
}

// decodeHello parses a peer's Hello, and rejects one that is too large.
func decodeHello(b []byte) (h Hello, err error) {
	if len(b) > maxHello {
		return h, fmt.Errorf("the hello is longer than %d bytes", maxHello)
	}
	if err := json.Unmarshal(b, &h); err != nil {
		return h, fmt.Errorf("the hello is malformed: %w", err)
	}
	return h, nil
}

// Status returns a member's address and, if the member is unreachable, the reason.
func (p *Peers) Status(id raft.NodeID) wire.MemberStatus {
	m := wire.MemberStatus{ID: id, Name: id.String(), Address: p.Book.Address(id)}
	_, isOutdated := p.firstGroup().outdated.Load(id)
	switch err := p.Book.LastError(id); {
	case id == p.Self.From:
	case m.Address == "":
		m.Unreachable = "its address is not known"
	case err != nil:
		m.Unreachable = DescribeError(err)
	case isOutdated:
		m.Unreachable = errcode.PeerOutdated
	}
	return m
}

var dialer = &net.Dialer{Timeout: dialTimeout, Control: limitUnsent}

// Dialer returns the function with which the server id opens connections to its peers.
func Dialer(id raft.NodeID) connlimit.DialFunc { return testhook.Dialer(id, dialer) }

// newClient returns an HTTP client for requests to peers. If signer is not nil, requests are
// authenticated with the cluster secret, so the client follows no redirects and uses no proxy.
func newClient(t *http.Transport, config tlsconfig.Config, signer *hmacauth.Signer) *http.Client {
	if t.DialContext == nil {
		t.DialContext = tcpdial.With(dialer)
	}
	t.TLSHandshakeTimeout = dialTimeout
	config.Apply(t)
	c := &http.Client{Transport: t, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	if signer != nil {
		c.Transport = signer.Over(t)
	}
	return c
}

// NewForwarder returns the HTTP client that a server uses to forward requests to other members. If
// signer is nil, the caller must authorize its requests itself.
func NewForwarder(tlsConfig tlsconfig.Config, signer *hmacauth.Signer) *http.Client {
	return NewLimitedForwarder(tlsConfig, signer, nil)
}

// NewLimitedForwarder is NewForwarder with a dial function that limits its connections.
func NewLimitedForwarder(tlsConfig tlsconfig.Config, signer *hmacauth.Signer,
	dial connlimit.DialFunc) *http.Client {
	t := &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute, DialContext: dial}
	return newClient(t, tlsConfig, signer)
}

// log returns a logger that adds this server's ID to each line.
func (p *Peers) log() *slog.Logger { return p.Log.With("node", p.Self.From.String()) }
