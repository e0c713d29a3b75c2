package status

import (
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/raft"
)

// is reports whether a request of the visitor has an outcome.
func (c on) is(outcome assessment.Outcome) bool { return c.r.Own && c.r.Outcome == outcome }

func (c on) waits(wait assessment.Wait) bool {
	return c.r.Outcome == assessment.Waiting && c.r.Wait == wait
}

func missed(c on) Statement { return Statement{Text: c.r.Missed} }

// successorReasons words the refusals of a leadership transfer that are about its target.
var successorReasons = map[raft.Reason]string{
	raft.WhyNotVoter:    "the chosen successor has no vote",
	raft.WhyUnreachable: "the chosen successor has not been heard from recently",
	raft.WhyInstalling:  "the chosen successor is installing a snapshot",
	raft.WhyDiskFull:    "the disk of the chosen successor is full",
}

// RefusalText returns why an operation was refused. The core's own wording says "it", which a
// reader takes for the server that has refused.
func RefusalText(op string, why raft.Reason) string {
	switch text := successorReasons[why]; {
	case op == "transfer" && text != "":
		return text
	case op == "change" && why == raft.WhyTooSlow:
		return "a new voter did not catch up in time"
	case op == "change" && why == raft.WhyCannotBe:
		return "the change is empty, or lists a server twice"
	}
	return why.String()
}

const (
	waitingTitle    = "{Request} is waiting"
	waitingSentence = "{Yours} {text}."
)

// progress completes waitingSentence. A request with a failed attempt is not said to wait for an
// answer, because that would seem to contradict the refusal that is shown next to it.
func progress(c on) Statement {
	switch {
	case c.r.Attempts > 1:
		return Statement{Text: "was sent again and is waiting"}
	case c.r.EndedAt != 0:
		return Statement{Text: "may be sent again"}
	case c.r.Wait == assessment.AfterRefusal:
		return Statement{Text: "has an answer on its way"}
	}
	return Statement{Text: "is waiting for an answer"}
}

