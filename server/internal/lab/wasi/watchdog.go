package wasi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/lab/step"
)

const (
	// sampleEvery is how long a Maelstrom program may be silent after it has received a message
	// before its stacks are examined. A verdict needs two samples.
	sampleEvery = 4 * raft.Second
	// watchdogTick is the most that one step adds to the silence, so that the time for which a
	// process was paused does not count.
	watchdogTick = raft.Second
)

// watchdog detects deadlocks. For a Maelstrom program it also decides when to look for one. The
// harness of a program with the Course interface decides that itself.
type watchdog struct {
	silent    bool      // whether the program has received a message since it last sent one
	silence   raft.Time // for how long
	samples   int       // taken during this silence
	requested bool      // whether the hooks have yet to read a request for stacks
	asleep    bool      // whether the program waits for neither time nor input
	// waiters has the place of each goroutine that waited for a lock in the previous sample.
	waiters map[string]string
}

func (w *watchdog) reset() { w.silent, w.silence, w.samples = false, 0, 0 }

func (w *watchdog) beginStep(elapsed raft.Time, received bool) {
	if w.silent {
		w.silence += min(elapsed, watchdogTick)
	}
	w.silent = w.silent || received
}

func (w *watchdog) wake(now raft.Time) raft.Time {
	if !w.silent {
		return step.Never
	}
	return now + watchdogTick
}

// wantsStacks is called when all goroutines wait. If it reports true, judge is called next.
func (w *watchdog) wantsStacks(asleep bool) bool {
	w.asleep = asleep
	w.requested = asleep || w.silence >= raft.Time(w.samples+1)*sampleEvery
	return w.requested
}

// sample reports whether all goroutines that waited for a lock in the previous sample still do.
// If not, the lock has changed hands, and the program is only slow.
func (w *watchdog) sample(goroutines []goroutine) bool {
	previous := w.waiters
	w.waiters = map[string]string{}
	for _, g := range goroutines {
		if g.waitsForLock() {
			w.waiters[g.id] = g.frames[0].where
		}
	}
	for id, where := range previous {
		if w.waiters[id] != where {
			return false
		}
	}
	return true
}

// judge returns the failure of a silent program, or nil if it may only have nothing to say.
func (w *watchdog) judge(goroutines []goroutine, hasUnreadInput bool) *step.Failure {
	if w.asleep {
		return explainBlocked(goroutines, "", "all goroutines are blocked")
	}
	waited := len(w.waiters) > 0
	unchanged := w.sample(goroutines)
	if w.samples++; w.samples < 2 {
		return nil
	}
	seconds := w.silence / raft.Second
	w.reset()
	if !unchanged ||
		!waited && !hasUnreadInput && !slices.ContainsFunc(goroutines, goroutine.isPolling) {
		return nil
	}
	return explainBlocked(goroutines, "",
		fmt.Sprintf("has not responded to any message for %d s", seconds))
}

// explainBlocked finds the goroutine that best explains why a program makes no progress. The method
// is the one that has not returned, if any, and symptom begins the text of the failure.
func explainBlocked(goroutines []goroutine, method, symptom string) *step.Failure {
	failure := &step.Failure{Kind: step.Deadlock, Text: symptom}
	if len(goroutines) == 0 {
		return failure
	}
	isCaller := func(g goroutine) bool {
		outermost := g.frames[len(g.frames)-1].function
		return outermost == method || strings.HasSuffix(outermost, ")."+method)
	}
	contended := slices.ContainsFunc(goroutines, goroutine.waitsForLock)
	rank := func(g goroutine) int {
		holds := contended && g.heldLock() != ""
		return slices.Index([]bool{
			holds && !g.waitsForLock() && g.state != "sleep" || holds && g.isPolling(),
			holds,
			isCaller(g) && !g.waitsForLock(),
			!contended && g.isPolling(),
			g.waitsForLock() && !isCaller(g),
			g.waitsForLock(),
			true,
		}, true)
	}
	slices.SortStableFunc(goroutines, func(a, b goroutine) int { return rank(a) - rank(b) })
	first := goroutines[0]
	failure.Where, failure.Detail = first.frames[0].where, describe(goroutines)
	failure.Text += fmt.Sprintf(": %s %s at %s",
		first.frames[0].function, first.activity(), failure.Where)
	switch {
	case contended && first.heldLock() != "":
		failure.Text += ", and appears to hold the lock that was acquired at " + first.heldLock()
	case first.waitsForLock():
		failure.Text += ", and no goroutine was found that holds it"
	}
	if first.isPolling() {
		failure.Kind = step.BusyLoop
	}
	return failure
}

// heldLock returns where a goroutine acquired a lock that it appears to hold, or "".
func (g goroutine) heldLock() string {
	if g.isInside("(*Cond).Wait") {
		return "" // Wait releases the lock
	}
	for _, f := range g.frames {
		if f.lockedAt != "" {
			return f.lockedAt
		}
	}
	return ""
}
