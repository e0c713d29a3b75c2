package api

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// stale is the parameter of a read that the server answers from what it has applied, without asking
// the leader.
const stale = "stale"

// Stale answers a query from what this server has applied. The place is that of the last entry
// that it had applied then, and the server's term.
func (s *Service) Stale(ctx context.Context, query []byte) (Place, []byte, error) {
	if err := s.enter(1); err != nil {
		return Place{}, nil, err
	}
	defer s.leave(1)
	replied := s.Node.ReadStale(query)
	if replied == nil {
		return Place{}, nil, respond.Stopping()
	}
	select {
	case r := <-replied:
		return placeOf(&r), r.Result, nil
	case <-ctx.Done():
		return Place{}, nil, &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
			Text: "the server was too busy to answer in time", Why: raft.WhyTooMany}
	}
}

// getStale is Do for a stale read of a key.
func (s *Service) getStale(ctx context.Context, cmd machine.Command) (Place, machine.Result,
	error) {
	var res machine.Result
	if err := s.runs("kv"); err != nil {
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
