package lab

import (
	"context"

	"github.com/raftarium/raftarium/internal/lab/engine"
	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/raft"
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

	failedAt raft.Time // when the last failing replay failed
}

func (l *Lab) newRetrier(ctx context.Context, o *Outcome) *retrier {
	return &retrier{Lab: l, ctx: ctx, want: o.Finding.Rule, left: l.shrinkBudget - o.spent,
		next: o.cost}
}

// spend charges a replay to the budget.
func (t *retrier) spend(c *cluster) {
	t.left -= c.cost()
	if t.shrinking != nil {
		t.shrinking(100 * (t.shrinkBudget - max(t.left, 0)) / max(t.shrinkBudget, 1))
	}
}

// fails reports whether and when r violates the same rule as the original run. It returns false
// without a replay if the rest of the budget does not suffice for one.
func (t *retrier) fails(r Run) (raft.Time, bool) {
	if t.left < t.next || t.ctx.Err() != nil || t.lacksWrite(&r) {
		return 0, false
	}
	if t.isStall() {
		r.End.At += 4 * t.Timeout // a simpler run may reach the liveness timeout a little later
	}
	c, err := t.start(t.ctx, &r, engine.Config{})
	if err != nil {
		return 0, false
	}
	defer c.session.Close()
	c.replay(t.ctx, &r, t.cannotStall(c, &r))
	t.spend(c)
	f := c.finding()
	if f == nil || f.Rule.Check != t.want.Check || f.Rule.Text != t.want.Text {
		return 0, false
	}
	t.next, t.failedAt = c.cost(), c.Now()
	return c.Now(), true
}
