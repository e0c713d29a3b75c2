package player

import (
	"github.com/raftarium/raftarium/internal/traces/world"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	huntWork  = 2048 // events that are looked at in a tick
	huntChunk = 2048 // and at once on the way back
	huntMost  = 1 << 20

	putOff = "Stopped before that happened."
)

// Until says what the play-head shall run to: the first event by which it is so.
type Until struct {
	What  string      // a name of untils
	Node  raft.NodeID // whom it is about; 0 for anybody
	Value uint64      // of commit and term: at least that index or term; 0 for the next
	Back  bool        // to the last one before the play-head
}

// hunt is the way to something that may come. For it a driven source runs, for an hour of its time
// or a million events; of a running one it is waited for.
type hunt struct {
	until  Until
	of     came
	ticket uint64
	cursor *world.Cursor
	from   raft.Time
	limit  raft.Time // no driven source runs further
	most   uint64    // nor beyond so many events
	before uint64    // on the way back: what comes later was looked at
}

// RunUntil takes the play-head to the first event by which something is so, and holds there. The
// desk has the answer under the ticket when it stands there, or when that does not come. The error
// says that it cannot be looked for.
func (p *Player) RunUntil(u Until, ticket uint64) error {
	if !p.started {
		return errNotReady
	}
	of := cameNamed(u.What)
	if of == 0 {
		return errNoUntil
	}
	p.stopWork()
	p.show() // the play-head may have moved since the last tick
	if v := sight(p.cursor.State(), 0, u.Node); u.Value > 0 && !u.Back &&
		(of == cameTerm && uint64(v.term) >= u.Value ||
			of == cameCommit && uint64(v.most) >= u.Value) {
		return errAlready
	}
	k := p.cursor.Ordinal()
	p.hunt = &hunt{until: u, of: of, ticket: ticket, cursor: p.line.Cursor(), from: p.head,
		limit: p.reached + seekLimit, most: p.line.Len() + huntMost, before: k}
	p.hunt.cursor.SeekOrdinal(k)
	p.playing = true // what runs can be held
	return nil
}

// Stands gives the event behind which the play-head holds after a step or a run to something; false
// if it stands at a moment.
func (p *Player) Stands() (k uint64, ok bool) {
	return p.place - 1, p.exact && !p.playing && p.place > 0
}

// chase looks on for a tick, and has a driven source go on when all that it gave was looked at.
func (p *Player) chase() {
	h := p.hunt
	if h.until.Back {
		p.chaseBack()
		return
	}
	if h.look(h.cursor.Ordinal()+huntWork, true) > 0 {
		p.caught(h.cursor.Ordinal())
		return
	}
	switch {
	case h.cursor.Ordinal() < p.line.Len():
	case p.over:
		p.endHunt("It does not happen before this recording ends.")
	case p.err != nil:
		p.endHunt("The run ended before it happened.")
	case p.header.Clock == trace.Running:
	case p.reached >= h.limit || p.line.Len() >= h.most:
		p.endHunt("It has not happened by " + Stamp(p.reached) + ".")
	case len(p.queue) > 0 && p.reached >= p.aim: // what somebody does comes first
	default:
		if !p.seek.on {
			p.back = false
			p.seek = stretch{on: true, goal: h.limit, slice: firstSlice}
			p.aim = max(p.aim, p.ahead())
		}
		p.run()
	}
}

// chaseBack looks at one stretch of events before those that were looked at, and takes the last one
// in it.
func (p *Player) chaseBack() {
	h := p.hunt
	first := p.line.First()
	if h.before <= first+1 {
		p.endHunt("There is no earlier one.")
		return
	}
	from := max(h.before-min(h.before, huntChunk), first)
	h.cursor.SeekOrdinal(from)
	k := h.look(h.before-1, false) // behind the last event before it the play-head stands already
	if h.before = from + 1; k > 0 {
		p.caught(k)
	}
}

// look takes events up to an ordinal and gives the place behind the first that is looked for, where
// it stops, or behind the last; 0 for none.
func (h *hunt) look(end uint64, stops bool) (found uint64) {
	for h.cursor.Ordinal() < end && !(stops && found > 0) {
		next, ok := h.cursor.Next()
		if !ok {
			break
		}
		if k := next.Body.Kind(); k == trace.KindSent || k == trace.KindDelivered {
			h.cursor.Step() // half of all, by which nothing becomes so
			continue
		}
		who := next.ID.Node
		was := sight(h.cursor.State(), who, h.until.Node)
		ev, _ := h.cursor.Step()
		now := sight(h.cursor.State(), who, h.until.Node)
		if h.came(&ev, &was, &now)&h.of != 0 {
			found = h.cursor.Ordinal()
		}
	}
	return found
}

// caught lets the play-head stand behind k events. Links that are cut together are seen together.
func (p *Player) caught(k uint64) {
	for at := p.line.At(k - 1); p.cuts(k-1) && p.cuts(k) && p.line.At(k) == at; {
		k++
	}
	p.endHunt("")
	p.stand(k)
	p.back = p.back || p.header.Clock == trace.Running // it would go on with the edge
}

func (p *Player) cuts(k uint64) bool {
	ev, ok := p.line.Event(k)
	return ok && ev.Body.Kind() == trace.KindLinkSet
}

// endHunt ends a hunt and says why it has come to nothing, if so. Whatever moves the play-head
// calls it: inlined there it would weigh kilobytes.
//
//go:noinline
func (p *Player) endHunt(why string) {
	if h := p.hunt; h != nil {
		p.hunt, p.seek, p.playing = nil, stretch{}, false
		p.desk.Settle(h.ticket, why == "", why)
	}
}

// interruptHunt cancels RunUntil, because the user has asked for something else.
func (p *Player) interruptHunt() {
	if h := p.hunt; h != nil {
		p.hunt, p.seek, p.playing = nil, stretch{}, false
		p.desk.interrupt(h.ticket, putOff)
	}
}
