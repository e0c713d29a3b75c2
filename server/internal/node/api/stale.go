package api

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// stale is the query parameter that requests a stale read, which is served from the local state
// machine without contacting the leader.
const stale = "stale"

// Stale runs a query on the local state machine without contacting the leader. The returned Place
// holds the server's applied index and current term.
func (s *Service) Stale(ctx context.Context, query []byte) (Place, []byte, error) {
	if err := s.beginRequests(1); err != nil {
		return Place{}, nil, err
	}
	defer s.endRequests(1)
	return s.readLocal(ctx, query)
}

// readLocal implements Stale. The server's own reads call it directly, so that they neither use up
// the clients' limit of requests nor fail because of it.
func (s *Service) readLocal(ctx context.Context, query []byte) (Place, []byte, error) {
	replied := s.Node.ReadStale(query)
	if replied == nil {
		return Place{}, nil, respond.Stopping()
	}
	select {
	case r := <-replied:
		return placeOf(&r), r.Result, s.problemOfRead(&r)
	case <-ctx.Done():
		return Place{}, nil, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Text: "the server was too busy to answer in time", Why: raft.WhyTooMany}
	}
}

// getStale is like Do for a Get, but performs a stale read.
func (s *Service) getStale(ctx context.Context, cmd machine.Command) (Place, machine.Result,
	error) {
	var res machine.Result
	if err := s.requireMachine("kv"); err != nil {
		return Place{}, res, err
	}
	if err := checkCommand(&cmd); err != nil {
		return Place{}, res, err
	}
	query := cmd.Encode()
	place, b, err := s.Stale(ctx, query)
	if err == nil {
		res, err = resultOf(query, b)
	}
	return place, res, err
}
