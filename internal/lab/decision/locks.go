package decision

// This file finds the holder of the lock for which a deadlocked server waits.

import "slices"

// The calls of the standard locks of Go and Python. Each captures the name of the lock.
var (
	takesLock    = pattern(`^(?:await )?(?:\w+\.)*(\w+)\.(?:(r)?lock|acquire)\(`)
	releasesLock = pattern(`^(defer )?.*?(\w+)\.(?:r?unlock|release)\(`)
)

// hold is the acquisition of a lock that has not been released.
type hold struct {
	*event
	lock     string
	deferred bool // it is released when the function returns
}

// holds returns the acquisitions of the last process that no release followed, and the last event
// of each thread.
func (x *explainer) holds() (all []hold, last map[int]*event) {
	last = map[int]*event{}
	for _, e := range x.events[x.restart.index:] {
		if e.statement == nil || e.onlyPrints() ||
			e.caller != nil && takesLock.MatchString(e.caller.text) { // in a wrapper of the lock
			continue
		}
		last[e.Thread] = e
		if m := takesLock.FindStringSubmatch(e.text); m != nil && e.next != nil {
			all = append(slices.DeleteFunc(all, func(h hold) bool {
				return h.lock == m[1] && (m[2] == "" || h.Thread == e.Thread && h.deferred)
			}), hold{event: e, lock: m[1]})
		} else if m := releasesLock.FindStringSubmatch(e.text); m != nil {
			own := func(h hold) bool { return h.lock == m[2] && h.Thread == e.Thread }
			if k := slices.IndexFunc(all, own); k >= 0 && m[1] != "" {
				all[k].deferred = true
			} else {
				all = slices.DeleteFunc(all, own)
			}
		}
	}
	return all, last
}

// followLock proposes where a thread took a lock for which some thread waits, and where it returned
// or stopped. It reports whether there is such a lock.
func (x *explainer) followLock() bool {
	if len(x.events) == 0 {
		return false
	}
	holds, last := x.holds()
	for _, h := range holds {
		waiter := x.earliest(0, len(x.events), func(e *event) bool {
			return last[e.Thread] == e && takesLock.MatchString(e.text) && e.mentions(h.lock)
		})
		end, stop := h.event, last[h.Thread]
		for end.next != nil && !returns(end) {
			end = end.next
		}
		returned := returns(end) && (end == stop || !calledBy(stop, end))
		if waiter == nil || returned && h.deferred || x.history.Stalled &&
			(waiter.index > maxRetained/2 || x.since(waiter.at+maxPollInterval) == len(x.events)) {
			continue // in a stall, only a long wait in the complete part of the record counts
		}
		x.moveTo(x.remarked(h.event, "takes the lock"), "takes a lock, and never releases it.")
		x.marked.Neutral = true
		if returned {
			x.main = x.remarked(end, "returns without releasing the lock")
			x.add(guard(end), 0.9)
			x.add(end.previous, 0.8)
			continue
		}
		x.main = x.remarked(stop, "last line that ran while the lock was held")
		x.add(end, 0.95)
		x.add(stop.caller, 0.9)
		if stop.statement == h.statement { // the next iteration of a loop takes the lock again
			x.remarked(h.event, "takes the lock")
			x.main = x.remarked(x.latest(stop.index, func(e *event) bool {
				return e.statement != nil && e.Thread == h.Thread && e.function == h.function &&
					e.Number > h.Number
			}), "last line that ran while the lock was held")
		}
	}
	return x.main != nil
}

func returns(e *event) bool { return len(e.words) > 0 && e.words[0] == "return" }

// calledBy reports whether e ran inside a call that the statement caller made.
func calledBy(e, caller *event) bool {
	return e != nil && (e == caller || calledBy(e.caller, caller))
}
