package check_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestTheEventsOfALabRunAreNotJudged(t *testing.T) {
	twoLeaders := three().tell(1, candidate(1), leader(1)).tell(2, candidate(1), leader(1))
	if got := twoLeaders.judgeAs("etcd"); len(got) == 0 {
		t.Fatal("the story breaks nothing")
	}
	if got := twoLeaders.judgeAs(trace.LabEngine); len(got) > 0 {
		t.Errorf("as a lab run it breaks %v", got)
	}
}

func TestNoPropertyOfALabRunIsReportedToHold(t *testing.T) {
	count := map[check.Status]int{}
	for _, r := range check.New(trace.Header{Engine: trace.LabEngine}).Report() {
		if count[r.Status]++; r.Why == "" {
			t.Errorf("%s is %v without a reason", r.Name, r.Status)
		}
	}
	if count[check.Holds] != 0 || count[check.Partial] != 14 {
		t.Errorf("got these numbers of properties by status: %v", count)
	}
}
