package scene

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// The minimum height and width, in units, of a cell that has text.
const (
	minTextCell  = 17
	minTextWidth = 34
)

// cell describes a log entry on one server, for drawing.
type cell struct {
	index            raft.Index
	term             raft.Term
	saved, committed float32          // 0 or 1, and in between while the entry fills up
	matters          bool             // its index is written even in a lesson
	showsTerm        bool             // even if its command does not fit
	skipped          bool             // it is a retry, which the state machine has ignored
	safe             bool             // an annotation says that it is safe for ever
	holder           *trace.NodeState // the server that stores or sends the entry
}

func (c cell) entry() narration.Entry {
	return narration.Entry{Index: c.index, Term: c.term, Holder: c.holder}
}

// termColors returns the fills of saved and of committed entries of a term.
func (b *pen) termColors(term raft.Term) (pale, solid theme.Color) {
	if b.hides(HideTerms) {
		term = 1
	}
	return b.t.Fills(term)
}

func (b *pen) corner(r rect) float32 { return min(0.4*r.hh, 0.5*r.hw, 6) }

// drawEntry draws an entry, with as much text as fits.
func (b *pen) drawEntry(r rect, c cell) {
	if b.hides(HideCommit) || c.skipped {
		c.committed = 0
	}
	if c.safe {
		c.committed = 1
	}
	if c.committed > 0 { // the animation of its saving may still be running
		c.saved = 1
	}
	b.fillEntry(r, c)

	text, w := b.say.EntryText(c.entry()), b.say
	kind := markInMemory
	switch {
	case b.v.Annotation.analyzes(): // the fill does not show the commit index
		kind = noMark
	case text == narration.EmptyText && r.hw < minTextWidth/2:
		kind = markEmpty
		if before, _ := c.holder.Log.TermAt(c.index - 1); before == c.term {
			kind = markInternal
		}
	case c.skipped:
		kind = markSkipped
	case c.committed > 0:
		kind = markCommitted
	case c.saved > 0 && !narration.HasDisk(c.holder):
		kind = markStored
	case c.saved > 0:
		kind = markSaved
	}

	if b.mark(kind, r) {
		b.p.tip.title = w.Join(w.Entries(c.index, c.index), b.say.EntryTerm(c.entry()))
		if c.safe {
			b.p.tip.title = w.Join(b.p.tip.title, narration.SafeText)
		} else if !w.TermsOnly {
			b.p.tip.title = w.Join(b.p.tip.title, text)
		}
	}

	ink := b.inkAt(c, 0.7)
	if b.v.Annotation.terms {
		b.writeTerm(r, c, ink)
	} else if 2*r.hh >= minTextCell && r.hw >= minTextWidth/2 {
		b.writeEntry(r, c, text, ink)
	} else {
		b.writeNarrow(r, c, text, ink)
	}
}

// inkAt returns the text colour at a height in an entry. The height is 0 at the bottom, and 1 at
// the top.
func (b *pen) inkAt(c cell, height float32) theme.Color {
	if c.committed > height {
		return b.t.OnSolid
	}
	return b.t.Ink
}

// writeNarrow labels an entry that is too small for its command. An empty entry gets a dash. In a
// lesson, an entry gets its term. Any other entry looks like a fold.
func (b *pen) writeNarrow(r rect, c cell, text string, ink theme.Color) {
	y, isEmpty := r.y, text == narration.EmptyText
	ticked := b.p.lay.style == lanes && c.committed > 0.6

	term, _ := b.fit(2*r.hw+1, theme.TextSmall, false, b.say.Term(c.term))
	hasTerm := c.showsTerm && term != "" && b.say.EntryTerm(c.entry()) != "" &&
		2*r.hh >= minTextCell
	switch {
	case hasTerm:
		b.markWithoutWords(markTermOnly)
		b.writeNarrowTerm(r, term, isEmpty, ticked, ink)
	case isEmpty:
		// An empty entry gets a tick too. Otherwise the last tick would be before the commit index.
		if ticked && c.index > 1 && r.hh >= 9 {
			b.tick(r.x, y-4, 4, 1.4, ink)
			y += 4
		}
		b.drawDash(r, y, ink)
	case 2*r.hh >= minTextCell:
		b.writeEllipsis(r, ink)
	case ticked && min(r.hw, r.hh) >= 5:
		b.tick(r.x, y, 4.5, 1.5, ink)
	}

	if c.skipped {
		b.line(r.x-6, y+3, r.x+6, y-3, 1.5, ink)
	}
}

