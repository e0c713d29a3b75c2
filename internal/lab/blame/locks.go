package blame

// This file finds the holder of the lock for which a deadlocked server waits.

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

var (
	// The calls of the standard locks of Go and Python. Each captures the lock's expression.
	takesLock    = pattern(`^(?:await )?([\w.]+)\.(?:(r)?lock|acquire)\(`)
	releasesLock = pattern(`^(defer )?.*?([\w.]+)\.(?:r?unlock|release)\(`)
	// usesLock matches any statement that may take or release a lock.
	usesLock = pattern(`(?:lock|acquire|release)\(|^(?:async )?with `)
	// blocks matches a statement at which a thread may wait.
	blocks = pattern(`<-|^select\b|^for\b|\b(?:r?lock|acquire|call|wait|sleep|join|get|put)\(`)
	// callsWait captures the receiver of Wait. A condition variable releases its lock there.
	callsWait = pattern(`(\w+)\.wait(?:_for)?\(`)
)

// ExplainDeadlock returns a copy of the story of a deadlock, with the lines at which a thread took
// a lock and then returned or stopped. It returns nil if the record shows no such lock. If where,
// the location that the runner has reported, is not in that thread, it also returns a new title.
func (h *History) ExplainDeadlock(v *Violation, where string) (story []verdict.Step, title string) {
	k := slices.IndexFunc(v.Story, func(s verdict.Step) bool { return s.Wrong })
	if !h.Deadlocked || k < 0 || v.Source == nil {
		return nil, ""
	}
	// Include the lab's own calls in the timeline, because the program's GetState may be the
	// function that fails to release the lock.
	id := raft.NodeID(v.Story[k].Server)
	x := h.explainerOf(v, v.Story[k], linkSteps(h.steps[id], newSourceCode(v.Source), true))
	held := x.heldLock()
	if held == nil {
		return nil, ""
	}
	story = slices.Clone(v.Story)
	if stop := held.stop; held.leaked || path.Base(where) != path.Base(location(stop)) {
		title = fmt.Sprintf("%v is deadlocked by the lock taken at %s", id, location(held.event))
		story[k].Text = fmt.Sprintf("%v is deadlocked. It waits for the lock taken at %s.", id,
			location(held.event))
	}
	x.showHold(held)
	return x.addLines(markStep(story, x.marked)), title
}

func location(e *event) string { return fmt.Sprintf("%s:%d", e.File, e.Number) }

// hold is a lock that a thread has acquired and not released. Its event is the acquisition.
type hold struct {
	*event
	lock     string
	deferred bool // it is released when the function returns
	// end is the last statement that ran in the function that took the lock, and stop is the last
	// one that ran in its thread.
	end, stop *event
	leaked    bool // that function has returned, although it is responsible for the release
}

// openHolds returns the locks that the server has acquired since its last restart and has not
// released, and the last event of each thread.
func (x *explainer) openHolds() (all []hold, last map[int]*event) {
	last = map[int]*event{}
	events := slices.DeleteFunc(slices.Clone(x.events[x.restart.index:]), func(e *event) bool {
		return e.statement == nil || e.onlyPrints() ||
			(e.caller != nil && takesLock.MatchString(e.caller.text)) // in a wrapper of the lock
	})
	for _, e := range events {
		last[e.Thread] = e
	}

	waiting := map[int]bool{} // the threads whose latest statement waits on a condition variable
	for _, e := range events {
		if waiting[e.Thread] {
			// The thread has woken up with the lock, so any other holder has released it.
			all = slices.DeleteFunc(all, func(h hold) bool { return h.Thread != e.Thread })
		}
		waiting[e.Thread] = waitsOnCondition(e)

		takes := takesLock.FindStringSubmatch(e.text)
		releases := releasesLock.FindStringSubmatch(e.text)
		passed := e.next != nil || last[e.Thread] != e
		switch {
		case e.truncated:
			all = nil // a release may be among the lines that were not recorded
		case takes != nil && passed:
			// Assume that the lock is exclusive, unless it is a read lock (takes[2] is "r"). When a
			// thread acquires an exclusive lock, the earlier holders have released it, so remove
			// their holds.
			all = append(slices.DeleteFunc(all, func(h hold) bool {
				if h.lock != takes[1] {
					return h.Thread != e.Thread && mayAlias(h.lock, takes[1])
				}
				return takes[2] == "" || (h.Thread == e.Thread && h.deferred)
			}), hold{event: e, lock: takes[1]})
		case releases != nil:
			all = release(all, e, releases[2], releases[1] != "")
		case takes == nil && passed && usesLock.MatchString(e.text):
			// Another thread got past a statement that may have used any of the locks.
			all = slices.DeleteFunc(all, func(h hold) bool { return h.Thread != e.Thread })
		}
	}

	return all, last
}

