package world_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func whyText(s *trace.State) string {
	_, text, _ := worldtest.Why(s)
	return text
}

func TestVotesAreNotCountedAgainstACompactedLaterConfiguration(t *testing.T) {
	st := of(3)
	st.leads(1, 1, nodes(1, 2), 2, 3)
	st.goes(raft.Configuration{Voters: nodes(1, 2, 3, 4)}, 1, 1, 1)
	st.note(1, raft.Note{Kind: raft.NoteCreated, Term: 1, From: 2, To: 2})
	st.commits(2, 1)
	st.note(1, raft.Note{Kind: raft.NoteCompacted, Index: 2, LogTerm: 1})
	st.note(2, raft.Note{Kind: raft.NoteAppended, LogTerm: 1, From: 1, To: 2})
	st.note(3, raft.Note{Kind: raft.NoteAppended, LogTerm: 1, From: 1, To: 2})
	if text := whyText(&st.s); strings.Contains(text, "It won") {
		t.Errorf("the votes are counted against a later configuration: %q", text)
	}

	st.leads(1, 2, nodes(1, 2, 3), 2, 3)
	wantPart(t, whyText(&st.s), "It won with the votes of S1, S2 and S3 (3 of 4).")
}

func TestCutRepliesDoNotHideOtherCauses(t *testing.T) {
	st := of(5)
	st.leads(1, 1, nodes(1, 2, 3), 2, 3, 4, 5)
	st.tell(trace.Network, 1, trace.LinkSet{From: 2, To: 1, Link: trace.Link{Cut: true}})
	st.tell(trace.Network, 1, trace.LinkSet{From: 1, To: 3, Link: trace.Link{Cut: true}})
	st.tell(trace.Supervisor, 1, trace.Crashed{Node: 4})
	wantPart(t, answer(&st.s, worldtest.AskLeader, 0), "S4 is down.\nThe messages of S1 reach S2, "+
		"but the replies do not get back.\nThe messages of S1 do not reach S3.")
}

func TestALearnerDoesNotCountAsReached(t *testing.T) {
	st := of(6)
	st.leads(1, 1, nodes(1, 2, 3, 4), 2, 3, 4, 5, 6)
	st.goes(raft.Configuration{Voters: nodes(1, 2, 3, 4, 5), Learners: nodes(6)}, 1, 1,
		1, 2, 3, 4, 5, 6)
	st.cutOff(6, 3, 4, 5)
	const want = "S1 is in contact with 2 of 5 voters, counting itself, and 3 are needed."
	wantPart(t, whyText(&st.s), want)
	st.asks(1, raft.NoteBecameCandidate, 2, 1)
	wantPart(t, answer(&st.s, worldtest.AskWin, 1), want)
}

func TestARemovedServerIsNotCalledALearner(t *testing.T) {
	st := of(3)
	loses := raft.Note{Kind: raft.NoteBecameLearner}
	follows := raft.Note{Kind: raft.NoteBecameLearner, Peer: 2}
	st.goes(raft.Configuration{Voters: nodes(2, 3)}, 1, 1, 1, 2, 3)
	wantPart(t, describeNote(&st.s, loses), "is not a member: it has no vote")
	wantPart(t, describeNote(&st.s, follows), "follows S2, but is not a member and has no vote")

	// S1 has not yet received the entry that adds it again.
	st.goes(raft.Configuration{Voters: nodes(2, 3), Learners: nodes(1)}, 2, 1, 2)
	wantPart(t, describeNote(&st.s, follows), "follows S2 as a learner")
}

func TestAWaitShorterThanTheTimeoutIsNotReported(t *testing.T) {
	const ms = raft.Millisecond
	for waited, want := range map[raft.Time]string{
		0:        "it did not hear from a leader within the timeout",
		40 * ms:  "it did not hear from a leader within the timeout",
		200 * ms: "its election timeout of 200 ms has expired",
	} {
		st := of(3)
		st.note(1, raft.Note{Kind: raft.NoteDeadlineSet, Left: 200 * ms})
		note := raft.Note{Kind: raft.NoteBecamePreCand, Why: raft.WhyElectionTimeout, Term: 1}
		wantPart(t, eventtext.Line(&trace.Event{ID: trace.EventID{Node: 1}, At: st.s.At + waited,
			Body: trace.Decided{Note: note}}, &st.s, eventtext.Voice{}), want)
	}
}
