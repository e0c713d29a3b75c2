package diagrams

import (
	"fmt"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft"
)

func TestEachStepHasItsOwnEventsOnALimitedNumberOfPages(t *testing.T) {
	script := "nodes 3\npreVote off\nset elections manual\ncampaign S1\nrun 1s\n"
	for i := range 50 {
		script += fmt.Sprintf("propose key%02d=1\nrun 100ms\n", i)
	}
	s, err := scenario.Parse("writes", script)
	if err != nil {
		t.Fatal(err)
	}
	run, err := s.Play()
	if err != nil {
		t.Fatal(err)
	}
	steps, err := Draw(run, []raft.Time{990_000, 1_490_000, 5_990_000}, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []struct{ has, lacks string }{
		{"RequestVote", "key00"},
		{"key00 key01 key02 key03 key04", "RequestVote key05"},
		{"key49", "key05"},
	} {
		text := strings.Join(steps[i], "")
		for word := range strings.FieldsSeq(want.has + " " + want.lacks) {
			if got := strings.Contains(text, word); got != strings.Contains(want.has, word) {
				t.Errorf("step %d shows %s: %t", i, word, got)
			}
		}
	}
	if len(steps[1]) < 2 || len(steps[2]) != maxPages {
		t.Errorf("5 writes have %d pages, and 45 have %d", len(steps[1]), len(steps[2]))
	}
}
