package inspect_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/inspect"
)

// overtakenSnapshot delays entries 2 to 4 on their way to S3, so that S1 sends a snapshot of them.
// The snapshot is delayed for longer, and arrives after the entries.
const overtakenSnapshot = `nodes 3
election 30s 60s
snapshotEvery 4
trailing 0
chunkSize 1000
campaign S1
run until commit = 1 on all
run 45ms
propose x=2
propose x=3
propose x=4
run until last = 4 on S1
run 1ms
hold append to S3
run until event sent snapshot from S1
hold snapshot to S3
release append to S3
run 10ms
release snapshot to S3
run until event snapshotInstalled on S3
run 100ms
`

func scripted(t *testing.T, script string) *world.Timeline {
	t.Helper()
	s, err := scenario.Parse("test", script)
	if err != nil {
		t.Fatal(err)
	}
	p, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	line := world.NewTimeline(p.Header())
	for at := raft.Time(0); !p.Over(); at += 10 * raft.Millisecond {
		events, _, err := p.Next(at, nil)
		if err != nil {
			t.Fatal(err)
		}
		for i := range events {
			line.Append(&events[i])
		}
	}
	return line
}

// Figure 13 loads a snapshot only after it has discarded the log (steps 7 and 8).
func TestLoadingASnapshotIsAnExtensionIfTheLogIsKept(t *testing.T) {
	withoutEntries := strings.Replace(overtakenSnapshot, "release append to S3\n", "", 1)
	for _, c := range []struct {
		script, story string
		want          []inspect.Check
	}{
		{overtakenSnapshot, "snapshotKeepsLog", []inspect.Check{
			{Text: "Keep the entries after it", Result: inspect.Done},
			{Text: "Extension: load the snapshot into the state machine", Result: inspect.Done,
				Remark: "Figure 13 replies without loading it."}}},
		{withoutEntries, "snapshotResets", []inspect.Check{
			{Text: "Discard the whole log", Result: inspect.Done},
			{Text: "Load the snapshot into the state machine", Result: inspect.Done}}},
	} {
		line := scripted(t, c.script)
		checks := reportAt(line, line.Len(), lastArrival(t, line, c.story).selection).Checks
		if diff := cmp.Diff(c.want, checks[len(checks)-2:]); diff != "" {
			t.Errorf("%s: the last two checks differ (-want +got):\n%s", c.story, diff)
		}
	}
}
