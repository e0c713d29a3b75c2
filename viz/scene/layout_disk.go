package scene

// With subjectDisk, a lane has the server's disk after its header, and then its memory. The disk
// holds the term and the vote, beside the log in a wide lane and above it in a narrow one.

const (
	minDiskPitch = 47  // lanes that are closer together have no room for a disk
	wideLane     = 700 // a narrower lane stacks what a wide one shows side by side
)

// diskColumns has the x coordinates of the disk and the memory, which all lanes share.
type diskColumns struct {
	left, right, memory, end float32
	stacked                  bool // the term and the vote are above the log
}

func (d *diskColumns) shown() bool { return d.end > 0 }

// divideDiskLanes divides lanes that have been placed into a header, a disk and a memory. The
// tracks of single cut links need the width cuts.
func (p *Picture) divideDiskLanes(cuts float32) {
	l, lane := &p.lay, p.places[0].box
	k, w := l.spread, 2*lane.hw/l.spread
	d := diskColumns{left: lane.left() + clamp(min(0.31*w, 80+0.11*w), 104, 190)*k,
		stacked: w < wideLane,
		end:     lane.right() - (clamp(0.12*w-30, minTraffic-3, 120)+cuts)*k}
	d.memory = d.end - clamp(0.25*w, 88, 230)*k
	d.right = d.memory - clamp(w/55, 5, 16)*k
	l.disk, l.aside, l.traffic, l.cutsEnd = d, d.end, d.end, d.end+cuts*k
	for i := range p.places {
		pl := &p.places[i]
		r := l.diskOf(pl).grown(-clamp(0.3*lane.hh-5*k, 3*k, 9*k))
		pl.log = rectAt(r.left()+104*k, r.top(), 2*r.hw-104*k, 2*r.hh)
		if d.stacked {
			pl.log = rectAt(r.left(), r.top()+15*k, 2*r.hw, 2*r.hh-15*k)
		}
	}
}

// diskOf returns the area of a server's disk.
func (l *layout) diskOf(pl *Place) rect {
	d := &l.disk
	return rect{(d.left + d.right) / 2, pl.box.y, (d.right - d.left) / 2,
		pl.box.hh - clamp(0.35*pl.box.hh-8*l.spread, 3*l.spread, 9*l.spread)}
}

// memoryOf returns the area of a server's memory.
func (l *layout) memoryOf(pl *Place) rect {
	d := &l.disk
	return rect{(d.memory + d.end) / 2, pl.box.y, (d.end - d.memory) / 2,
		min(l.diskOf(pl).hh, max(pl.log.hh, 19*l.spread))}
}

// unsavedSlot returns the part of a server's memory in which data waits to be saved.
func (l *layout) unsavedSlot(pl *Place) rect {
	r := l.memoryOf(pl)
	return r.part(0, min(54*l.spread/r.hw, 1))
}
