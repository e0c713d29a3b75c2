package main

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
)

var diagramFormats = map[string]string{"mermaid": "sequenceDiagram\n", "sequence": "<svg "}

// recordingOf saves a simulation in both forms, and returns the path of the binary one.
func recordingOf(t *testing.T, cfg sim.Config, until raft.Time) string {
	t.Helper()
	r, _ := played(t, cfg, until)
	path := filepath.Join(t.TempDir(), "run")
	write(t, path, r.binary.Bytes())
	write(t, path+".ndjson", r.lines.Bytes())
	return path
}

func statusOfExport(err error) int {
	e, _ := errors.AsType[exit.Error](err)
	return e.Status
}

func TestExportDrawsARangeOfARecording(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), 2*raft.Second)
	for as, prefix := range diagramFormats {
		whole, err := exported("--as", as, path)
		if err != nil || !strings.HasPrefix(whole, prefix) || !strings.Contains(whole, "RequestVote") {
			t.Errorf("%s: %v, and the text:\n%s", as, err, whole)
		}
		_, err = exported("--as", as, "--to", "1h", "-o", path+as, path+".ndjson")
		if file, _ := os.ReadFile(path + as); err != nil || string(file) != whole {
			t.Errorf("%s: %v, and the file from ndjson has %d bytes, want %d", as, err, len(file), len(whole))
		}
		late, err := exported("--as", as, "--from", "1s", "--to", "1.5s", path)
		if err != nil || strings.Contains(late, "RequestVote") || !strings.Contains(late, "Leader") {
			t.Errorf("%s after the election: %v, and the text:\n%s", as, err, late)
		}
	}
	light, _ := exported("--as", "sequence", path)
	if dark, err := exported("--as", "sequence", "--dark", path); err != nil || dark == light {
		t.Errorf("--dark returned %v, or changed nothing", err)
	}
}

func TestExportOpensTheFoldsOfAShortRangeThatHasNothingElse(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), 4*raft.Second)
	for to, wantOpen := range map[string]bool{"1.1s": true, "4s": false} {
		got, err := exported("--as", "mermaid", "--from", "1s", "--to", to, path)
		if err != nil || strings.Contains(got, "success") != wantOpen ||
			strings.Contains(got, "not drawn") == wantOpen {
			t.Errorf("up to %s: %v, and the text:\n%s", to, err, got)
		}
	}
}

func TestExportRefusesALargeDiagramAndSuggestsARangeThatWorks(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	cfg := sim.DefaultConfig()
	cfg.Nemesis = sim.AllFaults(300*raft.Millisecond, 60*raft.Second)
	path := recordingOf(t, cfg, 60*raft.Second)
	suggestion := regexp.MustCompile(`has more (?:than \d+ rows|text than .*); .* such as (--from (\S+) --to \S+)$`)
	for as, prefix := range diagramFormats {
		for _, from := range []string{"0s", "3s"} {
			write(t, path+".out", []byte("earlier"))
			_, err := exported("--as", as, "--from", from, "-o", path+".out", path)
			if err == nil {
				t.Fatalf("%s from %s was not refused", as, from)
			}
			if file, _ := os.ReadFile(path + ".out"); string(file) != "earlier" {
				t.Errorf("%s: the refusal changed the file to %.20q", as, file)
			}
			m := suggestion.FindStringSubmatch(err.Error())
			if m == nil || m[2] != from {
				t.Fatalf("%s from %s: the error suggests no such range: %v", as, from, err)
			}
			got, err := exported(append(strings.Fields(m[1]), "--as", as, path)...)
			if err != nil || !strings.HasPrefix(got, prefix) || strings.Count(got, "\n") < 150 {
				t.Errorf("%s %s: %v, and %d lines", as, m[1], err, strings.Count(got, "\n"))
			}
		}
	}
}

// Each range is the longest that release 0.8 exports from its start.
func TestExportAcceptsTheRangesOfEarlierReleases(t *testing.T) {
	testenv.SkipIfShort(t)
	testenv.WithoutRace(t)
	for query, ranges := range map[string][]string{
		"nodes=25&delay=140&jitter=1&clients=0": {"mermaid --to 367ms", "sequence --to 406ms",
			"mermaid --from 3s --to 3106ms", "sequence --from 3s --to 3125ms"},
		"nodes=13&duplicate=400000&loss=300000&reorder=200000": {"mermaid --to 523ms", "sequence --to 523ms"},
		"nodes=7&loss=400000&clients=3":                        {"mermaid --to 1865ms", "sequence --to 1865ms"},
	} {
		cfg, err := sim.ParseURI("sim:?seed=7&" + query)
		if err != nil {
			t.Fatal(err)
		}
		cfg.Raft.PreVote = cfg.Nodes < 25 // the large cluster has many candidates at once
		path := recordingOf(t, cfg, 3200*raft.Millisecond)
		for _, flags := range ranges {
			if _, err := exported(append(strings.Fields("--as "+flags), path)...); err != nil {
				t.Errorf("%s, --as %s: %v", query, flags, err)
			}
		}
	}
}

