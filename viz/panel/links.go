package panel

// This file lists changes of links. A partition or a heal changes many links, with one event for
// each direction, and gets one row.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/eventicon"
	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/history"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// liveRewiring is the window in which link changes on a live cluster count as one action.
	liveRewiring = 250 * raft.Millisecond
	maxListed    = 9 // the links, sides or servers of one side that a row names
)

// rewiring is the newest action that has cut or healed links.
type rewiring struct {
	k       uint64 // of its row
	until   raft.Time
	changes []trace.LinkSet
	earlier int // how many of the changes are from earlier commands
}

// nextCommand ends the action if its last command has changed several links. A stroke across the
// stage is one action too, but has a command for each link.
func (w *rewiring) nextCommand() {
	if len(w.changes)-w.earlier > 2 {
		w.changes = w.changes[:0]
	}
	w.earlier = len(w.changes)
}

// includes reports whether a change belongs to the action, which changes no link twice.
func (w *rewiring) includes(at raft.Time, set trace.LinkSet) bool {
	return len(w.changes) > 0 && at <= w.until &&
		!slices.ContainsFunc(w.changes, func(l trace.LinkSet) bool {
			return l.From == set.From && l.To == set.To
		})
}

// link lists the k-th event, which sets one direction of a link.
func (b *Book) link(k uint64, ev *trace.Event, set trace.LinkSet, before *trace.State) {
	was, w := before.Link(set.From, set.To), &b.rewiring
	if set.Link == was {
		return
	}

	rewires := set.Link.Cut != was.Cut
	if i := b.find(w.k); rewires && w.includes(ev.At, set) && i < len(b.rows) &&
		b.rows[i].K == w.k {
		w.changes = append(w.changes, set)
		b.rows[i].Text = rewiringText(w.changes, before)
		if set.Link.Cut {
			b.rows[i].Icon = eventicon.Cut
		}
		return
	}

	row := Row{K: k, At: ev.At, Icon: eventicon.Heal, id: history.IDOf(ev.ID)}
	if set.Link.Fault() != "" {
		row.Icon = eventicon.Cut
	}
	row.Text, row.Section = eventtext.Sentence(ev, before, eventtext.VoiceOf(&b.header))
	b.add(row)

	if rewires {
		*w = rewiring{k: k, until: ev.At, changes: append(w.changes[:0], set)}
		if b.header.Clock == trace.Running {
			w.until += liveRewiring
		}
	}
}

// rewiringText describes the network after several changes. before is the state before the last.
func rewiringText(changes []trace.LinkSet, before *trace.State) string {
	last := changes[len(changes)-1]
	if len(changes) == 2 && changes[0].From == last.To && changes[0].To == last.From &&
		changes[0].Link.Cut == last.Link.Cut {
		return eventtext.CutText(changes) // both directions of one link
	}

	nodes := before.Nodes
	isCut := func(a, b int) bool {
		if nodes[a].ID == last.From && nodes[b].ID == last.To {
			return last.Link.Cut
		}
		return facts.Link(before, nodes[a].ID, nodes[b].ID).Cut
	}
	var sides facts.Sides
	sides.SplitBy(len(nodes), func(a, b int) bool { return !isCut(a, b) || !isCut(b, a) })

	var cuts []string
	onlyBetweenSides := true
	for a := range nodes {
		for b := range nodes {
			both := isCut(a, b) && isCut(b, a)
			if !isCut(a, b) || (both && b < a) {
				continue
			}
			onlyBetweenSides = onlyBetweenSides && sides.Of[a] != sides.Of[b]
			arrow := " → "
			if both {
				arrow = " ↔ "
			}
			cuts = append(cuts, nodes[a].ID.String()+arrow+nodes[b].ID.String())
		}
	}

	switch {
	case len(cuts) == 0:
		return "The network is healed: no link is cut"
	case !onlyBetweenSides:
		return "The cut links are now: " + joinSome(cuts, ", ")
	case sides.Count == 2 && len(changes) == 2*len(cuts) && !slices.ContainsFunc(changes, isHeal):
		return eventtext.CutText(changes) // no link was cut before, so the changes say everything
	}

	names := make([]string, sides.Count)
	for side := range names {
		var members []string
		for i := range nodes {
			if sides.Of[i] == side {
				members = append(members, nodes[i].ID.String())
			}
		}
		names[side] = joinSome(members, ", ")
	}
	return fmt.Sprintf("The network is split into %d sides: %s",
		sides.Count, joinSome(names, " | "))
}

func isHeal(l trace.LinkSet) bool { return !l.Link.Cut }

// joinSome joins the first maxListed items, and marks that there are more.
func joinSome(items []string, separator string) string {
	if len(items) > maxListed {
		items = append(items[:maxListed:maxListed], "…")
	}
	return strings.Join(items, separator)
}
