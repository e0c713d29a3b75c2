package scene

import (
	"github.com/raftarium/raftarium/viz/theme"
)

// ruleMargins is the width of the notice without its text, in units.
const ruleMargins = 50

func (p *Picture) ruleWidth(v *View) float32 {
	if text := p.say.RuleText(); text != "" {
		return p.textWidth(text, 14, true) + ruleMargins + 1
	}
	return 0
}

// drawRule draws a switch, and names the rule that is off or on again.
func (b *pen) drawRule() {
	r := b.p.lay.rule
	if r.hw <= 0 {
		return
	}
	b.reserve(r)
	b.fillRect(r, theme.RadiusSmall, b.t.Card)
	b.outlineRect(r, theme.RadiusSmall, 1.4, b.t.Ink)
	brief, track, knob, knobX := "Rule off", b.t.Link, b.t.Ink, float32(15)
	if b.v.Assessment.Guarantees.Rule == "" && b.v.Spotlight.Off == "" {
		brief, track, knob, knobX = "Rule on", b.t.Ink, b.t.Card, 27
	}
	b.box(r.left()+21, r.y, 13, 7, 7, 0, track)
	b.disc(r.left()+knobX, r.y, 5.5, knob)
	full, width := b.say.RuleText(), 2*r.hw-ruleMargins
	if text, size := b.fit(width, 14, true, full); text != "" {
		b.bold(r.left()+40, r.y, size, FromLeft, b.t.Ink, text)
		return
	}
	text, size := b.fit(width, theme.TextSmall, false, full, brief)
	b.text(r.left()+40, r.y, size, FromLeft, b.t.Ink, text)
}
