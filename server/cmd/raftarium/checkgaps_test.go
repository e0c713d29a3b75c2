package main

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// checkResult is the output of 'check --json'.
type checkResult struct {
	Verdict, Why string
	Limits       []string
	Properties   []checkedProperty
	Violations   []struct{ Check string }
}

func (r *checkResult) statusOf(name string) string {
	i := slices.IndexFunc(r.Properties, func(p checkedProperty) bool { return p.Name == name })
	return r.Properties[i].Status
}

// checkAs requires that 'check' reaches a verdict, both as text and as JSON.
func checkAs(t *testing.T, path, verdict string) (result checkResult, text string) {
	t.Helper()
	want := map[string]int{"holds": 0, "broken": exit.Violation, "undecided": exit.Undecided}[verdict]
	text, status, _ := call("check", path)
	document, jsonStatus, _ := call("check", "--json", path)
	if err := json.Unmarshal([]byte(document), &result); err != nil {
		t.Fatal(err)
	}
	if status != want || jsonStatus != want || result.Verdict != verdict {
		t.Errorf("status %d, and %d and %q with --json; want %s:\n%s", status, jsonStatus, result.Verdict,
			verdict, text)
	}
	return result, text
}

// unzipSample returns the path of an uncompressed copy of a file in testdata.
func unzipSample(t *testing.T, name string) string {
	t.Helper()
	f, err := os.Open(filepath.Join("testdata", name+".gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	r, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(t.TempDir(), filepath.Base(name))
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// Release 0.12 has recorded these files from three of its own servers.
func TestVerdictsOnRecordingsOfRelease012(t *testing.T) {
	for _, c := range []struct{ name, verdict, restartsTrue, why string }{
		// The recorder's server restarts, and the next hub does not announce the gap.
		{"unannounced-gap", "undecided", "partly checked", "begins in the middle"},
		// The recorder's server is killed, and its last events are lost.
		{"lost-events", "undecided", "partly checked", "lacks some events"},
		// The recorder's server restarts with an older log, which is not seen as a copy.
		{"older-log", "broken", "broken", "1 violation"},
		// Another server restarts from an older copy of its directory, and reports that.
		{"reported-copy", "undecided", "partly checked", "may have lost data"},
		// The two other servers restart, after SIGTERM and SIGKILL.
		{"complete-restarts", "holds", "holds", ""},
		{"complete-ledger", "holds", "holds", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			result, text := checkAs(t, unzipSample(t, "recordings-0.12/"+c.name+".raftrace"), c.verdict)
			if got := result.statusOf("restartsTrue"); got != c.restartsTrue {
				t.Errorf("restartsTrue is %q, want %q", got, c.restartsTrue)
			}
			if !strings.Contains(result.Why, c.why) {
				t.Errorf("the reason is %q, want %q", result.Why, c.why)
			}
			if !slices.Contains(result.Limits, killLimit) || !strings.Contains(text, killLimit) {
				t.Errorf("a limit is not stated: %q\n%s", result.Limits, text)
			}

			for _, p := range result.Properties {
				isStated := slices.Contains(result.Limits, p.Name+": "+p.Why)
				if c.verdict == "holds" && p.Status != "holds" && !isStated {
					t.Errorf("%s is %s, which is not among the limits %q", p.Name, p.Status, result.Limits)
				}
			}
		})
	}
}

// A hub's key frames list the violations that it has found, also during a gap in the recording.
func TestCheckReportsTheViolationsInKeyFrames(t *testing.T) {
	earlier, later := trace.Violation{Check: "votesKept"}, trace.Violation{Check: "commitRule"}
	for verdict, frames := range map[string][][]trace.Violation{
		"undecided": {{earlier}, {earlier}},
		"broken":    {{earlier}, {earlier, later}},
	} {
		r := record(t, trace.Header{Major: trace.Major, Kind: trace.Live, Epoch: 1})
		for _, broken := range frames {
			r.append(t, &trace.Event{Body: trace.KeyFrame{State: &trace.State{Broken: broken,
				Nodes: []trace.NodeState{{ID: 1, Boot: 1, Known: true, Members: []raft.NodeID{1}}}}}})
		}
		path := filepath.Join(t.TempDir(), "run.ndjson")
		if err := os.WriteFile(path, r.lines.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}

		result, text := checkAs(t, path, verdict)
		if result.statusOf("votesKept") == "broken" || !strings.Contains(text, "Before the recording began, votesKept") {
			t.Errorf("the earlier violation is not set apart:\n%s", text)
		}
	}
}

func TestARecordingThatEndsWithoutAConnectionIsUndecided(t *testing.T) {
	testenv.SkipIfShort(t)
	t.Parallel()
	s := serveThree(t)
	s.put(1, "x", "1")
	path := filepath.Join(t.TempDir(), "cluster.raftrace")
	_, log, stop := s.background("record", path)
	until(t, "the servers are recorded", func() bool {
		out, _, _ := call("check", path)
		return strings.Contains(out, "electionSafety     holds")
	})

	for id := 1; id <= 3; id++ {
		s.kill(id)
	}
	until(t, "the connection is lost", func() bool { return strings.Contains(log.String(), "was lost") })
	stop()

	result, text := checkAs(t, path, "undecided")
	if result.statusOf("electionSafety") == "holds" {
		t.Errorf("the servers' silence is not shown:\n%s", text)
	}
}
