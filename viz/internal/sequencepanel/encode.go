package sequencepanel

// This file writes the JSON that static/features/sequence/sheet.js describes as Picture.
// Package encoding/json would make the page's download larger.

import (
	"slices"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/explain/sequence"
	"github.com/raftarium/raftarium/internal/text/verbatim"
	"github.com/raftarium/raftarium/viz/panel"
	"github.com/raftarium/raftarium/viz/sequencesvg"
)

func (p *Panel) encode(picture *sequencesvg.Picture) []byte {
	r, d := &p.last, p.diagram
	b := make([]byte, 0, 2*len(picture.Body))
	b = appendNumbers(append(b, `{"events":`...), d.Events.From, r.Until)
	b = strconv.AppendUint(append(b, `,"run":`...), p.run, 10)
	b = strconv.AppendBool(append(b, `,"hasEarlier":`...), d.Events.From > r.Line.First())
	b = strconv.AppendInt(append(b, `,"lastEpisode":`...), int64(d.LastEpisode()), 10)
	b = strconv.AppendInt(append(b, `,"width":`...), int64(picture.Width), 10)
	b = panel.AppendText(append(b, `,"head":`...), picture.Head)
	b = panel.AppendText(append(b, `,"body":`...), picture.Body)

	b = append(b, `,"notices":[`...)
	for _, notice := range picture.Notices {
		b = panel.AppendText(b, notice)
	}

	b = append(b, `],"rows":[`...)
	for i, row := range picture.Rows {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(append(b, `{"ordinal":`...), d.Rows[i].Ordinal, 10)
		b = strconv.AppendInt(append(b, `,"top":`...), int64(row.Top), 10)
		b = strconv.AppendInt(append(b, `,"height":`...), int64(row.Height), 10)
		switch d.Rows[i].Kind {
		case sequence.GapRow:
			b = append(b, `,"isGap":true`...)
		case sequence.ViolationRow:
			b = append(b, `,"isViolation":true`...)
		}
		b = append(panel.AppendText(append(b, `,"text":`...), p.describe(i)), '}')
	}
	b = append(b, ']')

	if r.HasSelection {
		cone := r.Line.Cone(r.Selected, d.Events.From, r.Until, false)
		b = strconv.AppendUint(append(b, `,"selected":`...), r.Selected, 10)
		b = appendNumbers(append(b, `,"causes":`...), p.withSendingBoxes(cone.Past)...)
		b = appendNumbers(append(b, `,"effects":`...), cone.Future...)
	}
	return append(b, '}')
}

// withSendingBoxes adds to the causes of the selection the boxes that their messages leave. The
// cone lacks them, because a note and a message are both effects of the same timer or arrival.
func (p *Panel) withSendingBoxes(causes []uint64) []uint64 {
	for _, a := range p.diagram.Arrows {
		sent, box := a.Tail.Ordinal, p.diagram.Rows[a.Tail.Row].Note(a.From)
		if !a.Tail.Seen || box == nil ||
			(sent != p.last.Selected && !slices.Contains(causes, sent)) {
			continue
		}
		for _, phrase := range box.Phrases {
			if len(phrase.Ordinals) > 0 && phrase.Ordinals[0] < sent {
				causes = append(causes, phrase.Ordinals[0])
			}
		}
	}
	return causes
}

// describe returns what a screen reader says for a row.
func (p *Panel) describe(row int) string {
	translate := p.view.Translate
	if translate == nil {
		translate = verbatim.Strip
	}
	var phrases []string
	own := p.labels()
	for _, phrase := range p.diagram.Describe(row) {
		phrases = append(phrases, translate(own.Relabel(phrase)))
	}
	return strings.Join(phrases, "; ")
}

// appendNumbers appends a JSON array.
func appendNumbers(b []byte, numbers ...uint64) []byte {
	b = append(b, '[')
	for i, n := range numbers {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendUint(b, n, 10)
	}
	return append(b, ']')
}

// parseOrdinals parses numbers that are separated by spaces, up to the first malformed one.
func parseOrdinals(text string) (ordinals []uint64) {
	for field := range strings.FieldsSeq(text) {
		n, err := strconv.ParseUint(field, 10, 64)
		if err != nil {
			break
		}
		ordinals = append(ordinals, n)
	}
	return ordinals
}
