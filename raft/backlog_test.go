package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// After a restart, a long log is applied in order and in batches of MaxApply. The node asks for an
// immediate wake-up while entries remain.
func TestALongLogIsAppliedInParts(t *testing.T) {
	const most = 7
	r := newRig(t, 1, func(c *raft.Config) { c.MaxApply = most })
	r.lead(1)
	for range 40 {
		r.propose(1, "body")
	}
	r.saveAll()
	r.restart(1)
	m, applied := r.m(1), raft.Index(0)
	last := m.node.Status().Last.Index
	for in, steps := []raft.Input{raft.Campaign(0)}, 0; applied <= last && steps < 50; steps++ {
		m.node.Step(r.now, in, &m.out)
		if in = nil; m.out.Save.ID != 0 {
			m.image.Save(&m.out.Save)
			in = append(in, raft.Saved(0, m.out.Save.ID))
		}
		for _, e := range m.out.Apply {
			if applied++; e.Index != applied {
				t.Fatalf("entry %d comes after %d", e.Index, applied-1)
			}
		}
		k := len(m.out.Apply)
		if k > most || k == most && applied <= last && m.out.Wake > r.now {
			t.Errorf("%d entries up to %d of %d; it wants to be woken at %d", k, applied, last+1,
				m.out.Wake)
		}
		if k > 0 {
			in = append(in, raft.Applied(0, applied))
		}
	}
	if applied != last+1 { // +1 for the no-op of the new term
		t.Errorf("%d of %d entries were applied", applied, last+1)
	}
}
