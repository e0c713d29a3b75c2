package api

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/transport/multiplex"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
	"github.com/raftarium/raftarium/server/wire"
)

// wayTime bounds the opening of a pipe to the leader, and noWay is how long none is tried after
// that has failed: meanwhile requests are passed on one by one.
const (
	wayTime = time.Second
	noWay   = 5 * time.Second
)

// ways has the pipe over which this server passes requests on to the leader. There is one leader at
// a time, so there is one pipe.
type ways struct {
	mu     sync.Mutex
	leader raft.NodeID
	way    *multiplex.Conn
	failed time.Time // when no pipe could be opened to the leader
}

// to returns the pipe to the leader, and opens it if necessary.
func (w *ways) to(ctx context.Context, s *Service, leader raft.NodeID) (*multiplex.Conn, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	reign := s.Node.Reign(leader)
	switch {
	case reign == nil:
		return nil, multiplex.ErrUnsent
	case w.leader == leader && w.way != nil && w.way.Err() == nil:
		return w.way, nil
	case w.leader == leader && time.Since(w.failed) < noWay:
		return nil, multiplex.ErrNone
	}
	// On a long link the heartbeat timeout exceeds a round trip, and opening takes up to three.
	slow := 3 * time.Duration(s.Node.Status().HeartbeatTimeout) * time.Microsecond
	ctx, cancel := context.WithTimeout(ctx, max(wayTime, slow))
	defer cancel()
	address := s.Node.Peers.TLS.URL(s.Book.Address(leader), s.path(multiplex.Path))
	way, err := multiplex.Dial(ctx, s.Node.Peers.Forward, address, http.Header{
		wire.HeaderCluster:   {s.cluster},
		wire.HeaderForwarded: {strconv.FormatUint(uint64(s.Node.Raft.ID), 10)}})
	w.leader, w.way, w.failed = leader, way, time.Time{}
	if err != nil {
		w.failed = time.Now()
		return nil, err
	}
	s.Node.Peers.Sockets.Go(func() {
		select {
		case <-reign.Done(): // answers that are on their way have some time left
			wsconn.Sleep(s.Node.Peers.Sockets.Live, lateTime)
		case <-s.Node.Peers.Sockets.Live.Done():
		case <-way.Over():
		}
		way.Close(errEnded)
	})
	return way, nil
}

var errEnded = errors.New("the other server no longer leads, or this one is shutting down")