// What became of a request. The long wording is for screen readers. The visitor's card shows the
// detail if it fits, and otherwise the short wording.
var (
	Waiting = &Kind{name: "request.waiting", args: progress,
		about: OfRequest, title: waitingTitle, long: waitingSentence, short: "waiting",
		holds: func(c on) bool {
			return c.r.Outcome == assessment.Waiting && (c.r.Own || c.r.EndedAt == 0)
		}}
	RetryingBlind = &Kind{name: "request.retryingUnknown", about: OfRequest, args: progress,
		title: waitingTitle, long: waitingSentence, short: "waiting", detail: "unknown: retrying",
		holds: func(c on) bool {
			return c.is(assessment.Waiting) && c.r.MayRepeat && c.r.IsWrite()
		}}
	Redirected = &Kind{name: "request.redirected", about: OfRequest,
		title: waitingTitle, long: waitingSentence, short: "waiting", detail: "asking {peer}",
		holds: func(c on) bool { return c.is(assessment.Waiting) && c.r.Referee != 0 },
		args: func(c on) Statement {
			return Statement{Peer: c.r.Referee, Text: progress(c).Text}
		}}
	Confirmed = &Kind{name: "write.confirmed", about: OfRequest,
		long: "{Yours} is confirmed.", short: "confirmed",
		holds: func(c on) bool { return c.is(assessment.Confirmed) && !c.r.IsRead() }}
	ConfirmedOnRetry = &Kind{name: "write.confirmedOnRetry", about: OfRequest,
		long: "{Yours} is confirmed.", short: "confirmed", detail: "confirmed on retry",
		holds: func(c on) bool {
			return c.is(assessment.Confirmed) && c.r.IsWrite() && c.r.MayRepeat
		}}
	Answered = &Kind{name: "read.answered", about: OfRequest,
		long: "{Yours} returned the value {value}.", short: "answered", detail: "got {value}",
		holds: func(c on) bool {
			return c.is(assessment.Confirmed) && c.r.IsRead() && c.r.Value != ""
		}}
	FoundNothing = &Kind{name: "read.foundNothing", about: OfRequest,
		long: "{Yours} found no value.", short: "answered", detail: "not set",
		holds: func(c on) bool {
			return c.is(assessment.Confirmed) && c.r.IsRead() && c.r.Value == ""
		}}
	AnsweredElsewhere = &Kind{name: "request.answeredElsewhere", about: OfRequest,
		long:  "The answer came from {server}, not from {peer}.",
		holds: func(c on) bool { return c.r.Asked != 0 },
		args:  func(c on) Statement { return Statement{Server: c.r.Server, Peer: c.r.Asked} }}
	Refused = &Kind{name: "request.refused", about: OfRequest,
		title: "{Request} was refused", long: "{Yours} was refused.", short: "refused",
		holds: func(c on) bool { return c.is(assessment.Refused) }}
	Unanswered = &Kind{name: "request.unknown", about: OfRequest,
		title: "{Request} has no answer", long: "{Yours} has an unknown outcome.", short: "unknown",
		holds: func(c on) bool { return c.is(assessment.OutcomeUnknown) }}
	WriteOverwritten = &Kind{name: "write.overwritten", about: OfRequest,
		title: "{Request} was overwritten", long: "{Yours} was never confirmed, and no log has it.",
		short: "overwritten",
		holds: func(c on) bool { return c.is(assessment.Overwritten) }}
	Endangered = &Kind{name: "write.endangered", about: OfRequest, title: "{Request} is in danger",
		long: "{Yours} was confirmed, but the leader {peer} lacks it.", short: "in danger",
		holds: func(c on) bool { return c.is(assessment.Endangered) },
		args:  func(c on) Statement { return Statement{Peer: c.a.Leader.ID} }}
	Lost = &Kind{name: "write.lost", about: OfRequest, title: "{Request} is lost",
		long: "{Yours} was confirmed, and is now lost.", short: "confirmed, lost",
		holds: func(c on) bool { return c.is(assessment.Lost) }}
	AppliedTwice = &Kind{name: "write.appliedTwice", about: OfRequest,
		title: "{Request} was applied twice", long: "{Yours} was applied twice.",
		short: "applied twice",
		holds: func(c on) bool { return c.is(assessment.Repeated) },
		args:  func(c on) Statement { return Statement{Server: c.r.RepeatedOn} }}
	Outdated = &Kind{name: "read.outdated", about: OfRequest, args: missed,
		title: "{Request} is outdated", long: "{Yours} returned an outdated value.",
		short:  "outdated",
		detail: "got {value}, not {missed}",
		holds:  func(c on) bool { return c.is(assessment.Stale) && c.r.Value != "" }}
	MissedWrite = &Kind{name: "read.missedWrite", about: OfRequest, args: missed,
		title: "{Request} is outdated", long: "{Yours} missed a confirmed write.",
		short:  "outdated",
		detail: "not set, missed {missed}",
		holds:  func(c on) bool { return c.is(assessment.Stale) && c.r.Value == "" }}
	NoReadWaits = &Kind{name: "read.none", title: "No read is waiting at a server",
		holds: func(c on) bool {
			r := c.a.Unfulfilled(true)
			seesAll := !c.outOfTouch() && !c.a.Source.Disconnected
			return (r == nil || r.Outcome != assessment.Waiting) && seesAll
		}}
)

