package player

// This file paces a write that the first screen describes step by step.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/internal/explain/receipts"
)

// writeSpeed lets each of the four messages of a write take about two seconds of wall time.
const writeSpeed = 1.0 / 200

// NarrateWrites sets whether the automatic speed leaves time to read about each step of a write.
// It applies only to the run that the web UI starts with.
func (p *Player) NarrateWrites(on bool) { p.tempo.narrates = on }

func (p *Player) narrates() bool { return p.tempo.on && p.tempo.narrates && p.yours.HasExamples() }

// requests returns the visitor's requests at the playback position, and the open example write.
func (p *Player) requests() []receipts.Receipt {
	all := p.Receipts(p.tempo.receipts[:0])
	if example := p.yours.OpenExample(p.Ordinal()); example != nil {
		all = append(all, *example)
	}
	p.tempo.receipts = all
	return all
}

// narratesWrite reports whether a narrated write is making progress. One that waits for a timeout
// is not.
func (p *Player) narratesWrite() bool {
	s := p.State()
	return p.narrates() && slices.ContainsFunc(p.requests(), func(r receipts.Receipt) bool {
		n := s.Node(r.Last.Node)
		return r.IsWrite() && r.Open() && p.head-r.Last.SentAt < writeSpan && facts.Leads(n) &&
			facts.Reach(s, facts.ConfigFor(s, n), n.ID).Enough()
	})
}
