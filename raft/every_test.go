package raft_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

// Every small change of a few voters (S1 leads), a learner and a stranger, with every minority of
// the voters dead, ends, and is done if those who shall vote then can go on.
func TestEveryChangeEnds(t *testing.T) {
	testenv.Slow(t)
	for voters := 1; voters <= 3; voters++ {
		for dead := 0; dead < 1<<(voters+2); dead += 2 {
			for code := 1; code < 1<<(2*voters+4); code += testenv.Size(1, 11) {
				everyChange(t, voters, dead, code)
			}
		}
	}
}

func everyChange(t *testing.T, voters, dead, code int) {
	var ch raft.Change
	var apart []raft.NodeID
	want, live, oldLive, late := 0, 0, 0, false
	for k := range voters + 2 {
		id, act, down := raft.NodeID(k+1), code>>(2*k)&3, dead>>k&1 != 0
		for a, ids := range []*[]raft.NodeID{nil, &ch.Vote, &ch.Learn, &ch.Remove} {
			if a == act && a > 0 {
				*ids = append(*ids, id)
			}
		}
		if down {
			apart = append(apart, id)
		} else if k < voters {
			oldLive++
		}
		if act == 1 || act == 0 && k < voters {
			want++
			if !down {
				live++
			}
			late = late || down && k >= voters
		}
	}
	if 2*oldLive <= voters {
		return
	}
	r := led(t, voters, func(c *raft.Config) { c.CatchUp = 500 * ms })
	learner := r.addServer()
	r.addServer()
	r.step(1, raft.Reconfigure(7, &raft.Change{Learn: []raft.NodeID{learner}}))
	r.beats2(3)
	for _, id := range apart {
		r.crash(id)
	}
	r.beats2(9, apart...)
	r.take(1)
	r.step(1, raft.Reconfigure(8, &ch))
	r.beats2(20, apart...)
	m := r.take(1)
	k := slices.IndexFunc(m.answers, func(a raft.Answer) bool { return a.Ref == 8 })
	if k < 0 || m.answers[k].Outcome == raft.OutcomeUnknown ||
		2*live > want && !late && m.answers[k].Outcome != raft.OutcomeOK {
		t.Errorf("%d voters, dead %v, %+v: %+v", voters, apart, ch, m.answers)
	}
}
