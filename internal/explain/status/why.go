package status

// This file answers the questions of "Ask why".

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// The questions that Why answers.
const (
	AskLeader = "leader" // why does nobody lead?
	AskCommit = "commit" // why is an entry, or the last write, not committed?
	AskRead   = "read"   // why does a read wait?
	AskWin    = "win"    // can a server win an election?
)

// Why answers a question. about is an index for AskCommit, where 0 stands for the last write, and a
// server for AskWin. It returns the zero Answer if there is no such question or server.
func Why(a *assessment.Assessment, question string, about uint64) Answer {
	b := builder{a: a}
	switch {
	case a.Source.Disconnected, NothingKnown.Holds(a, cluster), NoneVisible.Holds(a, cluster):
		b.cluster()
	case question == AskLeader:
		b.cluster()
		if a.Leader == nil && a.Forecast != assessment.Blocked && !a.Stalled() {
			b.obstacles(maxNames)
		}
		b.first(cluster, WorksAgain, TooFewLeft, WillElect)
	case question == AskCommit:
		b.commit(raft.Index(about))
	case question == AskRead:
		if r := a.Unfulfilled(true); r != nil {
			b.requestOfAnyone(r)
		}
		b.title(cluster, NoReadWaits)
		if b.Title.Kind == nil {
			b.cluster()
		}
	case question == AskWin:
		b.win(a.Server(raft.NodeID(about)))
	}

	if b.Title.Kind != nil {
		b.conditions()
		b.all(cluster, RuleOff, Inferred)
	}
	return b.Answer
}

// Questions returns the questions that make sense at a moment, the most specific last. During
// playback it leaves out those that would soon be obsolete.
func Questions(a *assessment.Assessment, playing bool) (questions []string) {
	hasHiddenLeader := a.Service == assessment.NoProgress && a.Leader != nil
	if a.Service.Out() && a.Find((*server).Leads) == nil && !hasHiddenLeader {
		questions = append(questions, AskLeader)
	}

	waits := func(r *assessment.Request) bool {
		if r == nil || r.IsAdmin() || r.Outcome != assessment.Waiting {
			return false
		}
		return !playing || a.Now-r.At >= patience
	}

	if r := headlineRequest(a, playing); r != nil && r.IsAdmin() {
		return questions // the button below the headline must not be about another request
	} else if r != nil && r.IsRead() {
		return append(questions, AskRead)
	} else if r != nil && r.Committed {
		return questions // only its confirmation is missing
	} else if r != nil {
		return append(questions, AskCommit)
	}

	// The requests of other clients are not on the stage, except as entries of the leader's log.
	l := a.Leader
	hasUncommittedEntry := l.Leads() && !l.CommitUnknown && l.Commit < l.Last.Index
	if hasUncommittedEntry && (!playing || waits(a.Unfulfilled(false))) {
		questions = append(questions, AskCommit)
	}
	return questions
}

// waitKinds say what the last attempt of a request is waiting for.
var waitKinds = []*Kind{OnItsWay, SentToStopped, Forgotten, Appended, AwaitsOwnTerm, AwaitsRound,
	AwaitsLeader, Received, AnswerOnItsWay, AttemptUnanswered, AwaitsCatchUp, AwaitsElection,
	AwaitsNewLeader, AwaitsConfiguration, AttemptRefused}

// requestOfAnyone is like request, but first says whose request it is, unless it is the visitor's.
func (b *builder) requestOfAnyone(r *assessment.Request) {
	b.request(r)
	asker := Asks.About(b.a, Subject{Request: r})
	if asker.Kind != nil && !r.Own && b.a.Source.TracksVisitor {
		b.Facts = append([]Statement{asker}, b.Facts...)
	}
}

