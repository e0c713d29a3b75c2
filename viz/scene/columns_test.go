package scene

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
)

// drawnLog is what a reader sees of one server's log. Positions count from the start of the log.
type drawnLog struct {
	*trace.NodeState
	entries  map[raft.Index]rect // those that have a column of their own
	texts    []Shape             // in the log and in the line of its indexes
	length   float32
	snapshot float32 // where the block of the snapshot ends
	first    float32 // where the first entry or fold starts
}

func readLog(p *Picture, place int) drawnLog {
	area := p.places[place].log
	l := drawnLog{NodeState: p.node(p.say.State, place), entries: map[raft.Index]rect{},
		first: 2 * area.hw}
	for _, e := range p.entries {
		if area.distance(e.x, e.y) == 0 {
			l.entries[e.entry.Index] = rect{e.x - area.left(), e.y, e.hw, e.hh}
		}
	}
	withIndexes := area
	if p.lay.style == cards {
		withIndexes = rectAt(area.left(), area.top()-indexLine, 2*area.hw, 2*area.hh+indexLine)
	}
	grey := p.view.Theme.Ink2
	for _, d := range p.drafts {
		if d.layer != serverLayer || d.Spot >= 0 || withIndexes.distance(d.X, d.Y) > 0 {
			continue
		}
		d.X -= area.left()
		switch isBlock := d.Color == grey || d.Color == grey.Mix(grey.Grey(), 0.6); {
		case d.Kind == Text:
			l.texts = append(l.texts, d.Shape)
		case d.Kind != Box || d.W > 0 || d.Y2 != area.hh || d.Color == p.view.Theme.Stage:
		case isBlock && l.Log.Base.Index > 0 && l.length == 0: // a fold can have a grey band too
			l.snapshot, l.length = d.X+d.X2, max(l.length, d.X+d.X2)
		default:
			l.first, l.length = min(l.first, d.X-d.X2), max(l.length, d.X+d.X2)
		}
	}
	return l
}

func (l *drawnLog) hasCell(i raft.Index) bool { return 2*l.entries[i].hw >= minTextWidth }

// MisalignedLogs lists the faults of a picture in which logs seem to differ in other ways than they
// do, or in which an entry is folded although it matters and there is room for it.
func MisalignedLogs(p *Picture) (faults []string) {
	if p.lay.round() || p.lay.disk.shown() || p.say.Harmed {
		return nil
	}
	var logs []drawnLog
	for place := range p.places {
		if l := readLog(p, place); l.Known {
			logs = append(logs, l)
		}
	}
	for _, l := range logs {
		report := func(format string, args ...any) {
			faults = append(faults, l.ID.String()+" "+fmt.Sprintf(format, args...))
		}
		for _, other := range logs {
			if l.Log.Last().Index < other.Log.Last().Index && l.length > other.length+0.1 {
				report("is shorter than %v, and is drawn longer", other.ID)
			}
			for i, r := range l.entries {
				o, shown := other.entries[i]
				if shown && abs(o.x-r.x) > 0.1 || !shown && other.holds(i) {
					report("has entry %d in another column than %v", i, other.ID)
				}
			}
		}
		l.checkRanges(report)
		l.checkNarrowWrites(p, report)
		for _, i := range importantEntries(p, logs) {
			if _, shown := l.entries[i]; l.holds(i) && (!shown || !l.hasCell(i) && !p.say.IsEmpty(l.NodeState, i)) {
				report("has no cell for entry %d", i)
			}
		}
	}
	return faults
}

func (l *drawnLog) holds(i raft.Index) bool { return l.Log.Base.Index < i && i <= l.Log.Last().Index }

var indexRange = regexp.MustCompile(`(\d+)–(\d+)`)

