package session

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/internal/system/boundedfile"
	"github.com/raftarium/raftarium/internal/system/exit"
	"github.com/raftarium/raftarium/internal/text/humanize"
	"github.com/raftarium/raftarium/internal/text/textfile"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
	"github.com/raftarium/raftarium/server/internal/tools/outfile"
)

// nextSeed returns a generator of the seeds to run: first the seeds that failed in earlier rounds,
// then this shard's seeds in ascending order.
func (s *session) nextSeed() func() (uint64, bool) {
	first, next := slices.Clone(s.failing), 1+s.ShardIndex
	if s.OneSeed {
		first = []uint64{s.Seed}
	}
	return func() (seed uint64, ok bool) {
		if len(first) > 0 {
			seed, first = first[0], first[1:]
			return seed, true
		}
		seed, next = next, next+s.ShardCount
		return seed, !s.OneSeed && (s.Seeds == 0 || seed <= s.Seeds)
	}
}

// search runs seeds until one fails, then minimizes and explains that run. It returns nil if no
// seed fails.
func (s *session) search(ctx context.Context, l *lab.Lab, r *report.Report) (*lab.Failure,
	error) {
	if replayed, err := s.recheck(ctx, l); err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	} else if replayed != nil {
		r.Runs, r.Messages = 1, replayed.Messages
		return s.explain(ctx, l, replayed, r)
	}

	limited, began := ctx, time.Now()
	if s.Timed {
		var cancel context.CancelFunc
		limited, cancel = context.WithTimeout(ctx, time.Duration(s.Seconds)*time.Second)
		defer cancel()
	}

	s.progress.Update("Searching: no run has ended yet")
	failed, totals, err := l.Search(limited, lab.Search{Next: s.nextSeed(), Jobs: s.Jobs,
		Progress: func(t *lab.Totals) {
			s.progress.Update("Searching: %s and %d simulated seconds",
				humanize.Count(t.Runs, "run"), t.Simulated/raft.Second)
		}})
	addTotals(r, &totals)
	r.SearchSeconds = time.Since(began).Seconds()

	switch err = cmp.Or(ctx.Err(), err); {
	case err != nil:
		return nil, err
	case failed == nil && totals.Runs == 0:
		return nil, tooSlow(fmt.Sprintf("no run of %s ended within %d s", r.Program, s.Seconds),
			totals.Unfinished)
	case failed == nil && totals.Inconclusive == totals.Runs:
		return nil, fmt.Errorf("%s could not be tested: every run exceeded %s. Let the program "+
			"wait longer between its messages or polls.\n%v", r.Program, report.Budget,
			totals.Unfinished)
	case failed == nil:
		return nil, nil
	}
	return s.explainSeed(ctx, l, failed, r)
}

// explainSeed is like explain, for a run that its seed repeats. Later rounds start with that seed.
func (s *session) explainSeed(ctx context.Context, l *lab.Lab, failed *lab.Outcome,
	r *report.Report) (*lab.Failure, error) {
	s.failing = append([]uint64{failed.Seed}, slices.DeleteFunc(s.failing, func(seed uint64) bool {
		return seed == failed.Seed
	})...)
	r.Repeat = s.repeatCommand(failed.Seed)
	return s.explain(ctx, l, failed, r)
}

func addTotals(r *report.Report, totals *lab.Totals) {
	r.Runs, r.Messages, r.Tried = totals.Runs, totals.Messages, totals.Traps
	r.Inconclusive, r.Hash = totals.Inconclusive, fmt.Sprintf("%016x", totals.Hash)
	r.Interrupted, r.Polling = totals.Interrupted, totals.Unfinished.Polling()
	r.SimulatedSeconds = float64(totals.Simulated) / float64(raft.Second)
}

// explain minimizes a failing run, and adds its verdict to the report.
func (s *session) explain(ctx context.Context, l *lab.Lab, failed *lab.Outcome,
	r *report.Report) (*lab.Failure, error) {
	s.progress.Update("Seed %d failed. Shortening and explaining its run", failed.Seed)
	failure, err := l.Explain(ctx, failed)
	if err != nil {
		return nil, err
	}
	s.addFailure(ctx, r, failure)
	if cfg := s.courseTests(l); cfg != nil {
		r.CourseTest, r.NoReplay = cfg.TestOf(failed.Seed), !failure.HasRun()
	}
	return failure, nil
}

// addFailure adds the verdict of a failure to the report, and writes the file of --record.
func (s *session) addFailure(ctx context.Context, r *report.Report, failure *lab.Failure) {
	r.Source = s.program.Info().Source
	// The failure keeps the program's short name, because a recording should not reveal a path.
	verdict := failure.Verdict
	verdict.Program, r.Verdict, s.unfixed = r.Program, &verdict, failure
	if s.Record.Path != "" && !failure.HasRun() {
		s.progress.Step("raftarium: nothing was recorded, because the run cannot be replayed")
	} else if s.Record.Path != "" {
		if err := s.writeRecording(ctx, failure); err != nil {
			s.progress.Step("raftarium: writing the recording: %v", err)
		} else {
			r.Recording = s.Record.Path
		}
	}
}

// writeRecording writes the file of --record. An interrupted replay leaves the file unchanged.
func (s *session) writeRecording(ctx context.Context, failure *lab.Failure) error {
	var recording bytes.Buffer
	if err := failure.Record(ctx, &recording); err != nil {
		return err
	}
	return s.Record.WriteFile(recording.Bytes(), outfile.Shared)
}

// repeatCommand returns the command line that reproduces the run with the given seed.
func (s *session) repeatCommand(seed uint64) string {
	words := []string{"raftarium", "lab", "--seed", strconv.FormatUint(seed, 10)}
	if s.Level != nil {
		words = append(words, "--level", s.Level.ID)
	}
	if s.Lab.Nodes != 0 {
		words = append(words, "--nodes", strconv.Itoa(s.Lab.Nodes))
	}
	if s.Mapping != "" {
		words = append(words, "--mapping", s.Mapping)
	}
	for _, variable := range s.Target.Env {
		words = append(words, "--env", variable)
	}
	if s.Target.Step {
		words = append(words, "--step")
	}
	words = append(append(words, cmp.Or(s.Target.Path, "--")), s.Target.Command...)
	return humanize.Shell(words...)
}

const maxMappingBytes = 1 << 20

// readMapping reads the --mapping file, which names the fields of the program's messages. It
// returns nil if the flag is not set.
func (o *Options) readMapping() (dialect.Mapping, error) {
	if o.Mapping == "" {
		return nil, nil
	}
	text, err := boundedfile.Read(o.Mapping, maxMappingBytes)
	if errors.As(err, new(*boundedfile.TooLongError)) {
		return nil,
			exit.Usagef("--mapping %s: the file is larger than 1 MiB; name the mapping file",
				o.Mapping)
	}
	if err == nil {
		text, err = textfile.Decode(text)
	}
	var mapping dialect.Mapping
	if err == nil {
		mapping, err = dialect.ParseMapping(text)
	}
	if err != nil {
		return nil, exit.Usagef("--mapping %s: %w", o.Mapping, err)
	}
	return mapping, nil
}
