package membership

// This file waits for a learner to catch up.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// Obstacle is the reason why a learner is not catching up.
type Obstacle struct {
	Text string
	// Unreachable is the learner if it may not have been started, and otherwise nil.
	Unreachable *survey.Server
	Survey      *survey.Survey // the survey that shows the obstacle
}

// CatchUpError reports that a learner was not promoted, because it has not caught up.
type CatchUpError struct {
	ID  raft.NodeID
	Err error
	// Last describes the learner at the last complete survey, if the context ended the wait.
	Last string
}

// Error implements error.
func (e *CatchUpError) Error() string {
	return fmt.Sprintf("%v has no vote yet and stays a learner: %v", e.ID, e.Err)
}

// Unwrap returns the reason.
func (e *CatchUpError) Unwrap() error { return e.Err }

// quietPeriod is how long catchUp waits before it starts to report why it is waiting.
const quietPeriod = time.Second

// longCatchUp is the time after which the missing entries are reported as an obstacle.
const longCatchUp = 5 * time.Second

// catchUp polls until a learner has caught up with the leader, and reports progress meanwhile.
func (m *Changer) catchUp(ctx context.Context, id raft.NodeID) error {
	reported, last, begun := "", "", time.Now()
	var progress survey.Progress
	for {
		s, err := survey.Inspect(ctx, m.Cluster)
		if ctx.Err() != nil && !endpoint.IsClusterError(err) { // the survey may be incomplete
			return &CatchUpError{ID: id, Err: errors.New("the wait was ended"), Last: last}
		}

		var missing uint64
		var why Obstacle
		if err == nil {
			missing, why, err = assessLearner(s, id, &progress)
		}

		switch {
		case err == errNoLongerMember && time.Since(begun) < resultTimeout:
			timeutil.Sleep(ctx, 50*time.Millisecond)
			continue // a follower may not have received the change that added it yet
		case err != nil:
			return &CatchUpError{ID: id, Err: err}
		case missing > 0:
			last = fmt.Sprintf("it lacks %d entries of the group %s", missing, wire.FirstGroup)
			if time.Since(begun) > longCatchUp {
				m.Progress.WaitingForGroup(fmt.Sprintf("%v has not caught up: %s", id, last))
			}
			m.Progress.CatchingUp(id, missing)
		case why.Text == "":
			return nil
		default:
			last = why.Text
			if last != reported && time.Since(begun) > quietPeriod {
				why.Survey, reported = s, last
				m.Progress.Waiting(id, why)
			}
		}

		timeutil.Sleep(ctx, 200*time.Millisecond)
	}
}

var errNoLongerMember = errors.New("it is no longer a member")

// assessLearner returns how many entries a learner lacks, or else the obstacle that keeps it from
// catching up, or else an error if waiting is useless. All are zero if it has caught up.
func assessLearner(s *survey.Survey, id raft.NodeID, progress *survey.Progress) (uint64, Obstacle,
	error) {
	if err := s.RefusalOf(id); err != nil {
		return 0, Obstacle{}, err
	}
	if s.Leader == 0 {
		return 0, Obstacle{Text: "there is no leader"}, nil
	}
	r := member(s, id)
	if r == nil {
		return 0, Obstacle{}, errNoLongerMember
	}

	missing := s.Missing(r, progress.Goal(s, time.Now()))
	switch running := r.Connected || r.Role != ""; {
	case running && r.TooOld:
		return 0, Obstacle{}, errors.New(r.Problem)
	case running && r.Unconfirmed != nil && missing == 0:
		return 0, Obstacle{}, nil
	case running && r.Unconfirmed != nil:
		return max(missing, *r.Unconfirmed), Obstacle{}, nil
	case s.LeaderHidden() && r.Problem == "":
		// The lag is unknown here, but the leader also waits before it promotes.
		return 0, Obstacle{}, nil
	case running:
		return 0, Obstacle{Text: "the leader's /metrics does not report its lag"}, nil
	case s.Local || r.Problem == "":
		return 0, Obstacle{Text: "it has not connected yet"}, nil
	}
	return 0, Obstacle{Text: r.Problem, Unreachable: r}, nil
}

// member returns the survey's entry for a server, or nil if it has none.
func member(s *survey.Survey, id raft.NodeID) *survey.Server {
	i := slices.IndexFunc(s.Servers, func(r survey.Server) bool { return r.ID == id })
	if i < 0 {
		return nil
	}
	return &s.Servers[i]
}
