package blame

// This file chooses among the judge's possible causes of a lack of progress. It takes the first
// that the recorded lines and variables do not refute.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// ExplainStall returns a copy of the story of a lack of progress. If the recorded lines show where
// one of the omissions happened, that step is marked and has the lines. The history must
// have Stalled set.
func (h *History) ExplainStall(v *Violation, omissions []judge.Omission) []verdict.Step {
	story := slices.Clone(v.Story)
	if v.Source == nil {
		return story
	}
	for _, o := range omissions {
		x := h.newExplainer(v, o.Step)
		x.complete = !h.full[raft.NodeID(o.Step.Server)]
		if !x.followLock() {
			x.examine(o)
		}
		if len(x.scores) > 0 {
			return x.addLines(x.addNotes(markStep(story, x.marked)))
		}
	}
	return story
}

// markStep marks s as the only marked step of a story. It adds s unless the story already has it.
func markStep(story []verdict.Step, s verdict.Step) []verdict.Step {
	for i := range story {
		story[i].Wrong = false
	}
	k := slices.IndexFunc(story, func(o verdict.Step) bool {
		return o.At == s.At && o.Server == s.Server && o.From == s.From
	})
	s.Wrong = true
	if k < 0 {
		return insertStep(story, s, s.At+1)
	}
	story[k].Wrong, story[k].Neutral = true, true
	return story
}

// note adds a sentence to the marked step. It must state only what the record shows.
func (x *explainer) note(format string, args ...any) {
	x.notes = append(x.notes, fmt.Sprintf(format, args...))
}

func (x *explainer) addNotes(story []verdict.Step) []verdict.Step {
	s := &story[slices.IndexFunc(story, func(s verdict.Step) bool { return s.Wrong })]
	s.Text = strings.Join(append([]string{s.Text}, x.notes...), " ")
	return story
}

// examine proposes the lines for an omission. It proposes none if the server did take the action.
func (x *explainer) examine(o judge.Omission) {
	timer, request := x.during(setsElectionTimer.ran), x.request()
	kept := func(role Role) bool { return x.during(x.changes(role)) == nil }
	is := func(actions ...judge.Action) bool { return slices.Contains(actions, o.Action) }
	switch {
	case is(judge.StartElection):
		x.noElection()
	case is(judge.RaiseTerm) && kept(Term), is(judge.AdoptTerm) && x.tracks(Term) && kept(Term):
		x.omitted(raisingTerm)
	case is(judge.RaiseTerm):
		x.followRequest(1, aboutTerms, "vote")
	case is(judge.AskMajority):
		x.omitted(askingForVotes)
	case is(judge.AskEveryone) && request != nil:
		call := cmp.Or(request.sender.caller, request.sender)
		x.follow(request.sender, 0.9, aboutAnything)
		x.main = cmp.Or(guard(request.sender), guard(call), call)
	case is(judge.AwaitCandidate, judge.ResetTimer) && x.Handlers && timer == nil && x.keptTimer():
		x.omitted(settingTimer)
	case is(judge.ResetTimer) && !x.Handlers:
		x.timerNotReset()
	case is(judge.VaryTimeout, judge.AwaitHeartbeat):
		x.follow(timer, 1, aboutAnything)
	case is(judge.KeepTimer) && !x.Handlers:
		fields := testedFields(x.electionPath())
		x.followReply(0.6, aboutAnything)
		x.follow(origin(x.during(func(e *event) bool {
			return e.statement != nil && len(e.Changes) == 0 &&
				(slices.ContainsFunc(fields, e.assigns) || matches(settingTimer.statement, e.text))
		})), 1, aboutAnything)
	case is(judge.KeepTimer):
		x.follow(origin(timer), 1, aboutAnything)
	case is(judge.SendDuringCall) && request != nil:
		x.blockedCall(request)
	case is(judge.GrantVote):
		x.noVote()
	case is(judge.Lead) && kept(status):
		x.omitted(becomingLeader)
	case is(judge.KeepLeading):
		x.follow(x.during(x.changesIf(Term, rises)), 1, aboutLeading)
	case is(judge.SendHeartbeat):
		x.noHeartbeat(o.Until)
	case is(judge.Lead) && request == nil:
		x.omitted(sendingAppend)
	default:
		x.examineReplication(o)
	}
}

