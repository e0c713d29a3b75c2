package machine

import (
	"bytes"
	"slices"
	"testing"
	"testing/iotest"

	"github.com/raftarium/raftarium/raft"
)

// The test compares ScanKV with Restore on snapshots of both formats: intact, truncated at every
// byte, and corrupted at every byte.
func TestScanKVAgreesWithRestore(t *testing.T) {
	for _, ttl := range []raft.Time{0, raft.Second} {
		kv := NewKV()
		for i, key := range []string{"b", "a", "c"} {
			put := Command{Op: OpPut, Key: key, Value: "value", Session: [16]byte{byte(i)}, Seq: 1,
				TTL: ttl * raft.Time(i)}
			kv.Apply(raft.Entry{Index: raft.Index(i + 1), Kind: raft.EntryCommand,
				Data: put.Encode()})
		}
		whole := kv.Snapshot()
		var keys []string
		sessions, expiring, err := ScanKV(iotest.OneByteReader(bytes.NewReader(whole)),
			func(key []byte) { keys = append(keys, string(key)) })
		if err != nil || !slices.Equal(keys, []string{"a", "b", "c"}) || sessions != 3 ||
			expiring != 2*uint64(ttl/raft.Second) {
			t.Errorf("TTL %v: keys %q, %d sessions, %d with a TTL, %v", ttl, keys, sessions,
				expiring, err)
		}
		variants := [][]byte{append(bytes.Clone(whole), 0)}
		for i := range whole {
			variants = append(variants, whole[:i])
			for bit := range 8 {
				changed := bytes.Clone(whole)
				changed[i] ^= 1 << bit
				variants = append(variants, changed)
			}
		}
		for _, b := range variants {
			_, _, scanned := ScanKV(bytes.NewReader(b), func([]byte) {})
			if restored := NewKV().Restore(b); (scanned == nil) != (restored == nil) {
				t.Errorf("%q: ScanKV returns %v, Restore %v", b, scanned, restored)
			}
		}
	}
}
