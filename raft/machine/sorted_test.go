package machine

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// same checks that s has the same contents as want, and that its leaves are well formed.
func same(t *testing.T, what string, s *sorted, want map[string]string) {
	t.Helper()
	keys := slices.Sorted(maps.Keys(want))
	n := 0
	s.ascend(nil, func(key, value []byte) bool {
		if n >= len(keys) || string(key) != keys[n] || string(value) != want[keys[n]] {
			t.Fatalf("%s: key %d is %s=%s", what, n, key, value)
		}
		n++
		return true
	})
	if n != len(keys) || s.len() != len(keys) {
		t.Fatalf("%s: %d keys are found, it counts %d, and there are %d", what, n, s.len(), len(keys))
	}
	for i, b := range s.branches {
		if len(b.leaves) == 0 || len(b.leaves) > branchSize {
			t.Fatalf("%s: branch %d of %d has %d leaves", what, i, len(s.branches), len(b.leaves))
		}
		for k := range b.leaves {
			l := &b.leaves[k]
			if size := len(l.entries); size == 0 || size > leafSize && l.middle() < size {
				t.Fatalf("%s: leaf %d of branch %d has %d bytes", what, k, i, size)
			}
		}
	}
}

// After random writes, a sorted map and each of its copies must equal a built-in map that received
// the same writes.
func TestSortedIsAMap(t *testing.T) {
	testenv.Slow(t)
	for seed := range uint64(60) {
		rng := rand.New(rand.NewPCG(seed, 2))
		maps1 := []*sorted{newSorted()}
		plain := []map[string]string{{}}
		keys, size := 1<<rng.IntN(13), 1<<rng.IntN(13)
		// Make some keys differ only after their first 16 bytes.
		prefix := strings.Repeat("long/", rng.IntN(6))
		for range 6000 {
			k := rng.IntN(len(maps1))
			s, want := maps1[k], plain[k]
			key := prefix + fmt.Sprint(rng.IntN(keys)) + strings.Repeat("\x00", rng.IntN(2))
			_, had := want[key]
			switch draw := rng.IntN(1000); {
			case draw < 3 && len(maps1) < 6:
				maps1, plain = append(maps1, s.copy()), append(plain, maps.Clone(want))
			case draw < 6: // delete a range of keys, so that leaves become empty
				for key := range want {
					if rng.IntN(20) > 0 {
						s.delete([]byte(key))
						delete(want, key)
					}
				}
			case draw < 350:
				if s.delete([]byte(key)) != had {
					t.Fatalf("seed %d: deleting %s reports %v", seed, key, !had)
				}
				delete(want, key)
			case draw < 700:
				value := strings.Repeat(fmt.Sprint(rng.IntN(10)), rng.IntN(size))
				if s.set([]byte(key), []byte(value)) != had {
					t.Fatalf("seed %d: setting %s reports %v", seed, key, !had)
				}
				want[key] = value
			default:
				if value, found := s.get([]byte(key)); found != had || string(value) != want[key] {
					t.Fatalf("seed %d: %s is %s, %v", seed, key, value, found)
				}
			}
		}
		for i := range maps1 {
			same(t, fmt.Sprintf("seed %d, copy %d", seed, i), maps1[i], plain[i])
		}
	}
}

// Inserting keys in order produces full leaves, and so does restoring a snapshot.
func TestKeysInOrderFillTheLeaves(t *testing.T) {
	testenv.Slow(t)
	s, b := newSorted(), builder{s: newSorted()}
	want := map[string]string{}
	for i := range 100_000 {
		key := fmt.Sprintf("%06d", i)
		want[key] = key
		s.set([]byte(key), []byte(key))
		b.add([]byte(key), []byte(key))
	}
	for what, s := range map[string]*sorted{"set": s, "built": b.done()} {
		same(t, what, s, want)
		leaves, room := 0, 0
		for _, b := range s.branches {
			leaves += len(b.leaves)
			for k := range b.leaves {
				room += cap(b.leaves[k].entries)
			}
		}
		if entries := 14 * len(want); leaves != entries/(leafSize/14*14)+1 || room > entries*11/10 {
			t.Errorf("%s: %d bytes take %d leaves with room for %d", what, entries, leaves, room)
		}
	}
}

func BenchmarkPut(b *testing.B) {
	for _, n := range []int{10, 1_000_000} {
		kv := NewKV()
		for i := range n {
			kv.values.set([]byte(fmt.Sprint(i*7919%n)), []byte("value"))
		}
		puts := make([][]byte, 1<<16)
		for i := range puts {
			puts[i] = Command{Op: OpPut, Key: fmt.Sprint(rand.IntN(n)), Value: "value"}.Encode()
		}
		b.Run(fmt.Sprint(n, " keys"), func(b *testing.B) {
			var command []byte
			for i := 0; b.Loop(); i++ {
				command = append(command[:0], puts[i%len(puts)]...)
				command = appendSession(command, [16]byte{byte(i % 64)}, uint64(i+1))
				kv.Apply(raft.Entry{Index: raft.Index(i + 1), Data: command})
			}
		})
	}
}
