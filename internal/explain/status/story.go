package status

// This file chooses the statements of the first screen.

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// Story describes the result so far of the last fault, repair or request. It has no title, and no
// facts if nothing has happened. It ignores reads. The result example reports whether the story is
// about a.Example.
func Story(a *assessment.Assessment) (story Answer, example bool) {
	b := builder{a: a}
	incident := a.Episodes.Of(assessment.Incident)
	if r := a.Newest(func(r *assessment.Request) bool {
		// The changes that add or replace a server are part of that incident, unless they fail.
		failed := r.Outcome == assessment.Refused || r.Outcome == assessment.OutcomeUnknown
		if r.Op == "change" && !failed && incident != nil && incident.Incident == assessment.Join {
			return false
		}
		return !r.IsRead() && (incident == nil || r.At >= incident.At)
	}); r != nil {
		b.requestStory(r)
		return b.Answer, false
	}
	if a.Example != nil && incident == nil &&
		b.first(Subject{Request: a.Example}, ConfirmationOnItsWay, BeingCopied, TowardsLeader) {
		return b.Answer, true
	}
	switch {
	case a.Forecast == assessment.Blocked:
		b.first(cluster, TooFewRunning, NoneReaches)
		b.first(cluster, StaysBlocked)
	case incident == nil:
	case b.first(cluster, BackNeedsSnapshot, BackWithSnapshot, CatchingUp, CaughtUp,
		LargerSideElects, CutCarriesOn, NowRestart, NowReplace):
	case LeadsLargerSide.Holds(a, cluster):
		b.first(cluster, TookOver, LeadsLargerSide)
		b.first(cluster, SmallerSideBlocked)
	case OthersElected.Holds(a, cluster):
		b.first(cluster, WentDown)
		b.first(cluster, TookOver, OthersElected)
		b.first(cluster, NothingLost)
	default:
		b.first(cluster, WentDown, Restarted, Joined, Healed)
		if !b.first(cluster, OthersElect, OthersCarryOn) {
			b.first(cluster, leaderKinds...)
		}
	}
	return b.Answer, false
}

// requestStory describes what became of a request. If the cluster has changed since the request
// ended, it describes the leader instead.
func (b *builder) requestStory(r *assessment.Request) {
	if r.IsAdmin() && r.Outcome == assessment.Confirmed && !b.a.Service.Out() {
		b.first(cluster, leaderKinds...)
		b.add(Outcome(b.a, r))
		return
	}
	if changedSince(b.a, r) {
		b.first(cluster, leaderKinds...)
		return
	}
	if b.first(Subject{Request: r}, Durable, InMemory, MayTakeEffect, ConfirmationOnItsWay,
		CannotConfirm, BeingCopied, TowardsLeader) {
		return
	}
	b.add(Outcome(b.a, r))
	obstacle, refusal := Notes(b.a, r)
	if r.Outcome != assessment.Waiting {
		b.add(refusal)
	}
	if !b.first(cluster, TooFewRunning, NoneReaches, NoLeader) && r.Outcome == assessment.Waiting {
		b.add(cmp.Or(obstacle, refusal))
	}
}

// leaderKinds say which server leads, or that none does.
var leaderKinds = []*Kind{CannotCommit, Leads, NoLeader, LeaderStopped, NoLeaderKnown}

// changedSince reports whether a leader was elected after a request ended. For a confirmed request,
// an outage or a newer configuration also counts. It is false for a waiting or harmed request.
func changedSince(a *assessment.Assessment, r *assessment.Request) bool {
	switch {
	case r.Outcome == assessment.Waiting || r.Outcome.Harmed():
		return false
	case r.Outcome == assessment.Confirmed && (a.Service.Out() || a.ConfigIndex > r.Entry.Index):
		return true
	}
	return a.Leader != nil && a.Leader.Since > r.EndedAt
}

// Refusal says why an action that needs a leader is impossible. It has no facts if there is a
// leader, or one may be elected.
func Refusal(a *assessment.Assessment) Answer {
	b := builder{a: a}
	if NobodyCan.Holds(a, cluster) {
		b.first(cluster, NoLeader)
		b.first(cluster, WorksAgain, TooFewLeft)
	}
	return b.Answer
}

// ElectionStory describes the campaign of the server that will win an election which is being
// replayed. It returns the zero Statement before that campaign has begun.
func ElectionStory(a *assessment.Assessment, winner raft.NodeID) Statement {
	return First(a, of(a.Server(winner)), IsLeader, SavesVote, HasVotes, HasPreVotes)
}

// OffersSnapshot reports whether a snapshot would change how a server that is down catches up.
func OffersSnapshot(a *assessment.Assessment) bool {
	return a.Find(func(s *server) bool {
		lag, _ := a.Lag(s)
		return s.IsDown() && s.Suffrage == assessment.Voter && s.Cause != "wiped" &&
			a.Leader.Runs() && (lag > 0 || s.Last.Index < a.Leader.Commit) && !a.NeedsSnapshot(s)
	}) != nil
}
