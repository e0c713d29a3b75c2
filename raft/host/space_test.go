package host_test

import (
	"slices"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// tightBudget grants only the claims for deletes while waiting is set.
type tightBudget struct {
	raft.SpaceBudget
	waiting bool
}

func (b *tightBudget) ClaimLog(_ uint64, kind raft.LogClaim) bool {
	return !b.waiting || kind == raft.ClaimDelete
}

func TestOnlyRenewalsOvertakeAWriteThatWaitsForSpace(t *testing.T) {
	g, cfg, budget := &group{t: t}, config(1, 1), &tightBudget{waiting: true}
	cfg.Space, cfg.Frees = budget, new(machine.KV).Frees
	g.add(cfg, host.Options{Batch: true})
	o := g.elect()
	var refs []raft.Ref
	for _, op := range []machine.Op{machine.OpCreate, machine.OpDelete, machine.OpRenew, machine.OpPut} {
		c := machine.Command{Op: op, Key: "x"}
		refs = append(refs, o.h.Request(g.now, trace.EventID{}, op.String(), "x", "", c.Encode()))
	}
	for _, want := range [][]raft.Ref{{refs[2]}, {refs[2], refs[0], refs[1], refs[3]}} {
		o.h.Do(g.now)
		g.settle()
		var got []raft.Ref
		for _, a := range o.answers {
			got = append(got, a.ref)
		}
		if !slices.Equal(got, want) || outcomes(o)[raft.OutcomeOK] != len(want) {
			t.Fatalf("the requests %v were answered with %v, want %v", got, outcomes(o), want)
		}
		budget.waiting = false
	}
}
