package sequence

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// recordLiveWrite records the visitor's write of x to a live S1, followed by events of S1.
func recordLiveWrite(value string, bodies ...trace.Body) *Recorder {
	header := trace.Header{Kind: trace.Live, Engine: "raftarium", Epoch: 1, Members: []trace.Member{{ID: 1}}}
	r := NewRecorder(&header, nil, 0)
	r.Observe(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: 1}, Body: trace.Started{Term: 1}})
	r.Observe(&trace.Event{ID: trace.EventID{Node: trace.Supervisor, Boot: 1, N: 1}, At: 1,
		Body: trace.Invoked{Node: 1, Op: "put", Key: "x", Value: value}})
	for i, body := range bodies {
		r.Observe(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: uint64(i + 2)}, At: 2, Body: body})
	}
	return r
}

func createdEntries(from, to raft.Index) trace.Decided {
	return trace.Decided{Note: raft.Note{Kind: raft.NoteCreated, Why: raft.WhyProposed, Term: 1, From: from, To: to}}
}

func TestTheDiagramAndTheReceiptRecognizeALiveRequest(t *testing.T) {
	long := strings.Repeat("v", 200)
	for _, c := range []struct {
		name, value string
		report      trace.Requested
		want        bool
	}{
		{"plain", "1", trace.Requested{Op: "put", Key: "x", Value: "1"}, true},
		{"withheld", "1", trace.Requested{Op: "put", Key: "x"}, true},
		{"long", long, trace.Requested{Op: "put", Key: "x", Value: long[:128]}, true},
		{"ledger", "1", trace.Requested{Op: "append", Value: "x=1"}, true},
		{"ledger, withheld", "1", trace.Requested{Op: "append"}, true},
		{"ledger, long", long, trace.Requested{Op: "append", Value: "x=" + long[:126]}, true},
		{"another key", "1", trace.Requested{Op: "put", Key: "y", Value: "1"}, false},
		{"a shorter value", "12", trace.Requested{Op: "put", Key: "x", Value: "1"}, false},
		{"another record", "1", trace.Requested{Op: "append", Value: "x=2"}, false},
		{"a deletion", "", trace.Requested{Op: "delete", Key: "x"}, false},
		{"a batch", "1", trace.Requested{Op: "batch"}, false},
	} {
		r := recordLiveWrite(c.value, c.report, createdEntries(1, 1))
		if call := r.Diagram(Options{}).Arrows[0]; call.From != You || call.Head.Seen != c.want {
			t.Errorf("%s: the call is %+v, want an arrival: %v", c.name, call, c.want)
		}
		if got := r.receipts.At(nil, r.events.To, 2)[0].Index; (got == 1) != c.want {
			t.Errorf("%s: the receipt has the index %d, want an entry: %v", c.name, got, c.want)
		}
	}
}

func TestOnlyTheFirstWithheldRecordIsTheVisitors(t *testing.T) {
	withheld := trace.Requested{Op: "append"}
	r := recordLiveWrite("1", withheld, withheld, createdEntries(1, 2))
	if arrows := r.Diagram(Options{}).Arrows; len(arrows) != 2 || arrows[1].From != Clients {
		t.Errorf("want calls of You and Clients, got %+v", arrows)
	}
	if got := r.receipts.At(nil, r.events.To, 2)[0].Index; got != 1 {
		t.Errorf("the receipt has the index %d, want 1", got)
	}
}

func TestNoEntryOfABatchWithTheVisitorsWriteIsBackground(t *testing.T) {
	other := trace.Requested{Op: "put", Key: "y"}
	r := recordLiveWrite("1", other, other, other, trace.Requested{Op: "put", Key: "x", Value: "1"},
		other, createdEntries(1, 5), other, createdEntries(6, 6))
	for index := raft.Index(1); index <= 6; index++ {
		if got := r.isBackground(index, index); got != (index == 6) {
			t.Errorf("entry %d is background: %v", index, got)
		}
	}
}

func TestALiveRefusalLeavesTheBoxThatRefuses(t *testing.T) {
	r := recordLiveWrite("1", trace.Requested{Op: "put", Key: "x", Value: "1"},
		trace.Answered{Request: trace.EventID{Node: 1, Boot: 1, N: 2}, Outcome: raft.OutcomeRefused,
			Why: raft.WhyNotLeader})
	r.Observe(&trace.Event{ID: trace.EventID{Node: trace.Supervisor, Boot: 1, N: 2}, At: 3,
		Body: trace.Returned{Request: trace.EventID{Node: trace.Supervisor, Boot: 1, N: 1},
			Outcome: raft.OutcomeRefused, Why: raft.WhyNotLeader}})
	d := r.Diagram(Options{Summary: true})
	if tail := d.Arrows[1].Tail; !tail.Seen || d.Rows[tail.Row].Note(1) == nil {
		t.Errorf("the response leaves no box: %q", d.Describe(len(d.Rows)-1))
	}
}

func TestARefusalThatAFollowerMayForwardIsNoResponse(t *testing.T) {
	r := recordLiveWrite("1", trace.Requested{Op: "put", Key: "y"},
		trace.Answered{Request: trace.EventID{Node: 1, Boot: 1, N: 2}, Outcome: raft.OutcomeRefused,
			Why: raft.WhyNotLeader, Leader: 2})
	for _, arrow := range r.Diagram(Options{}).Arrows {
		if arrow.To == Clients {
			t.Errorf("the client gets a response: %+v", arrow)
		}
	}
}
