package lab

// This file shortens runs without progress. Each failing replay of such a run lasts the whole
// liveness timeout, so the budget suffices for only a few. The likeliest simplifications therefore
// come first, and a replay ends as soon as it can no longer fail.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/sim"
	"github.com/raftarium/raftarium/raft/trace"
)

func (t *retrier) isStall() bool { return t.want.Kind == verdict.Liveness }

// needsWrite reports whether only a run with a client's write can violate the wanted rule.
func (t *retrier) needsWrite() bool {
	return t.want.Check == "entriesCommit" || t.want.Check == "logsConverge" || t.needsReads()
}

func (t *retrier) needsReads() bool { return t.want.Check == judge.ReadsAnswered.Check }

func isWrite(a sim.Action) bool { return a.Command.Kind == trace.CommandPropose }

// lastChange returns the number of actions up to the last one that is not a client's request.
func lastChange(actions []sim.Action) int {
	n := len(actions)
	for n > 0 && (isWrite(actions[n-1]) || actions[n-1].Command.Kind == trace.CommandRead) {
		n--
	}
	return n
}

// lacksWrite reports whether the wanted rule needs a write that r does not have.
func (t *retrier) lacksWrite(r *Run) bool {
	return t.needsWrite() && !slices.ContainsFunc(r.Actions, isWrite)
}

// cannotStall returns a function that reports whether a replay can no longer violate the wanted
// liveness rule. That is so if only client requests remain, and the cluster has either recovered,
// or keeps a fault that the rule does not allow.
func (t *retrier) cannotStall(c *cluster, r *Run) func() bool {
	var quietFrom raft.Time
	if n := lastChange(r.Actions); n > 0 {
		quietFrom = r.Actions[n-1].At
	}
	j, needsHealth := c.session.Judge, t.want.NeedsHealth()
	return func() bool {
		switch {
		case !t.isStall() || c.Now() <= quietFrom:
			return false
		case needsHealth && j.HasFaults():
			return true
		case t.needsReads():
			return j.AnswersReads()
		case j.Recovered() || j.MajorityCommits():
			return true
		}
		return needsHealth && !t.needsWrite() && j.HasSettled()
	}
}

// simplifyStall replaces a run without progress by a simpler one that violates the same rule. It
// reports whether the result has no faults and only the requests that the rule needs.
func (t *retrier) simplifyStall(o *Outcome) bool {
	if !t.isStall() {
		return false
	}
	if t.tryActions(o, t.simplestActions(o.Run)) {
		return true
	}
	// While the lab waits for the cluster to recover, it keeps sending writes. One usually
	// suffices.
	n := lastChange(o.Run.Actions)
	if t.needsWrite() {
		n++
	}
	if n < len(o.Run.Actions) {
		t.tryActions(o, o.Run.Actions[:n])
	}
	return false
}

// simplestActions returns the requests that the wanted rule needs, for the first leader of a run
// without faults.
func (t *retrier) simplestActions(r Run) []sim.Action {
	k := slices.IndexFunc(r.Actions, isWrite)
	if !t.needsWrite() || k < 0 {
		return nil
	}
	write := r.Actions[k]
	r.Actions = nil
	c, err := t.start(t.ctx, &r, engine.Config{})
	if err != nil {
		return nil
	}
	defer c.session.Close()
	c.replay(t.ctx, &r, func() bool { return c.session.Judge.Leader() != 0 })
	t.spend(c)
	write.At, write.Command.Node = c.Now()+2*roundTrip, c.session.Judge.Leader()
	actions := []sim.Action{write}
	for i := 0; i < judge.MinReads && t.needsReads(); i++ {
		actions = append(actions, sim.Action{
			At:      actions[i].At + t.Timeout,
			Command: trace.Command{Kind: trace.CommandRead, Node: write.Command.Node, Key: key}})
	}
	return actions
}

// tryActions gives the run of o other actions if it then still fails, and reports whether it does.
func (t *retrier) tryActions(o *Outcome, actions []sim.Action) bool {
	r := o.Run
	r.Actions = slices.Clone(actions)
	at, failed := t.fails(r)
	if failed {
		r.End.At = at + 1
		o.Run = r
	}
	return failed
}
