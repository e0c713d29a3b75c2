package recording

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestEachRotatedFileHasTheHistoryAndTheOldEntries(t *testing.T) {
	r := Recorder{Path: filepath.Join(t.TempDir(), "a.raftrace"), Last: time.Second,
		Stream: framing.NewRemote(1, func([]byte) {})}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(r.Stream.Feed(framing.Append(nil, 1, framing.Header{Header: trace.Header{Major: trace.Major}})))
	must(r.mergeHistory([]byte(`{"past":[{"id":[1,1,5],"at":9,"icon":"leader","kind":"elected","term":2}]}`)))
	old := []raft.Entry{{Index: 1, Term: 1, Data: []byte("old")}}
	must(r.put(&trace.Event{Body: trace.KeyFrame{State: &trace.State{}, Bodies: old}}))
	must(r.put(&trace.Event{At: 2 * raft.Second, Body: trace.KeyFrame{State: &trace.State{}}}))
	must(r.close())
	for _, path := range []string{RotatedPath(r.Path), r.Path} {
		f, err := Open(path)
		must(err)
		elections, entries := 0, 0
		for ev, err := f.Next(); err == nil; ev, err = f.Next() {
			if e, ok := history.FromTrace(&ev); ok && e.Kind == history.Elected && e.Term == 2 {
				elections++
			}
			if key, ok := ev.Body.(trace.KeyFrame); ok {
				entries += len(key.Bodies)
			}
		}
		if elections != 1 || entries != 1 {
			t.Errorf("%s has %d elections and %d entries, want 1 of each", path, elections, entries)
		}
	}
}