func TestExportWritesTheDetailsUnlessASummaryIsRequested(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), raft.Second)
	for as := range diagramFormats {
		for flags, want := range map[string]bool{"": true, "--summary": false} {
			got, err := exported(append(strings.Fields(flags), "--as", as, path)...)
			if err != nil || strings.Contains(got, "matchIndex") != want {
				t.Errorf("--as %s %s: %v, and the text:\n%s", as, flags, err, got)
			}
		}
	}
}

func TestExportWarnsOfAnExtensionOfAnotherFormat(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), 100*raft.Millisecond)
	lines, _ := exported(path)
	t.Chdir(t.TempDir())
	for flags, want := range map[string]string{
		"a.SVG": "--as svg or --as sequence", "a.png": "convert the SVG", "a.mmd": "--as mermaid",
		"a.raftrace": "--as trace", "a.txt": "--as scenario", "a_test.go": "--as gotest",
		"a.shiviz.log": "--as shiviz", "a.perfetto.json": "--as perfetto",
		"a.NDJSON": "", "a.jsonl": "", "a": "", "b.svg --as ndjson": "",
	} {
		var warning strings.Builder
		cmd, args := command(), strings.Fields(flags)
		cmd.SetErr(&warning)
		cmd.SetArgs(append([]string{"export", path, "-o"}, args...))
		err := cmd.Execute()
		if file, _ := os.ReadFile(args[0]); err != nil || string(file) != lines {
			t.Errorf("-o %s: %v, and the file starts with %.20q", flags, err, file)
		}
		if got := warning.String(); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("-o %s: the warning is %q, want %q", flags, got, want)
		}
	}
}

func TestExportExplainsABadRange(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), 2*raft.Second)
	for _, c := range []struct {
		flags  string
		status int
		want   string
	}{
		{"--as mermaid --from 2s --to 1s", exit.Usage, "--to 1s: must be later than --from, which is 2s"},
		{"--as mermaid --to 0", exit.Usage, "must be later than --from"},
		{"--as mermaid --from -1s", exit.Usage, "must not be negative"},
		{"--as mermaid --at 1s", exit.Usage, "use --from and --to"},
		{"--as mermaid --dark", exit.Usage, "--dark needs --as svg or --as sequence"},
		{"--as svg --from 1s", exit.Usage, "need --as sequence or --as mermaid"},
		{"--as svg --summary", exit.Usage, "--summary needs --as sequence or --as mermaid"},
		{"--to 1s", exit.Usage, "but this is --as ndjson"},
		{"--as sequence --from 1m", 0, "--from 1m0s is after the last event, which is at "},
		{"--as sequence --from 10us --to 20us", 0, "no events from 10us to 20us; the nearest are at 0s and "},
	} {
		out, err := exported(append(strings.Fields(c.flags), path)...)
		if out != "" || err == nil || !strings.Contains(err.Error(), c.want) || statusOfExport(err) != c.status {
			t.Errorf("%s: %d bytes, status %d and %v; want status %d and %q", c.flags, len(out),
				statusOfExport(err), err, c.status, c.want)
		}
	}
}

func TestExportDrawsTheReadablePartOfADamagedRecording(t *testing.T) {
	path := recordingOf(t, sim.DefaultConfig(), 2*raft.Second) + ".ndjson"
	whole, _ := os.ReadFile(path)
	write(t, path, whole[:len(whole)-5])
	for as, prefix := range diagramFormats {
		out, err := exported("--as", as, path)
		if !strings.HasPrefix(out, prefix) || statusOfExport(err) != exit.Undecided {
			t.Errorf("%s: %.20q and %v", as, out, err)
		}
	}
	_, err := exported("--as", "mermaid", "--from", "1m", path)
	if err == nil || !strings.Contains(err.Error(), "truncated or damaged") {
		t.Errorf("the error for a range in the missing part is %v", err)
	}
}
