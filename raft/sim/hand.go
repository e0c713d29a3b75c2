package sim

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// What is done by hand to messages on their way draws no chance. What is held is the network's no
// longer: released it arrives, whatever it was to come to, unless its link is cut then.

// mostCopies bounds what can be made by hand.
const mostCopies = 4096

// heldItem is a message that somebody holds, and since when.
type heldItem struct {
	item
	since raft.Time
}

// waiting is where a message on its way is.
type waiting uint8

const (
	inQueue waiting = iota // it flies
	inHand                 // somebody holds it
	inClog                 // its link is clogged
	inInbox                // its addressee is paused
)

// spot names a message on its way: the k-th of those that wait in one place.
type spot struct {
	where waiting
	k     int
	in    int // of a link or a server: which
}

// refusalOfHand says why nothing can be done to the messages that a command names.
func (c *Cluster) refusalOfHand(cmd *trace.Command) string {
	h := &cmd.Hand
	switch {
	case h.Act == 0 || h.Act >= trace.HandActs:
		return fmt.Sprintf("a simulation does not know how to do %d to a message", uint8(h.Act))
	case h.Act == trace.HandDelay && (h.By <= 0 || h.By > maxDelay):
		return fmt.Sprintf("a message can be delayed by more than 0 and at most %d s",
			int64(maxDelay/raft.Second))
	case h.Classes >= 1<<(trace.ClassOther+1):
		return "a simulation does not know these classes of message"
	}
	from := cmd.From
	if !h.Message.None() {
		from = h.Message.Node
	}
	for _, id := range [...]raft.NodeID{from, cmd.To} {
		if id != 0 && !c.known(id) {
			return fmt.Sprintf("there is no server %d; the servers are S1 to S%d",
				id, len(c.servers))
		}
	}
	spots := c.named(cmd)
	if len(spots) == 0 {
		if h.Message.None() {
			return "no such message is on its way"
		}
		return fmt.Sprintf("message %d of %v is not on its way: it has arrived, it was lost, or "+
			"it was never sent", h.Message.N, h.Message.Node)
	}
	why := ""
	for _, at := range spots {
		if why = c.refusalOfAct(h.Act, at); why == "" {
			return "" // what can be done is done to those to which it can be
		}
	}
	return why
}

// refusalOfAct says why something cannot be done to one message.
func (c *Cluster) refusalOfAct(act trace.HandAct, at spot) string {
	it := c.itemAt(at)
	switch to := c.server(it.node); {
	case act == trace.HandHold && at.where == inHand:
		return "it is already held"
	case act == trace.HandRelease && at.where == inQueue:
		return "it is not held"
	case act == trace.HandRelease && at.where == inInbox || act == trace.HandDeliver &&
		at.where == inInbox:
		return fmt.Sprintf("it has arrived at %v, which is paused and will receive it later", to.id)
	case act == trace.HandDelay && at.where != inQueue:
		return "it is held: release it first"
	case act == trace.HandDuplicate && c.copies == mostCopies:
		return fmt.Sprintf("%d messages were copied by hand in this run, and no more can be",
			mostCopies)
	case act == trace.HandDeliver && to.host == nil:
		return fmt.Sprintf("%v is down and receives nothing", to.id)
	}
	return ""
}

// named finds the messages that a command names, in the order of their plans.
func (c *Cluster) named(cmd *trace.Command) []spot {
	var spots []spot
	look := func(where waiting, in, k int, it *item) {
		if it.kind != dueDeliver && it.kind != dueDrop {
			return
		}
		h, m := &cmd.Hand, &it.msg
		if !h.Message.None() {
			if msgID(m) == h.Message && it.copy == h.Copy {
				spots = append(spots, spot{where, k, in})
			}
			return
		}
		if (cmd.From == 0 || m.From == cmd.From) && (cmd.To == 0 || m.To == cmd.To) &&
			h.Classes.Has(trace.ClassOf(m)) {
			spots = append(spots, spot{where, k, in})
		}
	}
	for k := range c.queue.len() {
		look(inQueue, 0, k, c.queue.item(k))
	}
	for k := range c.held {
		look(inHand, 0, k, &c.held[k].item)
	}
	for in := range c.links {
		for k := range c.links[in].held {
			look(inClog, in, k, &c.links[in].held[k])
		}
	}
	for in := range c.servers {
		for k := range c.servers[in].inbox {
			look(inInbox, in, k, &c.servers[in].inbox[k])
		}
	}
	slices.SortFunc(spots, func(a, b spot) int {
		return cmp.Compare(c.itemAt(a).seq, c.itemAt(b).seq)
	})
	return spots
}

