package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file draws what a server has on its disk and what it has only in memory. The log on the disk
// is drawn by log.go.

// hasDisk reports whether a server's store survives a crash.
func hasDisk(n *trace.NodeState) bool { return n.Store != "memory" }

// hardStateUnsaved reports whether a server has a term or a vote that is not on its disk yet.
func hardStateUnsaved(n *trace.NodeState) bool {
	return n.Alive && (n.Term != n.SavedTerm || n.Vote != n.SavedVote)
}

// snapshotUnsaved reports whether a server has discarded entries for a snapshot that is not on its
// disk.
func snapshotUnsaved(n *trace.NodeState) bool { return n.Fact(trace.FactUnsavedSnapshot) != "" }

// unsavedEntry returns the one entry that is drawn for all unsaved ones: the last that is not a
// no-op, or else the first. It returns 0 if all entries are saved.
func (b *pen) unsavedEntry(n *trace.NodeState) raft.Index {
	first, i := max(savedUpTo(n), n.Log.Base.Index)+1, n.Log.Last().Index
	if i < first {
		return 0
	}
	for i > first && b.isEmpty(n, i) {
		i--
	}
	return i
}

// voteText returns a text such as "voted for S1", and a shorter form.
func (b *pen) voteText(vote raft.NodeID) (long, brief string) {
	w := &b.p.words
	if vote == 0 {
		return "has not voted", w.pair("vote", ": ", "–")
	}
	return w.pair("voted for", " ", w.name(vote)), w.pair("vote", ": ", w.name(vote))
}

// drawDisk draws a server's disk with the term and the vote that it has saved.
func (b *pen) drawDisk(i int, n *trace.NodeState) {
	l, pl, k, w := &b.p.lay, &b.p.Places[i], b.k, &b.p.words
	if !l.disk.shown() || !n.Known {
		return
	}
	r := l.diskOf(pl)
	if b.reserve(r); hasDisk(n) {
		b.fillRect(r, 7*k, b.t.Stage.Mix(b.t.Link, 0.22))
		b.outlineRect(r, 7*k, k, b.t.Link)
	}
	if n.SavedTerm == 0 && n.Log.Last().Index == 0 {
		b.writeIn(r, theme.TextBody, b.t.Ink2, "empty")
		return
	}
	first := len(b.p.Shapes)
	term := w.number(termOf, uint64(n.SavedTerm))
	vote, brief := b.voteText(n.SavedVote)
	if l.disk.stacked {
		text, size := b.fit(2*pl.log.hw, theme.TextSmall, false, w.join(term, vote),
			w.join(term, brief), brief)
		b.text(pl.log.left(), pl.log.top()-8.5*k, size, FromLeft, b.t.Ink, text)
	} else {
		b.writeTwoLines(rectAt(r.left()+10*k, r.top(), pl.log.left()-r.left()-13*k, 2*r.hh), term,
			vote, brief)
	}
	if !hardStateUnsaved(n) { // the new text appears as the box from memory arrives
		b.fade(first, 1-b.p.servers[i].unsavedVote)
	}
}

// writeTwoLines writes a bold title at the left of r, and under it the first text that fits.
func (b *pen) writeTwoLines(r rect, title string, texts ...string) {
	title, size := b.fit(2*r.hw, theme.TextBody, true, title)
	text, textSize := b.fit(2*r.hw, theme.TextPanel, false, texts...)
	offset := 8.5 * b.k
	if title == "" || text == "" {
		offset = 0
	}
	b.bold(r.left(), r.y-offset, size, FromLeft, b.t.Ink, title)
	b.text(r.left(), r.y+offset, textSize, FromLeft, b.t.Ink2, text)
}

