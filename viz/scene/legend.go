package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/theme"
)

// mark identifies a visual element that has a name. If the legend cannot show all marks, it prefers
// the earlier ones.
type mark uint8

const (
	noMark mark = iota
	markLost
	markCommitted
	markYours
	markSaved
	markInMemory
	markStored
	markSkipped
	markBlocked
	markLearner
	markTally
	markEmpty
	markInternal // an empty entry that is not the first of its term
	markTerm
	markTimer
	markHeartbeat
	markSnapshot
	markVote
	markPreVote
	markDropped
	markRefusal
	markReply
	markCompared
	markFold
	markClient
	markLease
	markRead
	markTransfer
	markUnknown
	markOther
	// The remaining marks always have words beside them, so they appear only in tooltips.
	markCrown
	markCut
	markCount
)

// markNames has the name of each mark, and the explanation that its tooltip adds.
var markNames = [markCount]struct{ name, meaning string }{
	markLost:      {"committed, and lost", "Correct Raft never does this"},
	markCommitted: {"committed", "A majority has saved it"},
	markYours:     {"your write", ""},
	markSaved:     {"saved on disk", "Not known here to be committed"},
	markInMemory:  {"not saved yet", "In memory or in flight"},
	markStored:    {"in the memory store", "Not known here to be committed"},
	markSkipped:   {"skipped retry", "Its serial number was already applied"},
	markBlocked:   {"direction that is cut", ""},
	markLearner:   {"learner", "It gets the log, but has no vote"},
	markEmpty:     {"a new leader’s empty entry", "Each leader starts its term with one"},
	markInternal:  {"entry without a write", ""},
	markTerm:      {"one colour per term", "Each election starts a new term"},
	markTimer:     {"election timer", "When it runs out, an election starts"},
	markHeartbeat: {"heartbeat", "It refills the receiver’s timer"},
	markSnapshot:  {"snapshot", "It replaces old entries"},
	markVote:      {"request for a vote", ""},
	markPreVote:   {"pre-vote", "It asks for support, and changes no term or vote"},
	markDropped:   {"dropped message", ""},
	markRefusal:   {"refusal", ""},
	markReply:     {"reply", ""},
	markCompared:  {"reason for the refusal", "The two logs differ here"},
	markFold:      {"several entries", ""},
	markClient:    {"a client’s request", ""},
	markLease:     {"lease", "Until it runs out, reads need no check"},
	markRead:      {"check before a read", ""},
	markTransfer:  {"leadership transfer", ""},
	markUnknown:   {"entries whose contents are unknown", ""},
	markOther:     {"other message", ""},
	markCrown:     {"leader", "It takes all writes of its term"},
	markTally:     {"votes or saved copies", "A majority fills the strong outlines"},
	markCut:       {"network cut", ""},
}

// markSet has one bit for each mark.
type markSet uint32

func (s markSet) has(m mark) bool { return s&(1<<m) != 0 }

// legend is the state of the line that names marks. While paused, it lists those that are on the
// stage. During playback, names keep their positions, and the line fades when it no longer changes.
type legend struct {
	listed []listing
	named  markSet   // those listed, and those that had to make room
	width  float32   // half the width for which they were listed
	events uint64    // State.Events in the last frame
	left   raft.Time // how much longer the line is shown, in wall time of playback
	shown  float32   // its opacity
}

// listing is a mark in the legend.
type listing struct {
	mark mark
	end  float32 // the distance from the start of the legend to the end of its name
}

// tooltip describes what the pointer is over.
type tooltip struct {
	mark  mark
	title string
	at    rect
}

// mark records that a mark is drawn in an area, and reports whether the pointer is over it.
func (b *pen) mark(m mark, r rect) bool {
	b.marks |= 1 << m
	if b.focused {
		b.focusedMarks |= 1 << m
	}
	over := b.pointsAt(r)
	if over {
		b.p.tip = tooltip{mark: m, at: r}
	}
	return over
}

func (b *pen) pointsAt(r rect) bool {
	q := b.v.Pointer
	return q != Point{} && r.grown(2*b.k).touches(rect{x: q.X + b.v.Lens.X, y: q.Y + b.v.Lens.Y})
}

