package leveltest

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/runner/wazerohost"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
)

var sharedEngine = sync.OnceValues(func() (quickjs.Engine, error) {
	return wazerohost.New(context.Background())
})

var votes, _ = levels.Find("grant-votes")

// run builds test.Source and tests it at the level about granting votes. It skips the examples
// unless the test follows their progress.
func run(ctx context.Context, t *testing.T, test Test, yield func()) (*Result, error) {
	t.Helper()
	engine, err := sharedEngine()
	if err != nil {
		t.Fatal(err)
	}
	program, err := jsraft.New(Yielding(engine, yield), "raft.js", test.Source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { program.Close() })
	test.Level, test.SkipExamples = votes, test.ExampleProgress == nil
	test.Build = func(source string) (step.Program, error) {
		return jsraft.New(engine, "raft.js", source)
	}
	return Run(ctx, program, test)
}

func mustRun(t *testing.T, test Test) *Result {
	t.Helper()
	r, err := run(t.Context(), t, test, func() {})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestTheExamplesComeBeforeTheRuns(t *testing.T) {
	testenv.Slow(t)
	total := 0
	test := Test{Source: votes.Starter(), ExampleProgress: func(_, n int) { total = n }}
	if r := mustRun(t, test); r.Failure == nil || r.Failure.Verdict.Example == nil ||
		r.Totals.Runs != 0 {
		t.Errorf("the starter has the result %+v, want a failing example", r)
	}
	test.Source = votes.Solution()
	if r := mustRun(t, test); r.Failure != nil || r.Examples != total || r.Totals.Runs != votes.Runs {
		t.Errorf("the solution has the result %+v, want %d examples and all runs", r, total)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	started := 0
	test.ExampleProgress = func(int, int) { started++; cancel() }
	if _, err := run(ctx, t, test, func() {}); !errors.Is(err, context.Canceled) || started != 1 {
		t.Errorf("a cancelled test started %d examples, and returned %v", started, err)
	}
}

func TestAFailureIsReportedBeforeItIsShrunk(t *testing.T) {
	var early *Failure
	r := mustRun(t, Test{Source: votes.Starter(), Failed: func(r *Result) { early = r.Failure }})
	if early == nil || r.Failure == nil {
		t.Fatalf("the starter has the failures %v and %v", early, r.Failure)
	}
	first, shrunk := early.Verdict, r.Failure.Verdict
	if first.Messages != first.OriginalMessages || shrunk.Messages >= first.Messages ||
		first.Seed != shrunk.Seed || len(first.Story) == 0 {
		t.Errorf("the first verdict is %+v,\nand the shrunk one %+v", first, shrunk)
	}
	if level := r.Failure.EarlierLevel; level != nil {
		t.Errorf("the starter's bug is blamed on %s", level.ID)
	}
}

func TestTheLastFailingRunComesFirst(t *testing.T) {
	testenv.SkipIfShort(t) // tests a level several times
	previous := mustRun(t, Test{Source: votes.Starter()}).Failure
	for _, test := range []Test{{Previous: previous}, {Seed: previous.Verdict.Seed}} {
		test.Source = votes.Starter()
		r := mustRun(t, test)
		if r.Failure == nil || r.Totals.Runs != 0 || r.Failure.Replayed {
			t.Errorf("after %d of the level's runs, the failure is %+v", r.Totals.Runs, r.Failure)
		}
	}
}

func TestAPassHasTheSameRunsWhateverCameBefore(t *testing.T) {
	testenv.SkipIfShort(t) // tests a level several times
	var progress, want []int
	for done := range votes.Runs + 1 {
		want = append(want, done)
	}
	fresh := mustRun(t, Test{Source: votes.Solution(),
		Progress: func(done, _ int) { progress = append(progress, done) }})
	if fresh.Failure != nil || fresh.Totals.Runs != votes.Runs || !slices.Equal(progress, want) {
		t.Fatalf("the solution has the result %+v, and the progress %v", fresh, progress)
	}
	fixed := mustRun(t, Test{Source: votes.Solution(), Jobs: 2,
		Previous: mustRun(t, Test{Source: votes.Starter()}).Failure})
	if fixed.Failure != nil || fixed.Totals.Hash != fresh.Totals.Hash {
		t.Errorf("after a failure the result is %+v, want %+v", fixed, fresh)
	}
}

func TestABugOfAnEarlierLevelIsReportedAsSuch(t *testing.T) {
	testenv.Slow(t)
	first := levels.All()[0]
	source := strings.Replace(votes.Solution(), `this.role = "follower";
    this.resetElectionTimer();`, `this.role = "follower";`, 1)
	f := mustRun(t, Test{Source: source}).Failure
	if f == nil || f.EarlierLevel == nil || f.EarlierLevel.ID != first.ID {
		t.Errorf("the failure is %+v, want one of the level %s", f, first.ID)
	}
}

func TestATestCanBeCancelledWheneverItYields(t *testing.T) {
	testenv.Slow(t)
	calls, atFailure := 0, 0
	_, err := run(t.Context(), t, Test{Source: votes.Starter(),
		Failed: func(*Result) { atFailure = calls }}, func() { calls++ })
	if err != nil {
		t.Fatal(err)
	}
	for phase, at := range map[string]int{"the trial run": 10, "the first verdict": atFailure - 5,
		"shrinking": (atFailure + calls) / 2} {
		ctx, cancel := context.WithCancel(t.Context())
		made := 0
		r, err := run(ctx, t, Test{Source: votes.Starter(), Failed: func(*Result) {}}, func() {
			if made++; made == at {
				cancel()
			}
		})
		cancel()
		if r != nil || !errors.Is(err, context.Canceled) || made > at+20 {
			t.Errorf("cancelled in %s: got %v, %v after %d more calls", phase, r, err, made-at)
		}
	}
}