// examineReplication is the part of examine for the actions that follow an election.
func (x *explainer) examineReplication(o judge.Omission) {
	request := x.request()
	kept := func(role Role) bool { return x.during(x.changes(role)) == nil }
	is := func(actions ...judge.Action) bool { return slices.Contains(actions, o.Action) }

	switch {
	case is(judge.AppendCommand, judge.StoreEntries, judge.ResetLog) && x.tracks(Log) && kept(Log):
		x.omitted(storingEntries)
	case is(judge.SendEntry, judge.AnnounceCommit) && request == nil:
		x.omitted(sendingAppend)
	case is(judge.SendEntry):
		x.notSent(request)
	case is(judge.AnnounceCommit):
		x.followField(request, "leaderCommit")
	case is(judge.AcceptEntries):
		x.omitted(acceptingEntries)
	case is(judge.Backtrack) && x.canBacktrack():
		x.omitted(backtracking)
	case is(judge.Advance) && kept(nextIndex):
		x.omitted(advancing)
	case is(judge.CommitEntry) && (o.Unread == 0 || x.hasSent(o.Unread)):
		x.notCommitted()
	case is(judge.FollowCommit):
		x.notApplied(followingCommit)
	case is(judge.InstallSnapshot):
		x.omitted(installingSnapshot)
	case is(judge.AnswerRead):
		x.omitted(answeringRead)
	}

	if is(judge.SendEntry, judge.CommitEntry) {
		x.showCreation()
	}
}

// moveTo makes the step in which an event ran the marked step. The text follows the server's name.
func (x *explainer) moveTo(e *event, text string) {
	x.marked = x.stepAt(e.at, text)
	x.focus = x.marked
}

// noVote explains a refused vote. The vote of an earlier term may have outlived that term.
func (x *explainer) noVote() {
	end := x.end()
	vote, term := x.latest(end, x.changes(Vote)), x.latest(end, x.changesIf(Term, rises))
	if vote == nil || term == nil || vote.at >= term.at || vote.boot != term.boot ||
		!x.changesIf(Vote, isVote)(vote) || !x.keepsVote(vote, term) {
		x.omitted(grantingVote)
		return
	}
	if int64(term.at) != x.marked.At {
		x.moveTo(term, "enters a new term.")
	}
	x.follow(term, 1, aboutVotes)
	x.remark(term, "but the vote of the earlier term stays")
	x.add(vote, 0.6)
}

// keepsVote reports whether the record shows that the server kept its vote when its term rose, and
// used that variable in x.focus. Any assignment since then rules this out: the server may have
// voted for the same candidate again, which is not recorded as a change.
func (x *explainer) keepsVote(vote, term *event) bool {
	name := x.changeOf(vote, Vote).Name
	knowsVariables := x.Variables[Vote] != "" && x.Variables[Term] != ""
	if !x.Handlers && !knowsVariables {
		return false
	}
	if x.during(func(e *event) bool { return e.statement != nil && e.mentions(name) }) == nil {
		return false
	}
	return x.earliest(x.since(term.at), x.end(), func(e *event) bool {
		return e.statement != nil && !e.isCondition && e.assigns(name)
	}) == nil
}

// canBacktrack reports whether a leader's next index can be the reason why it repeats a rejected
// append. It cannot if it is lowered, or has never been beyond the start of the log.
func (x *explainer) canBacktrack() bool {
	beyond := func(c step.Change) bool { return number(c.New) > 1 && !c.Length }
	return !x.tracks(nextIndex) || (x.during(x.changesIf(nextIndex, falls)) == nil &&
		x.latest(x.end(), x.changesIf(nextIndex, beyond)) != nil)
}
