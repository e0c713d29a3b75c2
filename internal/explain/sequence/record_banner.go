package sequence

// This file records the events that get a row across all lifelines.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/eventtext"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
)

const missedBanner = "Some events are missing here"

// linkEffect sorts the changes of links. Those that happen together get one row for each effect.
type linkEffect uint8

const (
	linkHealed linkEffect = iota
	linkCut
	linkAltered // its delay, loss or another fault has changed
	linkEffects
)

type linkChange struct {
	trace.LinkSet
	effect linkEffect
}

func (r *Recorder) addBanner(kind stepKind, ev *trace.Event, text string) *details {
	d := &details{text: text, drawnFrom: r.events.To}
	r.add(kind, ev, nil, d)
	return d
}

// sentence returns the sentence that Events shows for an event.
func (r *Recorder) sentence(ev *trace.Event) string {
	text, _ := eventtext.Sentence(ev, r.state, eventtext.Voice{})
	return r.names.Relabel(text)
}

func (r *Recorder) linkSet(ev *trace.Event, b *trace.LinkSet) {
	before, effect := facts.Link(r.state, b.From, b.To), linkAltered
	switch {
	case before.Cut && !b.Link.Cut:
		effect = linkHealed
	case !before.Cut && b.Link.Cut:
		effect = linkCut
	case ev.At == 0, before == b.Link, b.Link.Cut, before.Fault() == "" && b.Link.Fault() == "":
		return
	}
	r.addBanner(stepLink, ev, r.sentence(ev)).link = linkChange{*b, effect}
}

// conditionsChanged records a change of the settings, a disk or a clock, or a gap in the events.
func (r *Recorder) conditionsChanged(ev *trace.Event) {
	switch b := ev.Body.(type) {
	case trace.Flow:
		r.add(stepSampled, ev, nil, &details{drawnFrom: never, catchesUp: true})
	case trace.Missed:
		if b.Why == trace.WhySampled {
			r.add(stepSampled, ev, nil, &details{drawnFrom: never, catchesUp: b.Count > 0})
		} else {
			r.addBanner(stepBanner, ev, missedBanner)
		}
	case trace.DiskSet:
		if n := facts.Node(r.state, b.Node); n == nil || n.Disk != b.Disk {
			r.addBanner(stepBanner, ev, r.sentence(ev))
		}
	default:
		r.addBanner(stepBanner, ev, r.sentence(ev))
	}
}

// violated records a violation, and draws the steps that it names as evidence.
func (r *Recorder) violated(ev *trace.Event, v *trace.Violation) {
	for i := range r.steps {
		s := &r.steps[i]
		// A decision that has no box is shown by the arrival that caused it.
		shows := func(id trace.EventID) bool {
			return id == s.id || (s.kind == stepEnd && r.causes[id] == s.message)
		}
		if s.kind == stepStatus || !slices.ContainsFunc(v.Evidence, shows) {
			continue
		}
		s.evidenceFrom = min(s.evidenceFrom, r.events.To)
		r.draw(s.message)
		if s.details != nil {
			s.drawnFrom = min(s.drawnFrom, r.events.To)
		}
	}
	r.addBanner(stepViolation, ev, r.sentence(ev))
}
