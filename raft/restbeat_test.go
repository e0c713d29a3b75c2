package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// With RestBeat, an idle leader sends heartbeats less often until a new entry is proposed.
func TestRestBeat(t *testing.T) {
	r := newRig(t, 3, func(c *raft.Config) { c.RestBeat = c.ElectionMin / 3 })
	cfg := r.m(1).cfg
	r.lead(1)
	sends := func(after raft.Time) bool {
		r.take(1)
		r.wait(1, after)
		m := r.take(1)
		r.settle()
		return len(m.sent) > 0
	}
	for range 3 {
		sends(cfg.RestBeat)
	}
	if sends(cfg.RestBeat - 1) {
		t.Error("a leader with nothing to do sends a heartbeat too early")
	}
	if !sends(1) {
		t.Error("a leader with nothing to do sends no heartbeat after RestBeat")
	}
	r.propose(1, "x")
	r.settle()
	sends(cfg.RestBeat)
	if !sends(cfg.Heartbeat) {
		t.Error("a leader with a new entry sends no heartbeat after Heartbeat")
	}
}
