package check

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// This file finds the gaps that no Missed event announces. A server that is killed cannot report
// its last events. A recorder that moves to another hub gets no notice from release 0.12 or earlier
// if that hub has just started. Such gaps show in the event numbers, which each server counts up
// from 1 after each start.

// streamPosition records the last event that has arrived from one real server.
type streamPosition struct {
	boot uint32
	last uint64 // the number of the last event that was seen, or that a key frame includes
	// inferred is the number of the last event that is known only from a receipt.
	inferred uint64
	logEnd   raft.Index

	ended  bool // it has shut down, or a supervisor has seen it exit
	silent bool // the hub has lost contact with it
	// unconfirmed is set when the stream moves to another hub, and cleared by the server's next
	// event.
	unconfirmed bool
	// killed is set when the server starts without a preceding shutdown, and cleared by the next
	// key frame.
	killed bool
	// hasCuts is set once a link of the server was cut by a command.
	hasCuts bool
}

// checkContinuity advances the positions of the servers, and records the gaps that ev reveals. It
// returns false if ev is older than events that were already seen.
func (c *Coverage) checkContinuity(ev *trace.Event) (isNew bool) {
	switch b := ev.Body.(type) {
	case trace.Missed:
		return true
	case trace.KeyFrame:
		c.continueAtKeyFrame(ev.ID, b.State)
		return true
	case trace.Silent:
		c.server(b.Node).stream.silent = true
	case trace.Crashed:
		c.server(b.Node).stream.ended = true
	case trace.LinkSet:
		c.linkWasSet(b.From, b.To)
	case trace.Delivered:
		c.requireSent(b.Msg)
	}

	if !isServer(ev.ID.Node) {
		return true
	}
	return c.advance(ev)
}

func isServer(id raft.NodeID) bool { return id != 0 && id < raft.FirstOutsider }

// advance moves a server's position to one of its events.
func (c *Coverage) advance(ev *trace.Event) (isNew bool) {
	id := ev.ID
	p := &c.server(id.Node).stream
	if ev.How == trace.Inferred {
		if c.numbered && id.Boot == p.boot {
			p.inferred = max(p.inferred, id.N)
		}
		return true
	}

	if c.numbered && p.includes(id) {
		c.revealGap(id.Node)
		return false
	}

	_, starts := ev.Body.(trace.Started)
	switch {
	case starts:
		c.restarted(p)
	case p.boot == 0: // the checker knows nothing about the server until a key frame
	case id.Boot > p.boot:
		c.limits |= ElectionGaps // the term and vote that it started with are not known
		c.revealGap(id.Node)
	case c.numbered && c.skips(p, id.N-1):
		c.revealGap(id.Node)
	}

	p.moveTo(id.Boot, id.N)
	_, p.ended = ev.Body.(trace.Stopped)
	p.silent = false
	return true
}

// includes reports whether an event is at or before the position.
func (p *streamPosition) includes(id trace.EventID) bool {
	return id.Boot < p.boot || (id.Boot == p.boot && id.N <= p.last)
}

func (p *streamPosition) moveTo(boot uint32, last uint64) {
	if boot != p.boot {
		p.boot, p.last, p.inferred = boot, 0, 0
	}
	p.last = max(p.last, last)
	p.unconfirmed = false
}

// skips reports whether events are missing after a position, up to the given number.
func (c *Coverage) skips(p *streamPosition, upTo uint64) bool {
	// A hub drops a LinkSet event that repeats another report, so its number is skipped. A server
	// can report two links, one in each direction, for each other server.
	var repeatedReports uint64
	if p.hasCuts {
		repeatedReports = 2 * uint64(len(c.servers)-1)
	}
	return upTo > p.last+repeatedReports
}

func (c *Coverage) linkWasSet(from, to raft.NodeID) {
	c.server(from).stream.hasCuts = true
	c.server(to).stream.hasCuts = true
}

// restarted handles a start. If the previous process did not shut down, the hub that was connected
// to it has received all that it had sent. That says nothing if the stream has left that hub.
func (c *Coverage) restarted(p *streamPosition) {
	if p.boot == 0 || p.ended {
		return
	}
	p.killed = true
	c.add(Gaps, p.unconfirmed)
}

// requireSent handles the receipt of a message. A hub never puts a receipt before the send.
func (c *Coverage) requireSent(msg trace.EventID) {
	if !c.numbered || !isServer(msg.Node) {
		return
	}
	p := &c.server(msg.Node).stream
	if p.includes(msg) {
		return
	}

	switch {
	case p.boot == 0: // the sender's stream has not begun yet
		c.limits |= MidRun
		c.revealed = append(c.revealed, msg.Node)
	case msg.Boot > p.boot:
		c.revealGap(msg.Node)
	case msg.N > p.inferred:
		p.inferred = msg.N
		c.revealGap(msg.Node)
	}
}

func (c *Coverage) continueAtKeyFrame(id trace.EventID, state *trace.State) {
	if state == nil {
		return
	}
	// The key frames that a trace.Writer adds have the boot number 1.
	if id.Node == trace.FirstHub && id.Boot > 1 {
		c.followHub(id)
	}
	for _, l := range state.Links {
		c.linkWasSet(l.From, l.To)
	}

	for i := range state.Nodes {
		f := &state.Nodes[i]
		p := &c.server(f.ID).stream
		if !f.Known || p.isAheadOf(f) {
			p.silent = p.silent || f.Silent
			continue
		}

		hasRestarted := f.Boot > p.boot
		if p.boot != 0 && (hasRestarted || c.skips(p, f.LastN)) {
			c.add(ElectionGaps, hasRestarted)
			c.revealGap(f.ID)
		}
		if hasRestarted || f.LastN > p.last {
			p.moveTo(f.Boot, f.LastN)
		}
		p.ended, p.silent = !f.Alive, f.Silent
	}
}

// isAheadOf reports whether a server's state in a key frame is out of date.
func (p *streamPosition) isAheadOf(f *trace.NodeState) bool {
	return f.Boot < p.boot || (f.Boot == p.boot && f.LastN < max(p.last, p.inferred))
}

// followHub notices from the ID of a key frame that the stream has moved to another hub. A hub's
// boot number is the second in which it started, and its event numbers grow.
func (c *Coverage) followHub(key trace.EventID) {
	previous := c.hubKeyFrame
	c.hubKeyFrame = key
	hasMoved := !previous.None() && (key.Boot != previous.Boot || key.N < previous.N)

	for i := range c.servers {
		p := &c.servers[i].stream
		if hasMoved {
			p.unconfirmed = p.boot != 0
			c.add(Gaps, p.killed) // the new hub's events can precede its first key frame
		}
		p.killed = false
	}
}

// revealGap records a gap that no event has announced.
func (c *Coverage) revealGap(id raft.NodeID) {
	c.gap(id)
	c.revealed = append(c.revealed, id)
}

// hasSilentServer reports whether a server may be running although its events do not arrive.
func (c *Coverage) hasSilentServer() bool {
	for i := range c.servers {
		p := &c.servers[i].stream
		if p.boot != 0 && !p.ended && (p.silent || p.unconfirmed) {
			return true
		}
	}
	return false
}
