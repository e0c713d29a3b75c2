package decision

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
)

// The topics of the rules.
var (
	aboutVotes       = regexp.MustCompile(`vot`)
	aboutTerms       = regexp.MustCompile(`term|epoch|follower`)
	aboutLastLog     = regexp.MustCompile(`log|last|date|fresh|newer|index`)
	aboutEntries     = regexp.MustCompile(`log|prev|entr|index|idx|conflict|match|snap`)
	aboutCommits     = regexp.MustCompile(`commit|match|major|quorum|/ *2|term|count`)
	aboutCommitOrLog = regexp.MustCompile(`commit|prev|log|entr|match|major|quorum|/ *2`)
	aboutReplies     = regexp.MustCompile(`match|term|success|next|leader|index|entr|log|last`)
	aboutLeading     = regexp.MustCompile(`leader|candidate|vote|major|quorum|/ *2|term`)
	aboutRole        = regexp.MustCompile(`role|state|status|mode|leader`)
	aboutApplying    = regexp.MustCompile(`appl|commit|snap|includ`)
	aboutSnapshots   = regexp.MustCompile(`snap|includ|persist|save`)
	aboutSaving      = regexp.MustCompile(`persist|save|encode|decode`)
	aboutAnything    = regexp.MustCompile(``)
)

// The patterns of the comparisons that the rules require.
var (
	termCheck     = regexp.MustCompile(`term\W* *[<>]=? *\S*term`)
	previousCheck = regexp.MustCompile(`pre\w*term`)
	lastLogCheck  = regexp.MustCompile(`last\w*(?:term|ind|idx)`)
)

// findCauses proposes the lines for the violated property.
func (x *explainer) findCauses() {
	x.focus = x.shown
	switch x.Check {
	case "votesKept":
		x.secondVote()
	case "votesLawful":
		x.unlawfulVote()
	case "electionQuorum", "electionSafety":
		x.wrongLeader()
	case "leaderCompleteness":
		if x.marked.From != 0 {
			x.unlawfulVote()
		} else {
			x.wrongLeader()
		}
	case "termsGrow":
		x.oldTerm()
	case "acksTrue":
		x.acceptedEntries()
	case "committedStays", "logMatching":
		x.removedEntries()
	case "restartsTrue":
		x.lostInRestart(Log)
	case "commitRule":
		x.leaderCommit()
	case "stateMachineSafety":
		x.followerCommit()
	case "marksInOrder":
		x.appliedOutOfOrder()
	case "snapshotsTrue":
		x.wrongSnapshot()
	case "linearizable":
		x.focus = x.marked
		x.follow(x.sender("read"), 1, aboutAnything)
	}
	if x.focus = x.marked; len(x.scores) == 0 {
		x.follow(x.during(func(e *event) bool { return e.statement != nil && len(e.Changes) > 0 }),
			0.9, aboutAnything)
		x.follow(x.sender(), 1, aboutAnything)
	}
}

// lastRestart returns the first event of the server's last process, or nil if there are no events.
func (x *explainer) lastRestart() *event {
	return x.earliest(0, len(x.events),
		func(e *event) bool { return e.boot == x.events[len(x.events)-1].boot })
}

// restartedInStory reports whether the server restarted after one of its steps in the story.
func (x *explainer) restartedInStory() bool {
	restart := x.lastRestart()
	return restart != nil && restart.boot > 1 &&
		slices.ContainsFunc(x.Story, func(s verdict.Step) bool {
			return s.Server == x.marked.Server && x.since(raft.Time(s.At)) < restart.index
		})
}

// lostInRestart explains a variable that had an older value after the last restart. It proposes the
// last change before the crash, the last save, and the statements that restored the variable.
func (x *explainer) lostInRestart(role Role) {
	restart := x.lastRestart()
	if restart == nil {
		return
	}
	change := x.latest(x.since(raft.Time(x.marked.At)+1), func(e *event) bool {
		return e.at == raft.Time(x.marked.At) && e.boot < restart.boot && x.changes(role)(e)
	})
	if change = cmp.Or(change, x.latest(restart.index, x.changes(role))); change == nil {
		return
	}
	save := x.latest(restart.index, func(e *event) bool { return e.saves })
	score := 0.95
	if save == nil || save.index < change.index {
		x.follow(change, 0.65, aboutSaving)
		x.add(change, 1)
		x.remark(change, "not saved before the crash")
		// A later condition may have skipped the save.
		for e := change.next; e != nil && e.at == change.at; e = e.next {
			if e.outcome() != "" {
				slicer{x, aboutAnything}.propose(e, 0.7)
			}
		}
		score = 0.5
	} else {
		x.add(change, 0.8)
	}
	if save != nil && save.statement != nil {
		x.add(save, 0.9)
		x.remark(save, "last change of the saved state")
		x.add(save.caller, 0.6)
	}
	// The value may have been saved, but not restored, or overwritten after it was restored.
	for end, isLast := x.since(restart.at+1), true; score > minScore; score *= earlierFactor {
		restored := x.latest(end, x.changesIf(role, func(c step.Change) bool {
			return c.Old != "" || isLast // an initial value matters only if nothing replaced it
		}))
		if restored == nil || restored.boot != restart.boot {
			break
		}
		x.follow(restored, score, aboutSaving)
		end, isLast = restored.index, false
	}
}
