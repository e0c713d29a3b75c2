package scene

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/theme"
)

// While the members change, more than one list of voters can be in use. This file counts a majority
// of each, and draws the lists as brackets beside the lanes.

// electorate is a list of voters of which a leader or a candidate needs a majority.
type electorate struct {
	name    string
	voters  []raft.NodeID
	counter *trace.NodeState // nil if no server leads or campaigns
}

// electorates returns the lists of voters that are in use: those of two servers that disagree about
// the members, the two halves of a joint configuration, or a single list.
func (b *pen) electorates() (all [2]electorate, count int) {
	var newest, rival *trace.NodeState
	for i := range b.p.Places {
		if n := b.p.node(b.s, i); !campaigns(n) && !(isActive(n) && n.Role == raft.Leader) {
			continue
		} else if newest == nil || n.Term > newest.Term {
			newest, rival = n, newest
		} else if rival == nil || n.Term > rival.Term {
			rival = n
		}
	}
	w, conf := &b.p.words, b.p.Config
	if newest != nil {
		conf = b.p.configs.of(newest)
	}
	if conf.Joint() {
		return jointElectorates(&conf, newest), 2
	}
	all[0] = electorate{"Voters", conf.Voters, newest}
	if rival == nil {
		return all, 1
	}
	other := b.p.configs.of(rival)
	if other.Joint() || slices.Equal(other.Voters, conf.Voters) {
		return all, 1
	}
	all[0].name = w.pair("Voters for", " ", w.name(newest.ID))
	all[1] = electorate{w.pair("Voters for", " ", w.name(rival.ID)), other.Voters, rival}
	return all, 2
}

func jointElectorates(conf *raft.Configuration, counter *trace.NodeState) [2]electorate {
	return [2]electorate{{"Old members", conf.Outgoing, counter},
		{"New members", conf.Voters, counter}}
}

// agrees reports whether the counting server knows that a voter has voted for it or, once
// followers reply to it as the leader, has saved the entry that it commits next. If all entries are
// committed, the last one counts.
func (e *electorate) agrees(id raft.NodeID) bool {
	n := e.counter
	if n == nil {
		return false
	} else if !slices.ContainsFunc(n.Progress, func(p trace.Progress) bool { return p.Match > 0 }) {
		return slices.Contains(n.Tally, trace.Ballot{Peer: id, Granted: true})
	}
	entry := min(max(n.Commit+1, n.ConfigIndex), n.Log.Last().Index)
	return id == n.ID && savedUpTo(n) >= entry || slices.ContainsFunc(n.Progress,
		func(p trace.Progress) bool { return p.Peer == id && p.Match >= entry })
}

// countText returns a text such as "1 of 3, needs 2".
func (b *pen) countText(e *electorate) string {
	w, yes, needs := &b.p.words, 0, len(e.voters)/2+1
	if e.counter == nil || b.v.Sampled {
		return w.around("majority: ", uint64(needs), "")
	}
	for _, id := range e.voters {
		if e.agrees(id) {
			yes++
		}
	}
	if yes >= needs {
		return w.pair(w.share(yes, len(e.voters)), ": ", "enough")
	}
	return w.pair(w.share(yes, len(e.voters)), ", needs ", w.number(plain, uint64(needs)))
}

// The space for the brackets, in CSS pixels. Wide lanes have the labels beside them, and narrow
// lanes above them.
const (
	wideGutter   = 176
	narrowGutter = 20
	gutterLabels = 30
)

