package inspect

import (
	"slices"

	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// The maximum number of events that each search scans.
const (
	maxInFlight = 1 << 17 // from a message's Sent event to its end
	maxHandling = 1 << 13 // from its delivery to the reply
	gapWindow   = 1 << 11 // before a decision, for events that the receiver did not report
)

// located is an event with its ordinal. The zero value means that there is no such event.
type located struct {
	trace.Event
	ordinal uint64
}

func (l *located) found() bool { return l.Body != nil }

// delivery holds the recorded events of one copy of a message, up to the end of the timeline.
type delivery struct {
	message raft.Message
	copy    uint32
	sent    located
	end     located   // Delivered or Dropped
	notes   []located // the receiver's decisions that name the delivery as their cause
	reply   located

	next     uint64 // the ordinal at which the search continues
	received uint64 // the N of the receiver's latest event since the delivery
	gap      bool   // the receiver may have recorded notes that the source did not report

	causes  []Line
	checked *handling // derived from the fields above; nil after they have changed
}

// verdictKinds are the notes that are shown as the outcome of a message rather than on their own.
var verdictKinds = []raft.NoteKind{raft.NoteMessageIgnored, raft.NoteVoteGranted,
	raft.NoteVoteRefused, raft.NoteVoteDenied, raft.NoteVoteCounted, raft.NoteAppendRefused,
	raft.NoteTruncated, raft.NoteAppended, raft.NoteSnapshotInstalled, raft.NoteSnapshotProgress,
	raft.NoteProgress}

// deliveryOf returns the delivery to which an event belongs, or nil if it is not about a message
// that the timeline holds.
func deliveryOf(line *world.Timeline, ev *trace.Event, duplicate uint32) *delivery {
	id := ev.ID
	switch b := ev.Body.(type) {
	case trace.Sent:
	case trace.Delivered:
		id, duplicate = b.Msg, b.Copy
	case trace.Dropped:
		id, duplicate = b.Msg, b.Copy
	case trace.Duplicated:
		id, duplicate = b.Msg, b.Copy
	case trace.Rescheduled:
		id, duplicate = b.Msg, b.Copy
	case trace.Decided:
		cause := find(line, ev.Cause)
		arrival, ok := cause.Body.(trace.Delivered)
		// A note whose peer is the server itself does not describe how the delivered message was
		// handled, even if that message caused the note. An example is a candidate that counts its
		// own vote.
		if !ok || !slices.Contains(verdictKinds, b.Note.Kind) || b.Note.Peer == ev.ID.Node {
			return nil
		}
		id, duplicate = arrival.Msg, arrival.Copy
	default:
		return nil
	}

	sent := find(line, id)
	body, ok := sent.Body.(trace.Sent)
	if !ok || body.Message.Body == nil {
		return nil
	}
	return &delivery{message: body.Message, copy: duplicate, sent: sent, next: sent.ordinal + 1}
}

func find(line *world.Timeline, id trace.EventID) located {
	k, ok := line.Find(id)
	if !ok {
		return located{}
	}
	ev, _ := line.Event(k)
	return located{ev, k}
}

// search examines the events that were added to the timeline since the last call.
func (d *delivery) search(line *world.Timeline) {
	for d.next = max(d.next, line.First()); d.next < line.Len() && !d.complete(); d.next++ {
		ev, _ := line.Event(d.next)
		if !d.end.found() {
			d.awaitEnd(&ev)
		} else if ev.ID.Node == d.end.ID.Node && ev.ID.Boot == d.end.ID.Boot {
			d.addReceiverEvent(&ev)
		}
	}
}

func (d *delivery) complete() bool {
	if !d.end.found() {
		return d.next > d.sent.ordinal+maxInFlight
	}
	return d.end.Body.Kind() == trace.KindDropped || d.reply.found() ||
		d.next > d.end.ordinal+maxHandling
}

func (d *delivery) awaitEnd(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Delivered:
		if b.Msg == d.sent.ID && b.Copy == d.copy {
			d.end, d.received = located{*ev, d.next}, ev.ID.N
		}
	case trace.Dropped:
		if b.Msg == d.sent.ID && b.Copy == d.copy {
			d.end = located{*ev, d.next}
		}
	}
}

func (d *delivery) addReceiverEvent(ev *trace.Event) {
	// An input's notes are consecutive, so a gap after another event hides none of them.
	pending := len(d.notes) == 0 || d.notes[len(d.notes)-1].ID.N == d.received
	skips := ev.ID.N > d.received+1 || ev.Body.Kind() == trace.KindMissed
	if skips && pending && !d.gap {
		d.gap, d.checked = true, nil
	}
	d.received = max(d.received, ev.ID.N)
	if ev.Cause != d.end.ID {
		return
	}
	switch b := ev.Body.(type) {
	case trace.Decided:
		d.notes, d.checked = append(d.notes, located{*ev, d.next}), nil
	case trace.Sent:
		m := &b.Message
		if m.To == d.message.From && isRequest(d.message.Body) && !isRequest(m.Body) {
			d.reply, d.checked = located{*ev, d.next}, nil
		}
	}
}

func isRequest(body raft.Body) bool {
	switch body.(type) {
	case *raft.RequestVote, *raft.AppendEntries, *raft.InstallSnapshot, *raft.ReadIndex,
		*raft.TimeoutNow:
		return true
	}
	return false
}

// handledTime returns when the message was dropped, or when the receiver finished handling it.
func (d *delivery) handledTime() raft.Time {
	if len(d.notes) > 0 {
		return d.notes[len(d.notes)-1].At
	}
	return d.end.At
}

// handledAt returns the ordinal before which the receiver's state is the one that the message met.
// A server can handle several inputs in one step. It then records all deliveries first, and the
// notes of the earlier inputs come between this delivery and its own notes.
func (d *delivery) handledAt(line *world.Timeline) uint64 {
	if len(d.notes) > 0 {
		return d.notes[0].ordinal
	}
	at := d.end.ordinal
	for k := at + 1; k < d.next; k++ {
		ev, _ := line.Event(k)
		if ev.ID.Node != d.end.ID.Node {
			continue
		}
		switch kind := ev.Body.Kind(); {
		case kind == trace.KindDecided && !ev.Cause.None() && ev.Cause.N < d.end.ID.N:
			at = k + 1
		case kind == trace.KindDecided || kind == trace.KindSent:
			return at
		}
	}
	return at
}

// reportedAll reports whether a server's recent events before ordinal k are complete. A busy live
// server sends only a sample, and its displayed state then lags until the next key frame.
func reportedAll(line *world.Timeline, id raft.NodeID, k uint64) bool {
	if line.Header().Kind == trace.Simulation {
		return true
	}
	complete, last := true, uint64(0)
	for i := max(line.First(), k-min(k, gapWindow)); i <= k; i++ {
		if ev, ok := line.Event(i); ok && ev.ID.Node == id {
			// After a gap that is counted, NodeState.Known is false until the next key frame.
			missed, _ := ev.Body.(trace.Missed)
			fresh := ev.ID.N == 1 || missed.Count > 0
			followsGap := last != 0 && ev.ID.N > last+1
			complete = fresh || (complete && !followsGap)
			last = ev.ID.N
		}
	}
	return complete
}

// replyBody returns the body of the reply, or nil if there is none.
func (d *delivery) replyBody() raft.Body {
	sent, _ := d.reply.Body.(trace.Sent)
	return sent.Message.Body
}
