package blame

// This file chooses the main line in a program of package jsraft. Such a program consists of small
// methods, so the statement that changes a variable often only carries out what its caller or a
// predicate has decided. Its messages are JSON with known fields.

import (
	"cmp"
	"encoding/json"
	"slices"
)

// findMain sets x.main to the statement on which the story opens, if it finds one.
func (x *explainer) findMain() {
	x.focus = x.marked
	_, lastCheck := x.checks()
	switch x.Check {
	case "votesLawful", "leaderCompleteness":
		x.main = lastCheck
	case "electionQuorum", "electionSafety":
		x.main = x.wrongElection()
	case "termsGrow":
		x.main = x.wrongTerm()
	case "logMatching":
		if m := x.request(); m != nil && x.marked.From == 0 {
			x.main = m.sender
		}
	case "acksTrue", "stateMachineSafety":
		x.main = cmp.Or(x.during(x.changes(Log)), lastCheck)
	case "commitRule":
		x.main = x.wrongCommit()
	case "snapshotsTrue":
		x.main = origin(x.during(x.changesIf(Log, removesEntries)))
	}
	x.follow(x.main, 0.8, aboutAnything)
}

// checks returns the first and the last statement that returned a truth value to the handler that
// ran in x.focus. They are nil if there is none.
func (x *explainer) checks() (first, last *event) {
	for _, e := range x.ran() {
		if e.caller != nil && e.caller.caller == nil && e.next == nil &&
			decides.MatchString(e.text) {
			first, last = cmp.Or(first, e), e
		}
	}
	return first, last
}

// wrongTerm returns the check that accepted an old term, or where a candidate kept its term.
func (x *explainer) wrongTerm() *event {
	m, rise := x.request(), x.during(x.changesIf(Term, rises))
	switch check, _ := x.checks(); {
	case m == nil || x.marked.From != 0:
		return cmp.Or(x.during(x.changesIf(Term, falls)), check)
	case rise == nil:
		return x.remarked(responsible(x.ran(), nil), x.missing(raisingTerm))
	case rise.index > m.sender.index:
		return x.remarked(rise, "runs only after the request was sent")
	}
	return x.followField(m, "term")
}

// wrongElection returns the statement that let a server lead a term that it has not won.
func (x *explainer) wrongElection() *event {
	if check, _ := x.checks(); check != nil && x.marked.From != 0 &&
		slices.ContainsFunc(x.received, func(m message) bool {
			return m.at == check.at && m.payload().Term < x.valueOf(Term)
		}) {
		return check
	}
	x.focus = x.shown
	term, elected := x.latest(x.end(), x.changes(Term)), x.latest(x.end(), x.changes(status))
	if elected == nil || (term != nil && term.index > elected.index) {
		return term
	}
	e := origin(elected)
	if term == nil || !e.isCondition || term.at == e.at {
		return e
	}
	// Prefer where the election initialized what this condition counts.
	x.add(e, 1)
	return cmp.Or(x.earliest(x.since(term.at), x.since(term.at+1), func(o *event) bool {
		return o.statement != nil && slices.ContainsFunc(e.fields(),
			func(field string) bool { return o.mentions(field) && !o.assigns(field) })
	}), e)
}

// wrongCommit returns the statement that chose a commit index which is too high.
func (x *explainer) wrongCommit() *event {
	x.focus = x.shown
	commit := x.latest(x.end(), x.changesIf(Commit, rises))
	if len(x.Lacking) > 0 && commit != nil {
		return cmp.Or(decider(commit, committing.decider), origin(commit))
	}
	e := origin(commit)
	if e != nil && e.previous != nil && e.previous.isCondition {
		return e.previous // the last check before the commit
	}
	return e
}

// origin returns the statement that caused e to run: e itself, or its caller if no if statement in
// its own method had a say.
func origin(e *event) *event {
	for depth := 0; e != nil && e.caller != nil && depth < maxCalls; depth++ {
		for c := e; c != nil; c = c.previous {
			if c.isCondition && slices.Contains(c.words, "if") {
				return e
			}
		}
		e = e.caller
		if len(definitions(e)) > 0 {
			break // it passes a value that its method has computed
		}
	}
	return e
}

// payload returns the fields of a message that the choice of a line depends on.
func (m *message) payload() (p struct{ Term, LeaderCommit int64 }) {
	var envelope struct{ Body struct{ RPC any } }
	envelope.Body.RPC = &p
	_ = json.Unmarshal(m.text, &envelope) // a field of another type stays 0
	return p
}

// valueOf returns the number in the variable with a role at the end of x.focus.
func (x *explainer) valueOf(role Role) int64 {
	e := x.latest(x.end(), x.changes(role))
	if e == nil {
		return 0
	}
	return number(x.changeOf(e, role).New)
}
