package scene

// drawLostEntries draws each erased entry under the position in the log that it had.
func (b *pen) drawLostEntries() {
	for i := 0; i < len(b.p.places) && b.showsLogs(); i++ {
		view := &b.p.servers[i]
		fallen := b.toggle(&view.fallen, b.say.Harms[i].Lost.Index > 0)
		if b.say.Harms[i].Lost.Index == 0 {
			continue
		}
		slot := b.slot(i, b.say.Harms[i].Lost.Index)
		space := b.p.places[i].box.bottom() + b.p.lay.causeHeight - slot.bottom()
		r := rectAt(slot.left(), slot.bottom()+1, 2*slot.hw, min(space-1, 1.6*slot.hh))
		if b.say.Harms[i].Lost.Index > view.log.Last().Index {
			r = slot // nothing has taken its place
		} else if shows := &b.p.lay.shows; b.p.lay.style == cards && (shows.values || shows.facts) {
			r = rectAt(slot.left(), b.p.places[i].box.bottom(), 2*slot.hw, causeLine+4)
		}
		b.reserve(r)
		b.drawLostEntry(slot.mix(r, fallen), b.say.EntryText(b.say.Harms[i].Lost))
	}
}

// drawLostEntry draws the mark of an entry that was committed and is lost. It is red, and has a
// cross at its corner.
func (b *pen) drawLostEntry(r rect, text string) {
	x, y, radius := r.x, r.y, clamp(0.36*r.hh, 6, 9)
	b.mark(markLost, r)
	b.fillRect(r, b.corner(r), b.t.Broken)
	if 2*r.hh >= minTextCell && text != "" {
		text, size := b.shrink(text, min(r.hh, 21), 2*r.hw-12)
		b.bold(x, y, size, Centred, b.t.Card, text)
		x, y = r.right()-1, r.top()+1
		b.disc(x, y, radius+1.5, b.t.Card)
		b.disc(x, y, radius, b.t.Broken)
	}
	b.cross(x, y, 0.55*radius, 0.26*radius, b.t.Card)
}
