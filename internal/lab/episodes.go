package lab

// This file pairs each injected fault with the simulator command that ends it. A story describes
// such a pair, called an episode, in one sentence.

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/internal/lab/judge"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// episode is one fault of the network or of a server, from its start to its end.
type episode struct {
	from, until raft.Time // until is step.Never if the fault does not end
	text        string    // a clause such as "S1 is cut off from the others"
	exception   string    // a sentence about a link that works again during a partition

	// One of the next three fields says which messages the fault affects.
	server raft.NodeID
	groups [][]raft.NodeID
	links  [][2]raft.NodeID

	again  bool // the story has told of the same fault before
	crash  bool // the server is down, and not paused
	cut    bool // healing the network ends the fault
	delays bool // the fault can delay messages, and not only lose them
}

// affects reports whether the fault applies to a message between two servers.
func (e *episode) affects(from, to raft.NodeID) bool {
	if e.groups != nil {
		return !slices.ContainsFunc(e.groups, func(g []raft.NodeID) bool {
			return slices.Contains(g, from) && slices.Contains(g, to)
		})
	}
	return e.server == from || e.server == to || slices.Contains(e.links, [2]raft.NodeID{from, to})
}

// sentence describes the episode in a story that ends at the given time. It has no full stop.
func (e *episode) sentence(end raft.Time) string {
	text := e.text
	if e.again {
		text += " again"
	}
	switch {
	case e.until > end:
		return text + e.exception
	case e.crash && clock(e.until) == clock(e.from):
		return text + " and restarts"
	case e.crash:
		return text + ", and restarts at " + clock(e.until)
	}
	return text + " until " + clock(e.until) + e.exception
}

// onset returns the words that put the start of the episode before its sentence.
func (e *episode) onset() string {
	if e.crash {
		return "At " + clock(e.from) + ", "
	}
	return "From " + clock(e.from) + ", "
}

func clock(t raft.Time) string { return fmt.Sprintf("%.3f s", float64(t)/float64(raft.Second)) }

// episodes is a list of faults in the order of their start.
type episodes []*episode

// episodesOf returns the faults of a run, except for those of single messages and threads.
func episodesOf(r *Run) (all episodes) {
	for i := range r.Actions {
		at, c := r.Actions[i].At, &r.Actions[i].Command
		switch c.Kind {
		case trace.CommandKill:
			all.end(at, func(e *episode) bool { return e.server == c.Node })
			all.begin(&episode{from: at, server: c.Node, crash: true,
				text: c.Node.String() + " crashes"})
		case trace.CommandPause:
			all.begin(&episode{from: at, server: c.Node, delays: true,
				text: c.Node.String() + " is paused"})
		case trace.CommandRestart, trace.CommandResume:
			all.end(at, func(e *episode) bool {
				return e.server == c.Node && e.crash == (c.Kind == trace.CommandRestart)
			})
		case trace.CommandHealAll:
			all.end(at, func(e *episode) bool { return e.cut })
		case trace.CommandPartition:
			all.end(at, func(e *episode) bool { return e.cut })
			if text := partitionText(c.Groups, r.Config.Nodes); text != "" {
				all.begin(&episode{from: at, groups: c.Groups, cut: true, text: text})
			}
		case trace.CommandCut, trace.CommandHeal, trace.CommandLink:
			all.changeLink(at, c)
		}
	}
	return all
}

// begin adds an episode. If the same fault is still active or has only just ended, that one goes
// on.
func (all *episodes) begin(e *episode) {
	e.until = step.Never
	for _, o := range *all {
		if o.text == e.text && o.until >= e.from && !e.crash && o.exception == "" {
			o.until = step.Never
			return
		}
	}
	*all = append(*all, e)
}

// end ends the active episodes that match.
func (all episodes) end(at raft.Time, match func(*episode) bool) {
	for _, e := range all {
		if e.until == step.Never && match(e) {
			e.until = at
		}
	}
}

// changeLink applies a command that cuts, degrades or repairs a link.
func (all *episodes) changeLink(at raft.Time, c *trace.Command) {
	links, name := [][2]raft.NodeID{{c.From, c.To}}, fmt.Sprintf("the link from %v to %v", c.From,
		c.To)
	if c.Both && c.Kind != trace.CommandLink {
		links = append(links, [2]raft.NodeID{c.To, c.From})
		name = fmt.Sprintf("the link between %v and %v", min(c.From, c.To), max(c.From, c.To))
	}

	active := slices.IndexFunc(*all, func(e *episode) bool {
		return e.until == step.Never && e.groups != nil && e.affects(c.From, c.To)
	})
	if c.Kind == trace.CommandCut {
		if active < 0 {
			all.begin(&episode{from: at, links: links, cut: true, text: name + " is cut"})
		}
		return
	}

	all.end(at, func(e *episode) bool {
		return (e.cut || c.Kind == trace.CommandLink) &&
			slices.ContainsFunc(links, func(l [2]raft.NodeID) bool {
				return slices.Contains(e.links, l)
			})
	})
	if active >= 0 && !c.Link.Cut && (*all)[active].exception == "" {
		(*all)[active].exception = fmt.Sprintf(", but %s works from %s on", name, clock(at))
	}

	if c.Kind == trace.CommandLink && c.Link != normalLink {
		all.begin(&episode{from: at, links: links, cut: c.Link.Cut || c.Link.Clog, delays: true,
			text: name + " is " + cmp.Or(c.Link.Fault(), "slow")})
	}
}

// partitionText describes a partition of n servers by the servers outside its largest group. It
// returns "" if all servers are in one group.
func partitionText(groups [][]raft.NodeID, n int) string {
	var largest, rest []raft.NodeID
	parts, grouped := 0, 0
	for _, g := range groups {
		if len(g) >= len(largest) {
			largest = g
		}
		parts, grouped = parts+min(len(g), 1), grouped+len(g)
	}
	for id := raft.NodeID(1); int(id) <= n; id++ {
		if !slices.Contains(largest, id) {
			rest = append(rest, id)
		}
	}
	switch {
	case len(rest) == 0:
		return ""
	case len(rest) == 1:
		return rest[0].String() + " is cut off from the others"
	case len(largest) <= 1:
		return "all servers are cut off from each other"
	case parts+n-grouped > 2: // a server that is in no group is alone
		return judge.Names(rest) + " are cut off from the others and split into groups"
	}
	return judge.Names(rest) + " are cut off from the others"
}
