package narration

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Limits of a Past.
const (
	pastEvents     = 1024 // the minimum number of events that are read
	pastEventsKept = 8192 // replaces pastEvents if a message is pinned
	maxPastRecords = 512
)

// Past holds what a picture needs to draw messages and timers, and that trace.State lacks: the last
// messages on each link, and each server's last timer reset. Fill it with either Add or Follow. The
// zero Past is empty and ready to use.
type Past struct {
	Messages []PastMessage // in the order of sending
	servers  []PastServer

	line    *world.Timeline
	ordinal uint64 // the position in the timeline up to which events are read
	cursor  *world.Cursor
	start   uint64 // the position at which the cursor started
}

// PastMessage is the last message of its class on its link. Routine messages are recorded apart
// from the others, so that they do not replace them.
type PastMessage struct {
	trace.Flight
	Class   trace.Class
	Routine bool        // a heartbeat or an acknowledgement with no new information
	piece   uint32      // the chunk size of a snapshot transfer, or 0 if unknown
	Checks  raft.NodeID // the leader whose read it helps to confirm, or 0
	// The message is part of a search for the last entry that two logs share.
	probe   bool
	delayed bool // it is or was held on its way
	Faded   bool // its label has faded, and must not return when playback speeds up
}

// Follow sets the timeline that p reads, which may be nil, and the position in it: ordinal is the
// number of events that have happened. The events are read only when a picture needs them.
func (p *Past) Follow(line *world.Timeline, ordinal uint64) {
	if line != p.line {
		*p = Past{line: line}
	}
	p.ordinal = ordinal
}

// catchUp reads events up to the position set by Follow. depth is the minimum number of events
// before that position that must have been read.
//
// The first event depends only on the position, so playing and seeking produce the same records.
// It advances in steps of depth, which means that playback reads each event twice.
func (p *Past) catchUp(depth uint64) {
	if p.line == nil {
		return
	}
	start := (max(p.ordinal/depth, 1) - 1) * depth
	if p.cursor == nil || p.start != start || p.cursor.Ordinal() > p.ordinal {
		if p.cursor == nil {
			p.cursor = p.line.Cursor()
		}
		p.Messages, p.servers, p.start = p.Messages[:0], p.servers[:0], start
		p.cursor.SeekOrdinal(start)
	}
	for p.cursor.Ordinal() < p.ordinal {
		ev, ok := p.cursor.Step()
		if !ok {
			return
		}
		p.Add(&ev)
	}
}

// Add records the next event of the run.
func (p *Past) Add(ev *trace.Event) {
	switch body := ev.Body.(type) {
	case trace.Sent:
		p.sent(trace.Flight{Msg: ev.ID, Message: body.Message, Bytes: body.Bytes, SentAt: ev.At,
			Due: body.Due})
	case trace.Delivered:
		p.record(ev.ID.Node).received = body.Msg
		if m := p.Find(body.Msg); m != nil && m.Fate != trace.Arrived {
			m.Fate, m.FateAt = trace.Arrived, ev.At
			p.record(ev.ID.Node).countVote(&m.Message)
		}
	case trace.Saved:
		p.record(ev.ID.Node).count(countedReply{from: ev.ID.Node, match: body.Last.Index})
	case trace.Rescheduled:
		if m := p.Find(body.Msg); m != nil && body.Due == 0 {
			m.delayed = true
		}
	case trace.Dropped:
		if m := p.Find(body.Msg); m != nil && m.Fate == trace.Flying {
			m.Fate, m.FateAt, m.Why = trace.Died, ev.At, body.Why
		}
	case trace.Decided:
		p.record(ev.ID.Node).decided(ev.At, &body.Note)
	}
}

