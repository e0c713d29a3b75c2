//go:build !js

package assessment_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
)

// S3 is down, and S2 restarts with a torn log after S1 has stepped down. S2's vote is in doubt, but
// counts for S1.
func TestADoubtfulVoteIsNoObstacleForTheFormerLeader(t *testing.T) {
	const script = `nodes 3
		campaign S1
		run 200ms
		kill S3
		propose x=1
		run 200ms
		disk S2 damage=tail
		kill S2
		run until role S1 follower
		restart S2
		run 1ms
		`
	if a := assess(t, script+"run until leader S1"); a.Leader == nil || a.Leader.ID != 1 {
		t.Fatal("S1 was not elected again")
	}

	a := assess(t, script)
	if former := a.Server(1); !a.MayWin(former) || a.Forecast == assessment.Blocked {
		t.Errorf("S1 has the obstacle %v, and the forecast is %v", former.Obstacle, a.Forecast)
	}
}
