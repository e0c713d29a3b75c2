package survey

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/admin/exit"
	"github.com/raftarium/raftarium/server/internal/admin/remote"
	"github.com/raftarium/raftarium/server/internal/timeutil"
	"github.com/raftarium/raftarium/server/wire"
)

// MaxLag is how many entries a server may be behind the leader and still count as caught up. When a
// learner is promoted, the leader replicates the remaining entries first, and gives up after 30 s.
const MaxLag = 10_000

// assess sets s.CanCommit and, if the cluster cannot commit, the reason in s.Why. A cluster can
// commit if it has a leader whose disk is not full, and a quorum of voters that are working in the
// leader's term.
func (s *Survey) assess() {
	leader := slices.IndexFunc(s.Servers, func(r Server) bool { return r.ID == s.Leader })
	var missing []string
	working := map[raft.NodeID]bool{}
	for i := range s.Servers {
		r := &s.Servers[i]
		if working[r.ID] = r.Connected; r.Role != "" {
			// Terms differ during an election, so compare them only if there is a leader.
			working[r.ID] = (r.Term == s.Term || leader < 0) && !r.DiskFull && !r.paused
		}
		if !working[r.ID] && (r.Member == "voter" || r.Member == "leaving") {
			missing = append(missing, r.ID.String())
		}
	}
	switch {
	case !HasQuorum(s.Members.Voters, s.Members.Outgoing, working):
		s.Why = "a majority of the voters is needed, and these do not take part: " +
			strings.Join(missing, ", ") + "; if they are gone for good, run 'raftarium doctor " +
			"DIR' where a server is left"
	case leader < 0:
		s.Why = "there is no leader; an election may be under way"
	case s.Servers[leader].DiskFull:
		s.Why = "the disk of the leader is full; delete keys, or make room"
	default:
		s.CanCommit = true
	}
	if !s.CanCommit && len(s.Slow) > 0 {
		s.Why += "; " + strings.Join(s.Slow, ", ")
	}
}

// Reflects reports whether the cluster's configuration already includes the given change.
func (s *Survey) Reflects(c *wire.ChangeRequest) bool {
	m := &s.Members
	return !slices.ContainsFunc(c.Vote, func(id raft.NodeID) bool {
		return !slices.Contains(m.Voters, id)
	}) && !slices.ContainsFunc(c.Learn, func(id raft.NodeID) bool {
		return !slices.Contains(m.Learners, id)
	}) && !slices.ContainsFunc(c.Remove, func(id raft.NodeID) bool {
		return slices.Contains(m.Voters, id) || slices.Contains(m.Learners, id)
	})
}

// HasQuorum reports whether the servers that are up include a majority of the voters and, during
// joint consensus, also a majority of the outgoing voters.
func HasQuorum(voters, outgoing []raft.NodeID, up map[raft.NodeID]bool) bool {
	for _, set := range [][]raft.NodeID{voters, outgoing} {
		n := 0
		for _, id := range set {
			if up[id] {
				n++
			}
		}
		if len(set) > 0 && n <= len(set)/2 {
			return false
		}
	}
	return true
}

// Wait repeats the survey until every member is running and caught up, or until wait has elapsed.
// If wait is 0, it surveys once and requires only that the cluster can commit. It returns the last
// survey, and an error that names the unmet condition.
func Wait(ctx context.Context, c *remote.Cluster, wait time.Duration) (*Survey, error) {
	for end := time.Now().Add(wait); ; {
		s, err := Take(ctx, c)
		switch {
		case err != nil:
		case !s.CanCommit:
			err = fmt.Errorf("the cluster cannot commit: %s", s.Why)
		case wait > 0:
			err = s.checkReady()
		}
		if err == nil || errors.As(err, new(exit.Error)) || remote.IsClusterError(err) ||
			time.Now().After(end) || !timeutil.Sleep(ctx, 200*time.Millisecond) {
			return s, err
		}
		c.ResetUnresponsive()
	}
}

// checkReady returns an error for the first member that is unhealthy, or else for a member that is
// lagging. A member whose lag is unknown, because the leader did not respond, counts as lagging.
func (s *Survey) checkReady() (late error) {
	for i := range s.Servers {
		r := &s.Servers[i]
		switch {
		case r.Problem != "":
			return fmt.Errorf("%v is not ready: %s", r.ID, r.Problem)
		case r.Role == "":
			return fmt.Errorf("%v does not answer", r.ID)
		case r.Term != s.Term || r.Lag == nil || *r.Lag > MaxLag:
			late = fmt.Errorf("%v has not caught up with the leader", r.ID)
		}
	}
	return late
}

// ExplainStall returns the reason why the cluster cannot commit, or err if the cluster has
// recovered in the meantime.
func ExplainStall(c *remote.Cluster, err error) error {
	ctx, cancel := c.DiagnosisContext()
	defer cancel()
	if _, why := Wait(ctx, c, 0); why != nil {
		return why
	}
	return err
}
