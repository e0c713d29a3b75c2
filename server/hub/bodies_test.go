package hub

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestOnlyAViewerThatJoinsOrHasAGapGetsOldEntries(t *testing.T) {
	f, one, _ := two(t, Config{})
	open, away := f.watch(), f.watch()
	one.send(event(2, trace.Saved{Write: 1}))
	away.await("the last event before the gap", numbered(1, 2))
	away.lose()
	one.send(event(3, trace.Decided{Note: raft.Note{Kind: raft.NoteCreated, Term: 1, From: 1, To: 1,
		Entries: []raft.Entry{{Index: 1, Term: 1, Data: []byte("old")}}}}))
	seen := open.await("the entry", numbered(1, 3))
	f.hub.do(func() { // the hub forgets the entry's event, and a periodic key frame is due
		f.hub.history.base.Reach(trace.EventID{Node: 1, Boot: 1, N: 3})
		f.hub.history.chunks, f.hub.history.open = nil, false
		f.hub.lastKey = -keyFrameTime
	})
	bodies := func(v *testViewer, from int) (n int) {
		v.until("a key frame", func() bool { return v.count(trace.KindKeyFrame, from) > 0 })
		for _, ev := range v.events[from:] {
			if key, ok := ev.Body.(trace.KeyFrame); ok {
				n += len(key.Bodies)
			}
		}
		return n
	}
	if n := bodies(open, seen); n != 0 {
		t.Errorf("a periodic key frame has %d entries", n)
	}
	if n := bodies(f.watch(), 0); n != 1 {
		t.Errorf("a viewer that joins gets %d entries, want 1", n)
	}
	before := len(away.events)
	away.goOn(f)
	if n := bodies(away, before); n != 1 {
		t.Errorf("a viewer that resumes after a gap gets %d entries, want 1", n)
	}
}
