package trace_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// summed returns a message whose ID is a checksum, as for a Raft library that does not number its
// messages.
func summed(from, to raft.NodeID, says uint64) raft.Message {
	return raft.Message{ID: trace.Unnumbered | says, From: from, To: to, Term: 3,
		Body: &raft.AppendEntries{Commit: raft.Index(says)}}
}

func (l *teller) sendSummed(at raft.Time, m raft.Message) trace.Event {
	return l.event(at, trace.Sent{Message: m})
}

func (l *teller) getSummed(at raft.Time, m raft.Message) trace.Event {
	return l.event(at, trace.Delivered{Msg: trace.EventID{Node: m.From}})
}

// A Delivered event without a message number waits for, and is matched with, the newest identical
// message on its link.
func TestReceiptsFindTheirSends(t *testing.T) {
	var m trace.Merger
	a, b := node(1), node(2)
	beat, other := summed(1, 2, 7), summed(1, 2, 8)
	lost := a.sendSummed(10, beat)
	m.Push(10, a.id, lost)
	m.Push(12, b.id, b.event(5, trace.Stopped{}))
	m.Pop(12, nil)
	got := b.getSummed(22, beat)
	m.Push(22, a.id, a.sendSummed(20, beat))
	m.Push(22, a.id, a.sendSummed(20, other))
	m.PushReceipt(22, b.id, got, beat)
	out := m.Pop(30, nil)
	if len(out) != 3 {
		t.Fatalf("%d events came out: %v", len(out), ids(out))
	}
	if sent := bodyOf(t, &out[0]); sent.ID != out[0].ID.N {
		t.Errorf("the message has the number %d in the event %v", sent.ID, out[0].ID)
	}
	if d := out[2].Body.(trace.Delivered); d.Msg != out[0].ID {
		t.Errorf("the receipt is taken for that of %v, not of %v", d.Msg, out[0].ID)
	}
	late := summed(1, 2, 9)
	m.PushReceipt(32, b.id, b.getSummed(32, late), late)
	if out = m.Pop(33, nil); len(out) != 0 {
		t.Fatalf("a receipt came before its send: %v", ids(out))
	}
	m.Push(34, a.id, a.sendSummed(31, late))
	if out = m.Pop(34, nil); len(out) != 2 || out[1].Body.(trace.Delivered).Msg != out[0].ID {
		t.Fatalf("when the send came: %v", ids(out))
	}
}

// If a busy server drops a Sent event, the Merger waits for it only until that server reports a
// later event.
func TestSkippedSendsAreNotWaitedFor(t *testing.T) {
	var m trace.Merger
	a, b := node(1), node(2)
	beat := summed(1, 2, 7)
	m.Push(1000, a.id, a.event(1000, trace.Stopped{}))
	m.Pop(1000, nil)
	m.PushReceipt(2000, b.id, b.getSummed(2000, beat), beat)
	if out := m.Pop(2000, nil); len(out) != 0 {
		t.Fatalf("a receipt came before its send: %v", ids(out))
	}
	m.Push(3000, a.id, a.event(2000+200*raft.Millisecond, trace.Stopped{}))
	if out := m.Pop(3000, nil); len(out) != 3 || out[0].How != trace.Inferred {
		t.Errorf("behind a later event came %v", ids(out))
	}
}

// If the sender has no event stream, or its stream has stopped, the Merger synthesizes the Sent
// event immediately.
func TestSendsAreSynthesizedForASenderWithoutAStream(t *testing.T) {
	var m trace.Merger
	b := node(2)
	seen := map[trace.EventID]bool{}
	for range 2 {
		beat := summed(1, 2, 7)
		m.PushReceipt(10, b.id, b.getSummed(9, beat), beat)
		out := m.Pop(10, nil)
		if len(out) != 2 || out[0].How != trace.Inferred || bodyOf(t, &out[0]).From != 1 ||
			out[1].Body.(trace.Delivered).Msg != out[0].ID || seen[out[0].ID] {
			t.Fatalf("%+v", out)
		}
		seen[out[0].ID] = true
	}
}
