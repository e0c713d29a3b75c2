package main

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// A recording of a live cluster starts mid-run, so some properties cannot be checked. The check
// command must never report those as "holds".
func TestCheckSaysWhatItCouldNotCheck(t *testing.T) {
	state := &trace.State{Nodes: []trace.NodeState{{ID: 1, Boot: 1, Known: true, Alive: true,
		Members: []raft.NodeID{1}, Term: 3}}}
	key := trace.KeyFrame{State: state}
	sampled := []trace.Body{key, trace.Missed{Why: trace.WhySampled},
		trace.Missed{Count: 9, Why: trace.WhySampled}, key}
	for _, c := range []struct {
		name   string
		caps   trace.Caps
		events []trace.Body
		status int
		lines  []string
	}{
		{"idle", 0, []trace.Body{key}, exit.Undecided, []string{"electionSafety holds", "commitRule holds",
			"timeoutsLawful not observable", "Not checked: the exact times",
			"The recording begins in the middle of the run.", "No violation was found. Of ",
			"could not be checked.", "The exit status is 4"}},
		{"sampled", 0, sampled, exit.Undecided, []string{"electionSafety holds",
			"logMatching partly checked", "commitRule not observable", "Not checked now:",
			"lacks 9 events"}},
		{"polled", trace.Looked, []trace.Body{key}, exit.Undecided, []string{
			"electionSafety partly checked", "votesKept not observable"}},
		{"reported", 0, []trace.Body{key, trace.Violation{Check: "commitRule", Text: "It did."}},
			exit.Violation, []string{"commitRule broken"}},
	} {
		r := record(t, trace.Header{Major: trace.Major, Kind: trace.Live, Epoch: 1, Caps: c.caps})
		for i, b := range c.events {
			r.append(t, &trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: uint64(i + 1)}, Body: b})
		}
		path := filepath.Join(t.TempDir(), "run.ndjson")
		if err := os.WriteFile(path, r.lines.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
		out, status, err := call("check", path)
		if status != c.status {
			t.Errorf("%s: status %d, want %d: %v", c.name, status, c.status, err)
		}
		if errors.As(err, new(reported)) != (c.status == exit.Undecided) {
			t.Errorf("%s: only a violation is printed as an error, but it is %#v", c.name, err)
		}
		var doc struct {
			Verdict    string
			MidRun     bool
			Properties []checkedProperty
		}
		text, status, _ := call("check", path, "--json")
		if err := json.Unmarshal([]byte(text), &doc); err != nil || status != c.status ||
			!doc.MidRun || (doc.Verdict == "broken") != (status == exit.Violation) ||
			len(doc.Properties) != strings.Count(out, " section ") {
			t.Errorf("%s with --json: status %d, %v\n%s", c.name, status, err, text)
		}
		out = regexp.MustCompile(` +`).ReplaceAllString(out, " ")
		for _, line := range c.lines {
			if !strings.Contains(out, line) {
				t.Errorf("%s: %q is missing in\n%s", c.name, line, out)
			}
		}
	}
}
