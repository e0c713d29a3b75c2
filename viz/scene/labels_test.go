package scene

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

var (
	shorthand  = regexp.MustCompile(`^([≤≈+±]|t\d+$|\pL$|[\d.]+[kMG]$|(serial )?[A-RT-Z]\d+$)`)
	bareNumber = regexp.MustCompile(`^\d+$`)
	lastIndex  = regexp.MustCompile(`^(?:\d+–|≤|entry )(\d+)$`)
)

// logLabel is a text within a log.
type logLabel struct {
	text      string // the two lines of a range or of a write are joined
	area      rect
	isOnSolid bool
	fills     []rect // the filled boxes under it, from back to front
}

// labelsOf returns the texts within the log of the server at a place.
func labelsOf(p *Picture, place int) (labels []logLabel) {
	var fills []rect
	onSolid := p.view.Theme.OnSolid
	for _, d := range p.drafts {
		if d.layer != serverLayer || d.Spot >= 0 || p.places[place].log.distance(d.X, d.Y) > 0 {
			continue
		}
		if d.Kind == Box && d.W == 0 {
			fills = append(fills, rect{d.X, d.Y, d.X2, d.Y2})
		}
		if d.Kind != Text {
			continue
		}

		label := logLabel{text: verbatim.Strip(d.Text),
			area:      rect{d.X, d.Y, p.textWidth(d.Text, d.fontSize, d.Bold) / 2, 0.36 * d.fontSize},
			isOnSolid: d.Color == onSolid || d.Color == onSolid.Mix(onSolid.Grey(), 0.6)}
		for _, fill := range fills {
			if fill.touches(label.area) {
				label.fills = append(label.fills, fill)
			}
		}
		if n := len(labels); n > 0 && strings.HasSuffix(labels[n-1].text, "–") {
			label.text = labels[n-1].text + label.text
		} else if n > 0 && labels[n-1].text == "entry" {
			label.text = "entry " + label.text
		}
		if n := len(labels); n > 0 && strings.HasPrefix(label.text, "=") {
			labels[n-1].text += label.text
		}
		labels = append(labels, label)
	}
	return labels
}

// UnclearLogs lists the labels of logs that a reader could not understand, or would misunderstand.
func UnclearLogs(p *Picture) (faults []string) {
	if p.lay.round() {
		return nil
	}
	for place := range p.places {
		log := readLog(p, place)
		if !log.Known {
			continue
		}
		report := func(format string, args ...any) {
			faults = append(faults, log.ID.String()+" "+fmt.Sprintf(format, args...))
		}

		labels := labelsOf(p, place)
		for _, label := range labels {
			log.checkLabel(p, label, report)
		}
		for _, text := range log.texts { // these include the line above the log of a card
			if shorthand.MatchString(verbatim.Strip(text.Text)) && text.Y < p.places[place].log.top() {
				report("has the shorthand %q", text.Text)
			}
		}
		log.checkSnapshotLabel(p, labels, report)
		log.checkConflict(p, report)
	}
	return faults
}

func (l *drawnLog) checkLabel(p *Picture, label logLabel, report func(string, ...any)) {
	if slices.ContainsFunc(label.fills, func(fill rect) bool { return !holds(fill, label.area) }) {
		report("has %q across a change of colour", label.text)
	}

	isPiece := p.say.Incoming(l.NodeState).Offset > 0
	isExplained := isPiece || inLegend(p, markTermOnly)
	if shorthand.MatchString(label.text) || (bareNumber.MatchString(label.text) && !isExplained) {
		report("has the shorthand %q", label.text)
	}

	if m := lastIndex.FindStringSubmatch(label.text); m != nil && label.isOnSolid {
		last, _ := strconv.Atoi(m[1])
		committed := max(narration.CommittedUpTo(l.NodeState), l.Log.Base.Index)
		if raft.Index(last) > committed {
			report("has committed %d entries, and %q on a committed fill", committed, label.text)
		}
	}
}

// inLegend reports whether a mark is drawn, and is named by the legend if the stage has one.
func inLegend(p *Picture, m mark) bool {
	isNamed := slices.ContainsFunc(p.drafts, func(d draft) bool {
		return d.layer == overlayLayer && d.Text == markNames[m].name
	})
	return isNamed || p.lay.legend.hw == 0
}

// checkSnapshotLabel checks that a snapshot has its word, unless the logs need the space.
func (l *drawnLog) checkSnapshotLabel(p *Picture, labels []logLabel, report func(string, ...any)) {
	area := p.places[0].log
	hasWord := slices.ContainsFunc(labels, func(label logLabel) bool {
		return strings.HasPrefix(label.text, "snapshot")
	})
	if l.snapshot == 0 || hasWord {
		return
	}

	unused := 2*area.hw + columnGap - p.window.width()
	isHighEnough := 2*area.hh >= minTextCell
	if isHighEnough && l.snapshot+unused > p.textWidth("snapshot", theme.TextSmall, false)+5 {
		report("has a snapshot without its word, although %.0f units are free", l.snapshot+unused)
	}
	if !inLegend(p, markSnapshot) {
		report("has a snapshot with neither its word nor a mark in the legend")
	}
}

// checkConflict checks that the first entry which conflicts with the leader's has a cell, if any
// write has one that no text refers to and no leader counts.
func (l *drawnLog) checkConflict(p *Picture, report func(string, ...any)) {
	if !p.view.Assessment.Leader.Runs() || p.lay.disk.shown() {
		return
	}
	leader := facts.Node(p.say.State, p.view.Assessment.Leader.ID)
	first := facts.FirstDifference(&l.Log, &leader.Log)
	isComparable := l.Log.Last().Index >= leader.Log.Base.Index
	if !isComparable || !l.holds(first) || first > leader.Log.Last().Index {
		return
	}
	if _, isShown := l.entries[first]; isShown && (l.hasCell(first) || p.say.IsEmpty(l.NodeState, first)) {
		return
	}

	b := pen{p: p, say: &p.say, s: p.say.State, v: &p.view}
	for _, e := range p.entries {
		i := e.entry.Index
		isOlderWrite := i < leader.Log.Last().Index && b.classify(i) == dataIndex
		if isOlderWrite && 2*e.hw >= minTextWidth && !b.isNamed(i) && i != p.say.CountedEntry(leader) {
			report("has no cell for entry %d, which conflicts with the leader's; entry %d has one", first, i)
			return
		}
	}
}
