package panel

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestALabRunListsItsPrintsAndShowsNoTicks(t *testing.T) {
	h := trace.Header{Engine: trace.LabEngine, Members: []trace.Member{{ID: 2, Name: "S2"}}}
	book, state := NewBook(h), &trace.State{}
	book.Write(0, &trace.Event{ID: trace.EventID{Node: trace.Supervisor},
		Body: trace.Printed{Node: 2, Text: "hello"}}, state)
	book.Write(1, &trace.Event{ID: trace.EventID{Node: 2}, How: trace.Inferred,
		Body: trace.Decided{Note: raft.Note{Kind: raft.NoteBecameLeader, Term: 1}}}, state)
	both := []string{"S2 prints: hello", "S2 becomes leader of term 1 (inferred)"}
	for hidden, want := range map[uint32][]string{0: both, HiddenPrints: both[1:]} {
		var v View
		Build(&v, &Input{Header: h, Book: book, State: state, Ordinal: 2, Hidden: hidden})
		var got []string
		for _, r := range v.Events.Rows {
			got = append(got, r.Name+" "+r.Text)
		}
		if !slices.Equal(got, want) || v.Checks.Holds != 0 {
			t.Errorf("got %q and %d checks that hold, want %q and none", got, v.Checks.Holds, want)
		}
	}
}
