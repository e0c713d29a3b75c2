package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/receipts"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file draws the visitor's card: a figure labelled "You", and a receipt for each of the
// visitor's requests.

// showsVisitor reports whether the picture has the visitor's card. A lesson, which hides the
// captions, explains its own membership changes and transfers, and needs the room.
func (v *View) showsVisitor() bool {
	return v.Hidden&HideYou == 0 && (v.ExpectsRequests || v.Spotlight.You ||
		slices.ContainsFunc(v.Receipts, func(r receipts.Receipt) bool {
			return !r.IsAdmin() || v.Hidden&HideCaptions == 0
		}))
}

// hasLongReceipt reports whether a receipt is about a change or a transfer, or is a read that names
// the server which has answered it.
func (v *View) hasLongReceipt() bool {
	return slices.ContainsFunc(v.Receipts, func(r receipts.Receipt) bool {
		return r.IsAdmin() || (r.IsRead() && r.AnsweredBy != 0 && r.AnsweredBy != r.Asked)
	})
}

func (b *pen) drawVisitor() {
	c := &b.p.lay.visitor
	if !c.shown() {
		return
	}

	shown := b.say.PickReceipts(c.rows)
	area := rectAt(c.area.left(), c.area.top(), 2*c.area.hw,
		visitorHeader+receiptPitch*float32(len(shown)))
	x, y := area.left()+46+b.width("You", theme.TextBody, true), area.top()+visitorHeader/2
	title := "You"
	if c.rows == 0 {
		if b.minBarWidth() > c.area.right()-x { // omit "You", and show only the person icon
			title, x = "", area.left()+32
		}
		var width float32
		shown, width = b.receiptsInBar(c.area.right() - x)
		area, y = rectAt(c.area.left(), c.area.top(), x+width-c.area.left(), 2*c.area.hh), c.area.y
	}
	b.p.visitor = area
	b.reserve(area)

	edge, width := b.t.Link, float32(1)
	if slices.ContainsFunc(shown, func(i int) bool { return b.say.IsHarmed(&b.v.Receipts[i]) }) {
		edge, width = b.t.Broken, 2
	}
	b.fillRect(area, theme.RadiusLarge, b.t.Card)
	b.outlineRect(area, theme.RadiusLarge, width, edge)

	b.person(area.left()+19, y, 1)
	b.bold(area.left()+34, y, theme.TextBody, FromLeft, b.t.Ink, title)
	if omitted := b.say.Omitted(shown); omitted != "" {
		b.text(area.right()-10, y, theme.TextSmall, ToRight, b.t.Ink3, omitted)
	}

	for row, i := range shown {
		r := &b.v.Receipts[i]
		at := rectAt(area.left(), area.top()+visitorHeader-2+receiptPitch*float32(row),
			2*area.hw, receiptPitch)
		if c.rows > 0 {
			b.line(at.left()+10, at.top(), at.right()-10, at.top(), 1, b.t.Hairline)
		} else {
			at = rectAt(x, area.top(), min(b.receiptWidth(r), area.right()-b.omittedWidth(shown)-x),
				2*area.hh)
			b.line(x, at.top()+6, x, at.bottom()-6, 1, b.t.Hairline)
			x = at.right()
		}
		b.drawReceipt(r, at)
	}
}

// minBarWidth returns the width in which one receipt can be shown without truncation.
func (b *pen) minBarWidth() float32 {
	shown := b.say.PickReceipts(1)
	width := b.omittedWidth(shown)
	for _, i := range shown {
		r := &b.v.Receipts[i]
		width += b.width(b.say.ReceiptText(r), theme.TextSmall, true) +
			b.width(b.statusText(r), theme.TextSmall, true) + 28
	}
	return width
}

// receiptsInBar returns the receipts that fit side by side into a width, and the width they use.
func (b *pen) receiptsInBar(available float32) (shown []int, width float32) {
	for n := maxReceipts; n > 0; n-- {
		shown = b.say.PickReceipts(n)
		width = b.omittedWidth(shown)
		for _, i := range shown {
			r := &b.v.Receipts[i]
			width += b.receiptWidth(r)
		}
		if width <= available {
			break
		}
	}
	return shown, min(width, available)
}

// omittedWidth returns the width of the number of receipts that are not shown, such as "+1".
func (b *pen) omittedWidth(shown []int) float32 {
	if omitted := b.say.Omitted(shown); omitted != "" {
		return b.width(omitted, theme.TextSmall, false) + 8
	}
	return 0
}

func (b *pen) receiptWidth(r *receipts.Receipt) float32 {
	return b.width(b.say.ReceiptText(r), 14, true) + b.width(b.statusText(r), theme.TextPanel,
		true) +
		31
}

// drawReceipt writes a request at the left of an area, and its status at the right.
func (b *pen) drawReceipt(r *receipts.Receipt, at rect) {
	ink, statusInk := b.t.Ink, b.t.Ink2
	if b.say.IsHarmed(r) {
		ink, statusInk = b.t.Broken, b.t.Broken
	} else if r.Status == receipts.Confirmed {
		statusInk = b.t.Committed
	}
	first, status := len(b.p.drafts), b.statusText(r)
	needs := b.width(b.say.ReceiptText(r), theme.TextSmall, true) + 22 +
		b.width(status, theme.TextPanel, true)
	if needs > 2*at.hw && (status == narration.RetryText || status == narration.RetriedText) {
		// The write itself matters more, and its entry says "retry".
		_, status = b.say.ReceiptStatus(r)
	}
	statusSize := float32(theme.TextPanel)
	if needs+6 > 2*at.hw {
		statusSize = theme.TextSmall
	}
	text, size := b.shrink(b.say.ReceiptText(r), 14, 2*at.hw-(28+b.width(status, statusSize, true)))
	b.bold(at.left()+11, at.y, size, FromLeft, ink, text)
	b.bold(at.right()-11, at.y, statusSize, ToRight, statusInk, status)
	if sp := &b.v.Spotlight; len(sp.Receipts) > 0 && !sp.HasReceipt(r) && !b.say.IsHarmed(r) {
		b.dim(first, 1, b.t.Card)
	}
}

// statusText returns the most detailed status of a receipt that fits into the card.
func (b *pen) statusText(r *receipts.Receipt) string {
	detailed, brief := b.say.ReceiptStatus(r)
	if detailed != "" && b.width(detailed, theme.TextPanel, true) <= b.p.lay.shows.statusWidth {
		return detailed
	}
	return brief
}
