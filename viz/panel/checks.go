package panel

import (
	"cmp"
	"strconv"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/check"
	"github.com/raftarium/raftarium/raft/trace"
)

func index(i raft.Index) string { return strconv.FormatUint(uint64(i), 10) }

var statuses = [...]Status{check.Holds: Holds, check.Broken: Broken,
	check.NotObservable: NotObservable, check.Partial: Partial}

// build says how each property stands at the play-head.
func (c *Checks) build(limits check.Limits, a *assessment.Assessment, s *trace.State) {
	c.Loss = status.LostWithMemory.About(a, status.Subject{})
	c.List, c.Holds, c.Note = c.List[:0], 0, ""
	if limits&check.MidRun != 0 {
		c.Note = "Checking began in the middle of the run. What happened earlier was not checked."
	}
	for _, p := range check.Properties() {
		standing, why := limits.Status(p.Name)
		c.List = append(c.List, Check{Name: p.Name, Section: p.Section, Title: p.Title,
			Text: p.Text, Status: statuses[standing], Why: why})
	}
	c.Gravest = assessment.Gravest(s.Broken)
	for i := range s.Broken {
		c.broke(&s.Broken[i])
	}
	for i := range c.List {
		if c.List[i].Status == Holds {
			c.Holds++
		}
	}
}

// broke marks a property; one that is not known here is added.
func (c *Checks) broke(v *trace.Violation) {
	for i := range c.List {
		if k := &c.List[i]; k.Name == v.Check {
			if k.Status != Broken {
				k.Status, k.Broken, k.Why = Broken, v.Text, ""
				k.Title = cmp.Or(titleOfRule(v), k.Title)
			}
			return
		}
	}
	title := titleOfOtherCheck(v.Check)
	c.List = append(c.List, Check{Name: v.Check, Section: v.Section, Title: title,
		Text: title, Status: Broken, Broken: v.Text})
}
