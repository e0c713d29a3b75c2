package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab"
	"github.com/raftarium/raftarium/server/internal/lab/report"
)

// shrinkTime is how long a failing run is shrunk at most.
const shrinkTime = 8 * time.Second

// nextSeed returns a function that returns the seeds of a search: first those that failed before.
func (s *labSession) nextSeed() func() (uint64, bool) {
	first, next := slices.Clone(s.failing), 1+s.index
	if s.oneSeed {
		first = []uint64{s.seed}
	}
	return func() (seed uint64, ok bool) {
		if len(first) > 0 {
			seed, first = first[0], first[1:]
			return seed, true
		}
		seed, next = next, next+s.of
		return seed, !s.oneSeed && (s.seeds == 0 || seed <= s.seeds)
	}
}

// search plays seeds, and explains the first that fails. It returns nil if none does.
func (s *labSession) search(ctx context.Context, l *lab.Lab, r *report.Report) (*lab.Failure,
	error) {
	limited, began, reported := ctx, time.Now(), time.Now()
	if s.timed {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, time.Duration(s.seconds)*time.Second)
		defer cancel()
	}
	failed, totals, err := l.Search(limited, lab.Search{Next: s.nextSeed(), Jobs: s.jobs,
		Progress: func(t *lab.Totals) {
			text := fmt.Sprintf("Searching: %s and %d simulated seconds in %.0f s", count(t.Runs,
				"run"),
				t.Simulated/raft.Second, time.Since(began).Seconds())
			if s.progress.now("%s", text); !isTerminal(s.log) &&
				time.Since(reported) > 15*time.Second {
				reported = time.Now()
				fmt.Fprintln(s.log, text)
			}
		}})
	r.Runs, r.Messages, r.Tried = totals.Runs, totals.Messages, totals.Traps
	r.SimulatedSeconds = float64(totals.Simulated) / float64(raft.Second)
	r.Hash, r.SearchSeconds = fmt.Sprintf("%016x", totals.Hash), time.Since(began).Seconds()
	switch err = firstError(ctx.Err(), err); {
	case err != nil:
		return nil, err
	case failed == nil && totals.Runs == 0:
		return nil, fmt.Errorf("no run of %s ended within %d s: raise --seconds", r.Program,
			s.seconds)
	case failed == nil:
		return nil, nil
	}
	s.failing = append([]uint64{failed.Seed}, slices.DeleteFunc(s.failing, func(seed uint64) bool {
		return seed == failed.Seed
	})...)
	s.progress.now("Seed %d failed. Shortening its run", failed.Seed)
	failure, err := l.Explain(ctx, failed, shrinkTime)
	if err != nil {
		return nil, err
	}
	r.Verdict, r.Repeat = &failure.Verdict, s.repeatCommand(failed.Seed)
	if s.record != "" {
		var recording bytes.Buffer
		if err := firstError(failure.Record(&recording),
			os.WriteFile(s.record, recording.Bytes(), 0o666)); err != nil {
			fmt.Fprintln(s.log, "raftarium: writing the recording:", err)
		} else {
			r.Recording = s.record
		}
	}
	return failure, nil
}

// repeatCommand returns the command that runs one seed again.
func (s *labSession) repeatCommand(seed uint64) string {
	words := []string{"raftarium", "lab", "--seed", strconv.FormatUint(seed, 10)}
	if s.choices.Nodes != 0 {
		words = append(words, "--nodes", strconv.Itoa(s.choices.Nodes))
	}
	if s.mapping != "" {
		words = append(words, "--mapping", s.mapping)
	}
	if s.target.Step {
		words = append(words, "--step")
	}
	words = append(append(words, cmp.Or(s.target.Path, "--")), s.target.Command...)
	for i, w := range words {
		words[i] = shellWord(w)
	}
	return strings.Join(words, " ")
}
