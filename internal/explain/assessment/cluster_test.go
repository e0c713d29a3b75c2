//go:build !js

package assessment_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/runs/sharelink"
	"github.com/raftarium/raftarium/internal/testenv/statustest"
	"github.com/raftarium/raftarium/raft/branch"
	"github.com/raftarium/raftarium/raft/mutant"
)

// assess returns the assessment at the end of a script.
func assess(t *testing.T, script string) *assessment.Assessment {
	t.Helper()
	s, err := scenario.Parse("test", script)
	if err != nil {
		t.Fatal(err)
	}
	result, err := s.Run()
	if err != nil {
		t.Fatal(err)
	}
	link, err := sharelink.Address(s, result)
	if err != nil {
		t.Fatal(err)
	}
	cluster, _, err := branch.Cluster(link, mutant.Break)
	if err != nil {
		t.Fatal(err)
	}
	reader := statustest.NewReader(t, statustest.Watch(cluster, s.Bug))
	reader.Seek(result.At)
	return reader.Assess()
}

// led starts a script with five servers, of which S1 leads.
const led = "nodes 5\ncampaign S1\nrun 100ms\n"
