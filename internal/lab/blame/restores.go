package blame

// This file examines what a process does with a persistent variable while it starts.

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
)

// bootAfter returns the first event after the restart that follows e. There must be such a restart.
func (x *explainer) bootAfter(e *event) *event {
	return x.earliest(e.index, len(x.events), func(o *event) bool { return o.boot != e.boot })
}

// startup returns the statements with which a process started, given its first event.
func (x *explainer) startup(boot *event) []*event {
	return slices.DeleteFunc(slices.Clone(x.events[boot.index:x.since(boot.at+1)]),
		func(e *event) bool { return e.statement == nil || !e.startup || e.onlyPrints() })
}

// initialStatements returns the statements that ran during the server's first boot, when it had no
// persistent state. They initialize variables rather than restore them.
func (x *explainer) initialStatements() map[*statement]bool {
	initial := map[*statement]bool{}
	for _, e := range x.events[:x.since(x.events[0].at+1)] {
		initial[e.statement] = e.boot == 1
	}
	return initial
}

// changeTo returns the change that e made to the variable with a name, or the zero Change.
func (e *event) changeTo(name string) step.Change {
	for _, c := range slices.Backward(e.Changes) {
		if c.Name == name {
			return c
		}
	}
	return step.Change{}
}

// valueAt returns the last change of a variable before the index end, or the zero Change.
func (x *explainer) valueAt(end int, name string) step.Change {
	if e := x.latest(end, func(e *event) bool { return e.changeTo(name).Name != "" }); e != nil {
		return e.changeTo(name)
	}
	return step.Change{}
}

// resetAfterRestore looks for a startup statement that overwrote a variable's pre-crash value after
// the server had begun to restore its state, and reports whether it found one. The statement is
// marked as wrong if the record shows that the value was restored, and that the statement replaced
// it with the initial value of a new server.
func (x *explainer) resetAfterRestore(boot *event, role Role, name string) bool {
	crashed, initial := x.valueAt(boot.index, name).New, x.initialStatements()
	var restore, reset *event
	restoring := false
	for _, e := range x.startup(boot) {
		switch c := e.changeTo(name); {
		case c.Name == "":
		case c.New == crashed:
			reset = nil
			if c.Old != "" && !initial[e.statement] {
				restore = e
			}
		case c.Old == crashed && restoring && (role == Vote || falls(c)):
			reset = e
		}
		restoring = restoring || !initial[e.statement]
	}

	// A value that no statement has restored may be the zero value, and equal only by chance.
	if reset == nil ||
		(restore == nil && !slices.ContainsFunc(x.startup(boot), func(e *event) bool {
			return e.index < reset.index && !initial[e.statement] && (e.mayInclude(name) ||
				len(e.Changes) > 0)
		})) {
		return false
	}

	x.add(x.remarked(reset, "").caller, 0.9)
	x.add(guard(reset), 0.9)
	x.add(restore, 0.95)

	fresh := x.valueAt(x.since(x.events[0].at+1), name).New
	x.main = reset
	if restore != nil && x.events[0].boot == 1 && x.holds(reset, role) &&
		reset.changeTo(name).New == fresh {
		x.remark(reset, "overwrites the restored value")
		x.decide(reset, "restores %s, and then resets it.", shorten(name, maxName))
		x.convict(reset)
	}
	return true
}

// unrestored proposes the statements of a restart that set a variable or overwrote the saved state.
// If none restored the variable, it proposes the last one that restored another.
func (x *explainer) unrestored(boot *event, role Role, name string) {
	initial := x.initialStatements()
	var set, restored *event
	for _, e := range x.startup(boot) {
		isInitial := initial[e.statement]
		changesVariable := x.changes(role)(e)
		mayRestore := !isInitial && (changesVariable || e.assigns(name))
		changesAgain := changesVariable && set != nil
		if mayRestore || changesAgain {
			set = e
			x.follow(e, 0.9, aboutAnything)
		} else if !isInitial &&
			(restored == nil || len(e.Changes) > 0 || e.function == restored.function) {
			restored = e
		}

		if e.saves {
			x.remarked(cmp.Or(e.caller, e), "changes the saved state")
		}
	}

	x.main = set
	if set == nil {
		x.main = x.remarked(restored, "")
		x.follow(restored, 0.9, aboutAnything)
	}
}
