package server

import (
	"context"
	"net"

	"github.com/raftarium/raftarium/server/internal/transport/connlimit"
)

// File descriptors that clients must leave free.
const (
	// filesPerServer covers the listener, name lookups, reads of credentials and of /proc (8),
	// reads of the log for clients and followers (8), and snapshots in transit (8).
	filesPerServer = 24
	// filesPerGroup covers the lock, the newest segment, a new segment or side file, a snapshot
	// that is being written, and the pipe to the group's leader.
	filesPerGroup = 5
	// filesPerPeer covers the two connections in each direction.
	filesPerPeer = 4
)

// minDials is the smallest limit on outgoing connections of one kind.
const minDials = 8

// connections divides the file descriptors between the log and what clients can cause.
type connections struct {
	files    int // descriptors that the server may use
	accepted *connlimit.Limiter
	forwards connlimit.Dialer // requests that are forwarded to the leader
	streams  connlimit.Dialer // the hubs that serve viewers
}

// limitConnections sets up the limits. They follow the number of groups and members.
func (s *Server) limitConnections() {
	c := &s.connections
	if c.files = s.cfg.MaxOpenFiles; c.files == 0 {
		c.files = connlimit.FileLimit() - connlimit.FilesInUse()
	}
	c.forwards.Limit = func() int { return s.budget().forwards }
	c.forwards.Reclaim = func() { s.peers.Forward.CloseIdleConnections() }
	c.streams.Limit = func() int { return s.budget().streams }
	c.accepted = connlimit.New(func() connlimit.Limits { return s.budget().accepted },
		s.cfg.Log.With("node", s.cfg.ID.String()))
	s.api.Meter.ExposeConnections(c.accepted.Stats)
}

// budget is how many connections of each kind may be open.
type budget struct {
	accepted          connlimit.Limits
	forwards, streams int
}

func (s *Server) budget() budget {
	groups := s.groups.Len()
	// The two extra peers are servers that join, and connect before their addresses are known.
	peers := max(len(s.book.All())-1, 0) + 2
	free := s.connections.files - filesPerServer - groups*filesPerGroup - peers*filesPerPeer
	forwards, streams := max(free/6, minDials), max(free/8, minDials)
	return budget{accepted: connlimit.Split(free-forwards-streams, peers*filesPerPeer/2),
		forwards: forwards + groups, streams: streams}
}

// Dial opens a connection to another server within this server's limit on open files, as hub.Config
// wants it.
func (s *Server) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return s.connections.streams.Wrap((&net.Dialer{}).DialContext)(ctx, network, address)
}
