package main

import (
	"errors"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/client"
)

func TestWrongTranscriptsAreReported(t *testing.T) {
	put := func(index raft.Index, value string, more bool) client.Change {
		return client.Change{Index: index, Kind: machine.ChangePut, Key: "k",
			Value: []byte(batchValue + value), More: more}
	}
	text := func(value string) string {
		return changeText(machine.ChangePut, "k",
			batchValue+value)
	}
	a, b, c, d := put(2, "a", true), put(2, "b", false), put(4, "c", false), put(6, "d", false)
	for name, test := range map[string]struct {
		seen   []client.Change
		gaps   [][2]raft.Index
		broken bool
	}{
		"complete":                 {[]client.Change{a, b, c, d}, nil, false},
		"not caught up":            {[]client.Change{a, b}, nil, false},
		"a reported gap":           {[]client.Change{a, b, d}, [][2]raft.Index{{3, 5}}, false},
		"misses a write":           {[]client.Change{c, d}, nil, true},
		"misses what another saw":  {[]client.Change{a, b, d}, [][2]raft.Index{{3, 4}}, true},
		"half an entry":            {[]client.Change{b, c, d}, nil, true},
		"repeats a change":         {[]client.Change{a, b, c, c, d}, nil, true},
		"a write is applied twice": {[]client.Change{a, b, c, d, put(7, "c", false)}, nil, true},
		"a refused write":          {[]client.Change{a, b, c, d, put(7, "no", false)}, nil, true},
	} {
		l, other, own := newWatchLog(), newTranscript(), newTranscript()
		l.acknowledged[2], l.refused[text("no")] = text("a")+text("b"), true
		l.transcripts, own.gaps = []*transcript{other, own}, test.gaps
		other.changes[4] = text("c")
		var err error
		for _, change := range test.seen {
			err = errors.Join(err, own.add(change))
		}
		if err = errors.Join(err, l.check()); (err != nil) != test.broken {
			t.Errorf("%s: %v", name, err)
		}
	}
}

type fakeLock struct {
	token raft.Index
	err   error
}

func (l *fakeLock) Err() error        { return l.err }
func (l *fakeLock) Token() raft.Index { return l.token }

func TestWrongLockHoldersAreReported(t *testing.T) {
	lost := errors.New("lost")
	for name, test := range map[string]struct {
		first, second fakeLock
		broken        bool
	}{
		"in turn":          {fakeLock{1, lost}, fakeLock{2, nil}, false},
		"recorded late":    {fakeLock{2, nil}, fakeLock{1, lost}, false},
		"at the same time": {fakeLock{1, nil}, fakeLock{2, nil}, true},
		"the same token":   {fakeLock{2, lost}, fakeLock{2, nil}, true},
	} {
		h := lockHolders{last: &test.first}
		if err := h.add(&test.second); (err != nil) != test.broken {
			t.Errorf("%s: %v", name, err)
		}
	}
}
