package statustest

import (
	"cmp"
	"errors"
	"flag"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

var blindSeeds = flag.Uint64("blind-seeds", 0, "number of blind runs; 0 means 200, or 40 with -short")

// checkBlind reports each false statement of a blind run's present moment.
func checkBlind(t *testing.T, run *BlindRun, a *assessment.Assessment) {
	t.Helper()
	for _, s := range Statements(a, status.Kinds()) {
		if err := run.Check(s); err != nil && !errors.Is(err, ErrNoCheck) {
			t.Errorf("%v: %v", run, err)
		}
	}
	checkPromise(t, run, a)

	// A viewer that has just connected gets the same statements, except for those about outages.
	if late := run.AssessLate(); late != nil {
		if summary := status.IncidentOf(late).Summary; summary.Kind != nil {
			if err := run.Check(summary); err != nil && !errors.Is(err, ErrNoCheck) {
				t.Errorf("%v: for a late viewer, %v", run, err)
			}
		}
	}
}

// promises counts the promises that checkPromise has tested.
var promises atomic.Int64

// checkPromise kills each server in a copy of the cluster, if the viewer says that it survives that.
func checkPromise(t *testing.T, run *BlindRun, a *assessment.Assessment) {
	t.Helper()
	if tolerance := a.Tolerance(); tolerance.Unknown || tolerance.More < 1 {
		return
	}

	promises.Add(1)
	if err := run.CheckPromise(); err != nil {
		t.Errorf("%v: the promise is false: %v", run, err)
	}
}

// checkEpisodes reports each false episode, and counts the failovers and those with a precise length.
func checkEpisodes(t *testing.T, run *BlindRun) (failovers, precise int64) {
	t.Helper()
	for _, p := range run.Episodes() {
		if err := run.CheckEpisode(p); err != nil {
			t.Errorf("%v: %v", run, err)
		}
		isFailover := p.Kind == history.Elected && p.Outage != nil && !p.Outage.Planned
		if isFailover && !p.Outage.Absorbed && run.busy {
			failovers++
			if p.Outage.Length.About > 0 {
				precise++
			}
		}
	}
	return failovers, precise
}

func checkHealthy(t *testing.T, run *BlindRun, when string) {
	t.Helper()
	a := run.Assess()
	if len(a.Conditions) > 0 {
		t.Errorf("%v: %s, it has the conditions %+v", run, when, a.Conditions)
	}
	if a.Health() != assessment.Healthy || a.Tolerance().More < 1 {
		t.Errorf("%v: %s, it is %v with the tolerance %+v", run, when, a.Health(), a.Tolerance())
	}
	checkBlind(t, run, a)
}

// suffer causes a run's faults, checks the result, and returns the headline's condition or nil. With
// a single fault, the headline must not return to a condition that it has left.
func suffer(t *testing.T, run *BlindRun) *assessment.Condition {
	t.Helper()
	var titles []string
	run.Suffer(func(age raft.Time) {
		if age == faultAge/2 {
			checkPromise(t, run, run.Assess())
		}

		headline := status.Headline(run.Assess(), true)
		title := ""
		if headline.Title.Condition != 0 {
			title = headline.Title.Title()
		}
		titles = slices.Compact(append(titles, title))
	})

	// Failed requests are reported for ten seconds, so they can precede and outlast their cause.
	causes := slices.DeleteFunc(slices.Clone(titles), func(title string) bool {
		return title == condition.WritesFail.Info().Title || title == condition.ReadsFail.Info().Title
	})
	causes = slices.Compact(causes)
	for i, title := range causes {
		if len(run.faults) == 1 && title != "" && slices.Contains(causes[:i], title) {
			t.Errorf("%v: the headline flickers: %q", run, titles)
		}
	}

	a := run.Assess()
	checkBlind(t, run, a)
	if titles[len(titles)-1] == "" {
		return nil
	}
	return &a.Conditions[0]
}

func TestBlindDiagnosesAreTrueAndFindTheFault(t *testing.T) {
	var graded, placed, failovers, precise atomic.Int64
	t.Run("seed", func(t *testing.T) {
		for i := range cmp.Or(*blindSeeds, testenv.Size[uint64](200, 40)) {
			seed := *firstSeed + i
			t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
				t.Parallel()
				run := NewBlindRun(t, seed)
				checkHealthy(t, run, "before its faults")
				worst := suffer(t, run)
				if run.Gradable() {
					graded.Add(1)
					if worst != nil && run.Places(worst) {
						placed.Add(1)
					} else {
						t.Logf("%v: the worst condition is %+v", run, worst)
					}
				}
				checkEpisodes(t, run)
				run.Recover()
				all, measured := checkEpisodes(t, run)
				failovers.Add(all)
				precise.Add(measured)
				checkHealthy(t, run, "20 s after the repair")
				if err := run.CheckOutagesAreListed(); err != nil {
					t.Errorf("%v: %v", run, err)
				}
			})
		}
	})
	t.Logf("%d of %d single faults were placed on the right server or link", placed.Load(), graded.Load())
	t.Logf("%d of %d failovers of busy clusters have a precise length", precise.Load(), failovers.Load())
	t.Logf("%d promises were tested by killing each server", promises.Load())
	if precise.Load() <= failovers.Load()/2 {
		t.Error("at most half of the failovers have a precise length")
	}
	if 100*placed.Load() < 95*graded.Load() {
		t.Error("fewer than 95 % of the single faults were placed")
	}
}
