package panel

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Branch returns a new book with the first k events of this one, the last of them at a moment; s is
// the state then.
func (b *Book) Branch(k uint64, at raft.Time, s *trace.State) *Book {
	c := &Book{header: b.header, rows: slices.Clone(b.rows[:b.find(k)]),
		lanes: b.lanes.branch(at, s)}
	for i := range c.rows {
		r := &c.rows[i]
		r.again = slices.Clone(among(r.again, k))
		r.retries = slices.Clone(among(r.retries, k))
	}
	for _, v := range b.violations {
		if v.k < k {
			c.violations = append(c.violations, v)
		}
	}
	for _, a := range b.acks {
		if a.k < k {
			c.acks = append(c.acks, a)
		}
	}
	for _, e := range b.cuts {
		if e.at <= at {
			c.cuts = append(c.cuts, e)
		}
	}
	return c
}

// branch gives the lanes as they were at a moment. What began or ended in it may belong to what was
// left behind: the state tells.
func (l *lanes) branch(at raft.Time, s *trace.State) (c lanes) {
	for _, lane := range l.nodes {
		if !slices.ContainsFunc(s.Nodes, func(n trace.NodeState) bool { return n.ID == lane.ID }) {
			continue // it came later
		}
		own := Lane{ID: lane.ID}
		for _, s := range lane.Spans {
			if s.From <= at {
				own.Spans = append(own.Spans, s)
			}
		}
		if k := len(own.Spans); k > 0 {
			own.Spans[k-1].To = -1
		}
		c.nodes = append(c.nodes, own)
	}
	for i := range s.Nodes {
		c.span(at, &s.Nodes[i])
	}
	for _, f := range l.faults {
		if f.From >= at {
			break
		}
		if f.To >= at {
			f.To = -1
		}
		c.faults = append(c.faults, f)
	}
	c.wrong(at, s)
	for _, f := range l.flags {
		if f.At <= at {
			c.flags = append(c.flags, f)
		}
	}
	return c
}
