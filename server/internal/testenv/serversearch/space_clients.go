package serversearch

// This file has the clients of a run with full disks, and what they know of the data.

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// keyState is what the clients know of a key, or of a slot of the custom machine. Each write has
// its own version, and version 0 means that the key does not exist.
type keyState struct {
	acknowledged int
	uncertain    []int // the versions of writes whose outcome is unknown
	takesSpace   bool  // it exists, or may exist
}

// dataGroup is a group that gets data.
type dataGroup struct {
	name, machine string
	keys          []*keyState
	version       int // of the latest write

	// The last acknowledged entry of a ledger. The monitor compares the logs before it.
	lastIndex   raft.Index
	lastVersion int
}

func (r response) saysFull() bool { return strings.Contains(r.body, `"why":"diskFull"`) }

func (r response) reachedMachine() bool {
	return r.status == http.StatusOK || (r.status == http.StatusNotFound && r.index != 0)
}

// request sends one request to the leader of a group.
func (s *spaceRun) request(g *dataGroup, method, path, body string) response {
	s.count("operations", 1)
	to := cmp.Or(s.leaderOf(g), 1)
	r := s.send(s.direct, request{to, g.name, method, path, body, 5 * time.Second})
	if !r.reachedMachine() {
		s.logf("%s %s %s: %d %.200s", g.name, method, path, r.status, r.body)
	}
	if r.saysFull() {
		s.checkRefusal(s.nodes[to], r)
	}
	return r
}

// put sends one write request, in the form that the group's state machine expects.
func (s *spaceRun) put(g *dataGroup, key, value string) response {
	switch g.machine {
	case ledgerMachine:
		return s.request(g, http.MethodPost, "/v1/ledger", value)
	case customMachine:
		return s.request(g, http.MethodPost, "/v1/call/append", key+"="+value)
	}
	return s.request(g, http.MethodPut, "/v1/kv/"+key, value)
}

// write stores a new version of a key. Only one client at a time may change a key.
func (s *spaceRun) write(g *dataGroup, key int) response {
	s.dataMu.Lock()
	g.version++
	k, version := g.keys[key], g.version
	tookSpace := k.takesSpace
	k.takesSpace = true
	s.recordPeaks()
	s.dataMu.Unlock()

	r := s.put(g, fmt.Sprint(key), fmt.Sprintf("%08d", version)+strings.Repeat("_", s.valueBytes-8))

	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	switch {
	case r.reachedMachine():
		k.acknowledged = version
		if r.index > g.lastIndex {
			g.lastIndex, g.lastVersion = r.index, version
		}
	case r.isUnknown():
		k.uncertain = append(k.uncertain, version)
	default:
		k.takesSpace = tookSpace
	}
	return r
}

func (s *spaceRun) delete(g *dataGroup, key int) response {
	r := s.request(g, http.MethodDelete, fmt.Sprint("/v1/kv/", key), "")
	s.dataMu.Lock()
	defer s.dataMu.Unlock()
	switch k := g.keys[key]; {
	case r.reachedMachine():
		k.acknowledged, k.takesSpace = 0, false
	case r.isUnknown():
		k.uncertain = append(k.uncertain, 0)
	}
	return r
}

// retry repeats a write until it succeeds, and reports whether it did. It stops early if the
// cluster does not have to accept writes.
func (s *spaceRun) retry(write func() response) bool {
	for start := time.Now(); ; time.Sleep(300 * time.Millisecond) {
		r := write()
		switch waited := time.Since(start); {
		case r.reachedMachine():
			return true
		case waited > 3*time.Second && !s.mustAcceptWrites():
			return false
		case waited > settleTime:
			s.failf(writesGoOn, "a write fails for %v: %s; %s", settleTime, r.body, s.describe())
			return false
		}
	}
}

// writeKeys writes keys of a group at a rate in bytes per second, for as long as more returns true.
func (s *spaceRun) writeKeys(g *dataGroup, keys []int, rate int, more func() bool) {
	interval := time.Duration(s.valueBytes) * time.Second / time.Duration(rate)
	start := time.Now()
	var clients sync.WaitGroup
	for client := range s.writers {
		clients.Go(func() {
			for i, key := range keys {
				if key%s.writers != client {
					continue
				}
				time.Sleep(time.Until(start.Add(time.Duration(i) * interval)))
				if !more() || !s.retry(func() response { return s.write(g, key) }) {
					return
				}
			}
		})
	}
	clients.Wait()
}

// verify checks that each key has its acknowledged version, or one whose outcome is unknown.
func (s *spaceRun) verify() {
	for _, g := range s.data {
		if g.machine == ledgerMachine {
			if g.lastIndex > s.monitor.group(g.name).replicas[s.leaderOf(g)].status.Base.Index {
				s.verifyKey(g, &keyState{acknowledged: g.lastVersion}, http.MethodGet,
					fmt.Sprint("/v1/ledger/", uint64(g.lastIndex)), "")
			}
			continue
		}
		for key, k := range g.keys {
			if g.machine == customMachine {
				s.verifyKey(g, k, http.MethodPost, "/v1/call/read", fmt.Sprint(key))
			} else {
				s.verifyKey(g, k, http.MethodGet, fmt.Sprint("/v1/kv/", key), "")
			}
		}
	}
}

func (s *spaceRun) verifyKey(g *dataGroup, k *keyState, method, path, body string) {
	if s.isOver() {
		return
	}
	var r response
	answered := eventually(settleTime, func() bool {
		r = s.request(g, method, path, body)
		return r.reachedMachine()
	})
	switch version := int(parseIndex(unpadded(r.body))); {
	case !answered:
		s.failf(recovers, "reads in %s fail: %s; %s", g.name, r.body, s.describe())
	case version != k.acknowledged && !slices.Contains(k.uncertain, version):
		s.failf(safe, "%s %s of %s has version %d, not %+v", path, body, g.name, version, *k)
	}
	s.count(spacePrefix+"keys verified", 1)
}
