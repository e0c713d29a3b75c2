package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// Entries and snapshot pieces move from the sender's log to the receiver's, and look like the cells
// that they will become.

// maxMovingCells is the number of messages in flight above which entries are drawn as icons.
const maxMovingCells = 48

// stackShift is the distance between the entries of one message, in units.
const stackShift = 4

// fadeInDistance is the distance from the sender's log, in logical units, over which an entry in
// flight fades from transparent to opaque.
const fadeInDistance = 4

// payload returns the first and last log index that a message carries. ok is false if the message
// is not drawn as cells.
func (b *pen) payload(f *trace.Flight) (first, last raft.Index, ok bool) {
	l := &b.p.lay
	if l.round() || b.flights > maxMovingCells || len(l.ids) > maxDetailed {
		return 0, 0, false
	}
	switch m := f.Message.Body.(type) {
	case *raft.AppendEntries:
		if n := len(m.Entries); n > 0 {
			// If logs are hidden, only entries that write a value are shown.
			ok = l.shows.logs || (l.shows.values && m.Entries[n-1].Kind == raft.EntryCommand)
			return m.PrevIndex + 1, m.PrevIndex + raft.Index(n), ok
		}
	case *raft.InstallSnapshot:
		return m.Snapshot.Index, m.Snapshot.Index, l.shows.logs && m.Snapshot.Index > 0
	}
	return 0, 0, false
}

func isSnapshot(f *trace.Flight) bool {
	_, ok := f.Message.Body.(*raft.InstallSnapshot)
	return ok
}

// flyingCell is a message that is drawn as an entry or a snapshot piece in this frame.
type flyingCell struct {
	flight      *trace.Flight
	from, to    int // places
	first, last raft.Index
	path        cellPath
	t           float32 // the fraction of its path that the message has covered
	area        rect
	alpha       float32
}

// placeCells chooses the messages that are drawn as cells, and their areas. It leaves out a
// stationary message for which there is no space.
func (b *pen) placeCells() {
	all := &b.p.traffic
	all.cells = all.cells[:0]
	for i := 0; i < len(b.s.Flights) && b.flights <= maxMovingCells; i++ {
		f := &b.s.Flights[i]
		first, last, ok := b.payload(f)
		if !ok || b.waits(f) {
			continue
		}
		g, from, to, ok := b.visibleFlight(i)
		if !ok || g.fate != trace.Flying {
			continue
		}
		c := flyingCell{flight: f, from: from, to: to, first: first, last: last,
			path: b.cellPath(f, from, to, last), t: ease(g.t)}
		c.area = c.path.at(c.t)

		// The cell is translucent only while it lies on the sender's own entry. Anywhere else, its
		// text would mix with the text under it.
		c.alpha = min(hypot(c.area.x-c.path.src.x, c.area.y-c.path.src.y)/fadeInDistance, 1)
		if rest := b.restOf(f); rest > 0 && (c.t > 0 || f.Held || b.picked(targetOf(f))) {
			if area, ok := b.placeCell(&c); ok {
				c.area, c.alpha = c.area.mix(area, rest), mix(c.alpha, 1, rest)
			} else if rest > 0.5 {
				continue
			}
		}
		all.cells = append(all.cells, c)
	}
}

// hasCell reports whether a message is drawn as a cell in this frame.
func (b *pen) hasCell(f *trace.Flight) bool {
	for i := range b.p.traffic.cells {
		if b.p.traffic.cells[i].flight == f {
			return true
		}
	}
	return false
}

// drawCells draws the entries and snapshots in flight, with the oldest one on top.
func (b *pen) drawCells() {
	for i := len(b.p.traffic.cells) - 1; i >= 0; i-- {
		b.drawCell(&b.p.traffic.cells[i])
	}
}

// drawCell draws a message as a cell. Several entries form a stack with the last one on top.
func (b *pen) drawCell(c *flyingCell) {
	f, r, shapes := c.flight, c.area, len(b.p.drafts)
	b.showsArea(targetOf(f), r)
	switch m := f.Message.Body.(type) {
	case *raft.InstallSnapshot:
		b.drawPiece(f, m, r)
	case *raft.AppendEntries:
		top := len(m.Entries) - 1
		for depth := min(top, 2); depth > 0; depth-- {
			shift := stackShift * float32(depth)
			b.fillEntry(rect{r.x - shift, r.y - shift/2, r.hw, r.hh},
				cell{term: m.Entries[top-depth].Term})
		}
		b.drawEntry(r, cell{index: c.last, term: m.Entries[top].Term, showsTerm: b.isLesson(),
			holder: b.p.node(b.s, c.from)})
		if b.pointsAt(r) && c.first < c.last {
			b.p.tip.title = b.say.Entries(c.first, c.last)
		}
	}

	if b.picked(targetOf(f)) {
		b.outlineRect(r.grown(4), b.corner(r)+4, 2, b.t.Accent)
	} else {
		b.fade(shapes, c.alpha)
	}
	if f.Held {
		b.drawHoldSign()
	}
	b.done()
}
