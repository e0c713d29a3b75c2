package scene

import (
	"cmp"

	"github.com/raftarium/raftarium/internal/explain/assessment"
	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/status"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file passes a frame's inputs to the narrator.

// observe sets the moment that the narrator describes. It is called before the layout is computed.
func (p *Picture) observe(s *trace.State, v *View) {
	var keep narration.Subject
	if v.Playing && p.bodies == v.Bodies { // the layout must not flip back and forth
		keep = p.lay.shows.subjects
	}
	if v.Layout == LayoutRows && facts.InMemory(s) {
		keep |= narration.SubjectDisk
	}
	if v.Assessment == nil {
		v.Assessment = p.assessor.Assess(assessment.Input{State: s, Now: v.Now,
			Receipts: v.Receipts, Sampled: v.Sampled})
	}
	p.say.SetLabels(v.Labels)
	p.say.Observe(narration.Moment{State: s, Now: v.Now, Bodies: v.Bodies, Past: v.Past,
		Receipts: v.Receipts, Assessment: v.Assessment, Spotlight: v.Spotlight, Hidden: v.Hidden,
		TermsOnly: v.Annotation.terms || v.Annotation.analyzes()}, keep)
	p.Config, p.ConfigIndex = v.Assessment.Config, v.Assessment.ConfigIndex
}

// OnStatement sets a function that Build calls for each statement that it puts into words.
func (p *Picture) OnStatement(f func(status.Statement, status.Wording)) { p.say.OnStatement = f }

// explain passes on how much detail the layout and the playback speed allow.
func (b *pen) explain() {
	v, l := b.v, &b.p.lay
	d := narration.Detail{Still: v.Wall == 0, Disks: l.disk.shown(), Brackets: l.gutter > 0,
		LongSerials: l.visitor.rows == 0 && l.w >= wideLane}
	d.Unhurried = !v.Playing || (v.Speed > 0 && v.Speed <= maxLabelSpeed)
	d.Slow = d.Unhurried && len(b.p.places) <= maxDetailed && l.style != grid
	if v.SlowMotion != nil { // its speed changes from event to event
		d.Readable = theme.CauseTime
	} else if v.Playing {
		d.Readable = raft.Time(v.span(theme.CauseTime))
	}
	b.say.Explain(d)
}

// causeOf returns the caption of a server, or else the status that did not fit into its header.
func (b *pen) causeOf(i int) narration.Caption {
	view := &b.p.servers[i]
	c := b.say.CaptionOf(i, view.focus == ignored)
	if c.IsCount && view.seats.shown() {
		c = narration.Caption{}
	}
	if view.linkLabel.Text != "" && (c.Tone != narration.Alarming || b.hasCondition(i)) {
		c = view.linkLabel
	}
	return cmp.Or(c, narration.Caption{Text: view.overflow, Tone: narration.Quiet})
}

// hides reports whether any of the given parts is hidden.
func (b *pen) hides(parts Hidden) bool { return b.v.Hidden&parts != 0 }
