package decision

// This file chooses among the judge's possible causes of a lack of progress. It takes the first
// that the recorded lines and variables do not refute.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// ExplainStall returns a copy of the story of a lack of progress. If the recorded lines show where
// one of the omissions happened, that step is marked as wrong and has the lines. The history must
// have Stalled set.
func (h *History) ExplainStall(v *Violation, omissions []judge.Omission) []verdict.Step {
	story := slices.Clone(v.Story)
	if v.Source == nil {
		return story
	}
	for _, o := range omissions {
		x := h.newExplainer(v, o.Step)
		x.complete = !h.full[raft.NodeID(o.Step.Server)]
		if x.examine(o); len(x.scores) > 0 {
			return x.addLines(markStep(story, x.marked))
		}
	}
	return story
}

// markStep marks s as the only wrong step of a story. It adds s unless the story already has it.
func markStep(story []verdict.Step, s verdict.Step) []verdict.Step {
	for i := range story {
		story[i].Wrong = false
	}
	k := slices.IndexFunc(story, func(o verdict.Step) bool {
		return o.At == s.At && o.Server == s.Server && o.From == s.From
	})
	if k < 0 {
		for k = 0; k < len(story) && story[k].At <= s.At; {
			k++
		}
		story = slices.Insert(story, k, s)
	}
	story[k].Wrong = true
	return story
}

// examine proposes the lines for an omission. It proposes none if the server did take the action.
func (x *explainer) examine(o judge.Omission) {
	switch o.Action {
	case judge.StartElection:
		x.noElection()
	case judge.RaiseTerm:
		if x.during(x.changesIf(Term, rises)) == nil {
			x.omitted(raisingTerm)
		} else {
			x.followRequest(1, aboutTerms, "vote")
		}
	case judge.AskMajority:
		x.omitted(askingForVotes)
	case judge.AskEveryone:
		x.unaskedPeer()
	case judge.AwaitCandidate:
		if x.during(setsElectionTimer.ran) == nil {
			x.omitted(yieldingToCandidate)
		}
	case judge.VaryTimeout, judge.AwaitHeartbeat:
		x.follow(x.during(setsElectionTimer.ran), 1, aboutAnything)
	case judge.KeepTimer:
		x.follow(origin(x.during(setsElectionTimer.ran)), 1, aboutAnything)
	case judge.AdoptTerm:
		if x.tracks(Term) && x.during(x.changesIf(Term, rises)) == nil {
			x.omitted(raisingTerm)
		}
	case judge.GrantVote:
		x.noVote()
	case judge.Lead:
		x.omitted(becomingLeader)
	case judge.KeepLeading:
		x.follow(x.during(x.changesIf(Term, rises)), 1, aboutLeading)
	case judge.ResetTimer:
		if x.Handlers && x.during(setsElectionTimer.ran) == nil {
			x.omitted(resettingTimer)
		}
	case judge.SendHeartbeat:
		x.noHeartbeat(o.Until)
	default:
		x.examineReplication(o)
	}
}

// examineReplication is the part of examine for logs, snapshots and reads.
func (x *explainer) examineReplication(o judge.Omission) {
	switch o.Action {
	case judge.AppendCommand, judge.StoreEntries:
		if x.tracks(Log) && x.during(x.changes(Log)) == nil {
			x.omitted(storingEntries)
		}
	case judge.SendEntry, judge.AnnounceCommit:
		if sender := x.requestSender(); sender != nil {
			x.follow(sender, 1, aboutCommitOrLog)
		} else {
			x.omitted(sendingAppend)
		}
	case judge.AcceptEntries:
		x.omitted(acceptingEntries)
	case judge.Backtrack:
		if x.canBacktrack() {
			x.omitted(backtracking)
		}
	case judge.Advance:
		if x.during(changesNextIndex) == nil {
			x.omitted(advancing)
		}
	case judge.CountCopies:
		x.uncountedCopy()
	case judge.CommitEntry:
		x.noCommit()
	case judge.FollowCommit:
		x.notApplied(followingCommit)
	case judge.InstallSnapshot:
		x.omitted(installingSnapshot)
	case judge.ResetLog:
		if x.tracks(Log) && x.during(x.changes(Log)) == nil {
			x.omitted(resettingLog)
		}
	case judge.AnswerRead:
		x.noAnswer()
	}
}

