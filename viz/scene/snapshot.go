package scene

import (
	"cmp"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// A snapshot is drawn as a block in place of the entries that it covers. A large one is sent in
// numbered chunks ("pieces"). The receiver's log stays as it is until the snapshot is installed.

// pieceSize returns the size of the pieces in which a snapshot is sent on a link; 0 if unknown.
func (b *pen) pieceSize(from, to raft.NodeID) uint64 {
	for i := 0; i < len(b.s.Flights) && b.flights <= maxMovingCells; i++ {
		f := &b.s.Flights[i]
		if m, ok := f.Message.Body.(*raft.InstallSnapshot); ok && !m.Done &&
			f.Message.From == from && f.Message.To == to {
			return uint64(f.Bytes)
		}
	}
	return uint64(b.say.Past.PieceSize(from, to))
}

// pieceCount returns the number of pieces in a snapshot, given the snapshot size and the piece size
// in bytes. It returns 0 if the piece size is unknown (0).
func pieceCount(size, piece uint64) uint64 {
	if piece == 0 {
		return 0
	}
	return (size + piece - 1) / piece
}

// incomingArea returns where the pieces of a snapshot collect: after a server's log, or in a bar
// below the log if that is full.
func (b *pen) incomingArea(place int) rect {
	log := b.p.places[place].log
	left := log.left()
	if last := b.p.node(b.s, place).Log.Last().Index; last > 0 {
		left = b.slot(place, last).right() + columnGap
	}
	if free := log.right() - left; free >= 48 {
		return rectAt(left, log.top(), min(free, 240), 2*log.hh)
	}
	return rect{log.x, log.bottom() + 3, log.hw, 2.5}
}

// drawIncoming shows how much of a snapshot has arrived, once the first of several pieces has.
func (b *pen) drawIncoming(place int, n *trace.NodeState) {
	t := b.say.Incoming(n)
	if t.Offset == 0 {
		return
	}

	r, piece := b.incomingArea(place), b.pieceSize(t.From, n.ID)
	count := pieceCount(t.Size, piece)
	b.reserve(r)
	b.mark(markSnapshot, r)
	b.outlineRect(r, b.corner(r), 1.5, b.t.Ink2)

	r = r.grown(-min(2, r.hh/2))
	if count == 0 || r.hh < 4 || 2*r.hw < float32(count)*14 {
		done := r.part(0, float32(float64(t.Offset)/float64(max(t.Size, 1))))
		b.fillRect(done, b.corner(done), b.t.Ink2)
		return
	}

	for i := range count {
		part := r.part(float32(i)/float32(count), float32(i+1)/float32(count)).grown(-1)
		fill, ink := b.t.Stage, b.t.Ink2
		if (i+1)*piece <= t.Offset {
			fill, ink = b.t.Ink2, b.t.Card
		}
		b.fillRect(part, 3, fill)
		b.writeIn(part, theme.TextSmall, ink, b.say.Around("piece ", i+1, ""),
			b.say.Number(narration.Plain, i+1))
	}
}

// pieceOf returns the 1-based number of the snapshot piece in a message, and the total number of
// pieces. Both are 0 if the piece size is unknown.
func (b *pen) pieceOf(f *trace.Flight, m *raft.InstallSnapshot) (number, count uint64) {
	piece := b.pieceSize(f.Message.From, f.Message.To)
	count = pieceCount(m.Snapshot.Size, piece)
	if count == 0 {
		return 0, 0
	}
	return min(m.Offset/piece+1, count), count
}

// pieceEnds returns where a piece of a snapshot starts and where it lands. A whole snapshot lands
// on the entries that it replaces.
func (b *pen) pieceEnds(f *trace.Flight, m *raft.InstallSnapshot, from, to int) (src, dst rect) {
	src = b.columns(from, 1, m.Snapshot.Index)
	if number, count := b.pieceOf(f, m); count > 1 {
		lo, hi := float32(number-1)/float32(count), float32(number)/float32(count)
		return src.part(lo, hi), b.incomingArea(to).part(lo, hi)
	}
	log := b.p.places[to].log
	return src, rectAt(log.left(), log.top(), 2*src.hw, 2*log.hh)
}

// drawPiece draws a snapshot in flight, or a piece of one. A whole snapshot looks as it does in the
// log of its sender.
func (b *pen) drawPiece(f *trace.Flight, m *raft.InstallSnapshot, r rect) {
	b.outlineRect(r.grown(1.5), b.corner(r)+1.5, 2, b.t.Card)
	number, count := b.pieceOf(f, m)
	switch sender := b.s.Node(f.Message.From); {
	case count > 1:
		b.drawBlock(r, "snapshot", b.say.PieceText(number, count))
	case sender.Log.Base.Index == m.Snapshot.Index:
		b.drawSnapshot(r, sender)
	default:
		b.drawBlock(r, "snapshot", b.say.Range(1, m.Snapshot.Index))
	}
}

// drawCompacted draws the entries before the start of a log as one block. The block is normally a
// snapshot. For a cluster that reports only indexes, it is a pale box for unknown entries.
func (b *pen) drawCompacted(r rect, n *trace.NodeState) {
	w, base := b.say, n.Log.Base.Index
	if n.Snapshot.Index < base {
		if b.mark(markUnknown, r) {
			b.p.tip.title = w.Entries(1, base)
		}
		b.fillRect(r, b.corner(r), b.t.Fog)
		text, _ := b.fit(2*r.hw-4, theme.TextSmall, false, w.Entries(1, base))
		if text != "" || !b.writeRange(r, b.t.Ink, 1, base) {
			b.writeIn(r, theme.TextPanel, b.t.Ink, text, "…")
		}
		return
	}
	if narration.SnapshotUnsaved(n) && !n.Alive {
		// Leave room for its cross.
		if len(n.Log.Runs) == 0 {
			r = r.part(0, max(1, 40/r.hw))
		}
		b.drawLostEntry(rect{r.x, r.y + 2, r.hw, r.hh - 2}, "gone")
		return
	} else if narration.SnapshotUnsaved(n) && b.p.lay.disk.shown() {
		b.writeIn(r, theme.TextPanel, b.t.Ink2, "entries discarded", "discarded")
		return
	}
	b.drawSnapshot(r, n)
}

// drawSnapshot draws the snapshot at the start of a server's log, with its values if they fit.
func (b *pen) drawSnapshot(r rect, n *trace.NodeState) {
	if b.say.LacksCompactedValues(n) {
		b.drawSnapshotWithoutValues(r, n)
		return
	}

	w := b.say
	span := w.Range(1, n.Log.Base.Index)
	title, text := "snapshot", span
	if long := w.Pair("snapshot of", " ", span); b.v.Bodies != nil && r.hh >= 14 &&
		b.width(long, theme.TextSmall, false) < 2*r.hw-6 {
		if v := b.say.CompactedValuesOf(n); v != nil && v.Keys > 0 {
			title, text = long, b.listValues(v, theme.TextSmall, true, 2*r.hw-8)
		}
	}
	if text != span && !b.hides(HideTerms) {
		title, text = b.withMetadata(n, title, text, 2*r.hw-10)
	}
	if !b.drawBlock(r, title, text) {
		b.labelSnapshot(r, n)
	}
}

// labelSnapshot writes the index range above a snapshot on a card. Above lanes, the ruler already
// shows the indexes.
func (b *pen) labelSnapshot(r rect, n *trace.NodeState) {
	isInLog := b.layer == serverLayer // and not in flight
	if b.p.lay.style == cards && isInLog {
		b.labelFold(r, 1, n.Log.Base.Index)
	}
}

// valuesNotShown takes the place of the values of a snapshot, if they are not known.
const valuesNotShown = "values not shown"

// widthWithoutValues returns the width of a snapshot that fits the text valuesNotShown.
func (b *pen) widthWithoutValues() float32 {
	return b.width(valuesNotShown, theme.TextSmall, false) + 6
}

// drawSnapshotWithoutValues draws a snapshot whose values are not known, and says so, because it
// would otherwise look empty. If the block is too small for that, only its tooltip does.
func (b *pen) drawSnapshotWithoutValues(r rect, n *trace.NodeState) {
	w := b.say
	span := w.Range(1, n.Log.Base.Index)
	long := w.Pair("snapshot of", " ", span)

	if r.hh >= 14 && 2*r.hw >= b.widthWithoutValues() {
		const size = theme.TextSmall
		title, _ := b.fit(2*r.hw-6, size, false, long, w.Pair("snapshot", " ", span), "snapshot")
		b.fillRect(r, b.corner(r), b.t.Ink2)
		b.text(r.x, r.y-0.58*size, size, Centred, b.t.Card, title)
		b.text(r.x, r.y+0.58*size, size, Centred, b.t.Card, valuesNotShown)
	} else if !b.drawBlock(r, "snapshot", span) {
		b.labelSnapshot(r, n)
	}

	if b.mark(markSnapshot, r) {
		b.p.tip.title = w.Join(long, valuesNotShown)
	}
}

// withMetadata adds to the two lines of a snapshot, as far as they fit into a width, the term of
// its last entry and the members at that entry.
func (b *pen) withMetadata(n *trace.NodeState, title, text string, width float32) (_, _ string) {
	w, conf := b.say, b.say.ConfigOf(n)
	term := b.say.EntryTerm(narration.Entry{Term: n.Log.Base.Term})
	title, _ = b.fit(width+4, theme.TextSmall, false, w.Join(title, term), title)
	if n.ConfigIndex > n.Log.Base.Index || len(conf.Voters) == 0 || conf.Joint() ||
		len(conf.Learners) > 0 {
		return title, text
	}
	members := w.Pair("members", ": ", w.ServerList(conf.Voters, narration.AsRanges))
	long, _ := b.fit(width, theme.TextSmall, true, w.Join(text, members))
	return title, cmp.Or(long, text)
}

// drawBlock draws a snapshot or a piece of one, with a title over a text if there is room. If not
// even the title fits, an icon takes its place. It reports whether it has written both lines.
func (b *pen) drawBlock(r rect, title, text string) bool {
	if b.mark(markSnapshot, r) {
		b.p.tip.title = b.say.Join(title, text)
	}
	b.fillRect(r, b.corner(r), b.t.Ink2)

	size := min(0.6*r.hh, theme.TextBody)
	first, firstSize := b.fit(2*r.hw-4, size, false, title)
	second, size := b.fit(2*r.hw-6, size, true, text)
	isRange := strings.ContainsRune(text, '–') // digits need less height than letters
	hasTwoLines := second != "" && (r.hh >= 14 || (isRange && r.hh >= 12))
	switch {
	case first == "" || 2*r.hh < minTextCell:
		b.markWithoutWords(markSnapshot)
		b.camera(r.x, r.y, min(0.7*r.hw, 0.9*r.hh, 8))
	case hasTwoLines:
		b.text(r.x, r.y-min(0.58*size, r.hh/2), firstSize, Centred, b.t.Card, title)
		b.bold(r.x, r.y+min(0.58*firstSize, r.hh/2), size, Centred, b.t.Card, second)
		return true
	default:
		b.writeIn(r, theme.TextSmall, b.t.Card, b.say.Pair(title, " ", text), title)
	}
	return false
}
