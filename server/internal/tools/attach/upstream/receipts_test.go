package upstream

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAReceiptEnclosesTheServersEventsWhateverTheClocks(t *testing.T) {
	reported := trace.EventID{Node: 1, Boot: 1, N: 1}
	relayed := []trace.Event{
		{At: 990, Body: trace.Requested{Op: "put", Key: "other"}},
		{ID: reported, At: 1000, Body: trace.Requested{Op: "put", Key: "x", Value: "1"}},
		{At: 1040, Body: trace.Answered{Request: reported, Outcome: raft.OutcomeOK}},
	}
	for sentAt, want := range map[raft.Time]string{
		995:  "requested 990, invoked 995, requested 1000, answered 1040, returned 1045",
		5000: "requested 990, invoked 1000, requested 1000, answered 1040, returned 1050",
		// sendEvents raises the time of the result to that of the answer.
		100: "invoked 100, requested 990, requested 1000, answered 1040, returned 150",
	} {
		rs := requests{{invocation: trace.Invoked{Op: "put", Key: "x", Value: "1"}, at: sentAt,
			result: &trace.Returned{Outcome: raft.OutcomeOK}, took: 50}}
		var got []string
		for _, ev := range rs.merge(relayed, 2000) {
			got = append(got, fmt.Sprintf("%v %d", ev.Body.Kind(), ev.At))
		}
		if strings.Join(got, ", ") != want || len(rs) != 0 {
			t.Errorf("sent at %d: got %s, and %d requests are left", sentAt, got, len(rs))
		}
	}
}

func TestASuccessIsReportedEvenIfTheServersEventsWereSampledOut(t *testing.T) {
	rs := requests{{at: 10, took: 5, result: &trace.Returned{Outcome: raft.OutcomeOK}}}
	if got := rs.merge(nil, answerWait); len(got) != 1 {
		t.Errorf("before the wait has ended: %v", got)
	}
	if got := rs.merge(nil, 2*answerWait); len(got) != 1 || len(rs) != 0 {
		t.Errorf("after the wait: %v", got)
	}
}
