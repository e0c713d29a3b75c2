package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// showsLogs reports whether the servers have logs with columns.
func (b *pen) showsLogs() bool { return b.p.lay.shows.logs && !b.p.lay.round() }

// columnRect returns the area of column c in the log of the server at a place.
func (b *pen) columnRect(place, c int) rect {
	area, w := b.p.places[place].log, &b.p.window
	if w.n == 0 {
		return area.part(0, min(36/max(area.hw, 1), 1))
	}
	left, gap := w.before(c).right, float32(columnGap)
	if w.narrowGaps {
		gap = narrowColumnGap
	}
	return rectAt(area.left()+left, area.top(), max(w.cols[c].right-left-gap, 0.5), 2*area.hh)
}

// slot returns the area of the column that shows log index i, or of the nearest column.
func (b *pen) slot(place int, i raft.Index) rect {
	return b.columnRect(place, b.p.window.find(i))
}

// columns returns the area of the columns of a server's log from one index to another.
func (b *pen) columns(place int, from, to raft.Index) rect {
	first := b.slot(place, from)
	return rectAt(first.left(), first.top(), b.slot(place, to).right()-first.left(), 2*first.hh)
}

// heldPart returns the part of column c that a log fills if it ends at the index last. In a shared
// fold, a shorter log looks shorter, as long as its label still fits.
func (b *pen) heldPart(place, c int, last raft.Index) rect {
	r := b.columnRect(place, c)
	from, to := b.p.window.indexes(c)
	if last >= to {
		return r
	}

	// The minimum width must be the same for all logs, or a shorter one could look longer.
	least := max(b.labelWidth(from, from, snug), b.labelWidth(from, last, snug)) + thinFold
	if b.p.window.hasSnapshot {
		least = max(least, b.snapshotWidth(snug)-b.p.window.before(c).right)
	}
	label := (least - columnGap) / (2 * r.hw)
	return r.part(0, clamp(label, mix(0.5, 1, float32(last-from)/float32(to-from)), 1))
}

// compactedArea returns the area of a server's snapshot, or the zero rect. If the snapshot ends
// inside a fold, it leaves that fold to the entries after it.
func (b *pen) compactedArea(place int) rect {
	w, log := &b.p.window, &b.p.node(b.s, place).Log
	if log.Base.Index == 0 || w.n == 0 {
		return rect{}
	}
	c := w.find(log.Base.Index)
	if c > 0 && w.cols[c].to > log.Base.Index && log.Last().Index > log.Base.Index {
		c--
	}
	first := b.columnRect(place, 0)
	width := b.heldPart(place, c, log.Base.Index).right() - first.left()
	return rectAt(first.left(), first.top(), width, 2*first.hh)
}

func (b *pen) drawLog(place int, n *trace.NodeState) {
	if !n.Known || !b.p.lay.shows.logs {
		return
	}
	first := len(b.p.drafts)
	if b.p.lay.round() {
		b.drawSmallLog(b.p.places[place].log, n)
	} else {
		b.drawColumns(place, n)
		b.drawIncoming(place, n)
	}
	// Keep the difference between saved and committed entries visible on a server that is down.
	down := b.p.servers[place].down
	if n.Silent && facts.NotVisible(n) {
		down = 1 // its log may be out of date
	}
	for i := first; i < len(b.p.drafts) && down > 0; i++ {
		if s := &b.p.drafts[i]; s.Color != b.t.Broken {
			s.Color = s.Color.Mix(s.Color.Grey(), 0.6*down)
		}
	}
}

