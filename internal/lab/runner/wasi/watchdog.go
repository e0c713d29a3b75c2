package wasi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

const (
	// sampleEvery is how long a Maelstrom program may send nothing after receiving a message before
	// its stacks are sampled. Reporting a deadlock takes two samples.
	sampleEvery = 4 * raft.Second
	// watchdogTick caps how much one step adds to watchdog.silence, so that time during which the
	// process was paused does not count.
	watchdogTick = raft.Second
)

// watchdog detects deadlocks by comparing stack dumps. For a Maelstrom program it also schedules
// the dumps. For the MIT lab, the harness inside the module schedules them.
type watchdog struct {
	silent    bool      // the program has received a message since it last sent one
	silence   raft.Time // how long silent has been true
	samples   int       // stack dumps taken during this silence
	requested bool      // a request for a stack dump is waiting to be read by the guest
	asleep    bool      // no timer and no input can wake the program
	// waiters maps each goroutine that was blocked on a lock in the previous dump to its source
	// location.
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

// wantsStacks reports whether the guest must dump its stacks, which are then passed to diagnose. It
// is called when all goroutines are blocked.
func (w *watchdog) wantsStacks(asleep bool) bool {
	w.asleep = asleep
	w.requested = asleep || w.silence >= raft.Time(w.samples+1)*sampleEvery
	return w.requested
}

// sample records a stack dump, and reports whether every goroutine that was blocked on a lock in
// the previous dump is still blocked there. If not, the program is slow but not deadlocked.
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

// diagnose examines the stacks of a program that has stopped sending messages. It returns a failure
// if the program is stuck, and nil if it may simply be idle.
func (w *watchdog) diagnose(goroutines []goroutine, hasUnreadInput bool) *step.Failure {
	if w.asleep {
		return explainBlocked(goroutines, "", "all goroutines are blocked")
	}
	waited := len(w.waiters) > 0
	unchanged := w.sample(goroutines)
	w.samples++
	if w.samples < 2 {
		return nil
	}
	seconds := w.silence / raft.Second
	w.reset()
	if !unchanged ||
		(!waited && !hasUnreadInput && !slices.ContainsFunc(goroutines, goroutine.isPolling)) {
		return nil
	}
	return explainBlocked(goroutines, "",
		fmt.Sprintf("has not responded to any message for %d s", seconds))
}

// explainBlocked returns a failure that points to the goroutine most likely to be blocking the
// program. method is the Raft method that has not returned, if any. symptom is the start of the
// failure's text.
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
		sleepsOrAwaitsLock := g.waitsForLock() || g.state == "sleep"
		return slices.Index([]bool{
			holds && (!sleepsOrAwaitsLock || g.isPolling()),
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
		failure.Where = "" // the line of a goroutine that only waits is not at fault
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
