package linelog

import (
	"slices"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// run records an execution of server 1.
func run(l *Log, at raft.Time, lines ...step.Line) {
	l.Executed(&engine.Execution{At: at, Server: 1, Boot: 1,
		Result: &step.Result{Trace: &step.Trace{Lines: lines}}})
}

func line(number int, changes ...step.Change) step.Line {
	return step.Line{File: "raft.go", Number: number, Changes: changes}
}

// lineOf returns the number of the line that a query finds, or 0.
func lineOf(t *testing.T, l *Log, q Query) int {
	t.Helper()
	a, err := (&Reader{Log: l, Replay: func(*Log, func(raft.Time) bool) error { return nil }}).Answer(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}
	if a.Position == nil {
		return 0
	}
	return a.Execution.Lines[a.Position.Index].Number
}

func TestAnInferredDecisionLeadsToTheLineThatMadeIt(t *testing.T) {
	l := New(1, 1<<20)
	run(l, 10, line(1, step.Change{Name: "log", Length: true, Old: "3", New: "1"}),
		line(2, step.Change{Name: "log", Length: true, Old: "1", New: "2"}, step.Change{Name: "log[1].Term", New: "4"}),
		line(3, step.Change{Name: "state.commit_index", Old: "0", New: "2"}), line(4))
	run(l, 20, line(5, step.Change{Name: "currentTerm", Old: "4", New: "5"}),
		line(6, step.Change{Name: "timer", New: "1"}), line(7))
	for i, c := range []struct {
		at   raft.Time
		note raft.Note
		want int
	}{
		{20, raft.Note{Kind: raft.NoteTermAdvanced, Term: 5}, 5},
		{20, raft.Note{Kind: raft.NoteTruncated}, 1},
		{20, raft.Note{Kind: raft.NoteAppended}, 2},
		{20, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 3}, 6}, // no line set that value
		{20, raft.Note{Kind: raft.NoteCommitAdvanced, Index: 2}, 3},
		{30, raft.Note{Kind: raft.NoteTruncated}, 0}, // the only truncation has been reported
	} {
		id := trace.EventID{Node: 1, Boot: 1, N: uint64(i + 1)}
		l.Observe(&trace.Event{ID: id, At: c.at, Body: trace.Decided{Note: c.note}})
		if got := lineOf(t, l, Query{Find: Event, Event: id, At: c.at}); got != c.want {
			t.Errorf("case %d leads to line %d, want %d", i, got, c.want)
		}
	}
}

func TestQueries(t *testing.T) {
	l := New(1, 1<<20)
	set := step.Change{Name: "x", New: "1"}
	run(l, 10, step.Line{Changes: []step.Change{{Name: "initial", New: "0"}}}, line(1), line(2, set), line(3))
	run(l, 20, line(4))
	run(l, 30, line(5), line(6, set))
	for _, c := range []struct {
		query Query
		want  int
	}{
		{Query{Find: Latest, Server: 1, At: 5}, 0},
		{Query{Find: Latest, Server: 1, At: 25}, 4},
		{Query{Find: Latest, Server: 1, At: 25, EffectOnly: true}, 2},
		{Query{Find: Next, Server: 1, At: 5}, 1},
		{Query{Find: Next, Position: Position{1, 1, 3, 10}}, 4},
		{Query{Find: Next, Position: Position{1, 1, 2, 10}, EffectOnly: true}, 6},
		{Query{Find: Next, Position: Position{1, 3, 1, 30}}, 0},
		{Query{Find: Previous, Position: Position{1, 2, 0, 20}}, 3},
		{Query{Find: Previous, Position: Position{1, 1, 1, 10}}, 0},
		{Query{Find: Assignment, Position: Position{1, 3, 0, 30}, Name: "x"}, 2},
		{Query{Find: Assignment, Position: Position{1, 3, 0, 30}, Name: "initial"}, 0},
		{Query{Find: Line, At: 20, File: "raft.go", Number: 4}, 4},
		{Query{Find: Line, At: 30, File: "raft.go", Number: 4}, 0},
		// Malformed queries find nothing.
		{Query{Find: Exact, Position: Position{1, 1, 99, 10}}, 0},
		{Query{Find: Exact, Position: Position{1, -5, -1, 10}}, 0},
		{Query{Find: Exact, Position: Position{9, 1, 1, 10}}, 0},
		{Query{Find: Assignment, Position: Position{1, 1, -2, 10}}, 0},
		{Query{Find: "other", Position: Position{1, 1, 1, 10}}, 0},
	} {
		if got := lineOf(t, l, c.query); got != c.want {
			t.Errorf("%+v finds line %d, want %d", c.query, got, c.want)
		}
	}
}