func (b *pen) legendWidth(m mark) float32 {
	return (b.width(markNames[m].name, theme.TextSmall, false) + 38) * b.k
}

// listMark appends a mark to the legend if it fits into a width. To make room, it removes less
// important marks from the end, so that no name moves.
func (b *pen) listMark(m mark, width float32) {
	l := &b.p.legend
	width -= b.legendWidth(m)
	keep := 0
	for keep < len(l.listed) && l.listed[keep].end <= width {
		keep++
	}
	if width < 0 ||
		slices.ContainsFunc(l.listed[keep:], func(o listing) bool { return o.mark < m }) {
		return
	}
	next := listing{m, b.legendWidth(m)}
	if keep > 0 {
		next.end += l.listed[keep-1].end
	}
	l.listed, l.named, l.left = append(l.listed[:keep], next), l.named|1<<m, theme.LegendTime
}

func (b *pen) drawLegend() {
	area, l, first := b.p.lay.legend, &b.p.legend, len(b.p.Shapes)
	if area.hw <= 0 {
		return
	}
	// The width of the first name changes with the language.
	if !b.v.Playing || b.s.Events < l.events || l.width != area.hw ||
		len(l.listed) > 0 && l.listed[0].end != b.legendWidth(l.listed[0].mark) {
		l.listed, l.named = l.listed[:0], 0
	}
	l.events, l.width, l.left = b.s.Events, area.hw, l.left-min(b.elapsed, raft.Second)
	if b.marks.has(markInternal) { // they look the same, and this name is true of both
		b.marks &^= 1 << markEmpty
	}
	for m := markLost; m < markCrown; m++ {
		if (b.marks &^ l.named).has(m) {
			b.listMark(m, 2*area.hw+16*b.k)
		}
	}
	if b.toggle(&l.shown, l.left > 0) == 0 && l.left <= 0 {
		return
	}
	x := area.left()
	for _, o := range l.listed {
		b.drawMark(o.mark, x+8*b.k, area.y, 7*b.k, b.t.Ink)
		b.text(x+21*b.k, area.y, theme.TextSmall, FromLeft, b.t.Ink2, markNames[o.mark].name)
		x = area.left() + o.end
	}
	b.fade(first, l.shown)
}

// drawTooltip names the mark under the pointer, or all marks of the server that has the focus.
func (b *pen) drawTooltip() {
	k, tip, marks := b.k, b.p.tip, markSet(1)<<b.p.tip.mark
	if i := b.p.lay.find(b.v.Focus.Node); tip.mark == noMark && i >= 0 {
		marks, tip.at = b.focusedMarks, b.p.Places[i].box
	}
	type line struct {
		icon mark
		text string
	}
	lines := append(make([]line, 0, markCount+2), line{text: tip.title})
	for m := markLost; m < markCount; m++ {
		if marks.has(m) {
			lines = append(lines, line{m, markNames[m].name})
		}
	}
	lines = append(lines, line{text: markNames[tip.mark].meaning})
	lines = slices.DeleteFunc(lines, func(l line) bool { return l.text == "" })
	if len(lines) == 0 || len(b.v.Drag) > 0 {
		return
	}
	const pitch = 19
	r := rect{x: tip.at.x, hh: (pitch*float32(len(lines))/2 + 5) * k}
	for _, l := range lines {
		r.hw = max(r.hw, (b.width(l.text, theme.TextSmall, l.icon != noMark)/2+21)*k)
	}
	if r.y = tip.at.bottom() + r.hh + 12*k; r.bottom() > b.p.lay.bounds().bottom() {
		r.y = tip.at.top() - r.hh - 8*k
	}
	r = r.inside(b.p.lay.bounds())
	b.fillRect(r, 8*k, b.t.Card)
	b.outlineRect(r, 8*k, k, b.t.Ink3)
	for i, l := range lines {
		y := r.top() + (5+pitch*(float32(i)+0.5))*k
		if l.icon == noMark {
			b.text(r.left()+32*k, y, theme.TextSmall, FromLeft, b.t.Ink2, l.text)
			continue
		}
		b.drawMark(l.icon, r.left()+17*k, y, 7*k, b.t.Ink)
		b.bold(r.left()+32*k, y, theme.TextSmall, FromLeft, b.t.Ink, l.text)
	}
}