// What a request is waiting for.
var (
	OnItsWay = &Kind{name: "wait.arrival", about: OfRequest, fleeting: true,
		long:  "The request is on its way to {server}.",
		holds: func(c on) bool { return c.waits(assessment.ForArrival) }}
	SentToStopped = &Kind{name: "wait.server", about: OfRequest,
		long: "It was sent to {server}, which is {text}.", short: "{server} is {text}",
		holds: func(c on) bool { return c.waits(assessment.ForServer) },
		args:  func(c on) Statement { return Statement{Text: stoppedText(c.s)} }}
	Forgotten = &Kind{name: "wait.forgotten", about: OfRequest, section: "8", fleeting: true,
		long:  "It was sent to {server}, which has restarted since.",
		holds: func(c on) bool { return c.waits(assessment.ForTimeout) }}
	Appended = &Kind{name: "wait.commit", about: OfRequest, fleeting: true,
		long:  "It is entry {index} in the log of {server}, the leader of term {term}.",
		holds: func(c on) bool { return c.waits(assessment.ForCommit) }}
	AwaitsRound = &Kind{name: "wait.round", about: OfRequest, section: "thesis 6.4", fleeting: true,
		long: "First, {least} must confirm that {server} still leads.", predicts: true,
		holds: func(c on) bool { return c.waits(assessment.ForRound) },
		args:  func(c on) Statement { return Statement{Count: c.s.Reach} }}
	AwaitsOwnTerm = &Kind{name: "wait.ownTerm", about: OfRequest, section: "thesis 6.4",
		long: "{server} has not committed an entry in term {term} yet, so it cannot know which " +
			"entries are committed.", predicts: true, fleeting: true,
		holds: func(c on) bool { return c.waits(assessment.ForOwnTerm) }}
	AwaitsLeader = &Kind{name: "wait.leader", about: OfRequest, section: "thesis 6.4",
		long: "First, {server} must learn from the leader {peer} how far the log is committed, " +
			"and apply it that far.", predicts: true, fleeting: true,
		holds: func(c on) bool {
			return c.waits(assessment.ForResponse) && c.r.IsRead() && c.a.Leader != nil &&
				c.s != c.a.Leader && c.s.Follows == c.a.Leader.ID
		},
		args: func(c on) Statement { return Statement{Peer: c.s.Follows} }}
	Received = &Kind{name: "wait.response", about: OfRequest, fleeting: true,
		long: "{server} has received it and has not answered.",
		holds: func(c on) bool {
			return c.waits(assessment.ForResponse) || c.waits(assessment.ForRound) ||
				c.waits(assessment.ForOwnTerm)
		}}
	AnswerOnItsWay = &Kind{name: "wait.answer", about: OfRequest, fleeting: true,
		long:  "{server} has answered, and the answer is on its way.",
		holds: func(c on) bool { return c.waits(assessment.ForAnswer) }}
	// While the client retries, AttemptRefused says "an attempt", because a newer one may exist.
	AttemptRefused = &Kind{name: "wait.refused", about: OfRequest, section: "8",
		title: "{server} refused {request}",
		long:  "{server} refused {the last|an} attempt: {text}.",
		holds: func(c on) bool { return c.r.Refusal.Why != raft.WhyNone },
		args: func(c on) Statement {
			s := Statement{Server: c.r.Refusal.By, Text: RefusalText(c.r.Op, c.r.Refusal.Why)}
			if c.r.Attempts == 1 || c.is(assessment.Refused) {
				s.Number = 1
			}
			return s
		}}
	AttemptUnanswered = &Kind{name: "wait.noAnswer", about: OfRequest, section: "8", fleeting: true,
		title: "{Request} has no answer",
		long:  "The last attempt went to {server}, and its outcome is unknown.",
		holds: func(c on) bool { return c.waits(assessment.AfterNoAnswer) },
		args:  func(c on) Statement { return Statement{Server: c.r.Server} }}
	Asks = &Kind{name: "request.asks", about: OfRequest, long: "{text} {server}: {request}.",
		holds: func(c on) bool { return c.r.Outcome == assessment.Waiting },
		args: func(c on) Statement {
			s := Statement{Server: c.r.Server, Text: "You ask"}
			switch {
			case c.r.Own:
			case c.r.Client == 0: // the clients of real servers have no numbers
				s.Text = "A client asks"
			default:
				s.Text = fmt.Sprintf("Client %d asks", c.r.Client)
			}
			return s
		}}
)

// round returns the round of heartbeats for a read, if its leader still leads that term.
func (c on) round() *assessment.Round {
	round := &c.r.Round
	if l := c.a.Server(round.Leader); !l.Leads() || l.Term != round.Term || c.a.Source.Sampled {
		return nil
	}
	if round.ConfirmedAt == 0 && c.r.Wait != assessment.ForRound {
		return nil
	}
	return round
}

func roundCount(c on) Statement {
	round := &c.r.Round
	count := c.a.Count(c.a.Server(round.Leader).Config, func(s *server) bool {
		return s.ID == round.Leader || slices.Contains(round.Replied[:], s.ID)
	})
	return Statement{Server: round.Leader, Term: round.Term, Count: count,
		Number: int64(count.New.Yes), Span: max(round.ConfirmedAt-c.r.At, 0)}
}

// confirmed reports whether a leader has finished the round of a read without a lease, and still
// counts the same voters.
func (c on) confirmed() bool {
	round := c.round()
	return round != nil && round.ConfirmedAt > 0 && !round.ByLease &&
		c.a.Server(round.Leader).ConfigIndex <= round.Index
}

