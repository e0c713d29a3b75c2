package lab

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/verdict"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Shrinking is bounded by counts, so that a seed gives the same verdict on every machine.
const (
	maxShrinkRuns = 400
	// shrinkBudget limits the total cost of the replays, in steps. A compiled Go program needs a
	// few seconds for it.
	shrinkBudget = 150_000
	// messageCost and startCost are the cost of passing on a message and of starting a process,
	// relative to a step in which only a timer fires.
	messageCost, startCost = 5, 250
)

// cost estimates the work that the run has taken so far, in steps.
func (c *cluster) cost() int {
	s := c.session
	return s.Steps + messageCost*s.Messages + startCost*s.Judge.Servers
}

// retrier replays the smaller variants of a failing run within shrinkBudget.
type retrier struct {
	*Lab
	ctx  context.Context
	want *judge.Rule
	left int // the remaining budget
	next int // the expected cost of a replay: that of the smallest failing run so far
}

func (l *Lab) newRetrier(ctx context.Context, o *Outcome) *retrier {
	return &retrier{Lab: l, ctx: ctx, want: o.Finding.Rule, left: l.shrinkBudget, next: o.cost}
}

// fails reports whether and when r violates the same rule as the original run. It returns false
// without a replay if the rest of the budget does not suffice for one.
func (t *retrier) fails(r Run) (raft.Time, bool) {
	if t.left < t.next || t.ctx.Err() != nil || t.needsWrite() && len(writesOf(&r)) == 0 {
		return 0, false
	}
	c, err := t.start(&r, engine.Config{})
	if err != nil {
		return 0, false
	}
	defer c.session.Close()
	c.replay(t.ctx, &r, t.recovered(c, &r))
	t.left -= c.cost()
	f := c.finding()
	if f == nil || f.Rule.Check != t.want.Check || f.Rule.Text != t.want.Text {
		return 0, false
	}
	t.next = c.cost()
	return c.Now(), true
}

// recovered returns a function that reports whether a replay can no longer violate the wanted
// liveness rule, because the cluster has recovered and only client requests remain. Such a replay
// need not wait for the liveness timeout.
func (t *retrier) recovered(c *cluster, r *Run) func() bool {
	var lastChange raft.Time
	for _, a := range r.Actions {
		if kind := a.Command.Kind; kind != trace.CommandPropose && kind != trace.CommandRead {
			lastChange = a.At
		}
	}
	return func() bool {
		j := c.session.Judge
		if t.want.Check == judge.ReadsAnswered.Check {
			return c.Now() > lastChange && j.AnswersReads()
		}
		return t.want.Kind == verdict.Liveness && c.Now() > lastChange &&
			(j.Recovered() || j.MajorityCommits() || !t.needsWrite() && j.HasSettled())
	}
}