// drawElectorates draws a bracket for each list of voters. It has a dot at each voter, which is
// filled once the voter is counted.
func (b *pen) drawElectorates() {
	l, k := &b.p.lay, b.k
	if l.gutter == 0 {
		return
	}
	all, count := b.electorates()
	lane, pitch := b.p.Places[0].box, min(l.gutter/2, 17*k)
	for which := range count {
		e, x := &all[which], lane.left()-pitch*(float32(which)+0.9)
		places := b.p.members(e.voters)
		if len(places) == 0 {
			continue
		}
		top, bottom := b.p.Places[places[0]].Y, b.p.Places[places[len(places)-1]].Y
		y := lane.top() - (rulerHeight+7+15*float32(which))*k
		if l.gutter > narrowGutter*k {
			y = b.labelBracket(e, x, [...]float32{top + l.dy/2, bottom - l.dy/2}[which])
		} else {
			text, size := b.fit(2*lane.hw, theme.TextSmall, true,
				b.p.words.join(e.name, b.countText(e)))
			b.stroke(x, y, lane.left()-2*k, y, 1.6*k, b.t.Ink)
			b.bold(lane.left()+2*k, y, size, FromLeft, b.t.Ink, text)
			b.reserve(rect{lane.x, y, lane.hw, 7 * k})
		}
		b.stroke(x, min(top, y), x, max(bottom, y), 1.6*k, b.t.Ink)
		for _, i := range places {
			pl, radius := &b.p.Places[i], 0.4*pitch
			b.mark(markTally, rect{x, pl.Y, radius, radius})
			if b.disc(x, pl.Y, radius, b.t.Ink); !e.agrees(pl.ID) {
				b.disc(x, pl.Y, radius-1.5*k, b.t.Card)
			}
		}
	}
}

// labelBracket names and counts a list of voters to the left of its bracket, which is at x. It
// returns the height of the label, which is near y.
func (b *pen) labelBracket(e *electorate, x, y float32) float32 {
	k := b.k
	r := rectAt(b.p.Places[0].box.left()-(wideGutter+8)*k, y-22*k, (wideGutter-36)*k, 44*k)
	for !b.vacant(r.grown(2*k)) && r.y < y+120*k {
		r.y += 8 * k
	}
	b.reserve(r)
	b.line(r.right(), r.y, x, r.y, 1.6*k, b.t.Ink)
	b.fillRect(r, 8*k, b.t.Card)
	b.outlineRect(r, 8*k, 1.2*k, b.t.Ink)
	b.writeTwoLines(r.grown(-8*k), e.name, b.countText(e))
	return r.y
}

// membersCause explains what a joint configuration requires of a leader or a candidate. Without
// brackets, it gives both counts.
func (b *pen) membersCause(n *trace.NodeState) cause {
	w, conf := &b.p.words, b.p.configs.of(n)
	if !conf.Joint() || !b.unhurried || !campaigns(n) && n.Role != raft.Leader {
		return cause{}
	}
	c := cause{text: "Needs both majorities", brief: "Two majorities"}
	if both := jointElectorates(&conf, n); b.p.lay.gutter == 0 {
		c.text, c.detail = w.join("old", b.countText(&both[0])),
			w.join("new", b.countText(&both[1]))
	} else if b.v.DisabledRule != "" {
		return cause{}
	}
	return c
}

// hasOtherVoters reports whether a server counts other voters than Picture.Config.
func (b *pen) hasOtherVoters(n *trace.NodeState) bool {
	conf := b.p.configs.of(n)
	return len(conf.Voters) > 0 && (!slices.Equal(conf.Voters, b.p.Config.Voters) ||
		!slices.Equal(conf.Outgoing, b.p.Config.Outgoing))
}

// votersCause names the voters of a server that disagrees with the leader about them.
func (b *pen) votersCause(n *trace.NodeState) cause {
	w, conf := &b.p.words, b.p.configs.of(n)
	if b.p.lay.shows.subjects&subjectMembers == 0 || conf.Joint() || !b.hasOtherVoters(n) {
		return cause{}
	}
	if hub := b.p.lay.hub; hub >= 0 && b.p.Config.Voter(n.ID) &&
		slices.Contains(b.p.node(b.s, hub).Tally, trace.Ballot{Peer: n.ID, Why: raft.WhyNotVoter}) {
		return cause{text: "Does not know that it is a voter", detail: "So it refuses to vote",
			brief: "Refuses to vote"}
	}
	return cause{text: w.pair("Its voters", ": ", w.servers(conf.Voters, asNames)), tone: quiet}
}

// votersDisputed reports whether some running server counts other voters than Picture.Config. Then
// the sides of a partition cannot be judged by one list of voters.
func (b *pen) votersDisputed() bool {
	for i := range b.p.Places {
		if n := b.p.node(b.s, i); isActive(n) && !b.p.lay.outer[i] && b.hasOtherVoters(n) {
			return true
		}
	}
	return false
}
