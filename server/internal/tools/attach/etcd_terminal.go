package attach

// This file prints the conditions of an etcd cluster for an operator who has no browser. It
// assesses the same state as the web UI, and uses the same sentences.

import (
	"cmp"
	"regexp"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd/inference"
)

// printInterval is how often the terminal is brought up to date.
const printInterval = 500 * time.Millisecond

// polledHeader describes a polled cluster to an assessment.
var polledHeader = trace.Header{Clock: trace.Running, Caps: trace.Looked, Engine: "etcd"}

// terminal remembers what has been printed. Only the Cluster.loop goroutine accesses it.
type terminal struct {
	assessor assessment.Assessor
	open     []printedCondition
	// unmeasured has the members whose missing metrics have been reported.
	unmeasured assessment.List
	alarms     []string // see printAlarms
}

// printedCondition is a condition whose start has been printed, and whose end has not.
type printedCondition struct {
	assessment.Condition
	title string
}

// isContinuedBy reports whether a condition is the same as a printed one, or includes it. The two
// ends of a link can swap places, and a failed link becomes a part of its member's isolation.
func (p *printedCondition) isContinuedBy(c *assessment.Condition) bool {
	isRestart := func(k condition.Kind) bool {
		return k == condition.Restarted || k == condition.Restarting
	}
	isSameKind := c.Kind == p.Kind || (isRestart(c.Kind) && isRestart(p.Kind))
	return isSameKind && includes(c, &p.Condition)
}

// includes reports whether a condition concerns all servers that another one concerns.
func includes(c, other *assessment.Condition) bool {
	for _, id := range slices.Concat(other.Servers.IDs(), other.Peers.IDs()) {
		if !c.Concerns(id) {
			return false
		}
	}
	return true
}

// explainsGaps reports whether a printed condition explains why a member responds only now and
// then. A line for each gap would bury that condition.
func (t *terminal) explainsGaps(id raft.NodeID) bool {
	return slices.ContainsFunc(t.open, func(p printedCondition) bool {
		isSlow := p.Kind == condition.PollsSlow || p.Kind == condition.DiskSlow
		return p.Concerns(id) && (isSlow || p.Kind == condition.Restarting)
	})
}

// printConditions prints a line for each condition that has begun or ended since the last call.
func (c *Cluster) printConditions() {
	t := &c.terminal
	a := t.assessor.Assess(assessment.Input{State: c.hub.State(), Header: &polledHeader})
	for _, line := range t.update(a) {
		c.printf("%s", c.withNames(line))
	}
}

// update returns the lines that describe how an assessment differs from the previous one.
func (t *terminal) update(a *assessment.Assessment) (lines []string) {
	var open []printedCondition
	for i := range a.Conditions {
		c := &a.Conditions[i]
		answer := status.Explain(a, c)
		p := printedCondition{*c, answer.Title.Title()}

		k := slices.IndexFunc(t.open, func(old printedCondition) bool {
			return old.Kind == c.Kind && includes(&old.Condition, c) && includes(c, &old.Condition)
		})
		if k >= 0 {
			p.title = t.open[k].title
		} else {
			lines = append(lines, p.title+". "+answer.Text())
		}
		open = append(open, p)
	}

	var ended []string
	for _, old := range t.open {
		continues := func(c assessment.Condition) bool { return old.isContinuedBy(&c) }
		if old.Kind != condition.Restarted && !slices.ContainsFunc(a.Conditions, continues) {
			ended = append(ended, "no longer seen: "+old.title)
		}
	}
	t.open = open

	missing := status.MetricsMissing.About(a, status.Subject{})
	for _, id := range missing.Servers.IDs() {
		if !t.unmeasured.Has(id) {
			t.unmeasured = missing.Servers
			lines = append(lines, missing.Long())
		}
	}
	return append(ended, lines...)
}

// printOperations prints the transfers of leadership, and the operations that began and ended
// between two scrapes.
func (c *Cluster) printOperations(results []inference.Result) {
	for i := range results {
		r := &results[i]
		if r.Successor != 0 {
			c.printf("%s", c.withNames(r.Node.String()+" handed over leadership to "+
				r.Successor.String()+" on request"))
		}
		for _, f := range r.Finished {
			what := " was defragmented in "
			if f.Kind == condition.CatchingUp {
				what = " received a snapshot in "
			}
			c.printf("%s", c.withNames(r.Node.String()+what+status.RoundSpan(f.Length)))
		}
	}
}

// printAlarms prints the start and the end of the alarms that name no member. They are not
// conditions, because a condition is about a member. The web UI shows them with every member that
// lists them.
func (c *Cluster) printAlarms(active []string) {
	for _, name := range c.terminal.alarms {
		if !slices.Contains(active, name) {
			c.printf("no longer seen: etcd has a %s alarm that names no current member", name)
		}
	}
	for _, name := range active {
		if !slices.Contains(c.terminal.alarms, name) {
			c.printf("etcd has a %s alarm that names no current member. Writes are refused until "+
				"it is disarmed.", name)
		}
	}
	c.terminal.alarms = active
}

var nodePattern = regexp.MustCompile(`\bS\d+\b`)

// withNames adds each member's etcd name to its first mention in a line.
func (c *Cluster) withNames(line string) string {
	names := map[string]string{}
	for i := range c.members {
		names[c.model.node(c.members[i].ID).String()] = c.name(&c.members[i])
	}

	return nodePattern.ReplaceAllStringFunc(line, func(node string) string {
		name := cmp.Or(names[node], node)
		delete(names, node)
		return name
	})
}
