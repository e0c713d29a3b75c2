package remote

// This file sends the requests of package membership.

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
)

// Submit implements membership.Cluster. If the request may have been executed, the error has the
// exit status exit.Undecided.
func (c *Cluster) Submit(ctx context.Context, s *survey.Survey, what, path string,
	body []byte) error {
	sent, err := c.PostOnce(ctx, leaderFirst(s), path, body)
	var r *endpoint.StatusError
	switch {
	case err == nil:
		return nil
	case IsClusterError(err), !sent:
		return fmt.Errorf("%s: %w", what, err)
	case !errors.As(err, &r):
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: the outcome is "+
			"unknown, see 'raftarium status': %w", what, Reason(err))}
	case r.Status == http.StatusUnauthorized:
		return c.TokenRequired(what)
	case r.Status == http.StatusGatewayTimeout:
		return exit.Error{Status: exit.Undecided, Err: fmt.Errorf("%s: %w", what, err)}
	}
	return r
}

// leaderFirst returns the addresses to try for an admin request: first the leader, then the
// endpoints, which forward requests to the leader. The leader is omitted for a cluster started by
// 'raftarium run', whose supervisor must handle every change itself.
func leaderFirst(s *survey.Survey) []string {
	p := s.Pool
	addresses := p.Seeds()
	if leader, _ := p.Leader(); leader != "" && !s.Local && !slices.Contains(addresses, leader) {
		addresses = append(addresses, leader)
	}
	// A change cannot safely be retried once it has been sent, so skip unresponsive servers.
	return p.Order(slices.DeleteFunc(addresses, p.TimedOut))
}
