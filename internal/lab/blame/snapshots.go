package blame

// This file finds the code that gave the state machine a snapshot older than its state.

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// buildsSnapshot matches a statement that creates an ApplyMsg with a snapshot.
var buildsSnapshot = pattern(`snapshotvalid *[:=] *true`)

// staleSnapshot explains a snapshot that moved the state machine backwards, and reports whether the
// record has its sender. The sender may only forward messages from a queue or a channel, so the
// statement that built the message is followed too.
func (x *explainer) staleSnapshot() bool {
	if x.RewoundTo == 0 {
		return false
	}
	sender := x.snapshotSender()
	if sender == nil || sender.statement == nil {
		return false
	}

	x.follow(sender, 0.94, aboutApplying)
	built := x.latest(sender.index+1, func(e *event) bool {
		return e.statement != nil && e.boot == sender.boot && buildsSnapshot.MatchString(e.text)
	})

	// The outer calls score higher, because a helper may also send the snapshots that are correct.
	var calls []*event
	for e := cmp.Or(built, sender); e != nil; e = cmp.Or(e.caller, e.starter) {
		calls = append(calls, e)
		if !anonymousBlock.MatchString(e.text) {
			x.follow(e, 0.95+0.001*float64(len(calls)), aboutApplying)
		}
		if e.caller == nil && x.inLoop(e) {
			x.follow(x.trigger(calls), 1, aboutApplying)
			break
		}
	}

	// A server that also lowers its applied index may have meant to apply the entries again.
	x.follow(x.latest(x.since(raft.Time(x.shown.At)+1), func(e *event) bool {
		return e.boot == sender.boot && x.changesIf(applied, falls)(e)
	}), 0.9, aboutApplying)
	return true
}

// snapshotSender returns the statement that sent the snapshot x.RewoundTo in the marked step, or
// nil.
func (x *explainer) snapshotSender() *event {
	for _, m := range x.sent {
		var report struct{ Body step.CourseBody }
		if m.at == raft.Time(x.marked.At) && json.Unmarshal(m.text, &report) == nil &&
			report.Body.Type == step.CourseInstalled && report.Body.Holds == x.RewoundTo {
			return m.sender
		}
	}
	return nil
}

// inLoop reports whether e is probably inside a loop of its function. It reads the source, because
// the record does not always link a statement to a loop that started in an earlier step.
func (x *explainer) inLoop(e *event) bool {
	return slices.ContainsFunc(x.code.lines(e.File)[e.function.start.line:e.Number],
		func(line string) bool {
			return indentOf(line) < e.indent && strings.HasPrefix(strings.TrimSpace(line), "for ")
		})
}

// trigger finds what made a loop, such as the applier, run the given calls. It returns the last
// statement in another thread that set a field or sent on a channel that the loop checks, or nil.
func (x *explainer) trigger(calls []*event) *event {
	var checked []string
	for _, call := range calls {
		for e := call.previous; e != nil; e = e.previous {
			if e.isCondition || strings.Contains(e.text, "<-") {
				checked = append(checked, e.words...)
			}
		}
	}
	return x.latest(calls[0].index, func(e *event) bool {
		if e.statement == nil || len(e.targets) < 2 { // a field has the targets "rf" and its name
			return false
		}
		field := e.targets[len(e.targets)-1]
		return e.boot == calls[0].boot && e.Thread != calls[0].Thread &&
			slices.Contains(checked, field) && guess(field) != Commit
	})
}
