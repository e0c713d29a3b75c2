package membership

// This file transfers leadership.

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// ErrOnlyVoter is wrapped by the error of a transfer in a cluster that has one voter.
var ErrOnlyVoter = errors.New("the only server with a vote")

// lateElectionTimeout is how long Transfer waits for a new leader after a request whose outcome is
// unknown. It equals the longest adaptive election timeout.
const lateElectionTimeout = 5 * time.Second

// Transfer moves leadership to the given server, or to one that the leader chooses if to is 0.
// before is a current survey of the cluster. Transfer returns a survey that shows the new leader.
func Transfer(ctx context.Context, c Cluster, before *survey.Survey,
	to raft.NodeID) (*survey.Survey, error) {
	const what = "transferring leadership"
	err := submit(ctx, c, what, "/v1/admin/transfer", wire.TransferRequest{Node: to},
		func(s *survey.Survey) error {
			if to == 0 && len(s.Members.Voters) == 1 {
				return fmt.Errorf("%s: %s is %w", what, humanize.List(s.Members.Voters),
					ErrOnlyVoter)
			}
			return nil
		})
	if e, ok := errors.AsType[exit.Error](err); ok && e.Status == exit.Undecided {
		// The leader gives up on a transfer after one election timeout. A target whose fsync takes
		// longer usually still wins the election, so poll the cluster to see whether it has.
		ctx, cancel := context.WithTimeout(ctx, lateElectionTimeout)
		defer cancel()
		if s, _ := awaitLeader(ctx, c, before, to); s != nil && s.Leader != before.Leader {
			return s, nil
		}
	}
	if err != nil {
		return nil, err
	}
	return awaitLeader(ctx, c, before, to)
}

// awaitLeader polls the cluster until the given server leads. If to is 0, it waits for any leader
// of a term after before.Term.
func awaitLeader(ctx context.Context, c Cluster, before *survey.Survey,
	to raft.NodeID) (*survey.Survey, error) {
	for {
		s, err := survey.Take(ctx, c)
		if endpoint.IsClusterError(err) {
			return nil, err
		}
		if err == nil && hasAwaitedLeader(s, before, to) {
			return s, nil
		}
		if !timeutil.Sleep(ctx, 50*time.Millisecond) {
			return nil, fmt.Errorf("leadership was transferred, but no server has said yet that "+
				"it leads: %w", ctx.Err())
		}
	}
}

// hasAwaitedLeader reports whether the survey s shows the server with the ID to as the leader. If
// to is 0, it reports whether s shows any leader in a term after before.Term.
func hasAwaitedLeader(s, before *survey.Survey, to raft.NodeID) bool {
	if s.Leader == 0 {
		return false
	}
	return s.Leader == to || (to == 0 && s.Term > before.Term)
}
