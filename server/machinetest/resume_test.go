package machinetest_test

import (
	"errors"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/machinetest"
)

func TestKeptMistakesAreNamed(t *testing.T) {
	testenv.SkipIfShort(t)
	for variant, pattern := range map[string]string{
		"position first":             `separate transaction.*crashed during ApplyBatch`,
		"position last":              `separate transaction.*crashed during ApplyBatch`,
		"restores in two steps":      `separate transaction.*crashed during (Restore|Prepare)`,
		"skips no-ops":               `not saved for Raft's own entries.*EntryNoop`,
		"skips configurations":       `not saved for Raft's own entries.*EntryConfig`,
		"stale reads":                `the result depends on the batch`,
		"full batch":                 `the result depends on the batch.*entries 1 to 256`,
		"omits results":              `wrong number of results`,
		"Restore keeps position":     `Restore leaves the old position`,
		"RestoreFrom keeps position": `RestoreFrom leaves the old position`,
		"Prepare keeps position":     `Prepare leaves the old position`,
		"truncates":                  `never passed to ApplyBatch`,
		"no position":                `does not match the stored position.*reported no position`,
		"clone writes":               `a clone changed the stored position`,
		"always refuses":             `Reset failed: refused.*only if it has data`,
		"reset keeps data":           `Reset did not empty`,
		"reset keeps position":       `Reset did not empty`,
		"reset in memory":            `Reset did not empty.*opened again`,
	} {
		t.Run(variant, func(t *testing.T) {
			cfg := keptConfig(variant)
			cfg.Runs = 16 // the default, but independent of the computer's speed
			wantFailure(t, cfg, pattern)
		})
	}
}

func TestKeptCorrectMachinesPass(t *testing.T) {
	testenv.SkipIfShort(t)
	procs := runtime.GOMAXPROCS(0)
	for i, variant := range []string{"buffers", "refuses", "plain clone", "snapshot without position"} {
		t.Run(variant, func(t *testing.T) {
			cfg := keptConfig(variant)
			cfg.Seed = uint64(i + 1)
			got, err := machinetest.Check(t, cfg, time.Minute)
			if err != nil || got.Crashes == 0 || (got.Note != "") != (variant == "buffers") {
				t.Fatalf("got %+v, %v", got, err)
			}
		})
	}
	if got := runtime.GOMAXPROCS(0); got != procs {
		t.Errorf("GOMAXPROCS changed from %d to %d", procs, got)
	}
}

func TestKeptMachinesAreClosedAndRemoved(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, variant := range []string{"", "reset in memory"} {
		cfg, open := keptConfig(variant), map[string]int{}
		cfg.Open = func(dir string) (sm, error) {
			k, err := openKept(dir, variant)
			open[dir]++
			k.onClose = func() { open[dir]-- }
			return k, err
		}
		if _, err := machinetest.Check(t, cfg, time.Minute); (err == nil) != (variant == "") {
			t.Fatalf("variant %q: got %v", variant, err)
		}
		for dir, count := range open {
			if _, err := os.Stat(dir); count != 0 || err == nil {
				t.Fatalf("%s: %d machines are open, and Stat returned %v", dir, count, err)
			}
		}
	}
}

func TestKeptFailureIsReportedIfCloseHangs(t *testing.T) {
	cfg := keptConfig("")
	cfg.Open = func(dir string) (sm, error) {
		k, err := openKept(dir, "omits results")
		k.onClose = func() { select {} }
		return k, err
	}
	_, err := machinetest.Check(t, cfg, time.Second)
	if err == nil || !strings.Contains(err.Error(), "wrong number of results") {
		t.Fatalf("got %v", err)
	}
}

type onlyPosition struct{ sm }

func (onlyPosition) Position() (machine.Position, error) { return "", nil }

func TestKeptSetupErrorsAreExplained(t *testing.T) {
	cfg := keptConfig("")
	cfg.Open = func(string) (sm, error) { return (*kept)(nil), errors.New("locked") }
	wantFailure(t, cfg, `Config.Open failed: locked`)
	cfg.Open = func(string) (sm, error) { return nil, nil }
	wantFailure(t, cfg, `Config.Open returned nil`)
	cfg.Open = func(dir string) (sm, error) {
		k, err := openKept(dir, "")
		return struct{ sm }{k}, err
	}
	wantFailure(t, cfg, `keeps its state, but is not a machine.Resumer`)
	cfg.Open, cfg.New = nil, func() sm { return &kept{} }
	wantFailure(t, cfg, `Config.Open is not set`)
	cfg.New = func() sm { return onlyPosition{&queue{}} }
	wantFailure(t, cfg, `only part of machine.Resumer`)
}

// batched is a machine.BatchApplier in memory.
type batched struct{ sm }

func (b batched) ApplyBatch(entries []raft.Entry, _ machine.Position) (results [][]byte) {
	for _, e := range entries {
		results = append(results, b.Apply(e))
	}
	return results
}

type overridesApply struct{ batched }

func (overridesApply) Apply(raft.Entry) []byte { return []byte("denied") }

func TestWrapperMustOverrideApplyBatch(t *testing.T) {
	cfg := machinetest.Config{Runs: 1, Command: ops("pay", "draw"), Query: ops("balance")}
	cfg.New = func() sm { return batched{&funds{map[string]int{}}} }
	machinetest.Run(t, cfg)
	cfg.New = func() sm { return overridesApply{batched{&funds{map[string]int{}}}} }
	wantFailure(t, cfg, `Apply and ApplyBatch behave differently`)
}

// laggingPosition reports the position of every third batch. If it forgets, it reports none in between.
type laggingPosition struct {
	*kept
	forgets  bool
	batches  int
	reported machine.Position
	latest   machine.Position
}

func (m *laggingPosition) ApplyBatch(entries []raft.Entry, last machine.Position) [][]byte {
	m.reported, _ = m.Position()
	m.batches++
	if m.batches%3 == 0 {
		m.reported = last
	} else if m.forgets {
		m.reported = ""
	}
	m.latest = last
	return m.kept.ApplyBatch(entries, last)
}

func (m *laggingPosition) Position() (machine.Position, error) {
	if m.At != m.latest || m.At == "" { // it was opened, restored or reset since its last batch
		return m.At, nil
	}
	return m.reported, nil
}

func TestAPositionMayLagButNotMoveBackwards(t *testing.T) {
	cfg, forgets := keptConfig(""), false
	cfg.Open = func(dir string) (sm, error) {
		k, err := openKept(dir, "")
		return &laggingPosition{kept: k, forgets: forgets}, err
	}
	if _, err := machinetest.Check(t, cfg, time.Minute); err != nil {
		t.Fatal(err)
	}
	forgets = true
	wantFailure(t, cfg, `moved backwards.*returned "" after "p1:`)
}
