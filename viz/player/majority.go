package player

// The majority hold. At the automatic speed, playback stands still for holdTime when a server wins
// an election or a leader commits the visitor's write or an example. The viewer can then see that a
// majority is enough, before the remaining replies arrive. Unlike Player.Hold, this does not pause
// the player.
//
// A decision is known only after the source has run past it, usually by one frame. Playback then
// trails the source until it has caught up. That does not count as rewinding: a command ends the
// hold and applies at the edge, without starting a branch.

import (
	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	holdTime = 600 * raft.Millisecond // wall time
	// After a hold, the replies in flight take lateReplyTime of wall time to arrive, unless that
	// needs a speed below minLateSpeed.
	lateReplyTime = 700 * raft.Millisecond
	minLateSpeed  = 1.0 / 200
	// burstWindow is the simulated time after a hold in which a commit does not start another.
	burstWindow = 10 * raft.Millisecond
	// maxTrail limits how far playback may trail the source. Only a cancelled seek exceeds it.
	maxTrail = 500 * raft.Millisecond
)

// majorityHold is the state of the latest hold. Seeking resets it.
type majorityHold struct {
	left      raft.Time // the remaining wall time
	at        raft.Time // the time of the decision, or 0
	lastReply raft.Time // when the last of the replies that were then in flight arrives
	trailing  bool      // playback has not caught up with the source yet
}

// elapse counts one frame, and reports whether playback stands still in it. The hold is rounded to
// the nearest number of frames.
func (h *majorityHold) elapse(wall raft.Time) bool {
	h.left -= wall
	if h.left <= wall/2 {
		h.left = 0
	}
	return h.left > 0
}

// limit reduces a speed at the time now, so that the late replies can be followed.
func (h *majorityHold) limit(speed float64, now raft.Time) float64 {
	if now >= h.lastReply {
		return speed
	}
	return min(speed, max(float64(h.lastReply-h.at)/float64(lateReplyTime), minLateSpeed))
}

// driveAndHold is like drive, but stops at the first decision that playback passes.
func (p *Player) driveAndHold(wall raft.Time) {
	// The effect of a command must be visible as soon as the command is answered.
	if !p.tempo.on || !p.playing || p.seek.on || p.hunt != nil || len(p.queue)+len(p.open) > 0 {
		p.hold.left = 0
		p.drive(wall)
	} else if !p.hold.elapse(wall) {
		p.show() // the cursor must not pass the events that a seek has skipped
		p.drive(wall)
		p.holdAtDecision()
	}
}

// holdAtDecision moves the cursor towards the playback position. If it passes a decision, it moves
// the position back to that decision and starts a hold.
func (p *Player) holdAtDecision() {
	c := p.cursor
	if p.exact {
		return
	}
	if !p.back && (p.err != nil || p.aim-c.State().At > maxTrail) {
		return
	}

	for ev, ok := c.Next(); ok && ev.At <= p.head; ev, ok = c.Next() {
		if (p.stop == 0 || ev.At < p.stop) && p.decides(ev) {
			p.startHold(ev.ID.Node, ev.At)
			return
		}
		c.Step()
	}
}

// decides reports whether the cursor's next event wins an election or commits one of p.requests.
func (p *Player) decides(ev *trace.Event) bool {
	d, _ := ev.Body.(trace.Decided)
	if d.Note.Kind != raft.NoteCommitAdvanced {
		return d.Note.Kind == raft.NoteBecameLeader
	}
	n := p.State().Node(ev.ID.Node)
	if n == nil || n.Role != raft.Leader || (p.hold.at > 0 && ev.At < p.hold.at+burstWindow) {
		return false
	}
	for _, r := range p.requests() {
		if term, _ := n.Log.TermAt(r.Index); r.IsWrite() && r.Status != receipts.Confirmed &&
			term == r.Term && n.Commit < r.Index && r.Index <= d.Note.Index {
			return true
		}
	}
	return false
}

// startHold steps past the decision and its immediate effects, and stops playback there. It stops
// at an event number, not a time: without jitter, the late replies have the same timestamp.
func (p *Player) startHold(leader raft.NodeID, at raft.Time) {
	c := p.cursor
	for ev, ok := c.Next(); ok && ev.At == at; ev, ok = c.Next() {
		if ev.ID.Node == leader && ev.Body.Kind() == trace.KindDelivered {
			break
		}
		c.Step()
	}
	p.head, p.place, p.exact, p.owed = at, c.Ordinal(), true, 0
	p.hold = majorityHold{left: holdTime, at: at, trailing: !p.back}
	for i := range c.State().Flights {
		if f := &c.State().Flights[i]; f.Fate == trace.Flying && f.Message.To == leader {
			p.hold.lastReply = max(p.hold.lastReply, f.Due)
		}
	}
}
