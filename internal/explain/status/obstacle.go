package status

// This file chooses what a receipt and the headline report about a waiting request.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// Notes returns what a receipt adds to the Outcome of a request. The first statement is the present
// obstacle or, after a success, which other server has responded. The second is the latest refusal.
// Either may be the zero Statement.
func Notes(a *assessment.Assessment, r *assessment.Request) (note, refusal Statement) {
	subject := Subject{Request: r}
	refusal = AttemptRefused.About(a, subject)
	if r.Outcome != assessment.Waiting || r.Wait == assessment.ForAnswer {
		return AnsweredElsewhere.About(a, subject), refusal
	}
	leader := a.Server(r.Server)
	if !leader.Leads() {
		leader = a.Leader
	}
	b := builder{a: a}
	b.title(subject, ConfirmationOnItsWay, AwaitsNewLeader)
	b.title(of(leader), ReachesTooFew)
	b.title(subject, AwaitsCatchUp, AwaitsElection, AwaitsConfiguration)
	b.title(cluster, NoLeader)
	b.title(subject, SentToStopped)
	if a.Service == assessment.LeaderPaused {
		b.title(cluster, LeaderStopped)
	}
	return b.Title, refusal
}

// headlineRequest returns the visitor's newest waiting request, or nil. During playback it ignores
// those that have only just been sent.
func headlineRequest(a *assessment.Assessment, playing bool) *assessment.Request {
	return a.Newest(func(r *assessment.Request) bool {
		return r.Outcome == assessment.Waiting && (!playing || a.Now-r.At >= patience)
	})
}

// clusterComesFirst reports whether the state of the cluster matters more than a waiting request.
// That is so if the cluster cannot commit, if its leader was elected after the request was made, or
// if a server that was replaced still acts as leader.
func clusterComesFirst(a *assessment.Assessment, requestedAt raft.Time) bool {
	return a.Service.Out() || (a.Leader.Leads() && a.Leader.Since > requestedAt) ||
		a.Find(a.Outdated) != nil
}

// clusterThenRequest describes the cluster briefly, and then a waiting request and its obstacle.
func (b *builder) clusterThenRequest(r *assessment.Request) {
	a, subject := b.a, Subject{Request: r}
	b.cluster()
	b.shorten()
	if a.Service == assessment.Available {
		b.Facts = slices.DeleteFunc(b.Facts, func(s Statement) bool {
			return s.Kind != StillBelieves || s.Server == r.Worker
		})
	}
	b.Facts = b.essentialFacts()
	b.first(subject, Waiting)
	obstacle, refusal := Notes(a, r)
	switch {
	case obstacle.Kind != nil && obstacle.Kind.about != OfCluster:
		b.add(obstacle)
	case refusal.Kind != nil && !r.Refusal.Redirects():
		b.add(refusal)
	case obstacle.Kind == nil || r.Wait == assessment.ForServer:
		b.first(subject, waitKinds...)
	}
	if a.Service == assessment.Available && obstacle.Kind != ReachesTooFew {
		b.adminFaults(r)
	}
}

// essentialFacts returns the first fact, or all facts up to the last one that names a cause.
func (a *Answer) essentialFacts() []Statement {
	end := min(len(a.Facts), 1)
	for i := range a.Facts {
		if f := &a.Facts[i]; f.Blamed || f.Kind == CutsToo || f.Kind == DisruptedByRemoved {
			end = i + 1
		}
	}
	return a.Facts[:end]
}
