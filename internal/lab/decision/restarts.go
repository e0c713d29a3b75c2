package decision

// This file follows state that is wrong after a restart back to the save that wrote it.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// restartedInStory reports whether the server restarted after one of its steps in the story.
func (x *explainer) restartedInStory() bool {
	return x.restart != nil && x.restart.boot > 1 &&
		slices.ContainsFunc(x.Story, func(s verdict.Step) bool {
			return s.Server == x.marked.Server && x.since(raft.Time(s.At)) < x.restart.index
		})
}

func saves(e *event) bool { return e.saves && e.statement != nil }

// lostInRestart explains a variable that had an older value after the last restart. Either no save
// followed its last change, or the save left it out, or the restart did not restore it.
func (x *explainer) lostInRestart(role Role) {
	if x.restart == nil {
		return
	}
	change := x.latest(x.restart.index, func(e *event) bool {
		return x.changes(role)(e) && !e.startup
	})
	if change == nil {
		return
	}
	name, _, _ := strings.Cut(x.changeOf(change, role).Name, "[")
	x.remarked(change, "")
	sites := map[*statement]bool{} // a save that writes the same bytes again is not recorded as one
	for _, e := range x.events {
		sites[e.statement] = sites[e.statement] || e.Saved && e.statement != nil
	}
	save := x.earliest(change.index, x.restart.index, func(e *event) bool {
		return e.boot == change.boot && (e.saves || sites[e.statement] && e.Condition != "false") &&
			x.earliest(e.index+1, x.since(e.at+1), func(o *event) bool {
				return o.saves && calledBy(o, e)
			}) == nil
	})
	if save == nil {
		x.unsaved(change)
	} else if save.statement == nil || !x.checkSave(save, x.changeOf(change, role), name) {
		x.add(save, 0.8)
		x.unrestored(role, name)
	}
}

// unsaved explains a change after which the server did not save its state.
func (x *explainer) unsaved(change *event) {
	x.main = x.remarked(change, "not saved before the crash")
	x.add(change.caller, 0.75)
	for e := change.next; e != nil && e.at == change.at; e = e.next {
		if e.outcome() != "" { // it may have skipped the save
			slicer{x, aboutAnything}.propose(e, 0.7)
		}
	}
	if save := x.latest(change.index, saves); save != nil {
		x.remarked(cmp.Or(save.caller, save), "last change of the saved state")
	} else if e := x.earliest(change.index, x.since(change.at+1), func(e *event) bool {
		return x.Handlers && e.statement != nil && e.function.start.line == e.Number &&
			x.code.length(e.function) == 0
	}); e != nil {
		x.main = x.remarked(e, "saves nothing")
	}
}

// contents returns the statements of a save that use a part of Raft's state.
func (x *explainer) contents(save *event) []*event {
	first := save
	for first.previous != nil {
		first = first.previous
	}
	return slices.DeleteFunc(slices.Clone(x.events[first.index:save.index+1]), func(e *event) bool {
		for name, role := range x.roles {
			if e.statement != nil && role != other && role != snapshot && role != status &&
				e.mentions(name) {
				return e.onlyPrints()
			}
		}
		return true
	})
}

// checkSave proposes the save after a change, with its call and contents, if it lacks the variable.
// It reports whether that is so.
func (x *explainer) checkSave(save *event, c step.Change, name string) bool {
	contents, key := x.contents(save), `"`+name+`":`
	list, _, _ := strings.Cut(name, ".")
	switch {
	case x.earliest(save.index, x.since(save.at+1), saves) == nil:
		x.remarked(save, "leaves the saved state as it was, although "+name+" has changed")
	case x.Handlers && x.roleOf(c) != Log && bytes.Contains(save.disk, []byte(key)) &&
		!bytes.Contains(save.disk, []byte(key+c.New)):
		x.remarked(save, "does not save "+name)
	case len(contents) > 0 && !slices.ContainsFunc(contents, func(e *event) bool {
		return e.mentions(name) || guess(list) == Log && e.mentions(list)
	}):
		x.remarked(save, "no line of this save uses "+name)
	default:
		return false
	}
	x.main = save
	x.add(save.caller, 0.9)
	for _, e := range contents {
		x.add(e, 0.6)
	}
	return true
}

// unrestored proposes the statements of the last restart that set a variable or overwrote the saved
// state. If none restored the variable, it proposes the last one that restored another.
func (x *explainer) unrestored(role Role, name string) {
	initial := map[*statement]bool{} // they also ran when there was nothing to restore
	for _, e := range x.events[:x.since(x.events[0].at+1)] {
		initial[e.statement] = e.boot == 1
	}
	var set, restored *event
	for _, e := range x.events[x.restart.index:x.since(x.restart.at+1)] {
		if e.statement == nil || !e.startup || e.onlyPrints() {
			continue
		}
		if x.changes(role)(e) && (set != nil || !initial[e.statement]) ||
			!initial[e.statement] && e.assigns(name) {
			set = e
			x.follow(e, 0.9, aboutAnything)
		} else if !initial[e.statement] && (restored == nil || len(e.Changes) > 0 ||
			e.function == restored.function) {
			restored = e
		}
		if e.saves {
			x.remarked(cmp.Or(e.caller, e), "last change of the saved state")
		}
	}
	if x.main = set; set == nil {
		x.main = x.remarked(restored, "ends without restoring "+name)
		x.follow(restored, 0.9, aboutAnything)
	}
}

// followSave proposes a save, its calls, and the statement before each, which often set the value.
func (x *explainer) followSave(save *event, score float64) {
	x.add(save, score*0.95)
	for e := save; e != nil && e.caller != nil; score *= callerFactor {
		e = e.caller
		x.follow(e, score, aboutApplying)
		if before := e.previous; before != nil && !routine.MatchString(before.text) {
			x.add(before, score*0.98)
		}
	}
	x.follow(save, score*0.8, aboutApplying)
}

// discardedSnapshot reports whether the marked step overwrote the saved snapshot with an older one,
// and if so adds that save to the lines to show.
func (x *explainer) discardedSnapshot() bool {
	m := x.history.Messages
	if m == nil || x.Check != "snapshotsTrue" && x.Check != "marksInOrder" || x.marked.Inferred ||
		!m.DiscardedSnapshot(raft.NodeID(x.marked.Server), raft.Time(x.marked.At)) {
		return false
	}
	x.main = x.remarked(x.during(saves), "overwrites the saved snapshot")
	x.followSave(x.main, 1)
	return x.main != nil
}