func TestALongRunNeedsBoundedMemory(t *testing.T) {
	l := New(1, 10_000)
	for i := range 5000 {
		at := raft.Time(i + 1)
		run(l, at, line(1, step.Change{Name: "ticks", New: strconv.Itoa(i)}))
		l.Observe(&trace.Event{ID: trace.EventID{Node: 1, Boot: 1, N: uint64(at)}, At: at, Body: trace.Saved{}})
	}
	s := l.server(1)
	if n := len(s.records); n > 50 || n == 0 || len(l.causes) != n {
		t.Errorf("%d executions and %d events are retained", n, len(l.causes))
	}
	first := s.execution(0)
	if want := strconv.Itoa(first.Number - 2); first.Variables[0].Value != want {
		t.Errorf("the oldest execution starts with %+v, want %s", first.Variables, want)
	}
}

func TestALineInsideAStatementIsFound(t *testing.T) {
	l, send := New(1, 1<<20), line(5)
	send.Values = []step.Value{{Line: 7, Text: "term: 1"}}
	run(l, 10, line(4), send, line(9))
	for number, want := range map[int]int{7: 5, 8: 5, 3: 0, 99: 0} {
		q := Query{Find: Line, File: "raft.go", Number: number, At: 10}
		if got := lineOf(t, l, q); got != want {
			t.Errorf("line %d leads to the statement in line %d, want %d", number, got, want)
		}
	}
}

func TestALineIsFoundByTheReceiverOfItsMessage(t *testing.T) {
	l := New(3, 1<<20)
	l.Executed(&engine.Execution{At: 1, Server: 3, Boot: 1, Result: &step.Result{
		Messages: [][]byte{[]byte(`{"dest":"n0","body":{}}`), []byte(`{"dest":"n1","body":{}}`)},
		Trace:    &step.Trace{Lines: []step.Line{line(7), line(7)}, SentBy: []int{0, 1}}}})
	for want, to := range []raft.NodeID{1, 2} {
		q := Query{Server: 3, At: 1, File: "raft.go", Number: 7, To: to}
		if got := l.findLine(&q).Index; got != want {
			t.Errorf("the line that sent to %v has index %d, want %d", to, got, want)
		}
	}
}

// A search through all lines and messages for each event would exceed the timeout of 'go test'.
func TestEveryMessageOfAFloodLeadsToALine(t *testing.T) {
	const messages = 20_000
	l := New(2, 1<<20)
	lines := append([]step.Line{line(7)}, slices.Repeat([]step.Line{line(8)}, step.MaxLines-1)...)
	l.Executed(&engine.Execution{At: 1, Server: 1, Boot: 1, Result: &step.Result{
		Trace:    &step.Trace{Lines: lines, SentBy: []int{0}},
		Messages: slices.Repeat([][]byte{[]byte(`{"dest":"n1","body":{"type":"append"}}`)}, messages)}})
	id := trace.EventID{Node: 1, Boot: 1}
	for range messages {
		id.N++
		l.Observe(&trace.Event{ID: id, At: 1, Body: trace.Sent{Message: raft.Message{To: 2}}})
	}
	got := lineOf(t, l, Query{Find: Event, Event: id, At: 1})
	if got != 7 || len(l.causes) != messages {
		t.Errorf("%d messages have a line, and the last has line %d", len(l.causes), got)
	}
}
