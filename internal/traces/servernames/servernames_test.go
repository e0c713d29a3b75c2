package servernames

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestOnlyTheNamesOfServersAreReplaced(t *testing.T) {
	panicked := raft.Broken{Node: 2, What: "S1 has no log"}.Error()
	for text, want := range map[string]string{
		"S1":                                  "S0",
		"S2 gets S3's reply (from S1).":       "S1 gets S2's reply (from S0).",
		"S1, S2 and S10: S1–S2, S2 → S3":      "S0, S1 and S9: S0–S1, S1 → S2",
		"S11 and S0 and S01 and S and S1x":    "S11 and S0 and S01 and S and S1x",
		"S2 is paused at S1.go:7":             "S1 is paused at S1.go:7",
		`hw/S1 S2/raft.py a.S3 my_S1 "S1" S3`: `hw/S1 S2/raft.py a.S3 my_S1 "S1" S2`,
		"S2 prints: S2 votes for S1":          "S1 prints: S2 votes for S1",
		panicked:                              "S1 is broken: S1 has no log",
		"S3 crashed: S3":                      "S2 crashed: S3",
	} {
		if got := FromZero("S", 10).Relabel(text, "", "crashed: S3"); got != want {
			t.Errorf("%q became %q, want %q", text, got, want)
		}
	}
}

func TestOnlyALabRunHasOtherNames(t *testing.T) {
	const text = "S1 follows S2"
	release03 := []trace.Member{{ID: 1, Name: "S1"}, {ID: 2, Name: "S2"}}
	for _, c := range []struct {
		header trace.Header
		want   string
	}{
		{trace.Header{Engine: trace.LabEngine, Members: FromZero("n", 2)}, "n0 follows n1"},
		{trace.Header{Engine: trace.LabEngine, Members: release03}, text},
		{trace.Header{Engine: "etcd", Members: FromZero("n", 2)}, text},
	} {
		if got := Of(&c.header).Relabel(text); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.header, got, c.want)
		}
	}
}