// How a leader confirms its leadership for a read. Span is the time from the request to the end of
// the round.
var (
	ChecksLeadership = &Kind{name: "round.open", about: OfRequest, args: roundCount,
		long: "Checks that it still leads", detail: "The read waits for a majority",
		short: "The read waits",
		holds: func(c on) bool { return c.round() != nil && c.r.Round.ConfirmedAt == 0 }}
	CountsReplies = &Kind{name: "round.replies", about: OfRequest, args: roundCount,
		short: "{number} {agrees|agree}, needs {majority}",
		holds: func(c on) bool {
			return c.round() != nil && c.r.Round.ConfirmedAt == 0 &&
				!roundCount(c).Count.Enough() && !roundCount(c).Count.Joint()
		}}
	StillLeads = &Kind{name: "round.confirmed", about: OfRequest, args: roundCount,
		long: "A majority says that it still leads", detail: "So the read can be answered",
		short: "Still the leader",
		holds: func(c on) bool {
			return c.confirmed() && roundCount(c).Count.Enough() &&
				c.a.Server(c.r.Round.Leader).Majority == assessment.Yes
		}}
	TrustsLease = &Kind{name: "round.lease", about: OfRequest, args: roundCount,
		long: "Trusts its lease, and asks nobody", short: "Trusts its lease",
		holds: func(c on) bool { return c.round() != nil && c.r.Round.ByLease }}
	ReadTooEarly = &Kind{name: "round.tooEarly", about: OfRequest, args: roundCount,
		long: "Did not wait to learn what is committed", short: "Too early",
		holds: func(c on) bool {
			if !c.confirmed() || c.a.Guarantees.Rule == "" {
				return false
			}
			e := c.a.Server(c.r.Round.Leader).At(c.r.Round.Index)
			return (e.Term != 0 || e.Index == 0) && e.Term < c.r.Round.Term
		}}
	DidNotCheck = &Kind{name: "round.skipped", about: OfRequest, args: roundCount,
		long: "Did not check that it still leads", short: "No check",
		holds: func(c on) bool {
			return c.confirmed() && c.a.Guarantees.Rule != "" && !roundCount(c).Count.Enough()
		}}
)

// The harm to a request, at the server that did it.
var (
	AnsweredOld = &Kind{name: "harm.oldValue", about: OfRequest, args: missed, short: "Old value",
		long:   "Answered with the old {key} = {value}",
		detail: "{key} = {missed} was already confirmed",
		holds:  func(c on) bool { return Outdated.holds(c) }}
	AnsweredWithout = &Kind{name: "harm.noValue", about: OfRequest, args: missed,
		short:  "Old value",
		long:   "Answered without {key} = {missed}",
		detail: "{key} = {missed} was already confirmed",
		holds:  func(c on) bool { return MissedWrite.holds(c) }}
	RepeatedHere = &Kind{name: "harm.appliedTwice", about: OfRequest, short: "Applied twice",
		long: "{request} was applied twice", detail: "The retry looked like a new write",
		holds: func(c on) bool { return c.is(assessment.Repeated) },
		args:  func(c on) Statement { return Statement{Server: c.r.RepeatedOn} }}
)

func (c on) answered() bool { return c.r.Own && c.r.Succeeded }

func (c on) unconfirmed() bool { return c.r.Own && c.r.IsWrite() && !c.answered() }

func (c on) copies() assessment.Tally {
	return c.a.Count(c.s.Config, func(s *server) bool { return s.Holds(c.r.Entry) })
}

// The course's feedback on a request.
var (
	GaveNoValue = &Kind{name: "feedback.noValue", about: OfRequest,
		long: "{server} gave you no value.",
		holds: func(c on) bool {
			return c.r.Own && c.r.IsRead() && (!c.answered() || c.r.Value == "")
		}}
	GaveValue = &Kind{name: "feedback.value", about: OfRequest,
		long:  "{server} answered {key} = {value}.",
		short: "Your earlier read returned {key} = {value}.",
		holds: func(c on) bool { return c.answered() && c.r.IsRead() && c.r.Value != "" }}
	WriteIsLost = &Kind{name: "feedback.lost", about: OfRequest,
		long:  "The confirmed write {request} is lost.",
		holds: func(c on) bool { return c.is(assessment.Lost) }}
	ServerConfirmed = &Kind{name: "feedback.confirmed", about: OfRequest,
		long:  "{server} confirmed {request}.",
		holds: func(c on) bool { return c.answered() && c.r.IsWrite() }}
	NobodyToConfirm = &Kind{name: "feedback.noLeader", about: OfRequest,
		long:  "There is no leader to confirm {request}.",
		holds: func(c on) bool { return c.unconfirmed() && c.a.Service == assessment.NoLeader }}
	TooFewCopies = &Kind{name: "feedback.tooFewCopies", about: OfRequest,
		long: "{server} cannot confirm {request}: it reached {number} of the {majority} servers " +
			"that it needs.",
		holds: func(c on) bool {
			return c.unconfirmed() && c.s.Leads() && c.s.Holds(c.r.Entry) &&
				c.r.Entry.Index > c.s.Commit && !c.copies().Joint() && !c.copies().Enough()
		},
		args: func(c on) Statement {
			return Statement{Count: c.copies(), Number: int64(c.copies().New.Yes)}
		}}
	NotConfirmed = &Kind{name: "feedback.notConfirmed", about: OfRequest,
		long:  "{server} has not confirmed {request}.",
		holds: func(c on) bool { return c.unconfirmed() && c.r.Wait != assessment.ForAnswer }}
)
