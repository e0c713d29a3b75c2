package session

import (
	"context"
	"fmt"

	"github.com/raftarium/raftarium/internal/lab"
)

// recheck tests a new build on the failure of the previous round, and says so if that now passes.
// If the seed passes but its shortened run still fails, recheck returns that run.
func (s *session) recheck(ctx context.Context, l *lab.Lab) (*lab.Outcome, error) {
	if s.unfixed == nil {
		return nil, nil
	}
	result, err := l.Recheck(ctx, s.unfixed)
	if err != nil || !result.Passes {
		return result.Replayed, err
	}
	text := fmt.Sprintf("Seed %d now passes, and so does its shortened run.",
		s.unfixed.Verdict.Seed)
	if !s.OneSeed {
		text += " Searching for other bugs."
	}
	s.unfixed = nil
	s.progress.Clear()
	s.status(text)
	if s.JSON {
		fmt.Fprintln(s.log, text)
	} else {
		fmt.Fprintf(s.out, "\n%s\n", text)
	}
	return nil, nil
}
