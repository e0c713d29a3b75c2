package blame

// This file follows state that is wrong after a restart back to the save that wrote it.

import (
	"cmp"
	"encoding/json"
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

// lostInRestart explains a variable that had an older value after a restart. There are four causes:
// it was restored and then reset, no save followed its last change, the save left it out, or it was
// not restored.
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

	c := x.changeOf(change, role)
	name, _, _ := strings.Cut(c.Name, "[")
	x.remarked(change, "")
	boot := x.bootAfter(change)
	if x.resetAfterRestore(boot, role, name) {
		return
	}

	if save := x.saveAfter(change); save == nil {
		x.unsaved(change)
	} else if save.statement == nil || !x.checkSave(save, c, name) {
		x.add(save, 0.8)
		x.unrestored(boot, role, name)
	}

	after := x.valueAt(x.since(boot.at+1), name)
	if x.main != nil && x.scores[x.main.statement].remark == "" && role != Log &&
		after.New != "" && after.New != c.New {
		x.remarked(x.main, valueOf(after)+" after the restart")
	}
}

// saveAfter returns the first statement that saved the state after a change, in the same process.
// It returns nil if there is none.
func (x *explainer) saveAfter(change *event) *event {
	sites := map[*statement]bool{} // a save that writes the same bytes again is not recorded as one
	for _, e := range x.events {
		sites[e.statement] = sites[e.statement] || (e.Saved && e.statement != nil)
	}

	return x.earliest(change.index, x.restart.index, func(e *event) bool {
		if e.boot != change.boot {
			return false
		}
		maySave := e.saves || (sites[e.statement] && e.Condition != "false")
		return maySave && x.earliest(e.index+1, x.since(e.at+1), func(o *event) bool {
			return o.saves && calledBy(o, e)
		}) == nil
	})
}

// unsaved explains a change that no write to the persistent state followed. The remark does not
// claim that the value was not saved, because the program may have saved it before assigning it.
func (x *explainer) unsaved(change *event) {
	x.main = x.remarked(change, "the saved state does not change before the crash")
	x.add(change.caller, 0.75)
	for e := change.next; e != nil && e.at == change.at; e = e.next {
		if e.outcome() != "" { // it may have skipped the save
			slicer{x, aboutAnything}.propose(e, 0.7)
		}
	}
	if save := x.latest(change.index, func(e *event) bool { return e.saves }); save != nil {
		x.remarked(cmp.Or(save.caller, save), "last change of the saved state")
	} else if e := x.earliest(change.index, x.since(change.at+1), func(e *event) bool {
		return x.Handlers && e.statement != nil && e.function.start.line == e.Number &&
			x.code.length(e.function) == 0 && savingName.MatchString(e.function.name)
	}); e != nil {
		x.main = x.remarked(e, "saves nothing")
	}
}

var savingName = pattern(`persist|save`)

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

// checkSave proposes the save after a change, with its call and contents, if it may lack the
// variable. It reports whether that is so. Only the saved bytes can prove it: a save that does not
// name the variable may still reach it through a struct, a copy or a pointer.
func (x *explainer) checkSave(save *event, c step.Change, name string) bool {
	contents, saved := x.contents(save), savedValue(save.disk, name)
	switch {
	case x.earliest(save.index, x.since(save.at+1), func(e *event) bool { return e.saves }) == nil:
		x.remarked(save, "leaves the saved state as it was, although "+name+" has changed")
	case x.Handlers && x.roleOf(c) != Log && saved != "" && saved != c.New:
		x.remarked(save, "saves "+name+" as "+shorten(saved, maxValue))
	case len(contents) > 0 &&
		!slices.ContainsFunc(contents, func(e *event) bool { return e.mayInclude(name) }):
		x.remarked(save, "")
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

// savedValue returns a field of a saved JSON object, or "" if there is no such field.
func savedValue(disk []byte, name string) string {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(disk, &fields) // anything else has no fields
	return string(fields[name])
}

// mayInclude reports whether a statement names a variable, or uses a struct that contains it as a
// whole.
func (s *statement) mayInclude(variable string) bool {
	parts := strings.Split(strings.ToLower(variable), ".")
	return s.mentions(variable) || slices.ContainsFunc(parts, func(part string) bool {
		return s.mentions(part) && (guess(part) == Log || !strings.Contains(s.text, part+"."))
	})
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
	mayConcernSnapshot := x.Check == "snapshotsTrue" || x.Check == "marksInOrder"
	if m == nil || !mayConcernSnapshot || x.marked.Inferred ||
		!m.DiscardedSnapshot(raft.NodeID(x.marked.Server), raft.Time(x.marked.At)) {
		return false
	}

	x.main = x.remarked(x.during(saves), "")
	if x.main != nil && x.earliest(x.start(), x.end(), saves) == x.main { // the step's only save
		x.remark(x.main, "overwrites the saved snapshot")
	}
	x.followSave(x.main, 1)
	return x.main != nil
}
