package raft_test

import (
	"testing"

	"github.com/raftarium/raftarium/raft"
)

// A write that is issued in the same step in which a disk error stops the node must still include
// the term, because part of the write may reach the disk.
func TestTheLastWriteIsWhole(t *testing.T) {
	r := newRig(t, 3, nil)
	m := r.step(1, raft.Campaign(0))
	failed := m.pending[0].ID
	news := raft.Message{Group: 7, From: 2, FromBoot: 1, To: 1, Term: 5, Body: &raft.AppendEntries{}}
	m.node.Step(r.now, []raft.Input{{Kind: raft.InputReceive, Message: news},
		{Kind: raft.InputSaveFailed, Write: failed, Err: "disk error"}}, &m.out)
	if w := m.out.Save; w.ID == 0 || w.Term != 5 || !m.node.Status().Stopped {
		t.Errorf("write %+v, stopped: %v", w, m.node.Status().Stopped)
	}
}