// drawMemory draws what a crash of the server would erase: first the data that waits to be saved,
// and then, as far as there is room, its values and its commit index.
func (b *pen) drawMemory(i int, n *trace.NodeState) {
	l, pl, k, w := &b.p.lay, &b.p.Places[i], b.k, &b.p.words
	r, slot := l.memoryOf(pl), l.unsavedSlot(pl)
	if b.reserve(r); !n.Known {
		return
	}
	if b.drawUnsaved(i, n, slot) {
		r = rectAt(slot.right()+9*k, r.top(), r.right()-slot.right()-9*k, 2*r.hh)
		b.arrow(slot.left(), slot.y, max(l.disk.right-26*k, min(l.disk.right-4*k,
			b.slot(i, savedUpTo(n)).right()+4*k)), slot.y, b.t.Ink)
	}
	if !n.Alive {
		b.writeTwoLines(r, "", "empty")
		return
	}
	var applied string
	if v := b.valuesOf(n); v != nil && v.keys > 0 {
		applied = b.listValues(v, theme.TextSmall, true, 2*r.hw)
	} else if v != nil {
		applied = "no values"
	}
	long := w.around("committed up to entry ", uint64(n.Commit), "")
	if n.Commit == 0 {
		long = "knows of no commit"
	}
	b.writeTwoLines(r, applied, long, w.around("commit: ", uint64(n.Commit), ""))
}

// drawUnsaved draws the most important data that a server has not saved yet, and reports whether
// there is any. A vote that has just been saved moves to the disk.
func (b *pen) drawUnsaved(i int, n *trace.NodeState, slot rect) bool {
	view, entry := &b.p.servers[i], b.unsavedEntry(n)
	if hardStateUnsaved(n) {
		view.unsavedVote = 1
	} else if !n.Alive {
		view.unsavedVote = 0
	}
	waiting := b.toggle(&view.unsavedVote, hardStateUnsaved(n))
	term, _ := n.Log.TermAt(entry)
	text, brief := b.voteText(n.Vote)
	if n.Vote == 0 {
		text, brief = b.termText(n), ""
	}
	switch first := len(b.p.Shapes); {
	case !hasDisk(n) || !n.Alive:
		return false
	case snapshotUnsaved(n):
		b.drawUnsavedBox(slot, b.t.Ink2, "snapshot", "")
	case entry > 0 && (!hardStateUnsaved(n) || !b.isEmpty(n, entry)):
		_, solid := b.termColors(term)
		from := max(savedUpTo(n), n.Log.Base.Index) + 1
		if text = b.entryName(n, entry); from+1 < entry || from < entry && !b.isEmpty(n, from) {
			text = b.p.words.entries(from, entry)
		}
		b.drawUnsavedBox(slot, solid, text, b.p.words.span(from, entry))
	case waiting > 0:
		slot.x = mix(b.p.lay.disk.left+slot.hw, slot.x, waiting)
		b.drawUnsavedBox(slot, b.t.Ink, text, brief)
		b.fade(first, 4*waiting)
		return waiting == 1
	default:
		return false
	}
	return true
}

// drawUnsavedBox draws an outlined box with a text, or with brief if the text is too wide.
func (b *pen) drawUnsavedBox(r rect, edge theme.Color, text, brief string) {
	b.mark(markInMemory, r)
	b.fillRect(r, b.corner(r), b.t.Card)
	b.outlineRect(r, b.corner(r), 1.6*b.k, edge)
	text, size := b.fit(2*r.hw-8*b.k, theme.TextBody, true, text, brief)
	b.bold(r.x, r.y-7*b.k, size, Centred, b.t.Ink, text)
	b.writeIn(rect{r.x, r.y + 8*b.k, r.hw, r.hh}, theme.TextSmall, b.t.Ink, "not saved yet",
		"unsaved")
}

// labelDisks writes the headings of the disks and the memories above the first lane.
func (b *pen) labelDisks() {
	d, lane := &b.p.lay.disk, b.p.Places[0].box
	write := func(left, right float32, texts ...string) {
		text, size := b.fit(right-left, theme.TextPanel, true, texts...)
		r := rectAt(left, lane.top()-16*b.k, b.width(text, size, true)*b.k, 14*b.k)
		b.reserve(r)
		b.bold(left, r.y, size, FromLeft, b.t.Ink2, text)
	}
	if !hasDisk(b.p.node(b.s, 0)) {
		write(d.left, lane.right(), "No disk: everything is in memory", "In memory")
		return
	}
	write(d.left+4*b.k, d.right, "On disk: survives a crash", "On disk")
	write(d.memory, lane.right(), "In memory: lost in a crash", "In memory")
}
