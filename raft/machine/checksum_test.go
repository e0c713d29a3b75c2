package machine

import (
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestChecksumCoversOnlyKeysValuesAndTTLs(t *testing.T) {
	put := func(key, value string, ttl raft.Time) Command {
		return Command{Op: OpPut, Key: key, Value: value, TTL: ttl}
	}
	sum := func(commands ...Command) uint64 {
		kv := NewKV()
		play(t, kv, 1, commands...)
		return kv.Checksum()
	}
	a, b := put("a", "1", 0), put("b", "2", 5)
	const want = 0x5cc6c898beb7850 // other versions compare this value
	for name, got := range map[string]uint64{
		"two puts":      sum(a, b),
		"another order": sum(b, a),
		"an overwrite":  sum(put("a", "old", 9), a, b),
		"a deleted key": sum(a, put("c", "3", 9), b, Command{Op: OpDelete, Key: "c"}),
		"a renewal":     sum(a, b, Command{Op: OpRenew, Key: "b"}),
		"a session":     sum(b, Command{Op: OpPut, Key: "a", Value: "1", Session: [16]byte{1}, Seq: 1}),
	} {
		if got != want {
			t.Errorf("with %s the checksum is %#x, want %#x", name, got, uint64(want))
		}
	}
	for name, got := range map[string]uint64{
		"another value":    sum(put("a", "2", 0), b),
		"another key":      sum(put("c", "1", 0), b),
		"another TTL":      sum(a, put("b", "2", 6)),
		"a moved TTL":      sum(put("a", "1", 5), put("b", "2", 0)),
		"swapped values":   sum(put("a", "2", 0), put("b", "1", 5)),
		"a moved boundary": sum(put("a1", "", 0), b),
		"an empty value":   sum(a, b, put("c", "", 0)),
	} {
		if got == want {
			t.Errorf("%s does not change the checksum", name)
		}
	}
}

func TestIncrementalChecksumEqualsThatOfARestoredSnapshot(t *testing.T) {
	random, kv := rand.New(rand.NewPCG(1, 1)), NewKV()
	for i := raft.Index(1); i <= 3000; i++ {
		key, value := strconv.Itoa(random.IntN(200)), strings.Repeat("v", 1<<random.IntN(13))
		ttl := raft.Time(random.IntN(3))
		commands := [][]byte{
			Command{Op: OpPut, Key: key, Value: value, TTL: ttl}.Encode(),
			Command{Op: OpRenew, Key: key, TTL: ttl}.Encode(),
			Command{Op: OpDelete, Key: key}.Encode(),
			Batch{Writes: []Write{{Key: key, Value: value}, {Key: "1", Delete: true}}}.Encode(),
			ExpireCommand(kv.Expiries(key, 1)),
		}
		kv.Apply(raft.Entry{Index: i, Kind: raft.EntryCommand,
			Data: commands[random.IntN(len(commands))]})
		if i%50 != 0 {
			continue
		}
		restored := NewKV()
		if err := restored.Restore(kv.Snapshot()); err != nil {
			t.Fatal(err)
		}
		if got, want := kv.Checksum(), restored.Checksum(); got != want || got == 0 {
			t.Fatalf("at index %d the checksum is %#x, and %#x after a restore", i, got, want)
		}
		kv = restored.Clone().(*KV)
		for key := range 200 { // this must not affect the clone
			play(t, restored, i+1, Command{Op: OpDelete, Key: strconv.Itoa(key)})
		}
	}
}
