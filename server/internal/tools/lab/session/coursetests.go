package session

import (
	"context"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/coursetests"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
)

// minCourseTime is the minimum timeout for simulating the course's tests, which otherwise get
// --seconds in addition to the time of the search. Most programs need a fraction of it.
const minCourseTime = 30 * time.Second

// courseTests returns the simulation of the course's tests for a solution of the MIT lab, or nil.
func (s *session) courseTests(l *lab.Lab) *coursetests.Config {
	if info := l.Program.Info(); info.Interface != step.Course || info.Handlers {
		return nil
	}
	cfg := &coursetests.Config{Lab: l,
		Progress: func(test string) { s.progress.Update("Simulating the course's %s", test) }}
	if s.Timed {
		cfg.Limit = func(ctx context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(ctx, max(time.Duration(s.Seconds)*time.Second,
				minCourseTime))
		}
	}
	return cfg
}

// simulateTests simulates the course's tests, and adds the warnings to the report. If a run shows a
// bug, it adds the verdict instead, and returns the failure. The simulated runs are always the
// same, so it does nothing with --seed, or in any shard but the first.
func (s *session) simulateTests(ctx context.Context, l *lab.Lab, r *report.Report) (*lab.Failure,
	error) {
	cfg := s.courseTests(l)
	if cfg == nil || s.OneSeed || s.ShardIndex != 0 {
		return nil, nil
	}
	result, err := coursetests.Run(ctx, *cfg)
	if err != nil {
		return nil, err
	}
	if result.Failed != nil {
		return s.explainSeed(ctx, l, result.Failed, r)
	}
	r.CourseWarnings = result.Warnings
	if len(result.Unfinished) > 0 {
		r.NotChecked = append([]string{"the limits of " + strings.Join(result.Unfinished, ", ") +
			", because too few simulated runs had a result"}, r.NotChecked...)
	}
	return nil, nil
}
