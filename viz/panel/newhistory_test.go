package panel

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/raft/world"
)

func TestANewHistoryIsExplainedAndEndsTheAlarm(t *testing.T) {
	h := trace.Header{Kind: trace.Live, Caps: trace.Looked, Members: []trace.Member{{ID: 1}}}
	run := &story{header: h, line: world.NewTimeline(h), book: NewBook(h)}
	for _, b := range []trace.Body{trace.Violation{Check: "electionSafety"}, trace.NewHistory{}} {
		ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor}, Body: b}
		run.book.Write(run.line.Len(), &ev, run.line.Edge())
		run.line.Append(&ev)
	}
	var v View
	in := run.input()
	in.Why = WhyNow(in.State, in.Bodies, world.Never)
	if Build(&v, in); len(v.Violations) > 0 || !strings.Contains(v.Why.Text, "a new history") {
		t.Errorf("the page has the violations %v and says %q", v.Violations, v.Why.Text)
	}
	if len(run.book.violationsUpTo(nil, 1)) != 1 {
		t.Error("the violation is missing from the earlier history")
	}
}
