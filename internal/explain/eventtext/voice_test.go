package eventtext_test

import (
	"testing"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestNoSentenceBlamesADiskOrALink(t *testing.T) {
	const left = 269 * raft.Millisecond
	for want, note := range map[string]raft.Note{
		"takes 269 ms to save an entry":     {Kind: raft.NoteSlow, Why: raft.WhySlowDisk, Left: left},
		"saves entries promptly again":      {Kind: raft.NoteSlow, Why: raft.WhySlowDisk},
		"waits 269 ms for a reply from S2":  {Kind: raft.NoteSlow, Why: raft.WhySlowLink, Peer: 2, Left: left},
		"gets prompt replies from S2 again": {Kind: raft.NoteSlow, Why: raft.WhySlowLink, Peer: 2},
		"changes its election timeout to at least 269 ms": {Kind: raft.NoteTimeoutChanged,
			Why: raft.WhySlowDisk, Left: left},
		"hands over leadership to S2: it accepts no writes, and waits until S2 has entry 9; it saves " +
			"entries much more slowly than a majority": {Kind: raft.NoteTransferBegun, Why: raft.WhySlowDisk,
			Peer: 2, Index: 9},
	} {
		ev := &trace.Event{ID: trace.EventID{Node: 1}, Body: trace.Decided{Note: note}}
		if got, _ := eventtext.Sentence(ev, nil, eventtext.VoiceOf(&trace.Header{Epoch: 1})); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestTheVisitorIsAddressed(t *testing.T) {
	refused := trace.Returned{Client: 1, Outcome: raft.OutcomeRefused, Retry: true}
	for _, test := range []struct {
		body                   trace.Body
		toBystander, toVisitor string
	}{
		{trace.Invoked{Client: 12, Node: 1, Op: "get", Key: "x"}, "Client 12 asks S1: ", "You ask S1: "},
		{refused, "Client 1 learns that its request was refused; it may try again",
			"You learn that your request was refused"},
		{trace.Returned{Outcome: raft.OutcomeOK}, "A client gets its answer: its request is done",
			"You get your answer: your request is done"},
		{trace.Returned{Outcome: raft.OutcomeUnknown},
			"A client gets no answer in time: the outcome of its request is unknown",
			"You get no answer in time: the outcome of your request is unknown"},
	} {
		for isVisitor, want := range map[bool]string{false: test.toBystander, true: test.toVisitor} {
			if asks, ok := test.body.(trace.Invoked); ok {
				want += status.Command(asks.Op, asks.Key, asks.Value)
			}
			got, _ := eventtext.Sentence(&trace.Event{Body: test.body}, nil, eventtext.Voice{Visitor: isVisitor})
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
}
