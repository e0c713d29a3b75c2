package machine

import (
	"bytes"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// applyNext applies an encoded write as the next entry.
func applyNext(t *testing.T, kv *KV, write []byte) Result {
	t.Helper()
	r, err := DecodeResult(kv.Apply(raft.Entry{Index: kv.applied + 1, Term: 1, Data: write}))
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func sessionPut(session int, seq uint64, key, value string) []byte {
	id := [16]byte{byte(session), byte(session >> 8), byte(session >> 16)}
	return Command{Op: OpPut, Key: key, Value: value, Session: id, Seq: seq}.Encode()
}

// crowded returns a machine in which session 0 wrote owner=first at index 2 and was then evicted.
func crowded(t *testing.T) *KV {
	kv := NewKV()
	applyNext(t, kv, sessionPut(0, 1, "hello", "1"))
	applyNext(t, kv, sessionPut(0, 2, "owner", "first"))
	applyNext(t, kv, Command{Op: OpPut, Key: "owner", Value: "second"}.Encode())
	for i := range 4200 {
		applyNext(t, kv, sessionPut(i+1, 1, "other", "x"))
	}
	return kv
}

func TestAGuardedRetryIsNotAppliedAfterEviction(t *testing.T) {
	restored := NewKV()
	if err := restored.Restore(crowded(t).Snapshot()); err != nil {
		t.Fatal(err)
	}
	for _, kv := range []*KV{crowded(t), restored} {
		retry := Guard(1, sessionPut(0, 2, "owner", "first"))
		if _, expired := kv.Admit(retry, 0); !expired {
			t.Error("the retry was admitted")
		}
		if r := applyNext(t, kv, retry); !r.SessionExpired || r.Done || r.Err == "" {
			t.Errorf("the retry returned %+v", r)
		}
		if got, _ := kv.Get("owner"); got != "second" {
			t.Errorf("owner is %q after the retry", got)
		}
		if r := applyNext(t, kv, Guard(kv.applied, sessionPut(0, 3, "owner", "third"))); !r.Done {
			t.Errorf("the session's next write returned %+v", r)
		}
	}
}

func TestATombstoneRejectsARetryButNotTheNextWrite(t *testing.T) {
	kv := crowded(t)
	for seq, want := range map[uint64]bool{1: true, 2: true, 3: false} {
		if _, expired := kv.Admit(sessionPut(0, seq, "owner", "v"), 0); expired != want {
			t.Errorf("request %d: expired is %v", seq, expired)
		}
	}
	// A write that is already in the log must apply as it does in earlier releases.
	if r := applyNext(t, kv, sessionPut(0, 2, "owner", "first")); !r.Done {
		t.Errorf("an unguarded write in the log returned %+v", r)
	}
}

func TestOrdinaryWritesEnterTheLogWithoutTheirGuard(t *testing.T) {
	for name, c := range map[string]struct {
		kv      *KV
		session int
		since   raft.Index
	}{
		"few sessions":            {NewKV(), 0, 0},
		"a recent index":          {crowded(t), 0, 4200},
		"an idle, known session":  {crowded(t), 4200, 1},
		"an index that is enough": {crowded(t), 9999, 600},
	} {
		write := sessionPut(c.session, 5, "k", "v")
		if got, expired := c.kv.Admit(Guard(c.since, write), 100); expired || !bytes.Equal(got, write) {
			t.Errorf("%s: Admit returned %x, %v", name, got, expired)
		}
	}
}

// The test delays and duplicates write attempts at random, and passes them through Admit while
// other attempts are pending. A second machine is restored from a snapshot before each entry, and
// must return the same results.
func TestNoGuardedWriteIsAppliedTwice(t *testing.T) {
	testenv.Slow(t)
	expirations := 0
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		kv, twin, limit := NewKV(), NewKV(), 1+r.IntN(17)
		kv.LimitSessions(limit)
		twin.LimitSessions(limit)
		kv.KeepHistory(1 << 20)
		var attempts, pending [][]byte
		seqs, maxPending := make([]uint64, 30), r.IntN(20)
		for range 300 {
			if s := r.IntN(len(seqs)); r.IntN(2) == 0 || len(attempts) == 0 {
				seqs[s]++
				write := sessionPut(s, seqs[s], "k", strconv.Itoa(len(attempts)))
				attempts = append(attempts, Guard(kv.applied, write))
			}
			attempt := attempts[len(attempts)-1-r.IntN(min(len(attempts), 1+r.IntN(40)))]
			if proposal, expired := kv.Admit(attempt, len(pending)); expired {
				expirations++
			} else {
				pending = append(pending, proposal)
			}
			for len(pending) > r.IntN(maxPending+1) {
				if err := twin.Restore(kv.Snapshot()); err != nil {
					t.Fatal(err)
				}
				if a, b := applyNext(t, kv, pending[0]), applyNext(t, twin, pending[0]); a != b {
					t.Fatalf("seed %d: the servers returned %+v and %+v", seed, a, b)
				}
				pending = pending[1:]
			}
		}
		seen := map[string]bool{}
		for _, c := range changesFrom(t, kv.History(), 1) {
			if seen[string(c.Value)] {
				t.Fatalf("seed %d: write %s was applied again at %d", seed, c.Value, c.Index)
			}
			seen[string(c.Value)] = true
		}
	}
	if expirations == 0 {
		t.Error("no session expired")
	}
}
