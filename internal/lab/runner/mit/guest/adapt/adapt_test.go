package adapt

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
)

func TestApplyMessagesOfAllYearsAreRead(t *testing.T) {
	type old struct {
		Index       int
		Command     any
		UseSnapshot bool
		Snapshot    []byte
	}
	type extended struct {
		old
		CommandValid bool
		CommandIndex int
	}
	type middle struct {
		CommandValid bool
		Command      any
		CommandIndex int64
	}
	type current struct {
		middle
		SnapshotValid               bool
		Snapshot                    []byte
		SnapshotTerm, SnapshotIndex int
	}
	data := []byte{7}
	for _, c := range []struct {
		message any
		want    string
	}{
		{old{Index: 2, Command: 101}, "command 2 101"},
		{old{Index: 2}, "command 2 <nil>"},
		{old{Index: 2, UseSnapshot: true, Snapshot: data}, "other [[7]]"},
		{old{Command: "snapshot"}, "other [[]]"},
		{extended{Index: 2, Command: 101}, "command 2 101"},
		{&middle{true, 101, 2}, "command 2 101"},
		{middle{false, 101, 2}, "other []"},
		{middle{false, data, 2}, "other [[7]]"},
		{[]middle{{true, 101, 2}, {true, 102, 3}}, "command 2 101, command 3 102"},
		{current{middle{}, true, data, 1, 3}, "snapshot 3 of term 1 [[7]]"},
		{struct{ index, command uint64 }{2, 101}, "command 2 101"},
	} {
		f, err := NewApplyFormat(reflect.TypeOf(c.message))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		f.Read(reflect.ValueOf(c.message), func(a Applied) {
			switch {
			case a.SnapshotValid:
				got = append(got, fmt.Sprintf("snapshot %d of term %d %v", a.SnapshotIndex,
					a.SnapshotTerm, a.Data))
			case a.IsCommand:
				got = append(got, fmt.Sprint("command ", a.Index, a.Command))
			default:
				got = append(got, fmt.Sprint("other ", a.Data))
			}
		})
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%+v: got %q, want %q", c.message, got, c.want)
		}
	}
	for _, unknown := range []any{"text", struct{ Commands []any }{}, struct{ Command any }{},
		struct {
			Command []byte
			Index   int
		}{}} {
		if _, err := NewApplyFormat(reflect.TypeOf(unknown)); err == nil {
			t.Errorf("%T was accepted", unknown)
		}
	}
}

func TestArgumentsOfMakeAreMatchedByType(t *testing.T) {
	type ApplyMsg struct{}
	prepare := func(function any) (*MakeCall, error) {
		return PrepareMake(reflect.TypeOf(function), []string{"peer"}, 2, new(inMap))
	}
	c, err := prepare(func(int32, []string, *inMap, chan bool, chan<- ApplyMsg, ...int) any {
		return nil
	})
	if err != nil || c.Args[0].Int() != 2 || !c.Args[3].IsNil() || c.Args[4].IsNil() ||
		fmt.Sprint(c.Guessed) != "[chan bool]" {
		t.Errorf("%+v, %v", c, err)
	}
	if _, err := prepare(func([]string, int, *inMap) any { return nil }); err == nil {
		t.Error("a Make without an apply channel was accepted")
	}
}

type wideServer struct{}

func (wideServer) GetState() (uint64, bool)                { return 4, true }
func (wideServer) Start(command int) (int64, uint64, bool) { return int64(command), 4, true }

type textServer struct{ wideServer }

func (textServer) Start(string) (int, int, bool) { return 0, 0, false }

func TestMethodsMayUseOtherIntegerTypes(t *testing.T) {
	r, err := NewRaft(reflect.ValueOf(wideServer{}))
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(r.GetState()) + ", " + fmt.Sprint(r.Start(9)); got != "4 true, 9 4 true" {
		t.Errorf("got %s", got)
	}
	if _, err := NewRaft(reflect.ValueOf(textServer{})); err == nil {
		t.Error("a Start that takes a string was accepted")
	}
}

type swapped struct {
	mu              sync.Mutex
	image, metadata []byte
}

func (p *swapped) SaveRaftState(state []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.metadata = state
}

func (p *swapped) SaveSnapshot(snapshot []byte) { p.image = snapshot }

type inMap struct{ files map[string]string }

func (p *inMap) Save(state, snapshot []byte) {
	p.files = map[string]string{"state": string(state), "snapshot": string(snapshot)}
}

type inArray struct{ files *[2][]byte }

func (p *inArray) SaveStateAndSnapshot(a, b []byte) { p.files = &[2][]byte{a, b} }

type joined struct{ file []byte }

func (p *joined) Save(state, snapshot []byte) { p.file = append(state, snapshot...) }

func TestAPersisterIsReadWhereverItKeepsItsData(t *testing.T) {
	for _, typ := range []any{&swapped{}, &inMap{}, &inArray{}} {
		persister := reflect.New(reflect.TypeOf(typ).Elem()).Interface()
		s, err := Probe(typ)
		if state, _ := CourseFields(persister); err != nil || state != nil {
			t.Fatalf("%T: %v, or it was taken for the course's persister", typ, err)
		}
		if state, snapshot := s.Read(persister); len(state)+len(snapshot) > 0 {
			t.Errorf("an empty %T has %q and %q", typ, state, snapshot)
		}
		Save(persister, []byte("a"), []byte("b"))
		if state, snapshot := s.Read(persister); string(state) != "a" || string(snapshot) != "b" {
			t.Errorf("%T has %q and %q", typ, state, snapshot)
		}
	}
	for _, unknown := range []any{&joined{}, new(int)} {
		if _, err := Probe(unknown); err == nil {
			t.Errorf("%T was accepted", unknown)
		}
	}
}
