package scene

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// mismatch is a position in a server's log that is the reason for a refusal.
type mismatch struct {
	place int
	index raft.Index
}

// findMismatches lists the entries that were compared for one refusal: a rejected append that is in
// flight or pinned, or else a vote that was refused because the candidate's log is behind.
func (b *pen) findMismatches() {
	p := b.p
	p.mismatches = p.mismatches[:0]
	if !b.showsLogs() || b.flights > busyAt || b.comparing() || b.v.Annotation.analyzes() {
		return
	}

	for i := 0; i < len(b.s.Flights) && !b.v.Hidden.Has(trace.ClassAppendReply); i++ {
		f := &b.s.Flights[i]
		if g, shown := progress(f, b.v); shown && g.fate == trace.Flying &&
			b.addRejection(&f.Message) {
			return
		}
	}

	for _, e := range b.v.Spotlight.Said {
		for _, link := range [...][2]raft.NodeID{{e.From, e.To}, {e.To, e.From}} {
			m := b.say.Past.Last(link[0], link[1], Hide(trace.ClassAppendReply))
			if m != nil && !b.say.Past.SnapshotFollowed(m) && b.addRejection(&m.Message) {
				return
			}
		}
	}

	for i := 0; i < len(p.places) && !b.hides(HideVotes|HideLabels); i++ {
		n := p.node(b.s, i)
		if voter, why := facts.RefusedForLog(b.s, n); voter != nil && facts.Campaigns(n) {
			own := n.Log.Last().Index
			if why == raft.WhyLogBehindIndex || own == 0 { // otherwise the last terms were compared
				own++
			}
			p.mismatches = append(p.mismatches,
				mismatch{p.lay.find(voter.ID), voter.Log.Last().Index}, mismatch{i, own})
			return
		}
	}
}

// addRejection lists the entries that were compared if a message rejects an append, and reports
// whether it did so.
func (b *pen) addRejection(message *raft.Message) bool {
	p := b.p
	previous, ok := facts.RefusedAppend(b.s, message)
	if ok {
		p.mismatches = append(p.mismatches, mismatch{p.lay.find(message.To), previous.Index},
			mismatch{p.lay.find(message.From), previous.Index})
	}
	return ok
}

// drawMismatch underlines the column r if it is the reason for a refusal. missing is true if the
// server has no entry there.
func (b *pen) drawMismatch(r rect, place int, i raft.Index, missing bool) {
	if !slices.Contains(b.p.mismatches, mismatch{place, i}) {
		return
	}
	y := r.bottom() + min(3, (b.p.places[place].box.bottom()-r.bottom())/2)
	b.stroke(r.left()+2, y, r.right()-2, y, 2.6, b.t.Ink)
	b.mark(markCompared, rect{r.x, y, r.hw, 2})
	if missing {
		b.reserve(r)
		b.writeIn(r, theme.TextBody, b.t.Ink, "missing", "?")
	}
}
