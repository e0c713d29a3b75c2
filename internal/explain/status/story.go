package status

// This file chooses the statements of the first screen.

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/text/downcause"
	"github.com/raftarium/raftarium/raft"
)

// Story describes the result so far of the last fault, repair or request. It has no title, and no
// facts if nothing has happened. It ignores reads. The result example reports whether the story is
// about a.Example. A warning about deleted log files replaces any other story.
func Story(a *assessment.Assessment) (story Answer, example bool) {
	b := builder{a: a}
	if deleted := a.DeletedLogs(); deleted != nil {
		b.deletedLogsStory(Subject{Condition: deleted})
		return b.Answer, false
	}

	incident := a.Occurrences.Of(assessment.Incident)
	if b.retryStory(incident) {
		return b.Answer, false
	}
	if r := a.Newest(func(r *assessment.Request) bool {
		// The changes that add or replace a server are part of that incident, unless they fail.
		failed := r.Outcome == assessment.Refused || r.Outcome == assessment.OutcomeUnknown
		if r.Op == "change" && !failed && incident != nil && incident.Incident == assessment.Join {
			return false
		}
		return !r.IsRead() && (incident == nil || r.At >= incident.At)
	}); r != nil && !partitionComesFirst(a, r) {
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
	case incident.Incident == assessment.NetworkChange && b.partitionStory():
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

// retryStory explains why the visitor's newest write is in the log twice, and reports whether it
// has done so. The cluster recovers before a retried write completes, so only an incident after the
// write replaces the explanation.
func (b *builder) retryStory(incident *assessment.Occurrence) bool {
	r := b.a.Newest(func(r *assessment.Request) bool { return !r.IsRead() })
	if r == nil || changedSince(b.a, r) {
		return false
	}

	hasEnded := r.Outcome != assessment.Waiting
	if hasEnded && incident != nil && incident.At > r.EndedAt {
		return false
	}
	return b.first(Subject{Request: r}, SentAgain)
}

// deletedLogsStory says whose log files were deleted, and what to do. There is room for three
// sentences, so the lack of a majority replaces the second.
func (b *builder) deletedLogsStory(deleted Subject) {
	b.add(Evidence(b.a, deleted.Condition))
	if !b.first(cluster, TooFewRunning, NoneReaches) {
		b.first(deleted, LosesDataAtStop)
	}
	b.first(deleted, BackUpFirst)
}

// resignationKinds say why a leader has stepped down.
var resignationKinds = []*Kind{ForcedElection, SawHigherTerm, LostMajority}

// partitionStory explains two things that can follow a cut or a repair: a leader that steps down,
// and terms that rise. It reports whether it has explained either. The text stays until the next
// fault or repair, so that a visitor who was watching the servers can still read it.
func (b *builder) partitionStory() bool {
	a := b.a
	resignation := First(a, cluster, resignationKinds...)
	campaigns := SmallerSideCampaigns.About(a, cluster)
	if e := a.Occurrences.Of(assessment.Election); e != nil && e.At > campaigns.At {
		campaigns = Statement{} // the new leader comes first, until the next campaign
	}

	switch {
	case resignation.Kind == nil && campaigns.Kind == nil:
		return false
	case resignation.Kind == nil:
		b.first(cluster, leaderKinds...)
		b.add(campaigns)
	case a.Partitioned():
		b.add(resignation)
		b.add(cmp.Or(campaigns, First(a, cluster, TookOver, LeadsLargerSide)))
	default:
		// There is no room for three sentences beside the longest reason.
		long := resignation.Kind == ForcedElection
		if !long || a.Leader == nil {
			b.first(cluster, Healed)
		}
		b.add(resignation)
		if !long || a.Leader != nil {
			b.first(cluster, leaderKinds...)
		}
	}
	return true
}

// partitionComesFirst reports whether a cut or its repair has had an effect since a request was
// made or has ended. If so, the story describes that effect instead of the request. It returns
// false for a write that a leader is working on, or whose outcome breaks a promise to the client.
func partitionComesFirst(a *assessment.Assessment, r *assessment.Request) bool {
	incident := a.Occurrences.Of(assessment.Incident)
	if incident == nil || incident.Incident != assessment.NetworkChange || r.Outcome.Harmed() {
		return false
	}
	effect := max(First(a, cluster, resignationKinds...).At,
		SmallerSideCampaigns.About(a, cluster).At)
	if r.Outcome != assessment.Waiting {
		return effect > r.EndedAt
	}
	return effect > r.At && First(a, Subject{Request: r}, progressKinds...).Kind == nil
}

// progressKinds say what a leader is doing with a write.
var progressKinds = []*Kind{ConfirmationOnItsWay, CannotConfirm, BeingCopied, TowardsLeader}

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
	if b.first(Subject{Request: r}, Durable, InMemory, MayTakeEffect) ||
		b.first(Subject{Request: r}, progressKinds...) {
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
var leaderKinds = []*Kind{CannotCommit, CommitsNothing, Leads, NoLeader, LeaderStopped,
	NoLeaderKnown}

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
		mayRestart := s.IsDown() && s.Cause != downcause.Wiped && !s.Disk.Lost
		if !mayRestart || s.Suffrage != assessment.Voter || !a.Leader.Runs() {
			return false
		}
		isBehind := lag > 0 || s.Last.Index < a.Leader.Commit
		return isBehind && !a.NeedsSnapshot(s)
	}) != nil
}
