//go:build js

package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// fileName is the name of the visitor's code in verdicts and line queries.
const fileName = "raft.js"

// examplesPerUpdate is the number of examples between two reports of progress.
const examplesPerUpdate = 100

// job is a request to test or play the visitor's code. Its program is never closed, because the
// job's runs outlive it. A program holds only Go memory, which is freed with the last of them.
type job struct {
	*request
	worker  *labWorker
	ctx     context.Context
	level   levels.Level
	program step.Program
}

// start runs a job in a new goroutine. work returns the job's final update.
func (w *labWorker) start(ctx context.Context, r *request, work func(*job) (*update, error)) {
	j := &job{request: r, worker: w, ctx: ctx}
	j.report(&update{State: "started"})
	go func() {
		w.yield()        // the goroutine that started this one is still running
		w.takeTurn(r.ID) // so that the watchdog also covers the parsing of the code
		var final *update
		err := j.build()
		if err == nil {
			final, err = work(j)
		}
		if invalid, ok := errors.AsType[*jsraft.SourceError](err); ok {
			final = &update{State: "invalid", Line: invalid.Line, Column: invalid.Column,
				Text: invalid.Text}
		} else if err != nil {
			final = &update{State: "inconclusive", Text: sentence(err.Error())}
		}
		final.Final = true
		j.report(final)
	}()
}

func (j *job) build() (err error) {
	var ok bool
	if j.level, ok = levels.Find(j.Level); !ok {
		return fmt.Errorf("there is no level %.40q", j.Level)
	}
	j.program, err = j.compile(j.Code)
	return err
}

func (j *job) compile(source string) (step.Program, error) {
	w, id := j.worker, j.ID
	return jsraft.New(leveltest.Yielding(w.engine, func() { w.takeTurn(id) }), fileName, source)
}

func (j *job) report(u *update) {
	if j.ctx.Err() == nil {
		respond(response{Type: "update", ID: j.ID, Update: u})
	}
}

func (j *job) test() (*update, error) {
	seed, err := strconv.ParseUint(j.Seed, 10, 64)
	if err != nil {
		seed = 0 // there is none, or it is from a damaged link
	}

	j.report(&update{State: "running", Total: j.level.Runs})
	result, err := leveltest.Run(j.ctx, j.program, leveltest.Test{Level: j.level, Source: j.Code,
		Seed: seed, Previous: j.worker.failures[j.level.ID],
		Build: j.compile, SkipExamples: j.SkipExamples,
		ExampleProgress: func(done, total int) {
			if done%examplesPerUpdate == 0 {
				j.report(&update{State: "running", Phase: "examples", Done: done, Total: total})
			}
		},
		Progress: func(done, total int) {
			j.report(&update{State: "running", Phase: "cluster", Done: done, Total: total})
		},
		Failed: func(r *leveltest.Result) { j.report(j.failed(r, false)) }})
	switch {
	case err != nil:
		return nil, err
	case result.Failure != nil:
		return j.failed(result, true), nil
	}

	delete(j.worker.failures, j.level.ID)
	return j.passed(result, max(seed, 1)), nil // the run that failed last, or else the first
}

// failed retains a failing run for the stage and for the next test, and returns its update.
func (j *job) failed(r *leveltest.Result, shrunk bool) *update {
	f := r.Failure
	u := &update{State: "failed", Shrunk: true, Verdict: f.Verdict.WithPlainPrints(),
		Done: r.Totals.Runs, Total: j.level.Runs, Trap: strings.Join(f.Traps, ", ")}
	if f.EarlierLevel != nil {
		u.EarlierLevel = f.EarlierLevel.ID
	}
	if f.Verdict.Example != nil {
		return u
	}
	j.worker.failures[j.level.ID] = f
	u.Shrunk, u.URI = shrunk, j.worker.runs.add(f.Open, fmt.Sprintf("&at=%d", f.Verdict.At))
	if !f.Replayed {
		u.Seed = f.Verdict.Seed
	}
	return u
}

// passed returns the update for a pass, with the run of the given seed for the stage.
func (j *job) passed(r *leveltest.Result, seed uint64) *update {
	t := &r.Totals
	return &update{State: "passed", Examples: r.Examples, Runs: t.Runs, Traps: t.Traps,
		Messages:         t.Messages,
		SimulatedSeconds: float64(t.Simulated) / float64(raft.Second),
		NotChecked:       r.Lab.NotChecked(), Hash: fmt.Sprintf("%016x", t.Hash),
		URI: j.worker.runs.add(func(ctx context.Context) (trace.Source, error) {
			return r.Lab.OpenSeed(ctx, seed)
		}, "")}
}

func (j *job) play() (*update, error) {
	l, err := lab.New(j.ctx, j.program, j.level.Options())
	if err != nil {
		return nil, err
	}
	open := func(ctx context.Context) (trace.Source, error) { return l.Play(ctx, 1) }
	return &update{State: "playing", URI: j.worker.runs.add(open, "")}, nil
}

// sentence turns the text of an error into a sentence. It leaves the file's name in lower case.
func sentence(text string) string {
	if !strings.HasPrefix(text, fileName) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return strings.TrimSuffix(text, ".") + "."
}
