package survey

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
)

// Wait repeats the survey until every member is running and caught up, or until wait has elapsed.
// Unless c names a Raft group, that must hold in all groups, and they must have the same members.
//
// If wait is 0, it surveys once and requires only that the groups can commit. It returns the last
// survey, and an error that names the unmet condition. If the reports do not show whether the
// condition is met, the error has the exit status exit.Undecided.
//
// With any wait, evidence of two histories in one of those groups is an error; see CheckHistories.
// So are deleted log files, which end the wait at once.
func Wait(ctx context.Context, c GroupedCluster, wait time.Duration) (*Survey, error) {
	var progress Progress
	others := otherGroups{cluster: c, progress: map[string]*Progress{},
		caughtUp: map[string]bool{}}
	for end := time.Now().Add(wait); ; {
		s, err := Inspect(ctx, c)
		if errors.As(err, new(exit.Error)) || endpoint.IsClusterError(err) {
			return s, err
		}

		if err == nil {
			s.verify(ctx)
			err = s.checkHealthy()
		}
		if err != nil {
			progress = Progress{} // its goals will be out of date when the cluster is back
		}
		if err == nil && wait > 0 {
			err = s.checkReady(progress.Goal(s, time.Now()))
		}

		// Waiting does not bring deleted files back, and would delay the advice to take a backup.
		expired := !time.Now().Before(end) || (s != nil && s.withDeletedLog() != "")
		mayBeLastRound := err == nil || expired
		if mayBeLastRound && s != nil && !s.split && !c.NamesGroup() {
			groups := others.survey(ctx, s)
			if exit.Interrupted(ctx) {
				return nil, exit.ErrInterrupted
			}
			err = cmp.Or(s.checkHealthy(), err)
			if err == nil && wait > 0 {
				err = others.checkReady(s, groups)
			}
		}

		if err == nil || expired || !timeutil.Sleep(ctx, 200*time.Millisecond) {
			return s, err
		}
		c.ForgetTimeouts()
	}
}

// undecidedf formats an error with the exit status exit.Undecided.
func undecidedf(format string, a ...any) error {
	return exit.Error{Status: exit.Undecided, Err: fmt.Errorf(format, a...)}
}

// checkHealthy is like checkCommits, but also fails if servers refuse each other, or if log files
// were deleted.
func (s *Survey) checkHealthy() error {
	err := cmp.Or(s.RefusalOf(0), s.checkCommits())
	if s.split {
		err = errors.New(s.Why)
	}

	deleted := s.checkLogsExist()
	if deleted != nil && err != nil {
		// err is not wrapped, because its exit status may be that of an unknown state.
		return fmt.Errorf("%w; also, %v", deleted, err)
	}
	return cmp.Or(deleted, err)
}

// checkCommits returns an error unless the cluster is known to be able to commit.
func (s *Survey) checkCommits() error {
	switch {
	case s.Unknown:
		return undecidedf("the cluster's state is unknown: %s", s.Why)
	case !s.CanCommit:
		return fmt.Errorf("the cluster %s: %s", s.Inability(), s.Why)
	}
	return nil
}

// checkReady returns an error for the first member that is unhealthy, or else for a member that has
// not reached goal, or else for a member whose lag is unknown.
func (s *Survey) checkReady(goal raft.Index) error {
	var late, unknown error
	for i := range s.Servers {
		switch r := &s.Servers[i]; {
		case r.Member == "none": // 'raftarium run' also lists the servers that were removed
		case r.Problem != "":
			return fmt.Errorf("%v is not ready: %s", r.ID, r.Problem)
		case r.Role != "" && r.Term != s.Term, s.Missing(r, goal) > 0:
			late = fmt.Errorf("%v has not caught up with the leader", r.ID)
		case r.Unconfirmed == nil && s.LeaderHidden():
			unknown = undecidedf("it is unknown whether all members have caught up, because the "+
				"leader %v is not visible from here; add an address that leads to it to "+
				"--endpoints", s.Leader)
		case r.Unconfirmed == nil && r.Role == "":
			unknown = undecidedf("it is unknown whether %v has caught up, because the leader's "+
				"/metrics did not report its lag", r.ID)
		}
	}
	return cmp.Or(late, unknown)
}

// ExplainStall returns the reason why the cluster cannot commit, or err if that is unknown or the
// cluster has recovered in the meantime.
func ExplainStall(c Cluster, err error) error {
	ctx, cancel := c.DiagnosisContext()
	defer cancel()
	s, why := Inspect(ctx, c)
	if why == nil {
		why = s.checkCommits()
	}
	if why != nil && exit.Status(why) != exit.Undecided {
		return why
	}
	return err
}
