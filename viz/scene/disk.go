package scene

import (
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file draws what a server has on its disk and what it has only in memory. The log on the disk
// is drawn by log.go.

// drawDisk draws a server's disk with the term and the vote that it has saved.
func (b *pen) drawDisk(i int, n *trace.NodeState) {
	l, pl, w := &b.p.lay, &b.p.places[i], b.say
	if !l.disk.shown() || !n.Known {
		return
	}

	r := l.diskOf(pl)
	b.reserve(r)
	if narration.HasDisk(n) {
		b.fillRect(r, 7, b.t.Stage.Mix(b.t.Link, 0.22))
		b.outlineRect(r, 7, 1, b.t.Link)
	}
	if n.SavedTerm == 0 && n.Log.Last().Index == 0 {
		b.writeIn(r, theme.TextBody, b.t.Ink2, "empty")
		return
	}

	first := len(b.p.drafts)
	term := w.Number(narration.TermOf, uint64(n.SavedTerm))
	vote, brief := b.say.VoteText(n.SavedVote)
	if l.disk.stacked {
		text, size := b.fit(2*pl.log.hw, theme.TextSmall, false, w.Join(term, vote),
			w.Join(term, brief), brief)
		b.text(pl.log.left(), pl.log.top()-8.5, size, FromLeft, b.t.Ink, text)
	} else {
		b.writeTwoLines(rectAt(r.left()+10, r.top(), pl.log.left()-r.left()-13, 2*r.hh), term,
			vote, brief)
	}

	if !narration.HardStateUnsaved(n) { // the new text appears as the box from memory arrives
		b.fade(first, 1-b.p.servers[i].unsavedVote)
	}
}

// writeTwoLines writes a bold title at the left of r, and under it the first text that fits.
func (b *pen) writeTwoLines(r rect, title string, texts ...string) {
	title, size := b.fit(2*r.hw, theme.TextBody, true, title)
	text, textSize := b.fit(2*r.hw, theme.TextPanel, false, texts...)
	offset := float32(8.5)
	if title == "" || text == "" {
		offset = 0
	}
	b.bold(r.left(), r.y-offset, size, FromLeft, b.t.Ink, title)
	b.text(r.left(), r.y+offset, textSize, FromLeft, b.t.Ink2, text)
}

// drawMemory draws what a crash of the server would erase: first the data that waits to be saved,
// and then, as far as there is room, its values and its commit index.
func (b *pen) drawMemory(i int, n *trace.NodeState) {
	l, pl, w := &b.p.lay, &b.p.places[i], b.say
	r, slot := l.memoryOf(pl), l.unsavedSlot(pl)
	b.reserve(r)
	if !n.Known {
		return
	}

	if b.drawUnsaved(i, n, slot) {
		r = rectAt(slot.right()+9, r.top(), r.right()-slot.right()-9, 2*r.hh)
		b.arrow(slot.left(), slot.y, max(l.disk.right-26, min(l.disk.right-4,
			b.slot(i, facts.SavedUpTo(n)).right()+4)), slot.y, b.t.Ink)
	}
	if !n.Alive {
		b.writeTwoLines(r, "", "empty")
		return
	}

	var applied string
	if v := b.say.ValuesOf(n); v != nil && v.Keys > 0 {
		applied = b.listValues(v, theme.TextSmall, true, 2*r.hw)
	} else if v != nil {
		applied = "no values"
	}

	long := w.Around("committed up to entry ", uint64(n.Commit), "")
	if n.Commit == 0 {
		long = "knows of no commit"
	}
	b.writeTwoLines(r, applied, long, w.Around("commit: ", uint64(n.Commit), ""))
}

// drawUnsaved draws the most important data that a server has not saved yet, and reports whether
// there is any. A vote that has just been saved moves to the disk.
func (b *pen) drawUnsaved(i int, n *trace.NodeState, slot rect) bool {
	view, entry := &b.p.servers[i], b.say.UnsavedEntry(n)
	if narration.HardStateUnsaved(n) {
		view.unsavedVote = 1
	} else if !n.Alive {
		view.unsavedVote = 0
	}
	waiting := b.toggle(&view.unsavedVote, narration.HardStateUnsaved(n))

	term, _ := n.Log.TermAt(entry)
	text, brief := b.say.VoteText(n.Vote)
	if n.Vote == 0 {
		text, brief = b.say.TermText(n), ""
	}

	switch first := len(b.p.drafts); {
	case !narration.HasDisk(n) || !n.Alive:
		return false
	case narration.SnapshotUnsaved(n):
		b.drawUnsavedBox(slot, b.t.Ink2, "snapshot", "")
	case entry > 0 && (!narration.HardStateUnsaved(n) || !b.say.IsEmpty(n, entry)):
		_, solid := b.termColors(term)
		from := max(facts.SavedUpTo(n), n.Log.Base.Index) + 1
		text = b.say.EntryName(n, entry)
		if from+1 < entry || (from < entry &&
			!b.say.IsEmpty(n, from)) {
			text = b.say.Entries(from, entry)
		}
		b.drawUnsavedBox(slot, solid, text, b.say.Span(from, entry))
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
	b.outlineRect(r, b.corner(r), 1.6, edge)
	text, size := b.fit(2*r.hw-8, theme.TextBody, true, text, brief)
	b.bold(r.x, r.y-7, size, Centred, b.t.Ink, text)
	b.writeIn(rect{r.x, r.y + 8, r.hw, r.hh}, theme.TextSmall, b.t.Ink, "not saved yet", "unsaved")
}

// labelDisks writes the headings of the disks and the memories above the first lane.
func (b *pen) labelDisks() {
	d := &b.p.lay.disk
	if !d.shown() {
		return
	}
	lane := b.p.places[0].box
	write := func(left, right float32, texts ...string) {
		text, size := b.fit(right-left, theme.TextPanel, true, texts...)
		r := rectAt(left, lane.top()-16, b.width(text, size, true), 14)
		b.reserve(r)
		b.bold(left, r.y, size, FromLeft, b.t.Ink2, text)
	}
	end := b.requestArea(&b.p.places[0]).left()
	if !narration.HasDisk(b.p.node(b.s, 0)) {
		write(d.left, end, "No disk: everything is in memory", "In memory")
		return
	}
	write(d.left+4, d.right, "On disk: survives a crash", "On disk")
	write(d.memory, end, "In memory: lost in a crash", "In memory")
}
