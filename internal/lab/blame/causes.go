package blame

import "regexp"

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
	aboutApplying    = regexp.MustCompile(`appl|commit|snap|includ`)
	aboutClients     = regexp.MustCompile(`wait|pend|client|req|msg|call|future|read|write|lead`)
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
	if x.Client != "" {
		x.wrongAnswer()
		return
	}
	if x.staleSnapshot() || x.discardedSnapshot() {
		return
	}

	x.focus = x.shown
	if x.loweredTerm() {
		return
	}

	switch x.Check {
	case "votesKept":
		x.secondVote()
	case "votesLawful":
		x.unlawfulVote()
	case "electionQuorum", "electionSafety", "leaderCompleteness":
		if x.Check == "leaderCompleteness" && x.marked.From != 0 {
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
	case "startIndex":
		x.wrongStartIndex()
	case "linearizable":
		x.focus = x.marked
		x.follow(x.sender("read"), 1, aboutAnything)
	}

	x.focus = x.marked
	if len(x.scores) == 0 {
		x.follow(x.during(func(e *event) bool { return e.statement != nil && len(e.Changes) > 0 }),
			0.9, aboutAnything)
		x.follow(x.sender(), 1, aboutAnything)
	}
}
