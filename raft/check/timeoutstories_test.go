package check_test

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func deadline(why raft.Reason, peer raft.NodeID) trace.Body {
	return note(raft.Note{Kind: raft.NoteDeadlineSet, Why: why, Peer: peer,
		Left: 200 * raft.Millisecond})
}

func advanced(t raft.Term) trace.Body {
	return note(raft.Note{Kind: raft.NoteTermAdvanced, Why: raft.WhyHigherTerm, Term: t})
}

// asksFor adds the events of S3 campaigning in term 2 and requesting votes.
func asksFor(s *story, transfer bool) *story {
	return s.tell(3, note(raft.Note{Kind: raft.NoteBecamePreCand, Term: 2}), candidate(2),
		saved(2, 3, 0, 0), sent(3, 2, 2, &raft.RequestVote{ForTerm: 2, Transfer: transfer}))
}

// timeoutStories returns the test cases for the checks of election timeouts.
func timeoutStories() []storyTest {
	refused := note(raft.Note{Kind: raft.NoteVoteRefused, Term: 2, Peer: 3,
		Why: raft.WhyLogBehindIndex})
	hears := func() *story { return led().tell(2, deadline(raft.WhyHeardLeader, 1)) }
	word := trace.Body(trace.Sent{Message: raft.Message{From: 1, To: 3, Term: 1,
		Body: &raft.TimeoutNow{}}})
	reply := func(counter uint64) trace.Body {
		return trace.Sent{Message: raft.Message{From: 2, To: 1, Term: 1, Quiescence: counter,
			Body: &raft.AppendEntriesReply{}}}
	}
	quiescent := func() *story {
		return led().tell(2, reply(1)).tell(1, note(raft.Note{Kind: raft.NoteQuiesced, Term: 1}))
	}
	timedOut := note(raft.Note{Kind: raft.NoteBecamePreCand, Term: 2, Why: raft.WhyElectionTimeout})
	return []storyTest{
		{"woken without a word", quiescent().tell(2, timedOut), "quiescenceAgreed: S2 timed out " +
			"because its leader S1 is quiescent, and it never told S1 that it needs heartbeats again."},
		{"it was removed before the leader quiesced again", quiescent().tell(1, trace.Sent{
			Message: raft.Message{From: 1, To: 2, Term: 1, Quiescence: 2, Body: &raft.AppendEntries{}},
		}).tell(2, timedOut), ""},
		{"its notification is lost", quiescent().tell(2, reply(2), timedOut), ""},
		{"it yields without a pre-vote", hears().later(raft.Millisecond, 2,
			deadline(raft.WhyYielded, 3)),
			"timeoutsLawful: S2 reset its election timeout for S3, and has not given it a vote."},
		{"disturbed", asksFor(hears(), false).tell(2, advanced(2), refused),
			"termsUndisturbed: S2 had heard its leader S1 0 ms before, and went from term 1 to term 2 " +
				"because S3 asked for its vote."},
		{"long silence", asksFor(hears(), false).later(150*raft.Millisecond, 2, advanced(2), refused),
			""},
		{"a fast clock", asksFor(hears().tell(trace.Network,
			trace.ClockSet{Node: 2, Clock: trace.NodeClock{Drift: 500_000}}), false).
			tell(2, deadline(raft.WhyHeardLeader, 1)).later(120*raft.Millisecond, 2, advanced(2),
			refused), ""},
		{"the leader hands over", asksFor(hears().tell(1, note(raft.Note{
			Kind: raft.NoteTransferBegun, Peer: 3}), note(raft.Note{Kind: raft.NoteTransferSent,
			Peer: 3}), word), true).tell(2, advanced(2), refused), ""},
		{"no time-out of its own", hears().tell(2, deadline(raft.WhyLogBehindIndex, 3)),
			"timeoutsLawful: S2 reset its election timeout 199 ms before its end because the " +
				"candidate's log is shorter."},
		{"a fast clock ends it early", led().tell(trace.Network,
			trace.ClockSet{Node: 2, Clock: trace.NodeClock{Drift: 100_000}}).
			tell(2, deadline(raft.WhyHeardLeader, 1)).
			later(182*raft.Millisecond, 2, deadline(raft.WhyInstalling, 0)), ""},
		{"a stranger's word", led().tell(2, deadline(raft.WhyHeardLeader, 3)),
			"timeoutsLawful: S2 reset its election timeout for S3, and S1 leads term 1."},
		{"nobody's word", three().tell(2, advanced(1), deadline(raft.WhyHeardLeader, 3)),
			"timeoutsLawful: S2 reset its election timeout for S3, and nobody leads term 1."},
		{"no vote", led().tell(2, deadline(raft.WhyGrantedVote, 3)),
			"timeoutsLawful: S2 reset its election timeout for S3, and has not given it a vote."},
	}
}