func (p *Past) sent(f trace.Flight) {
	from, to := f.Message.From, f.Message.To
	m := PastMessage{Flight: f, Class: ClassOf(&f.Message), Checks: p.checkedLeader(&f.Message)}
	switch body := f.Message.Body.(type) {
	case *raft.AppendEntries:
		before, ok := lastBody[*raft.AppendEntries](p, from, to)
		reply, _ := lastBody[*raft.AppendEntriesReply](p, to, from)
		m.probe = body.PrevIndex > 0 && facts.ReportsMismatch(reply)
		m.Routine = body.Heartbeat() && !m.probe && (!ok || body.Commit <= before.Commit)
	case *raft.AppendEntriesReply:
		before, ok := lastBody[*raft.AppendEntriesReply](p, from, to)
		entries := p.Last(to, from, Hide(trace.ClassAppend))
		// A reply that repeats a dropped acknowledgement is still news to the leader.
		last := p.Last(from, to, Hide(trace.ClassAppendReply))
		dropped := last != nil && last.Fate == trace.Died && !last.Routine
		isRedundant := ok && before.Success && body.Match <= before.Match && !dropped
		m.Routine = body.Success && (body.Match == 0 || entries == nil || isRedundant)
		m.probe = body.Success && body.Match > 0 && facts.ReportsMismatch(before)
		p.markProbes(to, from, body)
	case *raft.InstallSnapshot:
		m.piece = f.Bytes
		if body.Done && body.Offset > 0 { // the last piece may be shorter than the others
			m.piece = p.PieceSize(from, to)
		}
	case *raft.Foreign:
		m.Routine = m.Class == trace.ClassHeartbeat
	}

	p.Messages = slices.DeleteFunc(p.Messages, func(o PastMessage) bool {
		if o.Message.From != from || o.Message.To != to {
			return false
		}
		isSameKind := o.Class == m.Class && o.Routine == m.Routine && o.Checks == m.Checks
		arrivalMatters := o.Fate == trace.Flying && (o.Checks != 0 || o.delayed)
		return isSameKind && !arrivalMatters
	})

	if len(p.Messages) >= maxPastRecords {
		p.Messages = slices.Delete(p.Messages, 0, 1)
	}
	p.Messages = append(p.Messages, m)
}

// markProbes marks the requests on a link that a reply rejects because of their previous entry.
func (p *Past) markProbes(from, to raft.NodeID, reply *raft.AppendEntriesReply) {
	for i := 0; i < len(p.Messages) && facts.ReportsMismatch(reply); i++ {
		m := &p.Messages[i]
		if body, ok := m.Message.Body.(*raft.AppendEntries); ok && m.Message.From == from &&
			m.Message.To == to && body.PrevIndex == reply.Rejected {
			m.probe = true
		}
	}
}

// Find returns the record of a message, or nil.
func (p *Past) Find(id trace.EventID) *PastMessage {
	for i := len(p.Messages) - 1; i >= 0; i-- {
		if p.Messages[i].Msg == id {
			return &p.Messages[i]
		}
	}
	return nil
}

// Last returns the last message on a link that has one of the given classes, or nil.
func (p *Past) Last(from, to raft.NodeID, classes Hidden) *PastMessage {
	for i := len(p.Messages) - 1; i >= 0; i-- {
		m := &p.Messages[i]
		if m.Message.From == from && m.Message.To == to && classes.Has(m.Class) {
			return m
		}
	}
	return nil
}

// SnapshotFollowed reports whether the leader has sent its snapshot, or the snapshot has arrived,
// since a follower sent a reply. The snapshot repairs the log, so an earlier rejection is obsolete.
func (p *Past) SnapshotFollowed(reply *PastMessage) bool {
	m := p.Last(reply.Message.To, reply.Message.From, Hide(trace.ClassSnapshot))
	return m != nil && max(m.SentAt, m.FateAt) >= reply.SentAt
}

// LastOrDelayed is like Last, but prefers a delayed message that later ones have overtaken.
func (p *Past) LastOrDelayed(from, to raft.NodeID, classes Hidden) *PastMessage {
	last := p.Last(from, to, classes)
	for i := range p.Messages {
		m := &p.Messages[i]
		isDelayedOnLink := m.delayed && m.Message.From == from && m.Message.To == to
		if !isDelayedOnLink || !classes.Has(m.Class) {
			continue
		}
		// The variable last is not nil here, because m itself meets the conditions of p.Last.
		if m.Fate == trace.Flying || m.FateAt > last.SentAt {
			return m
		}
	}
	return last
}

// Superseded reports whether a message other than a routine one has since been sent on the link of
// the i-th message, in either direction.
func (p *Past) Superseded(i int) bool {
	m := &p.Messages[i].Message
	for j := i + 1; j < len(p.Messages); j++ {
		o := &p.Messages[j].Message
		isSameDirection := o.From == m.From && o.To == m.To
		isOppositeDirection := o.From == m.To && o.To == m.From
		if !p.Messages[j].Routine && (isSameDirection || isOppositeDirection) {
			return true
		}
	}
	return false
}

// PieceSize returns the size of the pieces in which a snapshot was last sent on a link, or 0.
func (p *Past) PieceSize(from, to raft.NodeID) uint32 {
	if m := p.Last(from, to, Hide(trace.ClassSnapshot)); m != nil {
		return m.piece
	}
	return 0
}

// lastBody returns the last body of type T that was sent on a link.
func lastBody[T raft.Body](p *Past, from, to raft.NodeID) (body T, ok bool) {
	for i := len(p.Messages) - 1; i >= 0 && !ok; i-- {
		if m := &p.Messages[i].Message; m.From == from && m.To == to {
			body, ok = m.Body.(T)
		}
	}
	return body, ok
}

// noPast stands in for a Moment.Past that is nil or not needed. It is never written.
var noPast Past