// moveTo makes the step in which an event ran the marked step. The text follows the server's name.
func (x *explainer) moveTo(e *event, text string) {
	x.marked = verdict.Step{At: int64(e.at), Server: x.marked.Server,
		Text: raft.NodeID(x.marked.Server).String() + " " + text}
	x.focus = x.marked
}

// tracks reports whether the recording has a variable with a role. If not, the absence of a change
// shows nothing.
func (x *explainer) tracks(role Role) bool {
	return slices.ContainsFunc(x.events, func(e *event) bool {
		return slices.ContainsFunc(e.Changes, func(c step.Change) bool {
			return x.roleOf(c) == role
		})
	})
}

// noVote explains a refused vote. The vote of an earlier term may have outlived that term.
func (x *explainer) noVote() {
	end := x.end()
	vote, term := x.latest(end, x.changes(Vote)), x.latest(end, x.changesIf(Term, rises))
	if vote == nil || term == nil || vote.at >= term.at || vote.boot != term.boot ||
		!x.changesIf(Vote, isVote)(vote) {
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

func isNextIndex(c step.Change) bool {
	return !c.Length && c.New != "" && strings.Contains(strings.ToLower(c.Name), "next")
}

func changesNextIndex(e *event) bool { return slices.ContainsFunc(e.Changes, isNextIndex) }

// canBacktrack reports whether a leader's next index can be the reason why it repeats a rejected
// append. It cannot if it is lowered, or has already reached the start of the log.
func (x *explainer) canBacktrack() bool {
	values := map[string]int64{}
	for _, e := range x.events[:x.end()] {
		for _, c := range e.Changes {
			if isNextIndex(c) && e.index >= x.start() && falls(c) {
				return false
			} else if isNextIndex(c) {
				values[c.Name] = number(c.New)
			}
		}
	}
	for _, value := range values {
		if value > 1 {
			return true
		}
	}
	return len(values) == 0
}

// noCommit explains a leader that knows that a majority has an entry, but does not apply it.
func (x *explainer) noCommit() {
	if x.tracks(match) && x.during(x.changes(match)) == nil &&
		x.earliest(x.start(), len(x.events), x.changesIf(match, rises)) == nil {
		x.omitted(recordingMatch)
		return
	}
	x.notApplied(committing)
	if best := x.best(); x.Handlers && len(best) > 0 {
		x.showProgress(slices.MaxFunc(best,
			func(a, b candidate) int { return cmp.Compare(a.score, b.score) }).event)
	}
}

// noAnswer explains a read that is refused or never answered. A leader usually answers in a later
// step, so the first step in which it looks at its reads again is preferred.
func (x *explainer) noAnswer() {
	refusal := x.earliest(x.start(), len(x.events), refusesRead.ran)
	later := x.earliest(x.end(), len(x.events), func(e *event) bool {
		return e.statement != nil && answeringRead.function.MatchString(e.function.name) &&
			e.function.name != "onread"
	})
	switch {
	case refusal != nil:
		if refusal.index >= x.end() {
			x.moveTo(refusal, "refuses the read.")
		}
		x.follow(refusal, 1, aboutAnything)
	case later != nil && x.during(func(e *event) bool { return len(e.Changes) > 0 }) != nil:
		x.moveTo(later, "still does not answer the read.")
		fallthrough
	default:
		x.omitted(answeringRead)
	}
}

// notApplied explains a server that does not apply a committed entry: either its commit index does
// not rise, or nothing follows from that.
func (x *explainer) notApplied(commit *action) {
	raise := x.during(x.changesIf(Commit, rises))
	if raise == nil || x.Handlers && x.during(appliesEntry.ran) != nil { // it rose too little
		x.omitted(commit)
		return
	}
	x.omitted(applying)
	x.add(raise, 0.7)
}
