// Package coursetests warns about a solution of the MIT lab that breaks no rule of Raft, but is too
// slow or sends too much for the course's own tests.
//
// It simulates those tests in virtual time, with their workloads, their limits and the delays and
// losses of their network. It drives the program's processes directly, because raft/sim has another
// network, and the judge has other limits. The runs have fixed seeds, from firstSeed on.
//
// A crash or a safety violation in any run is no warning, but a failure like those of the lab's
// search. So is a stall that also exceeds the lab's own limits on progress. bugs.go detects these,
// and repeats the test in the lab's simulator to explain them.
//
// Most of the tests are random, so each is repeated. A warning predicts a failure only if every run
// failed, and otherwise reports the measured share. The simulation does not include CPU time, so a
// program that is slow because of its logging or its encoding gets no warning.
package coursetests

import (
	"context"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/rng"
)

// Config describes the program to test.
type Config struct {
	*lab.Lab
	// Limit, if set, returns the context for the simulated tests. Reproducing a bug that they have
	// found is not limited by it.
	Limit lab.RunLimit
	// Progress, if set, is called with the name of the test before each run.
	Progress func(test string)
}

// Result is the result of Run.
type Result struct {
	// Warnings has one text for each test that is at risk.
	Warnings []string
	// Unfinished names the tests that have too few runs for a result.
	Unfinished []string
	// Failed is the run that has shown a bug, or nil. It ends the simulation, and the other fields
	// are then empty.
	Failed *lab.Outcome
}

// test is the model of one of the course's tests.
type test struct {
	name    string // without the suffix, which depends on the year
	part    string // the part of the lab; only part A needs no log
	servers int
	play    func(*cluster)
	large   bool // logs grow to hundreds of entries, and thousands of calls may be blocked
}

// tests lists the simulated tests. The costliest is last, so that a deadline cuts only it short.
var tests = []test{
	{"TestInitialElection", "A", 3, stableLeader, false},
	{"TestReElection", "A", 3, failover, false},
	{"TestManyElections", "A", 7, repeatedFailover, false},
	{"TestBasicAgree", "B", 3, firstIndexes, false},
	{"TestRPCBytes", "B", 3, byteCount, false},
	{"TestCount", "B", 3, messageCount, false},
	{"TestFailAgree", "B", 3, absentFollower, false},
	{"TestBackup", "B", 5, conflictingLogs, false},
	{"TestUnreliableAgree", "C", 5, concurrentClients, false},
	{"TestFigure8Unreliable", "C", 5, leaderChurn, true},
}

const (
	// testLimit is the time that the course allows for a whole test.
	testLimit = 120 * raft.Second
	// maxTestWork is the budget for all runs of one test, in the units of maxWork.
	maxTestWork = maxWork
	// Run n of the test with index i has the seed firstSeed + i*seedsPerTest + n.
	firstSeed    = 1_000_000_000
	seedsPerTest = 100
)

// Run simulates the course's tests. If cfg.Limit expires first, it returns the results so far. It
// returns an error if ctx is done, or if the program cannot be tested.
func Run(ctx context.Context, cfg Config) (Result, error) {
	limited := ctx
	if cfg.Limit != nil {
		var cancel context.CancelFunc
		limited, cancel = cfg.Limit(ctx)
		defer cancel()
	}

	var result Result
	for _, t := range tests {
		if !cfg.has(t) {
			continue
		}

		name := cfg.nameOf(t)
		results, suspect, err := cfg.repeat(limited, t)
		if err != nil {
			return result, err
		}
		if suspect != nil {
			failed, err := suspect.failure(ctx)
			if failed != nil || err != nil {
				return Result{Failed: failed}, err
			}
		}

		if warning := results.warning(name); warning != "" {
			result.Warnings = append(result.Warnings, warning)
		} else if !results.isComplete() {
			result.Unfinished = append(result.Unfinished, name)
		}
	}
	return result, ctx.Err()
}

// seed returns the seed that stands for the run.
func (c *cluster) seed() uint64 {
	i := slices.IndexFunc(tests, func(t test) bool { return t.name == c.test.name })
	return firstSeed + uint64(i)*seedsPerTest + c.number
}

// runOf returns the test and the number of the run that a seed stands for. The number is 0 if the
// seed is an ordinary one.
func (cfg *Config) runOf(seed uint64) (t test, number uint64) {
	i, number := (seed-firstSeed)/seedsPerTest, seed%seedsPerTest
	if seed < firstSeed || i >= uint64(len(tests)) || number > maxRuns || !cfg.has(tests[i]) {
		return test{}, 0
	}
	return tests[i], number
}

