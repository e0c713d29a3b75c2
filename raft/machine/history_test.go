package machine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func changesFrom(t *testing.T, h History, from raft.Index) (all []Change) {
	t.Helper()
	err := h.Read(&Cursor{Next: from}, func(c Change) bool {
		all = append(all, c)
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestTheHistoryHasOnlyRealChanges(t *testing.T) {
	kv := NewKV()
	kv.KeepHistory(1 << 20)
	for _, write := range [][]byte{
		sessionPut(1, 1, "a", "1"),
		sessionPut(1, 1, "a", "1"), // a retry
		Command{Op: OpCreate, Key: "a", Value: "2"}.Encode(),
		Batch{Writes: []Write{{Key: "b", Value: "3"}, {Key: "a", Delete: true},
			{Key: "missing", Delete: true}}, TTL: 1}.Encode(),
		Command{Op: OpRenew, Key: "b"}.Encode(),
		ExpireCommand([]Expiry{{Key: "b", Renewed: 5}}),
	} {
		applyNext(t, kv, write)
	}
	var got []string
	for _, c := range changesFrom(t, kv.History(), 1) {
		got = append(got, fmt.Sprintf("%d %d %s=%s", c.Index, c.Kind, c.Key, c.Value))
	}
	if want := []string{"1 1 a=1", "4 1 b=3", "4 2 a=", "6 3 b="}; !reflect.DeepEqual(got, want) {
		t.Errorf("the changes are %q", got)
	}
	if err := kv.Restore(kv.Snapshot()); err != nil {
		t.Fatal(err)
	}
	h := kv.History()
	if err := h.Read(&Cursor{Next: 6}, nil); !errors.Is(err, ErrCompacted) || h.First != 7 {
		t.Errorf("after a restore the history starts at %d, and Read returns %v", h.First, err)
	}
}

// The test reads the history at varying speed, and compares the result with a plain list of all
// changes.
func TestAReaderGetsEveryChangeOnceOrAnError(t *testing.T) {
	compactions := 0
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		kv, limit := NewKV(), 100+r.IntN(3000)
		kv.KeepHistory(limit)
		var want []Change
		cursor := Cursor{Next: 1}
		for range 300 {
			var b Batch
			for range r.IntN(4) {
				w := Write{Key: fmt.Sprint(r.IntN(9)), Value: strings.Repeat("v", r.IntN(60))}
				b.Writes = append(b.Writes, w)
				want = append(want, Change{kv.applied + 1, ChangePut, []byte(w.Key), []byte(w.Value)})
			}
			applyNext(t, kv, b.Encode())
			if kv.changes.size > limit {
				t.Fatalf("seed %d: %d bytes are retained", seed, kv.changes.size)
			}
			if r.IntN(5) > 0 {
				continue
			}
			h := kv.History()
			err := h.Read(&cursor, func(c Change) bool {
				if len(want) == 0 || !reflect.DeepEqual(c, want[0]) {
					t.Fatalf("seed %d: got %+v, want %+v", seed, c, want)
				}
				want = want[1:]
				return r.IntN(10) > 0
			})
			if err != nil {
				compactions, cursor = compactions+1, Cursor{Next: h.First}
			}
			for ; len(want) > 0 && want[0].Index < cursor.Next; want = want[1:] {
				if err == nil {
					t.Fatalf("seed %d: %+v was skipped", seed, want[0])
				}
			}
		}
	}
	if compactions == 0 {
		t.Error("the reader never fell behind")
	}
}
