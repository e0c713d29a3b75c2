package eventtext_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAnInferredDecisionIsMarkedAndHasNoReason(t *testing.T) {
	for _, kind := range raft.NoteKinds() {
		ev := trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: 1}, How: trace.Inferred,
			Body: trace.Decided{Note: raft.Note{Kind: kind, Why: raft.WhyElectionTimeout, Term: 2,
				Peer: 3, From: 4, To: 4, Index: 4}}}
		text, _ := eventtext.Sentence(&ev, &trace.State{}, eventtext.Voice{})
		if !strings.HasSuffix(text, " (inferred)") || strings.Contains(text, "timeout") ||
			strings.Contains(text, "because") {
			t.Errorf("%v: %q", kind, text)
		}
	}
}

func TestAPrintedLineBelongsToItsServerAndChangesNoState(t *testing.T) {
	ev := trace.Event{ID: trace.EventID{Node: trace.Supervisor, Boot: 1, N: 1},
		Body: trace.Printed{Node: 2, Text: "\x1b[32mlog is [1 1]\x1b[0m"}}
	if got, want := eventtext.Line(&ev, nil, eventtext.Voice{}), "  0.000 s  S2  prints: log is [1 1]"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	var s trace.State
	if world.Apply(&s, nil, &ev); s.Events != 0 || s.Hash != 0 || s.Odd != 0 {
		t.Errorf("the state has changed: %+v", s)
	}
}

func TestAnAnswerWithoutAReasonOrIndexMentionsNone(t *testing.T) {
	for want, body := range map[string]trace.Body{
		"refuses its request": trace.Answered{Outcome: raft.OutcomeRefused},
		"Client 1 learns that its request was refused": trace.Returned{Client: 1,
			Outcome: raft.OutcomeRefused},
		"Client 1 gets its answer: its request returns 5": trace.Returned{Client: 1,
			Outcome: raft.OutcomeOK, Value: "5"},
		"sends S2: no, not after entry 3": trace.Sent{Message: raft.Message{To: 2,
			Body: &raft.AppendEntriesReply{Rejected: 3}}},
	} {
		if got, _ := eventtext.Sentence(&trace.Event{Body: body}, nil, eventtext.Voice{}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
