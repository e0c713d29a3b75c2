package api

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/internal/system/chanlock"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/wire"
)

// leaderDialTimeout is the minimum timeout for opening a multiplexed connection to the leader.
// After a failure, no dial is attempted for leaderDialBackoff, and requests are forwarded
// individually over HTTP.
const (
	leaderDialTimeout = time.Second
	leaderDialBackoff = 5 * time.Second
)

// leaderConn caches the multiplexed connection on which this server forwards writes to the current
// leader.
type leaderConn struct {
	mu     chanlock.Mutex // held during a dial, whose result all callers need
	leader raft.NodeID
	conn   *multiplex.Conn
	failed time.Time // time of the last failed dial
}

// get returns the connection to the leader, dialing it if necessary.
func (w *leaderConn) get(ctx context.Context, s *Service,
	leader raft.NodeID) (*multiplex.Conn, error) {
	w.mu.Lock()
	defer w.mu.Unlock()

	leaderCtx := s.Node.LeaderContext(leader)
	switch {
	case leaderCtx == nil:
		return nil, multiplex.ErrUnsent
	case w.leader == leader && w.conn != nil && w.conn.Err() == nil:
		return w.conn, nil
	case w.leader == leader && time.Since(w.failed) < leaderDialBackoff:
		return nil, multiplex.ErrUnsupported
	}

	// Extend the timeout on a slow link. A dial takes up to three round trips, and the heartbeat
	// timeout is an upper bound on one round trip.
	slow := 3 * time.Duration(s.Node.Status().HeartbeatTimeout) * time.Microsecond
	ctx, cancel := context.WithTimeout(ctx, max(leaderDialTimeout, slow))
	defer cancel()

	address := s.Node.Peers.TLS.URL(s.Book.Address(leader), s.path(multiplex.Path))
	conn, err := multiplex.Dial(ctx, s.Node.Peers.Forward, address, http.Header{
		wire.HeaderCluster:   {s.cluster},
		wire.HeaderForwarded: {strconv.FormatUint(uint64(s.Node.Raft.ID), 10)}})
	w.leader, w.conn, w.failed = leader, conn, time.Time{}
	if err != nil {
		w.failed = time.Now()
		return nil, err
	}

	s.Node.Peers.Sockets.Go(func() {
		select {
		case <-leaderCtx.Done(): // allow time for responses in flight
			timeutil.Sleep(s.Node.Peers.Sockets.Live, deposedGrace)
		case <-s.Node.Peers.Sockets.Live.Done():
		case <-conn.Done():
		}
		conn.Close(errLeaderGone)
	})
	return conn, nil
}

var errLeaderGone = errors.New("the other server no longer leads, or this one is shutting down")
