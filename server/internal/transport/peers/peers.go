// Package peers connects a server with the other servers of its cluster. Each server dials every
// other one and sends on that connection (links.go, link.go); on those that others have dialled it
// only receives (receive.go).
package peers

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/auth/hmacauth"
	"github.com/raftarium/raftarium/server/internal/auth/tlsconfig"
	"github.com/raftarium/raftarium/server/internal/node/metrics"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/internal/transport/connlimit"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
	"github.com/raftarium/raftarium/store"
)

// Version is the version of what members say to each other. Another one is refused.
const Version = 1

// Level grows by one when a later version puts commands into the log that earlier ones cannot
// apply; levelOf in package api names them. From GroupsLevel on a server can have several groups.
const (
	Level       = 3
	GroupsLevel = 2
)

// Hello is the first frame of a peer that wants to send messages, as JSON. It identifies the peer
// and its cluster.
type Hello struct {
	Version int         `json:"version"`
	Group   uint64      `json:"group,string"`
	Cluster uuid.UUID   `json:"cluster"`
	From    raft.NodeID `json:"from"`
	Boot    uint32      `json:"boot"`
	// Level says which commands the peer can apply, see the constant.
	Level uint32 `json:"level,omitempty"`
	// Address is the peer's own address, and Addresses has those of others, as far as it knows.
	// Another hello between messages updates them.
	Address   string                 `json:"address,omitempty"`
	Addresses map[raft.NodeID]string `json:"addresses,omitempty"`
}

// Peers are the other servers, as one server is connected with them. The fields must be set before
// the first use.
type Peers struct {
	Self    Hello // without the addresses of others
	Signer  *hmacauth.Signer
	Book    *address.Book
	Log     *slog.Logger
	Meter   *metrics.Meter
	Sockets *wsconn.Sockets
	Forward *http.Client // see NewForwarder
	TLS     tlsconfig.Config
	Store   store.Store // has the entries of messages that are not in memory

	// Deliver hands a message to the node loop. It waits while the loop is too busy, and returns
	// false when the loop has ended.
	Deliver func(m raft.Message) bool
	Lost    func(m *raft.Message) // is called for a message that a connection took with it,
	Unsent  func(m *raft.Message) // and for one whose bodies the store does not return
	Silent  func(id raft.NodeID)  // is called when a server has stopped answering

	// Disconnected is called when a connection with any server has ended, after the last message
	// from that connection was delivered.
	Disconnected func()
	// Post runs something on the node loop, soon.
	Post func(f func(now raft.Time)) bool

	receiving connections // the newest connection of each peer that sends
	prompts   connections // the second one of each, see promptLane

	// These belong to the node loop, or to the start before there is one.
	Cut    map[raft.NodeID]bool // to whom nothing is carried
	links  []*link
	config raft.Packed // the configuration by which the links were chosen last

	groups sharing
}

// hello returns what this server says of itself, and where the others are reached.
func (p *Peers) hello() []byte {
	h := p.Self
	h.Addresses = p.Book.All()
	delete(h.Addresses, h.From)
	b, err := json.Marshal(h)
	if err != nil {
		panic(err) // it has nothing but numbers and texts
	}
	return b
}

// decodeHello reads what a peer says of itself, and of others.
func decodeHello(b []byte) (h Hello, err error) {
	if len(b) > maxHello {
		return h, fmt.Errorf("the hello is longer than %d bytes", maxHello)
	}
	if err := json.Unmarshal(b, &h); err != nil {
		return h, fmt.Errorf("the hello is malformed: %w", err)
	}
	return h, nil
}

// Status returns where a member is reached, and why it is not.
func Status(book *address.Book, self, id raft.NodeID) wire.MemberStatus {
	m := wire.MemberStatus{ID: id, Name: id.String(), Address: book.Address(id)}
	switch err := book.Trouble(id); {
	case id == self:
	case m.Address == "":
		m.Unreachable = "its address is not known"
	case err != nil:
		m.Unreachable = inWords(err)
	}
	return m
}

var dialer = &net.Dialer{Timeout: dialTime, Control: keepUnsentShort}

// client returns an HTTP client by which members reach each other. Its requests prove the secret if
// there is a signer, so it follows no redirection and uses no proxy.
func client(t *http.Transport, encrypt tlsconfig.Config, signer *hmacauth.Signer) *http.Client {
	if t.DialContext == nil {
		t.DialContext = dialer.DialContext
	}
	encrypt.Apply(t)
	c := &http.Client{Transport: t, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	if signer != nil {
		c.Transport = signer.Over(t)
	}
	return c
}

// NewForwarder makes the HTTP client by which members pass requests on to each other. Without a
// signer its requests need another authorization.
func NewForwarder(encrypt tlsconfig.Config, signer *hmacauth.Signer) *http.Client {
	return NewLimitedForwarder(encrypt, signer, nil)
}

// NewLimitedForwarder is NewForwarder with a limit on its connections, unless limit is nil.
func NewLimitedForwarder(encrypt tlsconfig.Config, signer *hmacauth.Signer,
	limit *connlimit.Dialer) *http.Client {
	t := &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: time.Minute}
	if limit != nil {
		t.DialContext = limit.Wrap(dialer.DialContext)
	}
	return client(t, encrypt, signer)
}

// log returns the log for lines that name this server.
func (p *Peers) log() *slog.Logger { return p.Log.With("node", p.Self.From.String()) }
