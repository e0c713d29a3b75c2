package decision

// This file finds the main line for single rules, on behalf of findMain.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// lostVote returns the statement that is to blame for a second vote in a term: the one that lost
// the first vote, or the end of the handler that never recorded it.
func (x *explainer) lostVote() *event {
	if x.restartedInStory() {
		if x.focus = x.shown; x.termWasLost() { // the vote is then cleared for the "new" term
			return x.lostState(Term)
		}
		return x.lostState(Vote)
	}
	x.focus = x.shown
	second := x.start()
	for _, s := range slices.Backward(x.Story) {
		if s.Server == x.marked.Server && s.At < x.shown.At &&
			strings.Contains(s.Text, "votes for") {
			x.focus = s
		}
	}
	if x.focus.At == x.shown.At || !x.tracks(Vote) {
		return nil
	}
	if vote := x.latest(x.end(), x.changes(Vote)); vote == nil || !isVote(x.changeOf(vote, Vote)) {
		return x.endOfStep("ends without recording the vote")
	}
	return x.earliest(x.end(), second, x.changes(Vote))
}

// wrongLogClaim returns the comparison that allowed a vote for an outdated log. If instead the
// server's own vote request shows a wrong log, it returns where the last entries were stored.
func (x *explainer) wrongLogClaim() *event {
	if x.marked.From != 0 {
		return x.resultOf(comparesLogs)
	}
	if x.Variables[Log] == "" { // the vote requests may misreport the log
		return nil
	}
	for _, s := range x.Story {
		if s.Server == x.marked.Server && s.From != 0 && s.At < x.marked.At {
			x.focus = s
		}
	}
	later := x.latest(x.since(raft.Time(x.marked.At)), x.changesIf(Log, removesEntries))
	if later != nil && later.index >= x.end() {
		return later
	}
	return cmp.Or(x.during(x.changes(Log)), x.resultOf(storesLog))
}

// wrongElection returns the statement that let a server lead a term that it has not won.
func (x *explainer) wrongElection() *event {
	if term := x.arrived().Term; term != 0 && term < x.valueOf(Term) && x.marked.From != 0 {
		if check := x.resultOf(checksTerm); check != nil {
			return check
		}
	}
	x.focus = x.shown
	term := x.latest(x.end(), x.changes(Term))
	elected := x.latest(x.end(), x.changesIf(status, func(c step.Change) bool {
		return c.New == `"leader"`
	}))
	if elected == nil || term != nil && term.index > elected.index {
		return term
	}
	if term != nil && term.at < elected.at && x.latest(elected.index, func(e *event) bool {
		return e.at >= term.at && clearsVotes.ran(e)
	}) == nil { // the votes of earlier elections may have been counted
		e := cmp.Or(x.earliest(x.since(term.at), x.since(term.at+1), usesVotes.ran),
			origin(elected))
		return x.remarked(e, x.staleVotes(term))
	}
	return origin(elected)
}

// wrongCommit returns the statement that chose a commit index which is too high.
func (x *explainer) wrongCommit() *event {
	x.focus = x.shown
	commit := x.latest(x.end(), x.changesIf(Commit, rises))
	if commit == nil {
		return nil
	}
	if raise, _, _ := x.wrongMatch(commit); raise != nil {
		return raise
	}
	if len(x.Lacking) > 0 {
		e := x.remarked(cmp.Or(decider(commit, committing.decider), origin(commit)), "")
		x.showProgress(e)
		x.dropMiscount()
		return e
	}
	if origin(commit) == commit {
		return commit
	}
	for c := commit.caller; c != nil; c = c.previous { // the method that chose the index
		if checksEntryTerm(c) {
			return c
		}
	}
	return commit.caller
}

// lostState returns the statement that is to blame for a variable that was lost in a restart: the
// method that did not save it, or, if the disk has it, the one that did not restore it.
func (x *explainer) lostState(role Role) *event {
	restart := x.lastRestart()
	if restart == nil {
		return nil
	}
	change := x.latest(restart.index, x.changes(role))
	if change == nil {
		return nil
	}
	save := x.latest(restart.index, func(e *event) bool {
		return e.statement != nil && savesState.MatchString(e.function.name)
	})
	if save == nil || save.index < change.index {
		return change
	}
	c := x.changeOf(change, role)
	name, _, _ := strings.Cut(c.Name, "[")
	value := c.New
	if role == Log {
		value = "[{"
	}
	switch disk, key := x.disks[restart.boot-1], `"`+name+`":`; {
	case len(x.disks) == 0:
		return x.remarked(save, "saves nothing")
	case disk != nil && !bytes.Contains(disk, []byte(key)): // it may have another name there
		return x.remarked(save, "the saved state has no field "+name)
	case !bytes.Contains(disk, []byte(key+value)):
		return x.remarked(save, "does not save "+name)
	}
	x.focus.At, x.focus.From = int64(restart.at), 0
	if restored := x.during(x.changes(role)); restored != nil &&
		restored.function.name != "onstart" {
		return restored
	}
	ran := slices.DeleteFunc(x.ran(), func(e *event) bool { return e.boot != restart.boot })
	return x.remarked(responsible(ran, loadsState), "ends without restoring "+name)
}