func (b *pen) drawColumns(place int, n *trace.NodeState) {
	w, base, last := &b.p.window, n.Log.Base.Index, n.Log.Last().Index
	if last > 0 && b.p.lay.style == lanes {
		b.reserve(b.columns(place, 1, last))
	}

	// A live server may have a log that it does not report.
	if area := b.p.places[place].log; b.p.last == 0 && w.n == 0 && b.p.lay.style == cards &&
		!b.p.lay.shows.facts && b.say.Incoming(n).Offset == 0 {
		b.fillRect(area, b.corner(area), b.t.Stage)
		b.writeIn(area, theme.TextSmall, b.t.Ink2, narration.EmptyLogText(n))
	}
	if base > 0 {
		b.drawCompacted(b.compactedArea(place), n)
	}

	for c := w.find(base + 1); c < w.n && base < w.last(); c++ {
		r := b.columnRect(place, c)
		switch from, to := w.indexes(c); {
		case from > last && from == b.say.Harms[place].Lost.Index:
		case from > last && slices.Contains(b.v.Spotlight.Deleted,
			narration.EntrySelector{Server: n.ID, Index: from}):
			b.reserve(r)
			b.drawLostEntry(r, "deleted")
		case from > last:
			b.drawMismatch(r, place, from, true)
		case from < to || w.cols[c].isFold:
			if b.p.lay.disk.shown() {
				to = min(to, facts.SavedUpTo(n))
			}
			if from, end := max(from, base+1), min(to, last); from <= end {
				b.drawFolds(b.heldPart(place, c, end), n, from, end)
			}
		default:
			b.drawOwnEntry(r, place, n, from)
			b.drawMismatch(r, place, from, false)
		}
	}
}

// drawOwnEntry draws an entry in a server's log.
func (b *pen) drawOwnEntry(r rect, place int, n *trace.NodeState, i raft.Index) {
	view, first := &b.p.servers[place], len(b.p.drafts)
	term, _ := n.Log.TermAt(i)
	c := cell{index: i, term: term, saved: view.saved.at(i), committed: view.committed.at(i),
		holder: n, skipped: b.say.Skipped(n, i)}
	if l := &b.p.lay; l.disk.shown() && narration.HasDisk(n) && c.saved < 1 {
		if c.saved == 0 {
			return // drawMemory shows it
		}
		r = l.unsavedSlot(&b.p.places[place]).mix(r, c.saved)
	}

	c.safe = b.v.Annotation.isSafe(i, term)
	c.matters = b.isNamed(i) || b.classify(i) == contestedIndex
	c.showsTerm = b.isLesson() || (b.say.Annotated && b.isNamed(i))
	b.drawEntry(r, c)
	if b.p.lay.style == cards {
		b.labelEntry(r, c)
	} else {
		b.drawOwner(r, c)
	}
	b.makeSelectable(r, c)

	if b.say.Harms[place].Disputed == i {
		b.outlineRect(r.grown(3), b.corner(r)+3, 2.4, b.t.Broken)
	}
	if view.focus == partlyNamed && !c.matters && !b.v.Spotlight.HasEntry(n.ID, i, term) {
		b.dim(first, 0.6, b.t.Card)
	}
}

// drawSmallLog draws, under a circle, which of the cluster's newest entries the server has.
func (b *pen) drawSmallLog(area rect, n *trace.NodeState) {
	count := min(b.p.last, circleEntries)
	pitch := 2 * area.hw / circleEntries
	saved := facts.SavedUpTo(n)
	committed := narration.CommittedUpTo(n)

	for c := range count {
		i := b.p.last - count + 1 + c
		r := rect{area.x + pitch*(float32(c)-float32(count-1)/2), area.y, 0.42 * pitch, area.hh}
		term, held := n.Log.TermAt(max(i, n.Log.Base.Index))
		if !held {
			return
		}
		if b.classify(i) == emptyIndex {
			r.hw *= 0.4
		}

		pale, solid := b.termColors(term)
		switch corner := 0.35 * r.hw; {
		case i <= committed && !b.hides(HideCommit):
			b.mark(markCommitted, r)
			b.fillRect(r, corner, solid)
		case i <= saved:
			b.mark(markSaved, r)
			b.fillRect(r, corner, pale.Mix(solid, 0.2))
		default:
			b.mark(markInMemory, r)
			b.outlineRect(r, corner, 1, solid)
		}
	}
}
