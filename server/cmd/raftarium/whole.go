package main

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// surveyFor surveys a cluster again and again until all its members work, for at most some time.
// The error says what is missing at the end. For no time at all it need only be able to commit.
func (a *access) surveyFor(ctx context.Context, wait time.Duration) (*survey, error) {
	for end := time.Now().Add(wait); ; {
		s, err := a.survey(ctx)
		switch {
		case err != nil:
		case !s.CanCommit:
			err = fmt.Errorf("the cluster cannot commit: %s", s.Why)
		case wait > 0:
			err = s.incomplete()
		}
		if err == nil || errors.As(err, new(exitError)) || isClusterError(err) ||
			time.Now().After(end) || !rest(ctx, 200*time.Millisecond) {
			return s, err
		}
		a.known.forgetSilent()
	}
}

// incomplete names a member that does not run, or else one that has not caught up; nil if there is
// none. While a leader does not answer, nobody knows how far the others are.
func (s *survey) incomplete() (late error) {
	for i := range s.Servers {
		r := &s.Servers[i]
		switch {
		case r.Problem != "":
			return fmt.Errorf("%v is not ready: %s", r.ID, r.Problem)
		case r.Role == "":
			return fmt.Errorf("%v does not answer", r.ID)
		case r.Term != s.Term || r.Lag == nil || *r.Lag > nearlyThere:
			late = fmt.Errorf("%v has not caught up with the leader", r.ID)
		}
	}
	return late
}
