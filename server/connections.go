package server

import (
	"context"
	"net"

	"github.com/raftarium/raftarium/server/internal/auth/connlimit"
)

// These file descriptors are reserved for the server's own use, so that client connections cannot
// exhaust them.
const (
	// filesPerServer is the sum of three allowances of 8 descriptors each. The first is for the
	// listener, the file "alive", DNS lookups and reads of credentials and /proc. The second is for
	// reading the log for clients and followers, and the third is for snapshot transfers.
	filesPerServer = 24
	// filesPerGroup covers the lock file, the active log segment, a new segment or metadata file, a
	// snapshot that is being written, and the connection that forwards requests to the leader.
	filesPerGroup = 5
	// filesPerPeer covers two incoming and two outgoing connections.
	filesPerPeer = 4
)

// minDials is the lowest value that the limits on outgoing connections can have.
const minDials = 8

// connections holds the limiters that keep client load from using up the server's file descriptors.
type connections struct {
	files    int // the total number of descriptors that the server may use
	accepted *connlimit.Limiter
	forwards connlimit.Dialer // for forwarding requests to the leader
	streams  connlimit.Dialer // for the event streams that feed the web UI; see Dial
}

// limitConnections creates the connection limiters. Their limits are recomputed as groups and
// members are added.
func (s *Server) limitConnections() {
	c := &s.connections
	c.files = s.cfg.MaxOpenFiles
	if c.files == 0 {
		c.files = connlimit.FileLimit() - connlimit.FilesInUse()
	}
	c.forwards.Limit = func() int { return s.budget().forwards }
	c.forwards.Reclaim = func() { s.peers.Forward.CloseIdleConnections() }
	c.streams.Limit = func() int { return s.budget().streams }
	c.accepted = connlimit.New(func() connlimit.Limits { return s.budget().accepted },
		s.cfg.Log.With("node", s.cfg.ID.String()))
	s.api.Meter.ExposeConnections(c.accepted.Stats)
}

// budget holds the maximum number of open connections of each kind.
type budget struct {
	accepted          connlimit.Limits
	forwards, streams int
}

func (s *Server) budget() budget {
	groups := s.groups.Len()
	// Reserve descriptors for two extra peers, because a joining server connects before it is in
	// the address book.
	peers := max(len(s.book.All())-1, 0) + 2
	free := s.connections.files - filesPerServer - groups*filesPerGroup - peers*filesPerPeer
	forwards, streams := max(free/6, minDials), max(free/8, minDials)
	return budget{accepted: connlimit.Split(free-forwards-streams, peers*filesPerPeer/2),
		forwards: forwards + groups, streams: streams}
}

// Dial opens a connection to another server, and counts it against this server's limit on open
// files. hub.Mount uses it.
func (s *Server) Dial(ctx context.Context, network, address string) (net.Conn, error) {
	return s.connections.streams.Wrap((&net.Dialer{}).DialContext)(ctx, network, address)
}
