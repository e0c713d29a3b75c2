package blame

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

var (
	// grants matches a statement that puts a positive answer into a reply.
	grants = regexp.MustCompile(`(?:grant|success|\bok)\w*["'\]]* *[=:][^=]*true`)
	// buildsRequest matches a statement that puts the term into a request.
	buildsRequest = regexp.MustCompile(`(?:args|req\w*)\{.*term|args\w*\.term *=[^=].*term`)
	// becomesLeader matches a statement that sets the role to leader.
	becomesLeader = regexp.MustCompile(`(?:role|state|status)\w* *=[^=]*leader|leader\w* *= *true`)
	// countsVote matches a statement that increments a number of votes, which may be a local.
	countsVote = regexp.MustCompile(`(?:vot|grant|count)\w* *(?:\+\+|\+=)`)
)

// granted returns the statement of x.focus that recorded the vote, or else that set the reply.
func (x *explainer) granted() *event {
	return cmp.Or(x.during(x.changesIf(Vote, isVote)), x.during(call{grants}.ran))
}

// isVote reports whether the new value of the vote names a server.
func isVote(c step.Change) bool {
	return strings.ContainsAny(c.New, "0123456789") && number(c.New) >= 0
}

// secondVote explains two votes in one term. The first vote was lost in a restart or by an
// assignment, or it was never recorded, or the conditions of the second vote ignored it.
func (x *explainer) secondVote() {
	if x.restartedInStory() {
		if x.termWasLost() && x.latest(x.start(), saves) != nil { // a "new" term clears the vote
			x.lostInRestart(Term)
		} else {
			x.lostInRestart(Vote)
		}
		return
	}

	grant, end := x.granted(), x.start()
	if grant != nil {
		end = grant.index
	}
	overwrites := x.during(x.changes(Vote)) != nil

	// Move the focus to the server's first step in the story, so that x.end returns the end of that
	// step. The variable first is then the latest change of the vote up to that point, and the
	// variable last is the latest change before the second vote.
	x.focus = x.Story[slices.IndexFunc(x.Story,
		func(s verdict.Step) bool { return s.Server == x.marked.Server })]
	first, last := x.latest(x.end(), x.changes(Vote)), x.latest(end, x.changes(Vote))

	score := 0.7
	x.refuted = x.tracks(Vote)
	holdsVote := x.changesIf(Vote, isVote)
	changedBetweenVotes := first != nil && last != nil && last.index > first.index
	switch {
	case x.tracks(Vote) && x.focus.At < x.shown.At && (first == nil || !holdsVote(first)):
		x.unrecordedVote(first)
	case !changedBetweenVotes || (holdsVote(last) && overwrites):
		x.add(last, 0.6)
		score = 1
	case x.earliest(x.end(), end, x.changes(Term)) != nil:
		x.follow(x.earliest(x.end(), end, x.changes(Term)), 1, aboutTerms)
		x.add(last, 0.9)
	default:
		x.follow(last, 1, aboutTerms)
		if holdsVote(last) {
			x.decideFor(Vote, last, "overwrites its vote, and stays in the same term.")
		} else {
			x.decideFor(Vote, last, "clears its vote, and stays in the same term.")
		}
		x.convict(last)
		x.focus = x.marked
		x.refuted = !x.inFocus(last)
	}

	x.focus = x.shown
	x.follow(cmp.Or(grant, x.sender()), score, aboutVotes)
}

// unrecordedVote explains a server that votes in x.focus, but whose votedFor variable holds no
// server afterwards. last is the last change of that variable, or nil.
func (x *explainer) unrecordedVote(last *event) {
	vote := cmp.Or(x.during(call{grants}.ran), x.sender())
	if x.focus.From == 0 {
		vote = cmp.Or(x.during(x.changesIf(Term, rises)), vote) // the server votes for itself
	}
	x.follow(vote, 1, aboutVotes)
	if last != nil && x.inFocus(last) && !last.startup {
		x.follow(last, 0.9, aboutTerms)
	}
	if x.Handlers && len(x.ran()) > 0 {
		vote = responsible(x.ran(), nil)
	}
	x.main = vote
	if last != nil && x.holds(last, Vote) {
		if c := x.changeOf(last, Vote); c.New != "" && !x.events[x.end()-1].truncated {
			x.remarked(vote, valueOf(c)+" after this step")
		}
	}
}

// unlawfulVote explains a vote for an outdated log, or a vote request that misreports the log.
func (x *explainer) unlawfulVote() {
	x.focus = x.marked
	if x.focus.From != 0 {
		x.follow(cmp.Or(x.granted(), x.sender()), 1, aboutLastLog)
		x.followChecks(0.85, lastLogCheck)
		return
	}
	x.followRequest(0.9, aboutLastLog, "vote")
	x.followRemoval(x.end(), 1)
}

