package machine

import (
	"bytes"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
)

func TestSnapshotsPreserveTheLevel(t *testing.T) {
	remove := Command{Op: OpDelete, Key: "k"}.Encode()
	for _, c := range []struct {
		first, second []byte
		level         uint32
		snapshot      string
	}{
		{Command{Op: OpPut, Key: "k"}.Encode(), remove, 0, "kv1\x02\x00\x00"},
		{Command{Op: OpCreate, Key: "k"}.Encode(), remove, 1, "kv1\x02\x00\x80\x00"},
		{Command{Op: OpPut, Key: "k", TTL: 1}.Encode(), remove, 3, "kv1\x02\x00\x80\x80\x80\x00"},
		{Guard(0, remove), remove, 3, "kv1\x02\x00\x80\x80\x80\x00"},
		// The same bytes as in release 0.3.
		{remove, Command{Op: OpPut, Key: "k", TTL: 1}.Encode(), 3, "kv2\x02\x01\x01k\x00\x00\x01\x01k\x02\x01\x02"},
	} {
		kv, restored := NewKV(), NewKV()
		kv.RecordLevel(true)
		applyNext(t, kv, c.first)
		applyNext(t, kv, c.second)
		if got := kv.View()(); string(got) != c.snapshot {
			t.Errorf("level %d: the snapshot is %q, want %q", c.level, got, c.snapshot)
		}
		if err := restored.RestoreFrom(strings.NewReader(c.snapshot)); err != nil ||
			kv.Level() != c.level || restored.Level() != c.level {
			t.Errorf("%q: the level is %d, and %d after a restore, want %d; %v", c.snapshot,
				kv.Level(), restored.Level(), c.level, err)
		}
		if err := kv.Restore([]byte("kv1\x03\x00\x00")); err != nil || kv.Level() != c.level {
			t.Errorf("a snapshot of an older release changes level %d to %d; %v", c.level,
				kv.Level(), err)
		}
	}
}

// failedCAS returns a compare-and-set that fails, as the first request of a session.
func failedCAS(session int, key string) []byte {
	return Command{Op: OpCAS, Key: key, Expect: "other", Seq: 1,
		Session: [16]byte{byte(session), byte(session >> 8)}}.Encode()
}

func TestARetryKeepsItsOutcomeButNotALongValue(t *testing.T) {
	short, long := strings.Repeat("s", MaxCachedValue), strings.Repeat("l", MaxCachedValue+1)
	id := [16]byte{1}
	for name, c := range map[string]struct {
		value string
		write []byte
		retry Result
	}{
		"short":  {short, failedCAS(1, "k"), Result{Found: true, Value: short}},
		"failed": {long, failedCAS(1, "k"), Result{Found: true, ValueOmitted: true}},
		"done": {long, Command{Op: OpCAS, Key: "k", Expect: long, Session: id, Seq: 1}.Encode(),
			Result{Found: true, Done: true, ValueOmitted: true}},
		"batch": {long, Batch{Writes: []Write{{Key: "j"}, {Key: "k", If: IfAbsent}}, Session: id, Seq: 1}.Encode(),
			Result{Found: true, Failed: 2, ValueOmitted: true}},
	} {
		kv := NewKV()
		applyNext(t, kv, Command{Op: OpPut, Key: "k", Value: c.value}.Encode())
		if first := applyNext(t, kv, c.write); first.Value != c.value || first.ValueOmitted {
			t.Errorf("%s: the first attempt returns %d bytes", name, len(first.Value))
		}
		if retry := applyNext(t, kv, c.write); retry != c.retry || kv.FirstApplied() != 2 {
			t.Errorf("%s: the retry returns %+v for index %d", name, retry, kv.FirstApplied())
		}
	}
}

// A snapshot of release 0.3 has long values in its sessions. They must disappear after an upgrade.
func TestLongValuesDoNotGrowTheSessionTable(t *testing.T) {
	const size, sessions = 100_000, 20
	long := strings.Repeat("v", size)
	kv, old, loaded := NewKV(), NewKV(), NewKV()
	for _, m := range []*KV{kv, old} {
		applyNext(t, m, Command{Op: OpPut, Key: "k", Value: long}.Encode())
		for i := range sessions {
			applyNext(t, m, failedCAS(i, "k"))
		}
	}
	for i := range sessions {
		id := [16]byte{byte(i)}
		b, _ := old.sessions.get(id[:])
		s := decodeSession(b)
		s.result = Result{Found: true, Value: long}.Encode()
		old.sessions.set(id[:], s.append(nil))
	}
	if n, m := len(kv.Snapshot()), len(old.Snapshot()); n > size+1000 || m < sessions*size {
		t.Fatalf("the snapshot has %d bytes, and %d with long values", n, m)
	}

	if err := loaded.Restore(old.Snapshot()); err != nil {
		t.Fatal(err)
	}
	for _, m := range []*KV{kv, loaded} {
		m.Apply(raft.Entry{Index: sessions + 2, Kind: raft.EntryNoop})
	}
	if got, want := loaded.Snapshot(), kv.Snapshot(); !bytes.Equal(got, want) {
		t.Errorf("after an upgrade the snapshot has %d bytes, want %d", len(got), len(want))
	}
}