// checkRanges checks that the snapshot is visible, and that it and the folds name their own entries.
func (l *drawnLog) checkRanges(report func(string, ...any)) {
	base := l.Log.Base.Index
	if base > 0 && l.snapshot < 15 || l.snapshot > l.first+0.1 {
		report("has a snapshot that ends at %.0f, and entries from %.0f", l.snapshot, l.first)
	}
	last := l.Log.Last().Index
	committed := narration.CommittedUpTo(l.NodeState)
	mayEndInThinFold := base < committed && committed < last
	if _, shown := l.entries[last]; !shown && last > base && len(l.texts) > 0 && !mayEndInThinFold &&
		!slices.ContainsFunc(l.texts, func(s Shape) bool {
			return strings.HasSuffix(s.Text, fmt.Sprint(last)) || s.Text == "…"
		}) {
		report("does not name its last index, %d", last)
	}
	for _, text := range l.texts {
		m := indexRange.FindStringSubmatch(text.Text)
		if m == nil || strings.Contains(text.Text, "members") {
			continue
		}
		from, _ := strconv.Atoi(m[1])
		to, _ := strconv.Atoi(m[2])
		if text.X < l.snapshot && raft.Index(to) != base ||
			text.X > l.snapshot && (!l.holds(raft.Index(to)) || from > 0 && !l.holds(raft.Index(from))) {
			report("has the entries after %d up to %d, and says %q", base, l.Log.Last().Index, text.Text)
		}
	}
}

// checkNarrowWrites checks that every write shows a text, which the bar of an empty entry lacks.
func (l *drawnLog) checkNarrowWrites(p *Picture, report func(string, ...any)) {
	for i, r := range l.entries {
		isWrite := strings.Contains(p.say.EntryName(l.NodeState, i), " = ")
		if isWrite && 2*r.hh >= minTextCell && !slices.ContainsFunc(l.texts, func(text Shape) bool {
			return r.distance(text.X, text.Y) == 0
		}) {
			report("draws the write at %d like an empty entry", i)
		}
	}
}

// importantEntries returns the indexes that must have a cell: all if they fit, and otherwise as
// many as certainly fit of those that leaders count, the conflicts and the leader's newest write.
func importantEntries(p *Picture, logs []drawnLog) (indexes []raft.Index) {
	b, width := pen{p: p, say: &p.say, s: p.say.State, v: &p.view}, 2*p.places[0].log.hw
	if len(p.mismatches) > 0 || slices.Max(p.pinned) > 0 {
		return nil // these come first
	}
	var needed float32
	var conflict raft.Index
	for i := raft.Index(1); i <= p.last; i++ {
		indexes = append(indexes, i)
		switch class := b.classify(i); {
		case class == emptyIndex:
			needed += 23
		case class >= dataIndex:
			needed += max(56*b.cellWeight(i), b.columnNeeds(i))
		case b.classify(i+1) != unheldIndex || i == p.last: // the end of a snapshot
			needed += snapshotCell
		}
		if conflict == 0 && b.classify(i) == contestedIndex {
			conflict = i
		}
	}
	if needed <= width && len(indexes) <= maxUnfolded {
		return indexes
	}
	leader := p.view.Assessment.Leader
	if !leader.Runs() || p.lay.find(leader.ID) < 0 {
		return nil
	}
	n, newest := facts.Node(b.s, leader.ID), raft.Index(0)
	for i := n.Log.Base.Index + 1; i <= n.Log.Last().Index; i++ {
		if !p.say.IsEmpty(n, i) {
			newest = i
		}
	}
	wanted := []raft.Index{p.say.CountedEntry(n)}
	for i := b.firstConflict(n, 0); i > 0; i = b.firstConflict(n, i) {
		wanted = append(wanted, i)
	}
	for i := range p.servers {
		wanted = append(wanted, p.say.CountedEntry(p.node(b.s, i)))
	}
	indexes = nil
	for _, i := range append(wanted, newest, conflict) {
		if i > 0 && !slices.Contains(indexes, i) {
			indexes = append(indexes, i)
		}
	}
	// Each needs a cell and a fold before it. A snapshot and a last fold may need room too.
	return indexes[:min(len(indexes), max(int((width-66)/84), 0))]
}

// CellsOf returns the indexes that have a cell with text in a server's log.
func CellsOf(p *Picture, id raft.NodeID) (indexes []raft.Index) {
	l := readLog(p, p.lay.find(id))
	for i := range l.entries {
		if l.hasCell(i) {
			indexes = append(indexes, i)
		}
	}
	slices.Sort(indexes)
	return indexes
}
