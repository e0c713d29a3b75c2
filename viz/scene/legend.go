package scene

// The legend is the line at the bottom of the stage. It lists a fixed set of marks, so its layout
// is stable. In a still picture or a step of the course, it lists the visible marks instead. Its
// "full legend" button opens the key, a panel that lists all marks.

import (
	"math/bits"

	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// commonMarks lists the legend's marks, each with the Hide flags that remove it from the legend.
var commonMarks = [...]struct {
	mark     mark
	hiddenBy Hidden
}{
	{markCommitted, HideLogs | HideCommit},
	{markSaved, HideLogs},
	{markInMemory, HideLogs},
	{markEmpty, HideLogs},
	{markTimer, HideTimers},
	{markHeartbeat, Hide(trace.ClassHeartbeat)},
	{markVoteRequest, HideVotes | Hide(trace.ClassVote)},
	{markVote, HideVotes | Hide(trace.ClassVoteReply)},
	{markAcknowledgement, HideLogs | Hide(trace.ClassAppendReply)},
	{markPreVote, HideVotes | Hide(trace.ClassPreVote)},
}

// keyPitch is the distance between two rows of the key, in units.
const keyPitch = 18

// legendMarks returns the marks that the legend names, as far as they fit.
func (b *pen) legendMarks() (marks markSet) {
	shown := b.marks
	if shown.has(markInternal) { // both look alike, and the name of markInternal covers both
		shown &^= 1 << markEmpty
	}
	if b.say.Still {
		return shown
	}
	for _, common := range commonMarks {
		if !b.hides(common.hiddenBy) {
			marks |= 1 << common.mark
		}
	}
	if settings := &b.v.Assessment.Settings; settings.Known && !settings.PreVote {
		marks &^= 1 << markPreVote
	}
	if b.say.Annotated {
		return marks
	}
	// A step of the course keeps its legend while it plays. Entries are saved and committed
	// meanwhile, so these two marks are always listed.
	if !b.v.Playing {
		b.p.stepMarks = shown
	}
	return b.p.stepMarks | marks&(1<<markCommitted|1<<markSaved)
}

// nameWidth returns the width of a mark with its name.
func (b *pen) nameWidth(m mark) float32 {
	return b.width(markNames[m].name, theme.TextSmall, false) + 19
}

// drawNamed draws a mark and its name, starting at x.
func (b *pen) drawNamed(m mark, x, y float32) {
	b.drawSample(m, x+7, y)
	b.text(x+19, y, theme.TextSmall, FromLeft, b.t.Ink2, markNames[m].name)
}

// keyButton returns the text and the area of the button that opens the key. The text is "" if there
// is none. If the stage is too low for a legend, the button is alone in its corner.
func (b *pen) keyButton() (string, rect) {
	if b.say.Still || b.hides(narration.HideKey|HideLabels) {
		return "", rect{}
	}
	l := &b.p.lay
	text, right, y := "full legend", l.legend.right(), l.legend.bottom()-legendHeight/2*l.spread
	if l.legend.hw == 0 {
		text = "legend"
		right = l.bounds().right() + 1
		y = l.bounds().bottom() - 7
	}
	half := b.width(text, theme.TextSmall, false) / 2
	return text, rect{right - half, y, half, 7}
}

func (b *pen) drawLegend() {
	area, marks := b.p.lay.legend, b.legendMarks()
	text, button := b.keyButton()
	y := area.bottom() - legendHeight/2*b.p.lay.spread
	marksLeft := marks &^ b.wordlessMarks
	if area.hh > legendHeight/2*b.p.lay.spread+1 { // it has two lines
		marksLeft, _ = b.drawNames(marksLeft, area.left(), area.right(), y-legendLine)
	}

	// Marks without a label are listed only while they are drawn. They come last, so that the other
	// names do not move.
	end, reserved := area.right()-2*button.hw-8, float32(0)
	for m := markLost; m < markCrown; m++ {
		if b.wordlessMarks.has(m) {
			reserved += b.nameWidth(m) + 10
		}
	}
	_, x := b.drawNames(marksLeft, area.left(), end-reserved, y)
	b.drawNames(b.wordlessMarks, x, end, y)

	if text == "" || (area.hw == 0 && !b.vacant(button)) {
		return
	}
	b.text(button.x, button.y, theme.TextSmall, Centred, b.t.Accent, text)
	b.line(button.left(), button.bottom(), button.right(), button.bottom(), 1, b.t.Accent)
	b.p.keyButton = button.grown(10)
	if b.pointsAt(b.p.keyButton) && len(b.v.Drag) == 0 {
		b.p.keyMarks |= b.marks | b.wordlessMarks | marks
		b.drawKey()
	} else {
		b.p.keyMarks = 0
	}
}

// drawNames draws those of the marks that fit into a line of the legend between x and end. It
// returns the other marks, and the position after the last name.
func (b *pen) drawNames(marks markSet, x, end, y float32) (markSet, float32) {
	for m := markLost; m < markCrown && b.p.lay.legend.hw > 0; m++ {
		if marks.has(m) && x+b.nameWidth(m) <= end {
			b.drawNamed(m, x, y)
			x += b.nameWidth(m) + 10
			marks &^= 1 << m
		}
	}
	return marks, x
}

// OnKeyButton reports whether a position, in device pixels, is on the button "full legend", which
// opens the key.
func (p *Picture) OnKeyButton(x, y float32) bool {
	q := p.inUnits(Point{x, y})
	return p.keyButton.hw > 0 && p.keyButton.distance(q.X, q.Y) <= 2
}

// drawKey names all marks, in columns. If they do not fit, it names those of the legend and those
// that have been on the stage since it was opened.
func (b *pen) drawKey() {
	bounds := b.p.lay.bounds()
	maxRows := max(int((2*bounds.hh-legendHeight-16)/keyPitch), 1)

	var marks markSet
	var area rect
	var rows int
	var column float32
	for _, marks = range [...]markSet{1<<markCount - 1, b.p.keyMarks} {
		column = 0
		for m := markLost; m < markCount; m++ {
			if marks.has(m) {
				column = max(column, b.nameWidth(m)+8)
			}
		}
		count := max(bits.OnesCount64(uint64(marks>>markLost)), 1)
		columns := (count + maxRows - 1) / maxRows
		rows = (count + columns - 1) / columns
		area = rect{hw: float32(columns)*column/2 + 5, hh: float32(rows)*keyPitch/2 + 6}
		if area.hw <= bounds.hw {
			break
		}
	}

	area.x = max(bounds.right()-area.hw, bounds.left()+area.hw)
	area.y = bounds.bottom() - legendHeight - area.hh
	b.fillRect(area, 8, b.t.Card)
	b.outlineRect(area, 8, 1, b.t.Ink3)

	for m, i := markLost, 0; m < markCount; m++ {
		if marks.has(m) {
			b.drawNamed(m, area.left()+9+column*float32(i/rows),
				area.top()+6+keyPitch*(float32(i%rows)+0.5))
			i++
		}
	}

	b.p.tip = tooltip{}
}
