package scene

import "slices"

// This file reserves the space around the servers: for the visitor's card at the top left, the
// notice about a disabled rule at the top right, and the legend at the bottom.

const (
	edgeMargin    = 10
	visitorHeader = 38
	receiptPitch  = 28
	maxReceipts   = 5
	ruleHeight    = 28
	legendHeight  = 22
	legendLine    = 17 // the distance between the lines of a narrow legend
	legendGap     = 6  // above the legend
)

// visitorCard is the area that is reserved for the visitor's card. It does not depend on the number
// of receipts, so that the servers stay in place when a receipt is added.
type visitorCard struct {
	area rect // zero if the card is not shown
	rows int  // the number of receipts that fit; 0 if they are side by side in the top bar
}

func (c *visitorCard) shown() bool { return c.area.hw > 0 }

func (l *layout) reserveLegend() {
	rows := min(len(l.ids), 6)
	x, y, w, h := l.room()
	if !l.shows.legend || h < 230+28*float32(rows) {
		return
	}

	// On a phone, only three marks fit on a line. Use two lines, unless the stage is too low.
	height := float32(legendHeight)
	if w < narrowCanvas && h >= 360 && l.shows.fixedLegend {
		height += legendLine
	}
	l.legend = rectAt(x+edgeMargin+4, y+h-height-2, w-2*edgeMargin-8, height).scaled(l.spread)
	l.inset.Bottom += (height + legendGap) * l.spread
}

// useCorners puts the visitor's card and the notice about a disabled rule into the corners that a
// ring leaves free. It returns false if one of them does not fit.
func (p *Picture) useCorners() bool {
	l := &p.lay
	x, y, w, _ := l.room()
	free := func(r rect) bool {
		return (l.style == cards || l.style == circles) && !slices.ContainsFunc(p.places,
			func(pl Place) bool { return pl.box.grown(8 * l.spread).touches(r) })
	}
	if width := l.shows.ruleWidth; width > 0 {
		l.rule = rectAt(x+w-edgeMargin-width, y+edgeMargin, width, ruleHeight).scaled(l.spread)
		if width > w/2 || !free(l.rule) {
			return false
		}
	}
	for rows := maxReceipts; rows >= 2 && l.shows.visitor; rows-- {
		area := rectAt(x+edgeMargin, y+edgeMargin, 88+l.shows.statusWidth,
			visitorHeader+receiptPitch*float32(rows)).scaled(l.spread)
		if w >= narrowCanvas && free(area) && area.bottom() < l.cy {
			l.visitor = visitorCard{area, rows}
			return true
		}
	}
	return !l.shows.visitor
}

// reserveTopBar puts the visitor's card and the notice about a disabled rule above the servers,
// side by side if they fit.
func (l *layout) reserveTopBar() {
	x, y, w, h := l.room()
	margin, height := clamp(h/50, 4, edgeMargin), clamp(h/13, 26, visitorHeader)
	x, y = x+edgeMargin, y+margin
	w -= 2 * edgeMargin
	bottom := y - margin
	if width := min(l.shows.ruleWidth, w); width > 0 {
		own := min(height-4, ruleHeight)
		l.rule, bottom = rectAt(x+w-width, y, width, own).scaled(l.spread), y+own
		if w-width >= 150+l.shows.statusWidth {
			w -= width + edgeMargin
		} else {
			y = bottom + 3
		}
	}
	if l.shows.visitor && h >= 160 && w >= 220 {
		l.visitor, bottom = visitorCard{area: rectAt(x, y, w, height).scaled(l.spread)}, y+height
	}
	l.inset.Top = bottom * l.spread
}
