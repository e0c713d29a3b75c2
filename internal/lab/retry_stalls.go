package lab

// This file shortens runs without progress. Each replay of such a run lasts the whole liveness
// timeout, so the budget suffices for only a few, and the likeliest simplifications come first.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

// needsWrite reports whether only a run with a client's write can violate the wanted rule.
func (t *retrier) needsWrite() bool {
	return t.want.Check == "entriesCommit" || t.want.Check == "logsConverge" ||
		t.want.Check == judge.ReadsAnswered.Check
}

func writesOf(r *Run) []sim.Action {
	return slices.DeleteFunc(slices.Clone(r.Actions), func(a sim.Action) bool {
		return a.Command.Kind != trace.CommandPropose
	})
}

// simplifyStall replaces a run without progress by a simpler one that violates the same rule. It
// reports whether the result has no faults and only the requests that the rule needs.
func (t *retrier) simplifyStall(o *Outcome) bool {
	if t.want.Kind != verdict.Liveness {
		return false
	}
	var simplest []sim.Action
	if writes := writesOf(&o.Run); t.needsWrite() && len(writes) > 0 {
		simplest = writes[:1]
		if at := 2 * t.Timeout; writes[0].At > at {
			simplest[0].At, simplest[0].Command.Node = at, 0 // the client finds the leader
		}
	}
	for i := 0; i < judge.MinReads && t.want.Check == judge.ReadsAnswered.Check; i++ {
		simplest = append(simplest, sim.Action{
			Position: trace.Position{At: raft.Time(3+i) * t.Timeout},
			Command:  trace.Command{Kind: trace.CommandRead, Key: key}})
	}
	if t.tryActions(o, simplest) {
		return true
	}
	// While the lab waits for the cluster to recover, it keeps sending writes. One usually
	// suffices.
	actions, end := o.Run.Actions, len(o.Run.Actions)
	for end > 0 && actions[end-1].Command.Kind == trace.CommandPropose {
		end--
	}
	if t.needsWrite() {
		end++
	}
	if end < len(actions) {
		t.tryActions(o, actions[:end])
	}
	return false
}

// tryActions gives the run of o other actions if it then still fails, and reports whether it does.
func (t *retrier) tryActions(o *Outcome, actions []sim.Action) bool {
	r := o.Run
	r.Actions = slices.Clone(actions)
	r.End.At += raft.Second + 2*t.Timeout // it may fail a little later now
	at, failed := t.fails(r)
	if failed {
		r.End.At = at + 1
		o.Run = r
	}
	return failed
}
