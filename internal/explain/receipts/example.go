package receipts

// This file recognizes the example writes x = 5 and y = 7 of the run that the web UI starts with.
// The simulator replays them as commands, and later reuses their client ID for the visitor.
// They are shown as another client's. The Log still follows them, to recognize their retries and a
// read that misses one of them.

import (
	"slices"

	"github.com/raftarium/raftarium/raft/trace"
)

// The values of trace.State.Hash after the Invoked events of the example writes. A hash covers all
// earlier events, so it identifies the write in every branch, link and recording of that run.
const (
	firstExampleHash  = 0xc7d1a4bb6fd9b81e
	secondExampleHash = 0xfef5b76f06ba5c60
)

// startsExample reports whether the Invoked event that led to s starts an example write.
func (l *Log) startsExample(s *trace.State) bool {
	return l.replayed && (s.Hash == firstExampleHash || s.Hash == secondExampleHash)
}

// examples returns the example writes, which precede all other requests.
func (l *Log) examples() []history {
	n := 0
	for n < len(l.requests) && l.requests[n][0].example {
		n++
	}
	return l.requests[:n]
}

// HasExamples reports whether the run has example writes. Only the run that the web UI starts
// with has them.
func (l *Log) HasExamples() bool { return len(l.examples()) > 0 }

// isExample reports whether an event starts an attempt of an example write.
func (l *Log) isExample(id trace.EventID) bool {
	return slices.ContainsFunc(l.examples(), func(h history) bool {
		return slices.ContainsFunc(h, func(v version) bool { return v.Last.Request == id })
	})
}

// OpenExample returns the example write that waits for a response after the first k events, or nil.
func (l *Log) OpenExample(k uint64) *Receipt {
	for _, h := range l.examples() {
		past := h.before(k)
		if len(past) > 0 && past.latest().Open() {
			return past.latest()
		}
	}
	return nil
}
