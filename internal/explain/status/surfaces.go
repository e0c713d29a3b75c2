package status

// This file chooses the statements of the smaller surfaces.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// Role says what a server is.
func Role(a *assessment.Assessment, s *assessment.Server) Statement {
	return First(a, of(s), Follower, Leaderless, Leader, Removed, Candidate, PreCandidate, Learner,
		Outsider, Paused, CannotStart, Down, NotVisible, Silent, Unreported)
}

// Outcome says what became of a request of the visitor.
func Outcome(a *assessment.Assessment, r *assessment.Request) Statement {
	return First(a, Subject{Request: r}, ConfirmedOnRetry, Confirmed, Answered, FoundNothing,
		RetryingBlind, Redirected, Waiting, Refused, Unanswered, WriteOverwritten,
		Endangered, Lost, AppliedTwice, Outdated, MissedWrite)
}

// Wait says what the last attempt of a request is waiting for.
func Wait(a *assessment.Assessment, r *assessment.Request) Statement {
	return First(a, Subject{Request: r}, waitKinds...)
}

// Feedback is the course's comment on a request of the visitor.
func Feedback(a *assessment.Assessment, r *assessment.Request) Statement {
	return First(a, Subject{Request: r}, GaveNoValue, GaveValue, WriteIsLost, ServerConfirmed,
		NobodyToConfirm, TooFewCopies, NotConfirmed, ConfirmationOnItsWay)
}

// Leadership says which server leads, or that none does.
func Leadership(a *assessment.Assessment) Statement {
	return First(a, cluster, Leads, NoLeader, LeaderStopped, NoLeaderKnown)
}

// Service says whether the cluster accepts writes.
func Service(a *assessment.Assessment) Statement {
	return First(a, cluster, BlindSince, Available, Starting, Outage, OutageOfAtLeast,
		OutageOfUnknownLength, WritesWait, Impaired, TooManyRefuse, ServiceUnknown)
}

// Safety says that a request has come to harm. It returns the zero Statement if none has.
func Safety(a *assessment.Assessment) Statement {
	return First(a, cluster, AWriteIsLost, AReadIsOutdated)
}

// Tolerance says how many more failures the cluster can survive.
func Tolerance(a *assessment.Assessment) Statement {
	return First(a, cluster, TooFewConnected, Following, ToleranceUnknown, Survives, SurvivesFewer,
		MustNotFail, SurvivesNone, Connected)
}

// Summary returns the parts of a sentence for screen readers, which uses their short wordings.
func Summary(a *assessment.Assessment) []Statement {
	b := builder{a: a}
	if len(a.Servers) == 0 {
		return nil
	}
	// The term would be taken for the leader's.
	if term := NewestTerm.About(a, cluster); a.Leader == nil || a.Leader.Term == term.Term ||
		a.Outdated(a.Leader) {
		b.add(term)
	}
	if a.Leader != nil && a.Leader.Liveness == assessment.Paused {
		b.first(cluster, LeaderStopped)
	} else if a.Leader == nil || !a.Outdated(a.Leader) {
		b.first(cluster, Leads, NoLeader, NoLeaderKnown)
	}
	b.each(maxNames, StillBelieves)
	if !b.each(maxNames, OutOfSight) { // a server that is not visible must not count as down
		b.first(cluster, VotersUp, NotKnown)
	}
	b.all(cluster, ChangeUnfinished, Learners)
	return b.Facts
}

// Asking returns the requests that are waiting, the newest first: for each, who asks for what, and
// what the request is waiting for.
func Asking(a *assessment.Assessment, limit int) (all []Answer) {
	requests := slices.Concat(a.Requests, a.Others)
	requests = slices.DeleteFunc(requests, func(r assessment.Request) bool {
		// A real follower forwards such a request, and does not report the result.
		return a.Source.RealTime && !r.Own && r.Refusal.Why == raft.WhyNotLeader
	})
	slices.SortStableFunc(requests, func(r, other assessment.Request) int {
		return int(min(max(other.At-r.At, -1), 1))
	})
	for i := 0; i < len(requests) && len(all) < limit; i++ {
		if b := (builder{a: a}); b.first(Subject{Request: &requests[i]}, Asks) {
			b.add(Wait(a, &requests[i]))
			all = append(all, b.Answer)
		}
	}
	return all
}

// Incident is what the operator's view says about a live cluster.
type Incident struct {
	Answer            // the availability now, and what would restore it
	Began   Statement // the start of the current outage
	Summary Statement // the outages so far
	Health  assessment.Health
	Trouble bool // there is an outage, or there may be one that the observer cannot see
}

// IncidentOf returns the statements of the operator's view.
func IncidentOf(a *assessment.Assessment) Incident {
	v := Incident{Began: First(a, cluster, OutageBegan, OutageBeganEarlier), Health: a.Health(),
		Summary: First(a, cluster, OutageUnseen, NoOutage, OneOutage, Outages, OneOutageOrMore,
			OutagesOrMore)}
	v.Trouble = a.Service.Out() || TooManyRefuse.Holds(a, cluster) ||
		(a.Source.Partial && a.Trouble())

	if v.Health == assessment.Healthy && !a.Source.Partial {
		v.Title = Available.About(a, cluster)
		return v
	}

	v.Answer = Why(a, AskLeader, 0)
	v.Facts = slices.DeleteFunc(v.Facts, func(s Statement) bool { return s.Kind.fleeting })

	// With a known fault, the facts name that, and the title says whether it stops writes.
	isAvailableDespiteFault := a.HasKnownFault() && a.IsAvailable() && v.Title.Kind == Leads
	if isAvailableDespiteFault && !a.Source.Partial {
		v.Title = Available.About(a, cluster)
		v.Facts = slices.DeleteFunc(v.Facts, func(s Statement) bool {
			return s.Kind == WonWith || s.Kind == CommitsWith // these refer to the leader as "It"
		})
	}

	if since := BlindSince.About(a, cluster); since.Kind != nil {
		v.Facts = slices.Insert(v.Facts, 0, since)
	}
	return v
}

// Sight says why the observer cannot reach a server, and how to change that. It has no facts if the
// server is visible.
func Sight(a *assessment.Assessment, s *assessment.Server) Answer {
	b := builder{a: a}
	b.all(of(s), OutOfSight, Remedy)
	return b.Answer
}
