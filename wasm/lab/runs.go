//go:build js

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/linelog"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxRuns is the number of recent runs that are retained in addition to the one on the stage. Each
// keeps its program in memory, which takes about 2 MB.
const maxRuns = 8

// run is a run that the stage can open.
type run struct {
	uri  string
	open func(context.Context) (trace.Source, error)
}

// runs holds the runs that the page has been offered. Only one of them is open at a time, because
// a framing.Session closes its sources when the stage connects again.
type runs struct {
	recent   []run // oldest first
	staged   run
	branches *linelog.Branches // of staged
}

// add retains a run and returns its URI, which ends with the given query parameters. The run's ID
// is random, so that a URI from an earlier worker does not name a run of this one.
func (r *runs) add(open func(context.Context) (trace.Source, error), parameters string) string {
	if len(r.recent) == maxRuns {
		r.recent = slices.Delete(r.recent, 0, 1)
	}
	uri := fmt.Sprintf("build:?id=%x%s", rand.Uint64(), parameters)
	r.recent = append(r.recent, run{uri, open})
	return uri
}

// open starts a run for the stage.
func (r *runs) open(uri string) (trace.Source, error) {
	if k := slices.IndexFunc(r.recent, func(n run) bool { return n.uri == uri }); k >= 0 {
		r.staged = r.recent[k]
	} else if uri != r.staged.uri {
		return nil, errors.New("the lab no longer has this run. Run your code again")
	}
	r.branches = &linelog.Branches{}
	src, err := r.staged.open(context.Background())
	if err != nil {
		return nil, err
	}
	return r.branches.Add(src), nil
}

// lines answers a query from the source view. The answer is empty if the run is no longer the one
// that is displayed.
func (r *runs) lines(q *request) response {
	var answer linelog.Answer
	var err error
	if q.URI == r.staged.uri {
		answer, err = r.branches.Lines(context.Background(), q.Branch, q.Query)
	}
	if err != nil && !errors.Is(err, linelog.ErrNoBranch) {
		return response{Type: "lines", Error: sentence(err.Error())}
	}
	return response{Type: "lines", Answer: &answer}
}