// followRequest proposes the statements that built and sent the request of x.focus. The
// request is often built by one goroutine and sent by another.
func (x *explainer) followRequest(score float64, about topic, words ...string) {
	sender := x.sender(words...)
	if sender == nil || sender.statement == nil {
		return
	}
	slicer{x, about}.context(sender, score)
	x.add(sender, score*offTopicFactor)
	x.follow(x.latest(sender.index, func(e *event) bool {
		return e.statement != nil && buildsRequest.MatchString(e.text) &&
			strings.Contains(e.text, "vote") == (words[0] == "vote")
	}), score, about)
}

// wrongLeader explains a server that acts as the leader of a term that it has not won. Either it
// became the leader in that term, or it adopted the term and continued to lead.
func (x *explainer) wrongLeader() {
	end := x.end()
	term := x.latest(end, x.changes(Term))
	elected := x.latest(end, func(e *event) bool {
		if e.statement == nil || e.isCondition {
			return false
		}
		return becomesLeader.MatchString(e.text) || (x.changes(status)(e) && mentionsLeading(e))
	})

	if elected != nil && (term == nil || elected.index > term.index) {
		x.follow(elected, 1, aboutLeading)
		if int64(elected.at) > x.marked.At {
			x.followVoteReply(term)
		}
		x.add(term, 0.6)
		if term != nil && term.at == elected.at {
			x.add(term, 0.99)
		}

		x.follow(x.latest(elected.index, func(e *event) bool { // another thread may have counted
			return e.at == elected.at && e.Thread != elected.Thread && len(e.Changes) > 0
		}), 0.99, aboutLeading)

		x.focus = x.marked
		if x.marked.Neutral && x.marked.From != 0 && x.inFocus(elected) {
			x.decided = elected
		}
		return
	}

	x.follow(term, 0.9, aboutTerms)
	score := 1.0
	if x.followVoteReply(term) {
		score = 0.6 // the request only reveals the violation
	}
	x.followRequest(score, aboutLeading, "append", "heartbeat", "snapshot")
}

// mentionsLeading reports whether the statement of e seems to concern leadership: the statement or
// the name of its function contains "lead", or the calling statement contains "leader".
func mentionsLeading(e *event) bool {
	return strings.Contains(e.text+e.function.name, "lead") ||
		(e.caller != nil && strings.Contains(e.caller.text, "leader"))
}

// followVoteReply proposes the last change of the marked step, such as a count of votes, if that
// step is the arrival of a message after the term's last change. It reports whether there is one.
func (x *explainer) followVoteReply(term *event) bool {
	defer func(focus verdict.Step) { x.focus = focus }(x.focus)
	x.focus = x.marked
	if x.marked.From == 0 || (term != nil && term.index >= x.start()) {
		return false
	}
	counted := x.during(func(e *event) bool {
		return e.statement != nil && (len(e.Changes) > 0 || countsVote.MatchString(e.text))
	})
	x.follow(counted, 1, aboutLeading)
	return counted != nil
}

// oldTerm explains a server that accepted a request from an earlier term.
func (x *explainer) oldTerm() {
	lowered := x.latest(x.end(), x.changesIf(Term, falls))
	if (lowered == nil || lowered.startup) && x.termWasLost() {
		x.lostInRestart(Term)
		return
	}
	x.follow(lowered, 1, aboutTerms)
	x.focus = x.marked
	x.followChecks(0.9, termCheck)
	x.follow(x.during(x.changes(Vote)), 0.85, termCheck)
	x.follow(x.during(x.changes(Log)), 0.85, termCheck)
	x.followReply(0.8, termCheck)
}

// termChecks are the properties that a server can violate because its term has fallen.
var termChecks = []string{"termsGrow", "votesKept", "electionQuorum", "electionSafety"}

// loweredTerm looks for a step that lowered the server's term, and reports whether it found one.
// That step violates Raft, even if the later ones are correct. It is ignored if the term has since
// risen above its old value.
func (x *explainer) loweredTerm() bool {
	end := x.end()
	e := x.latest(end, x.changesIf(Term, falls))
	if !slices.Contains(termChecks, x.Check) || e == nil || e.startup || !x.holds(e, Term) ||
		e.boot != x.events[end-1].boot {
		return false
	}
	c := x.changeOf(e, Term)
	reaches := func(term int64) func(*event) bool {
		return x.changesIf(Term, func(o step.Change) bool { return number(o.New) >= term })
	}
	first := x.earliest(x.since(e.at), e.index+1, x.changes(Term))
	if number(x.changeOf(first, Term).Old) <= number(c.New) || // it only undoes a rise
		x.earliest(e.index, min(end, x.since(e.at+1)), reaches(number(c.Old))) != nil ||
		x.earliest(e.index, end, reaches(number(c.Old)+1)) != nil {
		return false
	}
	x.follow(e, 1, aboutTerms)
	x.decide(e, "lowers its term from %d to %d.", number(c.Old), number(c.New))
	x.convict(e)
	return true
}

// termWasLost reports whether the server's term at x.focus is below its term in an earlier
// process.
func (x *explainer) termWasLost() bool {
	var current, highest int64
	for _, e := range x.events[:x.start()] {
		for _, c := range e.Changes {
			if x.roleOf(c) == Term {
				current = number(c.New)
				highest = max(highest, current)
			}
		}
	}
	return current < highest
}
