package hub

import (
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/traces/framing"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// entriesIn waits for a key frame, and returns the entries in the key frames from an event on.
func entriesIn(v *testViewer, from int) (entries []raft.Entry) {
	v.until("a key frame", func() bool { return v.count(trace.KindKeyFrame, from) > 0 })
	for _, ev := range v.events[from:] {
		if key, ok := ev.Body.(trace.KeyFrame); ok {
			entries = append(entries, key.Bodies...)
		}
	}
	return entries
}

// nextPeriodic makes a periodic key frame due, and returns the entries that a viewer gets in it.
func (f *fixture) nextPeriodic(v *testViewer) []raft.Entry {
	before := len(v.events)
	f.hub.do(func() { f.hub.lastKey = -keyFrameTime })
	return entriesIn(v, before)
}

// withBodies returns a server's key frame with some entries.
func (s *fakeStream) withBodies(n uint64, entries ...raft.Entry) framing.StreamItem {
	it := s.keyFrame(1, n)
	key := it.Event.Body.(trace.KeyFrame)
	key.Bodies = entries
	it.Event.Body = key
	return it
}

func TestPeriodicKeyFramesHaveOldEntriesUnlessAViewerDeclinesThem(t *testing.T) {
	f, one, _ := two(t, Config{})
	plain := f.watch()
	f.query = "?lean"
	lean := f.watch()
	one.send(event(2, trace.Decided{Note: raft.Note{Kind: raft.NoteCreated, Term: 1, From: 1, To: 1,
		Entries: []raft.Entry{{Index: 1, Term: 1, Data: []byte("old")}}}}))
	plain.await("the entry", numbered(1, 2))
	seen := lean.await("the entry", numbered(1, 2))

	for range 2 {
		if got := f.nextPeriodic(plain); len(got) != 1 || string(got[0].Data) != "old" {
			t.Errorf("a periodic key frame has the entries %v, want the old one", got)
		}
	}
	if got := entriesIn(lean, seen); len(got) != 0 {
		t.Errorf("a viewer that declines old entries gets %v", got)
	}
}

func TestALeanViewerFromAnotherHubGetsOldEntriesOnce(t *testing.T) {
	a := newFakeNode(t, 1)
	f := start(t, Config{}, a)
	first := a.next()
	g := startAt(t, time.Now().Add(-time.Hour), patient(), Config{}, a)
	second := a.next()
	f.query, g.query = "?lean", "?lean"
	first.send(first.keyFrame(1, 1), event(2, trace.Saved{Write: 1}))
	v := f.watch()
	v.until("the event", func() bool { return v.node(1).LastN == 2 })
	v.lose()

	// The viewer is past this key frame, so it does not get it.
	second.send(second.withBodies(1, raft.Entry{Index: 1, Term: 1, Data: []byte("old")}),
		event(2, trace.Saved{Write: 1}))
	g.given(1, 2)
	v.goOn(g)
	g.until("the viewer has caught up", func() bool {
		done := make(chan bool)
		g.hub.do(func() { done <- g.hub.viewers[0].sieve == nil })
		return <-done
	})

	for _, want := range []int{1, 0} {
		if got := g.nextPeriodic(v); len(got) != want {
			t.Errorf("the key frame has %d entries, want %d", len(got), want)
		}
	}
}

func TestTheEntriesOfAServerThatIsFarBehindDoNotHideTheNewest(t *testing.T) {
	f, one, other := two(t, Config{})
	one.send(one.withBodies(2, raft.Entry{Index: 900, Term: 1, Data: []byte("newest")}))
	f.given(1, 2)
	var old []raft.Entry
	for index := raft.Index(16); index > 0; index-- {
		old = append(old, raft.Entry{Index: index, Term: 1, Data: make([]byte, 64<<10)})
	}
	other.send(other.withBodies(2, old...))
	f.given(2, 2)

	if got := entriesIn(f.watch(), 0); len(got) < 2 || got[0].Index != 900 || got[1].Index != 16 {
		t.Errorf("a viewer that joins gets %d entries, which do not start with 900 and 16", len(got))
	}
}

func TestALeanViewerGetsOldEntriesOnlyWhenItJoinsOrHasAGap(t *testing.T) {
	f, one, _ := two(t, Config{})
	f.query = "?lean"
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
	if n := len(entriesIn(open, seen)); n != 0 {
		t.Errorf("a periodic key frame has %d entries", n)
	}
	if n := len(entriesIn(f.watch(), 0)); n != 1 {
		t.Errorf("a viewer that joins gets %d entries, want 1", n)
	}
	before := len(away.events)
	away.goOn(f)
	if n := len(entriesIn(away, before)); n != 1 {
		t.Errorf("a viewer that resumes after a gap gets %d entries, want 1", n)
	}
}