// request says what became of a request, and why.
func (b *builder) request(r *assessment.Request) {
	a, subject, s := b.a, Subject{Request: r}, b.a.Server(cmp.Or(r.Worker, r.Server))
	if r.Outcome.Harmed() || r.Outcome == assessment.Overwritten {
		b.explained(subject, Lost, Endangered, AppliedTwice, Outdated, MissedWrite,
			WriteOverwritten)
		b.all(cluster, RuleOff, Leads)
		return
	}

	b.title(subject, Waiting, Refused, Unanswered, AttemptRefused, AttemptUnanswered)
	if r.Wait != assessment.ForAnswer && b.first(subject, ConfirmationOnItsWay) {
		b.first(subject, waitKinds...)
		return
	}

	// If a leader has refused the request, report its reason instead of the retry in flight.
	refused := a.Server(r.Refusal.By).Leads() && !r.Refusal.Redirects()
	if !refused || !b.first(subject, AttemptRefused) {
		b.first(subject, waitKinds...)
	}
	commits := r.Wait == assessment.ForCommit || r.Wait == assessment.ForConfiguration
	if commits {
		b.first(Subject{Server: s, Entry: r.Entry}, EntryCopies)
	}

	switch {
	case r.Outcome != assessment.Waiting || r.Wait == assessment.ForAnswer:
	case s.Leads() && s.Majority == assessment.No:
		b.Facts = b.Facts[:min(len(b.Facts), 1)] // its reach says more than its count of copies
		b.stranded(s)
		b.first(of(s), StillBelieves)
	case a.Stalled():
		// The cause comes before the attempt, which changes with every retry.
		attempt := b.Facts
		b.Facts = nil
		b.first(cluster, NoMessageArrives, TooFewRunning, NoneReaches, NobodyCan)
		b.blame(nil)
		b.Facts = append(b.Facts, attempt...)
	case a.Service != assessment.Available:
		cause := builder{a: a, steady: b.steady}
		cause.cluster()
		attempt := b.Facts
		b.Facts = nil
		if cause.Title.Kind.long == "" && cause.Title.Kind != Leads {
			b.add(cause.Title)
		}
		b.Facts, b.blamedFor = append(b.Facts, cause.essentialFacts()...), cause.blamedFor
		if len(attempt) > 0 && attempt[0].Kind != OnItsWay {
			b.Facts = append(attempt[:1], b.Facts...)
		}
	case refused || r.Peer != 0:
		b.adminFaults(r)
	case commits:
		b.all(Subject{Server: s, Entry: r.Entry}, NotArrived, BeingSaved, Unacknowledged)
	case s.Runs() && a.Leader.Runs() && !a.Linked(s, a.Leader):
		b.add(describe(a, a.Leader, []assessment.Fault{a.FaultBetween(a.Leader, s)})[0])
	case (s != a.Leader && !b.has(AwaitsLeader)) || r.Wait == assessment.ForArrival:
		b.first(cluster, Leads)
	}
}

// commit says why an entry is not committed, or for index 0 the last write.
func (b *builder) commit(i raft.Index) {
	a, l := b.a, b.a.Leader
	if r := a.Unfulfilled(false); i == 0 && r != nil {
		leaderAcceptsWrites := l.Leads() && l.HandsTo == 0
		if r.Own || r.EndedAt == 0 || !leaderAcceptsWrites {
			b.requestOfAnyone(r)
			return
		}
	}

	// The log of a deposed leader does not show what is waiting, or what is committed.
	if !l.Leads() || a.Outdated(l) || l.CommitUnknown {
		if b.explained(cluster, OnlyLeaders) {
			b.first(cluster, LeaderStopped, NobodyCan, NoLeader)
		}
		b.cluster()
		return
	}

	if i == 0 && b.explained(of(l), NonePending) {
		return
	} else if i == 0 {
		i = l.Commit + 1
	}

	entry := Subject{Server: l, Entry: l.At(i)}
	if b.explained(entry, EntryCommitted, EntryAbsent) {
		return
	}
	if !b.title(entry, CommittedElsewhere, EntryUndecided, EntryPending) {
		b.cluster() // the source does not report the entry's term
		return
	}

	// If NeedsOwnTerm applies, the pending entry can be committed only together with an entry of
	// the leader's current term (section 5.4.2). In that case, describe the first entry of the
	// current term instead, if the log has that entry.
	if own := l.First(l.Term); b.first(entry, NeedsOwnTerm) && own > 0 {
		entry.Entry = l.At(own)
	}
	b.all(entry, EntryCopies, NotArrived, BeingSaved, Unacknowledged)
	if a.Service != assessment.Available {
		b.blame(l)
	}
}

// win says whether a server would win an election that began now.
func (b *builder) win(s *assessment.Server) {
	switch subject := of(s); {
	case s == nil:
	case s.Leads():
		b.title(subject, StillBelieves, IsLeader)
		b.first(subject, ReachesTooFew)
	case b.explained(subject, CanWin, CanWinLater):
		if !b.first(subject, HearLeader) && b.Title.Kind == CanWinLater {
			b.first(cluster, Leads)
		}
		b.first(subject, AwaitsTimeout)
		b.first(cluster, Lossy)
	case b.title(subject, MeetsCondition):
		b.first(subject, HearLeader)
	case s.Obstacle == assessment.NoObstacle && b.explained(cluster, NoElectionFinishes,
		TimeoutTooShort):
	case b.title(subject, CannotWin, WinUnknown):
		b.first(subject, MissedRemoval, OtherVoters)
		b.first(subject, Stopped, HasNoVote, ReachesTooFew, LogIsBehind, VotesInDoubt)
		if s.Obstacle == assessment.NoObstacle && !b.a.DisksAllowElection(s) {
			b.each(maxNames, DiskFault)
		}
		b.visibility()
	default:
		// Nothing is predicted, for example because a rule is off, but there is an obstacle.
		if !b.title(subject, Stopped, HasNoVote, ReachesTooFew, LogIsBehind) {
			b.cluster()
		}
		b.first(subject, MissedRemoval, OtherVoters)
	}
}
