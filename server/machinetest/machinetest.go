// Package machinetest tests a state machine in simulated Raft clusters.
//
// [Run] applies generated commands in clusters whose servers crash, restart and install snapshots.
// It compares each server's results, reads and snapshots with those of a reference replica, which
// applies the same log and never restarts. It then replays the log to check Clone, Restore and the
// optional interfaces of package machine, and again with a fake clock. Unless the test fails, it
// releases each clone, view and prepared restore that it takes (see machine.CloneReleaser).
//
// Run finds replicas that disagree. It cannot find a result that is equally wrong on all of them, a
// bug that the generated commands do not reach, a data race, or a dependency on something that is
// constant within a process, such as the host name or the time zone.
//
// # Machines in a database
//
// For a machine.BatchApplier, the reference receives batches of one entry. Run compares it with
// random divisions of the log into batches of up to 256 entries, and with Apply.
//
// A machine.Resumer needs [Config.Open]. Run closes and reopens it after commands, Raft's own
// entries, each kind of restore, Reset and the use of a clone, and checks the stored position and
// the data. If the machine loses its latest batches even when it is closed, Run logs a note, and
// checks only that the data matches the position. Between batches, the position may lag, but as on
// a server it must not move backwards, or change to one that the machine was not given.
//
// To simulate a crash, Run copies the machine's directory at a random moment inside a batch, a
// restore or a reset. It keeps a copy only if two consecutive reads are identical. It later opens
// each copy, and continues from its position. Each run examines up to 96 crashes, and the summary
// in the test's log has the total. These checks have limits:
//
//   - A copy is what a killed process leaves behind. Run does not simulate a power loss, so it
//     cannot find a missing fsync. On a slow disk, set TMPDIR to a file system in memory.
//   - Crashes depend on timing, so a seed does not repeat them. Run can miss a wrong state that
//     exists only for a small part of a call, after rare commands, or in batches of more than
//     six entries.
//   - If the database buffers transactions in memory, as Pebble does with NoSync, Run often misses
//     a position that is saved in a separate transaction. For this test, configure the database to
//     write each transaction to its files.
//   - Run cannot copy a directory with a link, an unreadable file or a file of more than 32 MiB.
//   - To pause the machine, Run repeatedly sets GOMAXPROCS to 1, which slows down parallel tests.
//     It restores the value afterwards.
//
// Run applies entries while results of View and Stream are pending, so these must not block writes.
// With bbolt, set InitialMmapSize, because a read transaction keeps the memory map from growing.
package machinetest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/raftarium/raftarium/raft/machine"
)

// Config describes a state machine and its workload. The generators should take all randomness from
// their argument, so that a seed repeats a run.
type Config struct {
	// New returns an empty state machine. It is called many times.
	New func() machine.StateMachine
	// Open is used instead of New, and is required for a machine.Resumer. It returns the machine
	// that is stored in dir, or an empty one if dir is empty. The machine must keep all its files
	// in dir, and must work in a copy of it. Several machines are open at once. Run closes each
	// one that is an io.Closer, and removes the directories.
	Open func(dir string) (machine.StateMachine, error)
	// Command returns a random command. Use few keys, so that commands affect each other, and
	// include deletions and invalid commands. Not every generated command is committed.
	Command func(r *rand.Rand) []byte
	// Query returns a random query. If Query is nil, Read is not called.
	Query func(r *rand.Rand) []byte

	// Seed is the seed of the first run; the default is 1. Each further run adds 1 to it.
	Seed uint64
	// Runs is the number of clusters to simulate. The default is 16, or fewer if they take more
	// than 5 seconds.
	Runs int
	// RealClock omits the replays with a fake clock. Set it if the machine cannot run under
	// testing/synctest, because it shares channels with goroutines that it did not start, or has
	// goroutines that wait for I/O.
	RealClock bool
}

const (
	defaultRuns     = 16
	defaultDuration = 5 * time.Second
	minCrashes      = 48 // Run logs a note if it has examined fewer
)

// Run tests a state machine, and stops the test at the first failure. The message names the seed,
// the log entry and what happened to the replica before it. A call to the machine also fails if it
// panics or does not return within 5 seconds. Do not call Run inside synctest.Test.
func Run(t *testing.T, cfg Config) {
	t.Helper()
	total, err := check(t, cfg, callTimeout)
	if err != nil {
		t.Fatalf("machinetest: %v", err)
	}
	crashes := ""
	if total.resumes {
		crashes = fmt.Sprintf("; examined %d crashes inside calls", total.crashes)
	}
	t.Logf("machinetest: no difference in %d runs with %d entries, %d restarts and %d snapshot "+
		"installs%s", total.runs, total.entries, total.restarts, total.installs, crashes)
	if total.resumes && total.crashes < minCrashes {
		t.Logf("machinetest: note: %s", noteFewCrashes)
	}
	if total.note != "" {
		t.Logf("machinetest: note: %s", total.note)
	}
}

// summary describes what the runs have covered.
type summary struct {
	runs, entries, restarts, installs int

	resumes bool // the machine is a machine.Resumer
	crashes int  // crash images that were opened

	note string // about behaviour that is legal, but often a mistake
}

// check is like Run, but returns the failure.
func check(t *testing.T, cfg Config, timeout time.Duration) (*summary, error) {
	switch {
	case cfg.Open != nil && cfg.Command == nil:
		return nil, errors.New("both Config.Open and Config.Command must be set")
	case cfg.Open == nil && (cfg.New == nil || cfg.Command == nil):
		return nil, errors.New("both Config.New and Config.Command must be set")
	case cfg.Runs < 0:
		return nil, fmt.Errorf("invalid Config.Runs %d: it must not be negative", cfg.Runs)
	}
	total, start := &summary{}, time.Now()
	for total.runs < cmp.Or(cfg.Runs, defaultRuns) {
		seed := cmp.Or(cfg.Seed, 1) + uint64(total.runs)
		r := newRun(cfg, seed, total)
		if err := r.supervise(t, timeout); err != nil {
			return nil, fmt.Errorf("seed %d: %w\nTo repeat this run, set Seed: %d in the Config",
				seed, err, seed)
		}
		total.runs++
		if cfg.Runs == 0 && time.Since(start) > defaultDuration {
			break
		}
	}
	return total, nil
}