// writeNarrowTerm writes the term of a narrow entry. As far as they fit, the dash of an empty entry
// and the tick of a committed one go above it.
func (b *pen) writeNarrowTerm(r rect, term string, isEmpty, ticked bool, ink theme.Color) {
	y := r.y
	switch {
	case r.hh < 12:
	case isEmpty && ticked && r.hh >= 14:
		b.tick(r.x, y-9, 4, 1.4, ink)
		b.drawDash(r, y-2, ink)
		y += 7
	case ticked:
		b.tick(r.x, y-7, 4, 1.4, ink)
		y += 4
	case isEmpty:
		b.drawDash(r, y-7, ink)
		y += 4
	}
	b.text(r.x, y, theme.TextSmall, Centred, ink, term)
}

// drawDash draws the mark of the empty entry r at the height y.
func (b *pen) drawDash(r rect, y float32, ink theme.Color) {
	half := min(3.5, 0.5*r.hw)
	b.line(r.x-half, y, r.x+half, y, 1.6, ink)
}

// fillEntry draws the box of an entry. It fills from the bottom, first pale and then solid.
func (b *pen) fillEntry(r rect, c cell) {
	pale, solid := b.termColors(c.term)
	corner := b.corner(r)
	if c.skipped {
		b.fillRect(r, corner, b.t.Fog)
		return
	}
	if c.committed == 1 {
		b.fillRect(r, corner, solid)
		return
	}
	under, over, level := b.t.Card, pale, c.saved
	if c.saved == 1 {
		under, over, level = pale, solid, c.committed
	}
	b.fillRect(r, corner, under)
	if hh := r.hh * level; hh > 0 {
		b.box(r.x, r.bottom()-hh, r.hw, hh, min(corner, hh), 0, over)
	}
	b.outlineRect(r, corner, min(mix(1.6, 1, c.saved), r.hw/2), solid)
}

// isConfig reports whether an entry is known to be a configuration.
func (b *pen) isConfig(c cell) bool { return b.say.Label(c.entry()).Forms != nil }

// neededWidth returns the width of a column in which no text of an entry is truncated.
func (b *pen) neededWidth(c cell) float32 {
	if b.isConfig(c) {
		if b.p.lay.style == cards {
			return b.cellWeight(c.index) * b.cellWidth()
		}
		return 0 // in a lane, a configuration uses a shorter label instead of a wider column
	}
	text := b.say.EntryText(c.entry())
	width := b.width(text, theme.TextSmall, true)
	if text == narration.EmptyText && b.p.lay.style == lanes &&
		slices.Contains(b.p.pinned, c.index) {
		width += 10 // a lesson points at this entry, so leave room for a full-size tick
	}
	width += clamp(width/3.5, 8, 13) // the padding of writeEntry
	if log := b.p.places[0].log; b.say.Annotated && log.hh >= 13 && log.hw >= 90 {
		long, brief := b.say.EntryDetail(c.entry(), c.skipped)
		if brief == "retry" {
			brief = long
		}
		width = max(width, b.width(brief, theme.TextSmall, false)+8)
	}
	return width + columnGap
}

