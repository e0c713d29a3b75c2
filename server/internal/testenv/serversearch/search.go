package serversearch

// This file runs a range of seeds, and reports the results.

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// Command runs a command line of the program raftarium within this process. It returns everything
// that the program would print, and its exit status.
type Command func(args ...string) (output string, status int)

// Options are the settings of a search.
type Options struct {
	Command   Command
	FullDisks bool // selects the runs of space.go
	FirstSeed uint64
	Seeds     int
	Duration  time.Duration // if not 0, seeds are run for this much real time, and Seeds is ignored
	Replays   int           // how often a failed seed is run again
	// KeepGoing continues after a failed seed, and prints only the violations of each.
	KeepGoing bool
	// ReplayCommand is printed, followed by the seed, as the command that repeats a failure.
	ReplayCommand string
}

// Search runs seeds until one fails. It replaces the network of the whole process for good, so no
// other test may run in that process. It returns the counters of its summary, by name.
func Search(t *testing.T, opt Options) map[string]int {
	s := newSandbox(t, &opt)
	totals, start := map[string]int{}, time.Now()
	for i := 0; time.Since(start) < opt.Duration || (opt.Duration == 0 && i < opt.Seeds); i++ {
		seed := opt.FirstSeed + uint64(i)
		j := s.run(t, seed)
		totals["seeds"]++
		for name, n := range j.counts {
			totals[name] += n
		}
		if len(j.violations) == 0 {
			continue
		}

		totals["failed seeds"]++
		if !opt.KeepGoing {
			t.Logf("The full log of seed %d:\n%s\nIts actions:\n%s", seed, &j.log, &j.actions)
		}
		for _, v := range j.violations {
			t.Errorf("seed %d violates %q: %s", seed, v.property, v.text)
		}
		if !opt.KeepGoing {
			t.Logf("It failed again in %d of %d replays. To repeat it:\n%s %d",
				s.replay(t, seed, opt.Replays), opt.Replays, opt.ReplayCommand, seed)
			break
		}
	}

	t.Logf("In %v: %s", time.Since(start).Round(time.Second), summarize(totals))
	return totals
}

// replay runs a seed several times, and returns the number of failures.
func (s *sandbox) replay(t *testing.T, seed uint64, times int) (failures int) {
	for range times {
		if len(s.run(t, seed).violations) > 0 {
			failures++
		}
	}
	return failures
}

func summarize(totals map[string]int) string {
	var parts []string
	for _, name := range []string{"seeds", "failed seeds", "excluded runs", "virtual seconds",
		"operations", "locks", "successful changes", "failed changes", "wipes", "status checks",
		"splits", "remedies", "groups confirmed as new", "barrier reads", "snapshots", "backups",
		"resumes", "unmounted volumes", "unmounted sole voters", "volumes mounted again",
		"starts without any volume", "deleted directories", "rescues",
		"cluster backups", "restores", "interrupted restores"} {
		if totals[name] > 0 || name == "failed seeds" {
			parts = append(parts, fmt.Sprintf("%d %s", totals[name], name))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		if strings.HasPrefix(name, resetsPrefix) || strings.HasPrefix(name, spacePrefix) {
			label := strings.TrimPrefix(name, spacePrefix)
			parts = append(parts, fmt.Sprintf("%d %s", totals[name], label))
		}
	}
	return strings.Join(parts, ", ")
}
