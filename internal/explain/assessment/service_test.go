//go:build !js

package assessment_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

func TestServiceForecastAndObstacles(t *testing.T) {
	for _, test := range []struct {
		name, faults string
		service      assessment.Service
		forecast     assessment.Forecast
		obstacle     assessment.Obstacle // of S2
	}{
		{"no fault", "run 10ms", assessment.Available, assessment.Commits, assessment.NoObstacle},
		{"the leader is down", "kill S1\nrun 20ms", assessment.NoLeader, assessment.Elects,
			assessment.NoObstacle},
		{"the leader is paused", "pause S1\nrun 20ms", assessment.LeaderPaused, assessment.Elects,
			assessment.NoObstacle},
		{"a majority is down", "kill S3\nkill S4\nkill S5\nrun 20ms", assessment.NoMajority,
			assessment.Blocked, assessment.TooFewReached},
		{"the leader's disk is stuck", "disk S1 stuck\nrun 20ms", assessment.DiskFault,
			assessment.Unsure, assessment.NoObstacle},
		{"a follower has missed a write", "kill S2\npropose x=1\nrun 100ms\nkill S1\nrun 20ms\n" +
			"restart S2\nrun 20ms", assessment.NoLeader, assessment.Elects, assessment.LogBehind},
		{"a voter has become a learner", "change learn S2\nrun 200ms", assessment.Available,
			assessment.Commits, assessment.NotAVoter},
	} {
		t.Run(test.name, func(t *testing.T) {
			a := assess(t, led+test.faults)
			if got := a.Server(2).Obstacle; a.Service != test.service || a.Forecast != test.forecast ||
				got != test.obstacle {
				t.Errorf("got service %d, forecast %v and obstacle %d, want %+v", a.Service, a.Forecast,
					got, test)
			}
		})
	}
}
