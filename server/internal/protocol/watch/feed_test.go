package watch

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
)

// source is a key-value machine together with its Feed.
type source struct {
	kv      *machine.KV
	feed    *Feed
	applied raft.Index
}

func newSource(historyBytes, maxWatchers int) *source {
	kv := machine.NewKV()
	kv.KeepHistory(historyBytes)
	return &source{kv: kv, feed: NewFeed(kv.History(), maxWatchers)}
}

// put applies and publishes one entry that writes the keys.
func (s *source) put(keys ...string) {
	var b machine.Batch
	for _, key := range keys {
		b.Writes = append(b.Writes, machine.Write{Key: key, Value: "a value"})
	}
	s.applied++
	s.kv.Apply(raft.Entry{Index: s.applied, Kind: raft.EntryCommand, Data: b.Encode()})
	s.feed.Publish(s.kv)
}

func (s *source) watch(t *testing.T, filter Filter, from raft.Index) *Watcher {
	t.Helper()
	w, err := s.feed.Watch(filter, from)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// drain reads for as long as the watcher is signalled, one index at a time.
func drain(w *Watcher) (seen []string, err error) {
	for len(w.ready) > 0 && err == nil {
		<-w.Ready()
		_, err = w.Read(func(c machine.Change) bool {
			seen = append(seen, fmt.Sprint(c.Index, " ", string(c.Key)))
			return false
		})
	}
	return seen, err
}

// The watchers read only when they are signalled, so a lost notification blocks the test.
func TestConcurrentWatchersSeeExactlyTheirChanges(t *testing.T) {
	t.Parallel()
	const entries = 3000
	seed := rand.Uint64()
	t.Logf("seed %d", seed)
	r := rand.New(rand.NewPCG(seed, 0))
	keys := []string{"a", "a/1", "a/2", "ab", "b", "b/1"}
	log := make([][]string, entries+1)
	for i := 1; i < entries; i++ {
		for _, k := range r.Perm(len(keys))[:1+r.IntN(3)] {
			log[i] = append(log[i], keys[k])
		}
	}
	log[entries] = keys

	s := newSource(1<<20, 100)
	var dispatcher, watchers sync.WaitGroup
	quit := make(chan struct{})
	dispatcher.Go(func() { s.feed.Run(quit) })
	defer dispatcher.Wait()
	defer close(quit)
	filters := []Filter{{"a", false}, {"a", true}, {"a/", true}, {"", true}, {"b/1", true}}
	for i := 1; i <= entries; i++ {
		if i%100 == 1 {
			filter, from := filters[r.IntN(len(filters))], 1+r.IntN(entries)
			var want []string
			for index := from; index <= entries; index++ {
				for _, key := range log[index] {
					if key == filter.Key || filter.Prefix && strings.HasPrefix(key, filter.Key) {
						want = append(want, fmt.Sprint(index, " ", key))
					}
				}
			}
			w := s.watch(t, filter, raft.Index(from))
			watchers.Go(func() { expect(t, w, want) })
		}
		s.put(log[i]...)
	}
	watchers.Wait()
	if f := s.feed; len(f.keys)+len(f.prefixes)+len(f.lengths) > 0 || f.watchers.Load() != 0 {
		t.Errorf("closed watchers have left %v, %v and %v", f.keys, f.prefixes, f.lengths)
	}
}

func expect(t *testing.T, w *Watcher, want []string) {
	defer w.Close()
	var got []string
	for len(got) < len(want) {
		<-w.Ready()
		if _, err := w.Read(func(c machine.Change) bool {
			got = append(got, fmt.Sprint(c.Index, " ", string(c.Key)))
			return len(got)%7 != 0
		}); err != nil {
			t.Error(err)
			return
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%+v saw %v, want %v", w.filter, got, want)
	}
}

func TestAnIdleWatcherKeepsUpAndASlowOneFails(t *testing.T) {
	t.Parallel()
	s := newSource(4<<10, 2)
	idle, slow := s.watch(t, Filter{Key: "rare"}, 1), s.watch(t, Filter{Key: "busy"}, 1)
	if _, err := s.feed.Watch(Filter{Key: "third"}, 1); !errors.Is(err, ErrTooMany) {
		t.Errorf("a watcher beyond the limit: %v", err)
	}
	if _, err := drain(idle); err != nil {
		t.Fatal(err)
	}
	for range 1000 {
		s.put("busy")
		s.feed.dispatch()
	}
	if len(idle.ready) > 0 {
		t.Error("a watcher was woken for another key")
	}
	if seen, err := drain(slow); !errors.Is(err, machine.ErrCompacted) || len(seen) > 0 {
		t.Errorf("the slow watcher saw %v, %v", seen, err)
	}
	s.put("rare")
	s.feed.dispatch()
	if seen, err := drain(idle); err != nil || !slices.Equal(seen, []string{"1001 rare"}) {
		t.Errorf("the idle watcher saw %v, %v", seen, err)
	}
}

func TestASnapshotIsAGapForEveryWatcher(t *testing.T) {
	t.Parallel()
	leader, follower := newSource(1<<20, 1), newSource(1<<20, 1)
	w := follower.watch(t, Filter{Key: "a"}, 1)
	if _, err := drain(w); err != nil {
		t.Fatal(err)
	}
	leader.put("a")
	if err := follower.kv.Restore(leader.kv.Snapshot()); err != nil {
		t.Fatal(err)
	}
	follower.feed.Publish(follower.kv)
	follower.feed.dispatch()
	if _, err := drain(w); !errors.Is(err, machine.ErrCompacted) {
		t.Errorf("after a snapshot that skips a change: %v", err)
	}
}
