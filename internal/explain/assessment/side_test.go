//go:build !js

package assessment_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

func TestTheServerWithTheBestProspectDecidesForItsSide(t *testing.T) {
	const split = "partition S1 S2 | S3 S4 S5\n"
	small, large := []raft.NodeID{1, 2}, []raft.NodeID{3, 4, 5}
	for _, test := range []struct {
		name, faults     string
		side             []raft.NodeID
		majority         assessment.Answer
		running, voters  int
		leader, stranded bool
	}{
		{"a stranded leader", split + "run 20ms", small, assessment.No, 2, 5, false, true},
		{"before an election", split + "run 20ms", large, assessment.Yes, 3, 5, false, false},
		{"after an election", split + "run 1s", large, assessment.Yes, 3, 5, true, false},
		{"a server is down", split + "kill S5\nrun 1s", large, assessment.No, 2, 5, false, false},
		{"a candidate counts the old voters",
			"partition S5 | S1 S2 S3 S4\nchange remove S5\nrun 1s", []raft.NodeID{5},
			assessment.No, 1, 5, false, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := assess(t, led+test.faults).Side(test.side)
			if got.Majority != test.majority || got.Running.New.Yes != test.running ||
				got.Running.New.Of != test.voters || (got.Leader != nil) != test.leader ||
				got.StrandedLeader != test.stranded {
				t.Errorf("got %+v, want %+v", got, test)
			}
		})
	}
}