// release removes from all the lock that the statement e unlocks, or marks the unlock as deferred.
// A thread may release a lock that another thread has acquired.
func release(all []hold, e *event, lock string, deferred bool) []hold {
	k := slices.IndexFunc(all, func(h hold) bool { return h.lock == lock && h.Thread == e.Thread })
	if k < 0 {
		return slices.DeleteFunc(all, func(h hold) bool { return mayAlias(h.lock, lock) })
	} else if deferred {
		all[k].deferred = true
		return all
	}
	return slices.Delete(all, k, k+1)
}

// mayAlias reports whether two expressions may name one lock, such as rf.mu, r.mu and rf.cond.L.
func mayAlias(a, b string) bool {
	return fieldOf(a) == fieldOf(b) || fieldOf(a) == "l" || fieldOf(b) == "l"
}

// heldLock returns a lock that one thread holds and another statement waits for, or nil. If there
// are several, it prefers one that was leaked.
func (x *explainer) heldLock() (found *hold) {
	if len(x.events) == 0 {
		return nil
	}

	all, last := x.openHolds()
	for _, h := range all {
		waiter := x.earliest(0, len(x.events), func(e *event) bool {
			return last[e.Thread] == e && e != h.event && takesLock.MatchString(e.text) &&
				mayAlias(h.lock, takesLock.FindStringSubmatch(e.text)[1])
		})

		h.end, h.stop = h.event, last[h.Thread]
		for h.end.next != nil && !returns(h.end) && !h.isLaterCall(h.end.next) {
			h.end = h.end.next
		}
		inside := calledBy(h.stop, h.end)
		returned := returns(h.end) && (h.end == h.stop || !inside)

		switch {
		case waiter == nil, h.deferred && (returned || !inside || !blocks.MatchString(h.stop.text)):
		case waitsOnCondition(h.stop):
		case x.history.Stalled &&
			(waiter.index > maxRetained/2 || x.since(waiter.at+maxPollInterval) == len(x.events)):
			// Without a reported deadlock, the lock counts only if the waiter has been blocked for
			// long, and began to wait before History started to drop idle steps.
		case found == nil || !found.leaked:
			// A function that never unlocks may be meant to return with the lock held.
			h.leaked = returned && (h.caller == nil || x.code.unlocks(h.function))
			found = &h
		}
	}
	return found
}

// waitsOnCondition reports whether e calls Wait on something that is not named like a WaitGroup.
func waitsOnCondition(e *event) bool {
	wait := callsWait.FindStringSubmatch(e.text)
	return wait != nil && !strings.Contains(wait[1], "wg") && !strings.Contains(wait[1], "group")
}

// isLaterCall reports whether e, a later statement of the function that took the lock, belongs to
// another call of that function. The timeline links two calls in a row like iterations of a loop,
// but a deferred release runs between them.
func (h *hold) isLaterCall(e *event) bool {
	return h.deferred && e.Number <= h.Number && len(enclosingLoops(h.event)) == 0
}

// unlocks reports whether a function has a statement that releases a lock.
func (c *sourceCode) unlocks(f *function) bool {
	lines := c.lines(f.start.file)
	for _, line := range lines[f.start.line:] {
		if f.start.line > 0 && line != "" && indentOf(line) <= indentOf(lines[f.start.line-1]) {
			break
		}
		if releasesLock.MatchString(strings.ToLower(line)) {
			return true
		}
	}
	return false
}

// followLock proposes where a thread took a lock for which some thread waits, and where it returned
// or stopped. It reports whether there is such a lock.
func (x *explainer) followLock() bool {
	h := x.heldLock()
	if h != nil {
		x.showHold(h)
	}
	return h != nil
}

func (x *explainer) showHold(h *hold) {
	const lastLine = "last line that ran while the lock was held"
	x.moveTo(x.remarked(h.event, "takes the lock"), "takes a lock, and never releases it.")
	x.marked.Neutral = true
	switch {
	case h.leaked:
		x.main = x.remarked(h.end, "returns without releasing the lock")
		x.add(guard(h.end), 0.9)
		x.add(h.end.previous, 0.8)
	case h.stop.statement == h.statement: // the thread takes the lock again at the same line
		x.main = x.remarked(cmp.Or(x.latest(h.stop.index, func(e *event) bool {
			return e.statement != nil && e.Thread == h.Thread && e.function == h.function &&
				e.index > h.index
		}), h.event), lastLine)
	default:
		// The lab reuses goroutines, so h.stop may only wait for the lock in a later handler.
		x.main = x.remarked(h.end, "")
		if calledBy(h.stop, h.end) || h.caller != nil {
			x.main = x.remarked(h.stop, lastLine)
			x.add(h.stop.caller, 0.9)
		}
	}
}

func returns(e *event) bool { return len(e.words) > 0 && e.words[0] == "return" }

// calledBy reports whether e ran inside a call that the statement caller made.
func calledBy(e, caller *event) bool {
	return e != nil && (e == caller || calledBy(e.caller, caller))
}