func (c *Cluster) itemAt(at spot) *item {
	switch at.where {
	case inHand:
		return &c.held[at.k].item
	case inClog:
		return &c.links[at.in].held[at.k]
	case inInbox:
		return &c.servers[at.in].inbox[at.k]
	}
	return c.queue.item(at.k)
}

// handle does by hand what was asked for, to every message to which it can be done.
func (c *Cluster) handle(cmd *trace.Command) {
	act := cmd.Hand.Act
	var all []heldItem
	for _, at := range c.named(cmd) {
		if c.refusalOfAct(act, at) == "" {
			since := c.now
			if at.where == inHand {
				since = c.held[at.k].since
			}
			all = append(all, heldItem{*c.itemAt(at), since})
		}
	}
	for i := range all {
		c.handleOne(act, cmd.Hand.By, &all[i])
	}
}

func (c *Cluster) handleOne(act trace.HandAct, by raft.Time, it *heldItem) {
	switch act {
	case trace.HandDrop:
		c.takeOut(&it.item)
		it.why = uint8(trace.DropPerson)
		c.drop(&it.item)
	case trace.HandHold:
		c.takeOut(&it.item)
		it.since = c.now
		c.held = append(c.held, *it)
		c.replan(&it.item, 0)
	case trace.HandRelease:
		c.takeOut(&it.item)
		it.due += c.now - it.since
		c.letGo(it.item)
	case trace.HandDelay:
		c.takeOut(&it.item)
		it.due += by
		c.replan(&it.item, it.due)
		c.plan(it.at+by, it.item)
	case trace.HandDuplicate:
		it.due += c.now - it.since
		c.copyByHand(it.item)
	case trace.HandDeliver:
		c.takeOut(&it.item)
		it.kind, it.due, it.byHand = dueDeliver, c.now+1, true
		c.replan(&it.item, it.due)
		c.plan(it.due, it.item)
	}
}

// copyByHand lets a copy of a message go on beside it. The network's own copy of a message is 1.
func (c *Cluster) copyByHand(it item) {
	if c.copies == mostCopies {
		return
	}
	c.copies++
	it.copy, it.due = 1+c.copies, max(it.due, c.now+1)
	id := msgID(&it.msg)
	c.tell(trace.Network, id, trace.Duplicated{Msg: id, Copy: it.copy, Due: it.due})
	c.send(it)
}

// letGo lets a message go on with what is left of its way.
func (c *Cluster) letGo(it item) {
	it.due, it.byHand = max(it.due, c.now+1), true
	c.replan(&it, it.due)
	c.send(it)
}

// send sends a message on to where it is due. On a link that is cut it dies halfway.
func (c *Cluster) send(it item) {
	it.kind = dueDeliver
	at := it.due
	if c.link(it.msg.From, it.msg.To).Cut {
		it.kind, it.why = dueDrop, uint8(trace.DropCut)
		at -= (it.due - c.now) / 2
	}
	c.plan(at, it)
}

func (c *Cluster) replan(it *item, due raft.Time) {
	id := msgID(&it.msg)
	c.tell(trace.Network, id, trace.Rescheduled{Msg: id, Copy: it.copy, Due: due})
}

// takeOut takes a message out of where it waits.
func (c *Cluster) takeOut(it *item) {
	same := func(o *item) bool {
		return (o.kind == dueDeliver || o.kind == dueDrop) && o.copy == it.copy &&
			msgID(&o.msg) == msgID(&it.msg)
	}
	whether := func(o item) bool { return same(&o) }
	c.held = slices.DeleteFunc(c.held, func(h heldItem) bool { return same(&h.item) })
	l := c.link(it.msg.From, it.msg.To)
	l.held = slices.DeleteFunc(l.held, whether)
	s := c.server(it.node)
	s.inbox = slices.DeleteFunc(s.inbox, whether)
	c.queue = c.queue.without(same)
}
