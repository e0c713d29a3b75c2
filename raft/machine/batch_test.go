package machine

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// batch applies a batch at an index and returns its result.
func batch(t *testing.T, m StateMachine, i raft.Index, b Batch) Result {
	t.Helper()
	r, err := DecodeResult(m.Apply(raft.Entry{Index: i, Term: 1, Data: b.Encode()}))
	if err != nil {
		t.Fatalf("the result of %+v: %v", b, err)
	}
	return r
}

// A batch applies all of its writes, or none if any condition fails.
func TestBatch(t *testing.T) {
	cases := []struct {
		name   string
		writes []Write
		want   Result
		state  string // the expected keys and values after the batch
	}{
		{"nothing", nil, Result{Done: true}, "a=1 b=2"},
		{"put and delete", []Write{{Key: "c", Value: "3"}, {Key: "a", Delete: true}},
			Result{Done: true}, "b=2 c=3"},
		{"the last write of a key counts", []Write{{Key: "a", Value: "3"}, {Key: "a", Value: "4"}},
			Result{Done: true}, "a=4 b=2"},
		{"conditions that hold", []Write{{Key: "a", Value: "9", If: IfEquals, Expect: "1"},
			{Key: "c", Value: "8", If: IfAbsent}, {Key: "b", Delete: true, If: IfEquals, Expect: "2"}},
			Result{Done: true}, "a=9 c=8"},
		{"another value", []Write{{Key: "c", Value: "9"},
			{Key: "a", Value: "9", If: IfEquals, Expect: "2"}},
			Result{Found: true, Value: "1", Failed: 2}, "a=1 b=2"},
		{"no value", []Write{{Key: "c", Value: "9", If: IfEquals}}, Result{Failed: 1}, "a=1 b=2"},
		{"a value that should be absent", []Write{{Key: "a", Delete: true},
			{Key: "b", Value: "9", If: IfAbsent}}, Result{Found: true, Value: "2", Failed: 2}, "a=1 b=2"},
		{"conditions are checked before the first write", []Write{{Key: "c", Value: "9"},
			{Key: "c", Value: "8", If: IfAbsent}}, Result{Done: true}, "a=1 b=2 c=8"},
	}
	for _, c := range cases {
		kv := NewKV()
		play(t, kv, 0, Command{Op: OpPut, Key: "a", Value: "1"}, Command{Op: OpPut, Key: "b", Value: "2"})
		if got := batch(t, kv, 3, Batch{Writes: c.writes}); got != c.want {
			t.Errorf("%s: the result is %+v, not %+v", c.name, got, c.want)
		}
		var state []string
		for _, e := range kv.list(&List{}).Entries {
			state = append(state, e.Key+"="+e.Value)
		}
		if got := strings.Join(state, " "); got != c.state {
			t.Errorf("%s: the state is %s, not %s", c.name, got, c.state)
		}
	}
}

// A retried batch returns the result of the first attempt and writes nothing.
func TestBatchOfSession(t *testing.T) {
	kv := NewKV()
	create := Batch{Writes: []Write{{Key: "x", Value: "1", If: IfAbsent}}, Session: [16]byte{1}, Seq: 1}
	first := batch(t, kv, 1, create)
	play(t, kv, 1, Command{Op: OpDelete, Key: "x"})
	if again := batch(t, kv, 3, create); again != first || !again.Done || kv.Len() != 0 {
		t.Errorf("the first result is %+v, the second %+v, and there are %d keys", first, again,
			kv.Len())
	}
}

// Only commands that make the state smaller are allowed while the disk is nearly full.
func TestFrees(t *testing.T) {
	a, b := Write{Key: "a", Delete: true}, Write{Key: "b", Value: "1"}
	for name, c := range map[string]struct {
		command []byte
		want    bool
	}{
		"nothing":                 {nil, false},
		"a put":                   {Command{Op: OpPut, Key: "a"}.Encode(), false},
		"a delete":                {Command{Op: OpDelete, Key: "a"}.Encode(), true},
		"a batch of deletes":      {Batch{Writes: []Write{a, a}}.Encode(), true},
		"a batch with a put":      {Batch{Writes: []Write{a, b}}.Encode(), false},
		"an empty batch":          {Batch{}.Encode(), false},
		"a batch that is damaged": {Batch{Writes: []Write{a}}.Encode()[:3], false},
	} {
		if got := NewKV().Frees(c.command); got != c.want {
			t.Errorf("%s frees room: %v, not %v", name, got, c.want)
		}
	}
}

// A malformed batch changes nothing, and its result contains the error.
func TestUnreadableBatches(t *testing.T) {
	whole := Batch{Writes: []Write{{Key: "key", Value: "value", If: IfEquals, Expect: "old"}},
		Session: [16]byte{3}, Seq: 300}.Encode()
	for name, c := range map[string]struct {
		b    []byte
		want string
	}{
		"no number of writes":   {whole[:1], "reading the number of writes: it is cut short"},
		"too many writes":       {[]byte{6, 200, 1, 0, 0}, "reading the number of writes: it is cut short"},
		"half a key":            {whole[:5], "reading write 1: it is cut short"},
		"an unknown condition":  {[]byte{6, 1, 3, 0, 0}, "reading write 1: its kind, 3, is unknown"},
		"an unknown kind":       {[]byte{6, 1, 8, 0, 0}, "reading write 1: its kind, 8, is unknown"},
		"half a session number": {whole[:len(whole)-1], "the session's number is malformed"},
	} {
		kv := NewKV()
		r, err := DecodeResult(kv.Apply(raft.Entry{Index: 7, Term: 1, Data: c.b}))
		if want := "entry 7: " + c.want; err != nil || r.Err != want || r.Done || kv.Len() != 0 {
			t.Errorf("%s: the result is %+v, %v, and not %s", name, r, err, want)
		}
	}
}
