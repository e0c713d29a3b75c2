package world_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/testenv/worldtest"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// describeNote returns the line of the event list for a decision of S1.
func describeNote(s *trace.State, n raft.Note) string {
	return eventtext.Line(&trace.Event{ID: trace.EventID{Node: 1}, Body: trace.Decided{Note: n}}, s, eventtext.Voice{})
}

func wantPart(t *testing.T, text, part string) {
	t.Helper()
	if !strings.Contains(text, part) {
		t.Errorf("got %q, want it to contain %q", text, part)
	}
}

func TestCutRepliesAreNotCalledUnreachable(t *testing.T) {
	for _, link := range []trace.Link{{Cut: true}, {Clog: true}, {Loss: 1_000_000}} {
		s := &led().s
		s.Links = []trace.LinkState{{From: 2, To: 1, Link: link}, {From: 3, To: 1, Link: link}}
		_, text, _ := worldtest.Why(s)
		wantPart(t, text, "The messages of S1 reach S2 and S3, but the replies do not get back.")
		s.Nodes[0].Role, s.Nodes[0].Tally = raft.Candidate, nil
		wantPart(t, answer(s, worldtest.AskWin, 1), "S1 cannot win an election")
	}
}

func TestRestartedLeaderIsNotCalledCutOff(t *testing.T) {
	s := &led().s
	s.Nodes[0].Role = raft.Follower
	title, _, _ := worldtest.Why(s)
	wantPart(t, title, "There is no leader")
}

func TestJointTallyCountsBothHalves(t *testing.T) {
	s := &led().s
	joint := raft.Configuration{Voters: []raft.NodeID{1, 4, 5}, Outgoing: []raft.NodeID{1, 2, 3}}
	s.Nodes[0].Config = joint.Pack()
	wantPart(t, describeNote(s, raft.Note{Kind: raft.NoteVoteCounted, Peer: 3, Count: 1}),
		"3 of 3 old and 1 of 3 new voters so far")
}

func TestDecisionsCiteTheSectionOfTheirSubject(t *testing.T) {
	s := &led().s
	s.Nodes[0].Role = raft.Learner
	for _, c := range []struct {
		note raft.Note
		want string
	}{
		{raft.Note{Kind: raft.NoteConfigured, Why: raft.WhyHeardLeader}, "(6)"},
		{raft.Note{Kind: raft.NoteCreated, Why: raft.WhyProposed,
			Entries: []raft.Entry{{Kind: raft.EntryConfig}}}, "(6)"},
		{raft.Note{Kind: raft.NoteBecameLearner, Why: raft.WhyLeaderFound}, "(thesis 4.2.1)"},
		{raft.Note{Kind: raft.NoteBecameFollower}, "(thesis 4.2.1)"},
		{raft.Note{Kind: raft.NoteTransferEnded, Why: raft.WhyLeaderFound}, "(thesis 3.10)"},
		{raft.Note{Kind: raft.NoteVoteCounted, Pre: true}, "(thesis 9.6)"},
		{raft.Note{Kind: raft.NoteVoteRefused, Pre: true, Why: raft.WhyLogBehindTerm}, "(5.4.1)"},
	} {
		wantPart(t, describeNote(s, c.note), c.want)
	}
}

func TestALateVoteRequestIsNotCalledAnOutdatedLog(t *testing.T) {
	st := of(3)
	st.leads(2, 1, nodes(2, 3), 1, 3)
	st.note(1, raft.Note{Kind: raft.NoteAppended, LogTerm: 1, From: 1, To: 1})
	refusal := raft.Note{Kind: raft.NoteVoteRefused, Why: raft.WhyLogBehindTerm, Term: 1, Peer: 2}
	wantPart(t, describeNote(&st.s, refusal), "in term 1: the request is late")
	refusal.Peer = 3
	wantPart(t, describeNote(&st.s, refusal), "in term 1: the log of S3 is empty")
}
