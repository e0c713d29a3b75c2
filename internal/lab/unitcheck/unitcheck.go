// Package unitcheck tests one server of a visitor's Raft on every small case of a level, and on a
// few large ones.
//
// Each case is called an example. It brings a server into a state through the API of
// docs/build-api.md, delivers a message, and compares what the server does with what Raft requires.
// It reads no variable except currentTerm and role, and never compares with our solution.
//
// No correct Raft may fail an example. If a server does something that is allowed, but that the
// example cannot continue from, the example is skipped. The examples of a level do not need the
// code of any later level.
//
// The last test and the optional levels run the examples of all required levels. These are the
// cases, which run from the smallest to the largest:
//
//   - Level 1: a leader's message just before the timeout, and silence after it.
//   - Level 2: every combination of votes, in a first and a second election, with three and five
//     servers.
//   - Level 3: every sequence of up to three vote requests and timeouts.
//   - Level 4: each role, with requests and replies from an earlier, the same and a later term.
//   - Level 5: a leader with up to two old and two new entries, whose followers have any prefix of
//     the old ones.
//   - Levels 6 and 8: every pair of logs with up to three entries and terms that can occur in one
//     cluster.
//   - Levels 7 and 10: a leader whose followers have confirmed any part of a short log.
//   - Level 9: a restart after every sequence of up to two votes, timeouts and appends.
//
// The large cases (large.go) have long logs, large terms and terms that jump. They run after all
// small cases.
//
// The examples allow pre-votes, no-ops, refusing to repeat a vote, staying with a live leader,
// cutting the log on a refusal, and committing at a later heartbeat. An old entry may be committed
// if every server has it, or if it is from the term just before the leader's. If the server's
// messages have fields of their own that an example cannot fill in, a failure of that example does
// not count, and the cluster alone judges the case.
//
// The examples run before any cluster, because a search over faults can miss a bug that needs one
// particular pair of logs, and its failing run is longer than a beginner needs. Lines are not
// ranked by their coverage in passing and failing examples: in a trial, that found the faulty line
// for at most 21 of 52 wrong answers.
package unitcheck

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// Example is one case.
type Example struct {
	level int
	size  int // orders the examples of a level
	run   func(*world)
}

// IsLarge reports whether the example is one of those with long logs or large terms.
func (e Example) IsLarge() bool { return e.size == largeSize }

// all returns the examples of all levels. A level comes after those whose code it uses to prepare
// a server, and its smallest example comes first.
var all = sync.OnceValue(func() (list []Example) {
	for _, level := range [][]Example{heartbeatExamples(), campaignExamples(), voteExamples(),
		termExamples(), repairExamples(), upToDateExamples(), sendExamples(), commitExamples(),
		figure8Examples(), restartExamples()} {
		slices.SortStableFunc(level, func(a, b Example) int { return cmp.Compare(a.size, b.size) })
		list = append(list, level...)
	}
	return append(list, largeExamples()...)
})

// For returns the small examples of a level, those of the earlier levels, and then the large ones
// in the same order. Level 0 is the last test, which has the examples of all required levels.
func For(level int) []Example {
	list := append(Of(level), slices.DeleteFunc(slices.Clone(all()), func(e Example) bool {
		return (level != 0 && e.level >= level) || e.level == snapshotLevel
	})...)
	small := slices.DeleteFunc(slices.Clone(list), Example.IsLarge)
	large := slices.DeleteFunc(list, func(e Example) bool { return !e.IsLarge() })
	return append(small, large...)
}

// Of returns only the examples that a level adds.
func Of(level int) []Example {
	return slices.DeleteFunc(slices.Clone(all()), func(e Example) bool { return e.level != level })
}

// Result is the result of running examples until one fails.
type Result struct {
	Passed, Skipped int
	Verdict         *verdict.Verdict // nil if no example failed
	Failed          Example          // valid if Verdict is set
}

// maxCalls is the number of handler calls after which the remaining examples are skipped. It is
// reached only by a program that counts time in very short ticks.
const maxCalls = 200_000

// Run runs examples on a program of package jsraft. It calls progress, unless that is nil, before
// each example. An error means that ctx was cancelled, or that a server could not be started.
func Run(ctx context.Context, program step.Program, list []Example,
	progress func(done, total int)) (Result, error) {
	var r Result
	base, calls := world{ctx: ctx, program: program}, 0
	base.style = findStyle(base)

	for i, e := range list {
		if calls > maxCalls {
			r.Skipped += len(list) - i
			break
		}
		if progress != nil {
			progress(i, len(list))
		}

		o := base.attempt(e.run)
		calls += o.calls
		switch {
		case o.err != nil:
			return r, o.err
		case o.verdict != nil:
			r.Failed, r.Verdict = e, cmp.Or(explain(base, e), o.verdict)
			shown := r.Verdict.Example
			shown.Level, shown.Passed, shown.Total = e.level, i, len(list)
			return r, ctx.Err()
		case o.skipped:
			r.Skipped++
		default:
			r.Passed++
		}
	}
	return r, nil
}

// explain repeats a failing example, and records the lines that run.
func explain(w world, e Example) *verdict.Verdict {
	w.traced, w.thorough = true, true
	if v := w.attempt(e.run).verdict; v != nil {
		return v
	}
	w.thorough = false
	return w.attempt(e.run).verdict
}
