package export_test

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/export"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// recordingOf runs a cluster, and records it as "raftarium sim --out" does.
func recordingOf(t *testing.T, cfg sim.Config, until raft.Time) *export.Recording {
	t.Helper()
	c, err := sim.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	w, err := trace.NewWriter(&file, c.Header())
	if err != nil {
		t.Fatal(err)
	}

	for more := true; more; {
		var events []trace.Event
		events, more = c.Step(until, nil)
		for i := range events {
			if err := w.Append(&events[i]); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return open(t, file.Bytes())
}

// repeatsRecording reports whether an exported script says that it has the recorded events.
func repeatsRecording(script string) bool {
	return strings.HasPrefix(script, "# With version")
}

func TestARunWithRandomFaultsIsExportedWithItsFaultsAndFixes(t *testing.T) {
	for seed, store := range []string{"file", "memory", "browser", "file"} {
		cfg := sim.DefaultConfig()
		cfg.Seed, cfg.Store = uint64(seed), store
		cfg.Nemesis = sim.RandomFaults(4 * raft.Second)
		r := recordingOf(t, cfg, 5*raft.Second)

		script := written(t, "scenario", r)
		const fixes = "caution   1s\nstrictRollback on\nreelect   on\nlimitCampaigns on\n" +
			"skipStaleRejections on\n"
		if !repeatsRecording(script) || !strings.Contains(script, fixes) {
			t.Errorf("seed %d: the script is\n%s", seed, script)
		}
		test := strings.ReplaceAll(written(t, "gotest", r), "\" +\n\t\"", "")
		if !strings.Contains(test, "&fixes=all&faultsUntil=4000000") {
			t.Errorf("seed %d: the test is\n%.700s", seed, test)
		}
	}
}

func TestARunThatIsTooLongForAScriptIsNotExportedAsOne(t *testing.T) {
	cfg := sim.DefaultConfig()
	cfg.Nodes, cfg.Clients = 1, 0
	cfg.Nemesis = sim.RandomFaults(3601 * raft.Second)
	r := recordingOf(t, cfg, 3602*raft.Second)

	format, _ := export.Named("scenario")
	if err := format.Write(io.Discard, r); err == nil ||
		!strings.Contains(err.Error(), "does not fit into a script") {
		t.Errorf("the error is %v", err)
	}
}