// writeEntry writes the command of an entry, its tick, and on a second line its term.
func (b *pen) writeEntry(r rect, c cell, text string, ink theme.Color) {
	w := b.say
	width := 2*r.hw - clamp(0.9*r.hw-17, 6, 12)
	term := b.say.EntryTerm(c.entry())
	detail := ""
	label, serial := b.say.Label(c.entry()), b.say.Serial(c.entry())

	switch {
	case label.Forms != nil:
		text, detail = b.fitForm(label.Forms, width, r.hh >= 13)
	case r.hh < 13:
	case label.Wraps && b.width(text, theme.TextSmall, true) > width:
		text, detail, _ = strings.Cut(w.Unmarked(text), " ")
		text = w.Data(text)
		detail, _ = b.shrink(w.Data(detail), theme.TextSmall, 2*r.hw-4)
	case serial != "":
		detail, _ = b.fit(2*r.hw-4, theme.TextSmall, false, w.Pair("serial", " ", serial), serial)
	case strings.Contains(text, " = ") && b.width(text, theme.TextSmall, true) > width+8:
		plain := w.Unmarked(text)
		at := strings.Index(plain, " = ")
		detail, _ = b.shrink(w.Data(plain[at+1:]), theme.TextSmall, 2*r.hw)
		text = w.Data(plain[:at])
	default:
		long, brief := b.say.EntryDetail(c.entry(), c.skipped)
		detail, _ = b.fit(2*r.hw-6, theme.TextSmall, false, long, brief, term)
	}

	size, y := clamp(0.9*r.hh, theme.TextSmall, max(15, 0.66*r.hh)), r.y
	if detail != "" {
		size = clamp(0.68*r.hh, theme.TextSmall, 19)
		y -= clamp(0.3*r.hh, 6, 8)
		b.text(r.x, y+size+0.5, theme.TextSmall, Centred, b.inkAt(c, 0.3), detail)
	}

	bold, tick := text != narration.EmptyText, float32(12)
	if !bold {
		size = min(size, theme.TextPanel)
	}
	onCard := b.p.lay.style == cards // there the tick is in the index line
	if onCard {
		tick = 0
	} else if b.width(text, theme.TextSmall, bold) > width-tick {
		tick, size = 0, theme.TextSmall // match the font size of entries that have a tick
	}

	if bold {
		text, size = b.shrink(text, size, width-tick)
	} else {
		text, size = b.fit(max(width-tick, 2*r.hw-tick-2), size, false, text)
	}
	if text == "" || w.Unmarked(text) == "…" {
		text, bold, tick = b.say.Around("#", uint64(c.index), ""), false, 0
	}

	line := entryLabel{text, r.x - tick/2*c.committed, y, size, bold}
	if c.committed > 0.6 && tick == 0 && !onCard {
		b.drawCornerTick(r, &line, detail, ink)
	}
	b.writeLabel(line, ink)
	if half := b.width(text, size, bold)/2 + 2; c.skipped {
		b.line(r.x-half, y+3, r.x+half, y-3, 1.5, ink)
	} else if c.committed > 0.6 && tick > 0 {
		b.tick(r.x+half+0.5, y, 5.5, 1.8, ink)
	}
}

// fitForm returns the lines of the first form that fits into a width, or "" if none does.
func (b *pen) fitForm(forms [][2]string, width float32, twoLines bool) (first, second string) {
	for _, f := range forms {
		needs := max(b.width(f[0], theme.TextSmall, true), b.width(f[1], theme.TextSmall, false))
		if needs <= width && (twoLines || f[1] == "") {
			return f[0], f[1]
		}
	}
	return "", ""
}

// shrink fits bold text into a width, and returns the text and font size to use. It first reduces
// the size, then removes the spaces around "=", and finally truncates the text.
func (b *pen) shrink(label string, size, width float32) (string, float32) {
	if text, size := b.fit(width, size, true, label); text != "" {
		return text, size
	}
	w, tight := b.say, b.say.Unmarked(label)
	if key, value, ok := strings.Cut(tight, " = "); ok {
		tight = w.Pair(key, "=", value)
	}
	text, size := b.fit(width, size, true, w.Shortened(label, tight))
	if head, tail, ok := strings.Cut(tight, "…"); ok && !strings.Contains(tight, "=") {
		for text == "" && tail != "" { // keep the end of a long key
			tail = tail[len(narration.Truncate(tail, 1)):]
			text, _ = b.fit(width, size, true, w.Shortened(label, w.Pair(head, "…", tail)))
		}
	}
	for text == "" && tight != "" {
		_, n := utf8.DecodeLastRuneInString(tight)
		tight = tight[:len(tight)-n]
		text, _ = b.fit(width, size, true, w.Shortened(label, w.Pair(tight, "", "…")))
	}
	return text, size
}
