package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

const (
	// watchedPrefix is the prefix of all watched keys, including the TTL keys and the lock.
	watchedPrefix = "watched/"
	// lastKey is written after all other keys. A watcher stops when it receives this key.
	lastKey = watchedPrefix + "last"
)

// transcript records the changes that one watcher has received.
type transcript struct {
	next    raft.Index            // all earlier changes were received, except in gaps
	changes map[raft.Index]string // concatenated changeText of each log entry
	gaps    [][2]raft.Index       // half-open index ranges reported by CompactedError
}

func newTranscript() *transcript { return &transcript{next: 1, changes: map[raft.Index]string{}} }

func changeText(kind machine.ChangeKind, key, value string) string {
	return fmt.Sprintf("[%d %s %s]", kind, key, value)
}

// add records a change. It returns an error if the change is out of order or repeated.
func (t *transcript) add(c client.Change) error {
	if c.Index < t.next {
		return fmt.Errorf("a change at index %d came after all before index %d", c.Index, t.next)
	}
	t.changes[c.Index] += changeText(c.Kind, c.Key, string(c.Value))
	t.next = c.Index
	if !c.More {
		t.next++
	}
	return nil
}

// covers reports whether the watcher should have received the changes at log index i.
func (t *transcript) covers(i raft.Index) bool {
	return i < t.next && !slices.ContainsFunc(t.gaps, func(gap [2]raft.Index) bool {
		return gap[0] <= i && i < gap[1]
	})
}

// watchLog holds the outcomes of writes to watched keys and the transcripts of all watchers.
type watchLog struct {
	mu           sync.Mutex
	acknowledged map[raft.Index]string
	refused      map[string]bool
	transcripts  []*transcript // each is owned by its watcher's goroutine until that exits
}

func newWatchLog() *watchLog {
	return &watchLog{acknowledged: map[raft.Index]string{}, refused: map[string]bool{}}
}

// check returns an error unless the watchers agree with each other and with the writers.
func (l *watchLog) check() error {
	sources := map[string]map[raft.Index]string{"a writer": l.acknowledged}
	for i, t := range l.transcripts {
		sources[fmt.Sprint("watcher ", i)] = t.changes
	}
	for i, t := range l.transcripts {
		for name, source := range sources {
			for index, want := range source {
				if got := t.changes[index]; got != want && t.covers(index) {
					return fmt.Errorf("at index %d watcher %d saw %q, but %s saw %q", index, i,
						got, name, want)
				}
			}
		}
		seen := map[string]bool{}
		for index, text := range t.changes {
			if l.refused[text] || (seen[text] && strings.Contains(text, batchValue)) {
				return fmt.Errorf("at index %d watcher %d saw %s, which was refused or is also "+
					"at another index", index, i, text)
			}
			seen[text] = true
		}
	}
	return nil
}

// batchValue is the prefix of the unique values that writeBatch writes.
const batchValue = "batch-"

// writeBatch writes one to three watched keys in a single log entry.
func (f *features) writeBatch(_ context.Context, c *client.Client, r *rand.Rand) {
	var writes []machine.Write
	text := ""
	for range 1 + r.IntN(3) {
		w := machine.Write{Key: fmt.Sprint(watchedPrefix, r.IntN(20)),
			Value: fmt.Sprint(batchValue, r.Uint64())}
		writes, text = append(writes, w), text+changeText(machine.ChangePut, w.Key, w.Value)
	}
	at, err := c.Write(context.Background(), writes...)
	f.log.mu.Lock()
	switch outcomeOf(err) {
	case done:
		f.log.acknowledged[at.Index] += text
	case refused:
		f.log.refused[text] = true
	}
	f.log.mu.Unlock()
	time.Sleep(time.Duration(r.Int64N(int64(2 * thinkTime))))
}

// follow appends watched changes to t until ctx is done or the watch fails. It returns true if the
// watcher should stop, because it received lastKey or found a violation.
func (f *features) follow(ctx context.Context, c *client.Client, t *transcript) (finished bool) {
	for change, err := range c.Watch(ctx, client.WatchOptions{Prefix: watchedPrefix,
		From: t.next}) {
		var compacted *client.CompactedError
		switch {
		case errors.As(err, &compacted): // e.g. after all servers restarted from snapshots
			t.gaps = append(t.gaps, [2]raft.Index{compacted.From, compacted.First})
			t.next = compacted.First
		case err == nil:
			if err := t.add(change); err != nil {
				f.report.violation("watch", err.Error())
				return true
			}
			if change.Key == lastKey {
				return true
			}
		}
	}
	return false
}