// TestOf returns the name of the test of which seed is a run, or "".
func (cfg *Config) TestOf(seed uint64) string {
	if t, number := cfg.runOf(seed); number != 0 {
		return cfg.nameOf(t)
	}
	return ""
}

// TrySeed repeats the run that has a seed from Result.Failed, for lab.Lab.TryReserved. The outcome
// is nil for any other seed.
func (cfg *Config) TrySeed(ctx context.Context, seed uint64) (*lab.Outcome, error) {
	t, number := cfg.runOf(seed)
	if number == 0 {
		return nil, nil
	}
	c := cfg.newRun(ctx, t, number, true)
	if err := c.run(); err != nil {
		return nil, err
	}
	failed, err := c.failure(ctx)
	if failed != nil || err != nil {
		return failed, err
	}
	o := &lab.Outcome{Seed: seed, Traps: []string{cfg.nameOf(t)}, Messages: c.messages,
		Inconclusive: c.abandoned}
	o.Run.End.At = c.now
	return o, nil
}

// repeat runs a test until it has a result or has used up its budget. It stops at a run that has a
// finding, and returns that run as the suspect. Otherwise the suspect is the first failed run if
// that run stalled, or nil.
func (cfg *Config) repeat(ctx context.Context, t test) (results tally, suspect *cluster,
	err error) {
	for number, work := uint64(1), 0; number <= maxRuns && results.needsRun(work) &&
		ctx.Err() == nil; number++ {
		if cfg.Progress != nil {
			cfg.Progress(cfg.nameOf(t))
		}
		c := cfg.newRun(ctx, t, number, len(results.failed) == 0) // a warning quotes the first
		if err := c.run(); err != nil {
			return results, nil, err
		}
		if c.judge.Finding() != nil {
			return results, c, nil
		}
		if c.stalled && c.overtime {
			suspect = c
		}
		work += c.work
		if !c.abandoned {
			results.add(c.outcome)
		}
	}
	return results, suspect, nil
}

// newRun prepares one run of a test. For overtime, see cluster.overtime.
func (cfg *Config) newRun(ctx context.Context, t test, number uint64, overtime bool) *cluster {
	c := newCluster(ctx, cfg, t, rng.New(number).Split(t.name, 0))
	c.number, c.overtime = number, overtime
	return c
}

// run starts the processes, plays the test, and stops the processes.
func (c *cluster) run() error {
	defer c.close()
	if err := c.boot(); err != nil {
		return err
	}
	c.test.play(c)
	if c.now > testLimit && !c.isEarlyEdition() {
		c.fail("the test took %s; the course allows %s", seconds(c.now), seconds(testLimit))
	}
	return c.err
}

// has reports whether a test is in the program's edition, and needs no feature that it lacks.
func (cfg *Config) has(t test) bool {
	return cfg.nameOf(t) != "" && (t.part == "A" || cfg.Replicates)
}

// suffix matches the number and the part of the lab at the end of a test's name.
var suffix = regexp.MustCompile(`\d[A-D]$`)

// declared returns the full name of a test in the student's checkout, such as "TestCount3B" for
// "TestCount". It returns "" if the checkout does not have the test.
func (cfg *Config) declared(name string) string {
	for _, declared := range cfg.Program.Info().Tester.Tests {
		if suffix.ReplaceAllString(declared, "") == name {
			return declared
		}
	}
	return ""
}

// hasCourseTests reports whether the checkout includes the course's tests. It looks for
// TestInitialElection, which every edition has.
func (cfg *Config) hasCourseTests() bool {
	return cfg.declared("TestInitialElection") != ""
}

// nameOf returns the name of a test in the program's edition of the course, or "" if that edition
// does not have the test.
func (cfg *Config) nameOf(t test) string {
	if cfg.hasCourseTests() {
		return cfg.declared(t.name)
	}
	if lab := cfg.Program.Info().Tester.Lab; lab != "" {
		return t.name + lab + t.part
	}
	return t.name
}

// isEarlyEdition reports whether the tests are from before TestRPCBytes was added. Some of those
// editions resubmit every command that does not commit, and have no timeout for a whole test.
func (cfg *Config) isEarlyEdition() bool {
	return cfg.hasCourseTests() && cfg.declared("TestRPCBytes") == ""
}
