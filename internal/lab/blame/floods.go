package blame

// This file explains a server that sends too many messages, or that is held up by one call.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// ExplainFlood returns a copy of the story of a server that has exceeded a limit on its messages.
// It adds the line that sent the most messages in the last second, and the loops and calls that led
// to that line.
func (h *History) ExplainFlood(v *Violation) []verdict.Step {
	story := slices.Clone(v.Story)
	k := slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })
	if k < 0 || v.Source == nil {
		return story
	}
	x := h.newExplainer(v, story[k])
	x.main = x.busiestSender(raft.Time(story[k].At) - raft.Second)
	if x.main == nil {
		return story
	}
	x.followLoops(x.main)
	return x.addLines(x.withoutUnrelatedMessage(story, x.main))
}

// busiestSender returns the last execution of the statement that has sent the most messages since
// the given time, or nil. A go statement counts as a sender too, because the record of a step has a
// limited length, and may end before the new goroutines run.
func (x *explainer) busiestSender(since raft.Time) (busiest *event) {
	counts := map[*statement]int{}
	for _, e := range x.events[x.since(since):] {
		if e.statement == nil || (!e.sends && !e.startsGoroutine()) {
			continue
		}
		counts[e.statement]++
		if busiest == nil || counts[e.statement] >= counts[busiest.statement] {
			busiest = e
		}
	}
	return busiest
}

// followLoops adds e to the lines to show, with the loops, calls and go statements that led to it.
func (x *explainer) followLoops(e *event) {
	for score := operandScore; e != nil; score *= guardFactor {
		x.add(e, score*callerFactor)
		if !x.history.Deadlocked {
			for _, loop := range enclosingLoops(e) {
				x.add(loop, score)
			}
		}
		e = cmp.Or(e.caller, e.starter)
	}
}

// blockedCall adds the blocked Call that sent a request, and its loops, to the lines to show.
func (x *explainer) blockedCall(request *message) {
	x.followLoops(request.sender)
	x.main = x.remarked(request.sender, "waits for the reply")
}
