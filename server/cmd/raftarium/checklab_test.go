package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// labRecording writes a recording of a lab run that contains a line of program output, an
// inferred decision and the given events. It returns the path.
func labRecording(t *testing.T, more ...trace.Body) string {
	t.Helper()
	r := record(t, trace.Header{Major: trace.Major, Engine: trace.LabEngine, URI: "sim:?nodes=1"})
	bodies := append([]trace.Body{trace.Started{Members: []raft.NodeID{1}},
		trace.Printed{Node: 1, Text: "hello"},
		trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader, Term: 1}}}, more...)
	for i, b := range bodies {
		ev := trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: uint64(i + 1)}, Body: b}
		if b.Kind() == trace.KindDecided {
			ev.How = trace.Inferred
		}
		r.append(t, &ev)
	}
	path := filepath.Join(t.TempDir(), "run.ndjson")
	if err := os.WriteFile(path, r.lines.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestCheckReportsOnlyWhatTheLabFound(t *testing.T) {
	out, status, err := call("check", labRecording(t))
	words := strings.Join(strings.Fields(out), " ")
	if status != 0 || strings.Contains(words, "holds section") ||
		!strings.Contains(words, "acksTrue partly checked") ||
		!strings.Contains(words, "matchTrue not observable") {
		t.Errorf("status %d, %v:\n%s", status, err, out)
	}
	out, status, err = call("check", labRecording(t, trace.Violation{Check: "panic", Text: "Oh."}))
	if status != exit.Violation || !strings.Contains(out, "panic: Oh.") {
		t.Errorf("with a violation: status %d, %v:\n%s", status, err, out)
	}
}

func TestALabRunIsExportedWithItsPrintsButNotAsAScenario(t *testing.T) {
	path := labRecording(t)
	for _, format := range []string{"ndjson", "shiviz", "perfetto"} {
		if out, _, err := call("export", path, "--as", format); !strings.Contains(out, "hello") {
			t.Errorf("%s: %v:\n%s", format, err, out)
		}
	}
	_, _, err := call("export", path, "--as", "scenario")
	if err == nil || !strings.Contains(err.Error(), "raftarium lab") {
		t.Errorf("as a scenario: %v", err)
	}
}
