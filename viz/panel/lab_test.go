package panel

import (
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/traces/servernames"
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

func TestALabRunIsShownAndSearchedByTheProgramsNames(t *testing.T) {
	h := trace.Header{Engine: trace.LabEngine, Title: "homework S1", Members: servernames.FromZero("S", 2)}
	book, state := NewBook(h), &trace.State{Nodes: []trace.NodeState{{ID: 1}, {ID: 2}}}
	for k, body := range []trace.Body{trace.Printed{Node: 2, Text: "I am S1"},
		trace.Violation{Text: "S2 voted for S1."}} {
		book.Write(uint64(k), &trace.Event{ID: trace.EventID{Node: trace.Checker}, Body: body}, state)
	}
	var v View
	Build(&v, &Input{Header: h, Book: book, State: state, Ordinal: 2})
	view := string(v.Append(nil))
	for _, want := range []string{`"title":"homework S1"`, `"id":1,"name":"S0"`, `"id":2,"name":"S1"`,
		`"node":"S1","nodeId":2,"text":"prints: I am S1"`, `"text":"S1 voted for S0."`} {
		if !strings.Contains(view, want) {
			t.Errorf("%s is not in %s", want, view)
		}
	}
	for query, want := range map[string]int{"s0": 1, "S1": 2, "S2": 0} {
		if found := book.Search(query, 0, 2); found.Count != want {
			t.Errorf("%s matches %+v, want %d rows", query, found.Rows, want)
		}
	}
}
