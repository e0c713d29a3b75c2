package scene

import (
	"cmp"
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/viz/internal/narration"
	"github.com/raftarium/raftarium/viz/theme"
)

// This file chooses the messages that are drawn as words.

const (
	maxLabelSpeed = 1.0 / 5 // at a higher playback speed, words could not be read
	maxPills      = 4       // in one frame, not counting those that a spotlight pins

	// A paused picture leaves out messages that arrived more than this long ago, because they would
	// seem to be arriving now.
	maxPausedAge = 120 * raft.Millisecond
)

// proposePills lists the messages that could be drawn as words, the most important first.
func (b *pen) proposePills() {
	b.pinExchanges()
	if b.say.Slow && !b.hides(HideLabels) && !b.say.Harmed && b.flights <= busyAt {
		b.proposeFlights()
		b.proposeArrivals()
		b.proposeRefusals()
		b.proposeReadRounds()
	}
	slices.SortStableFunc(b.p.pills, func(x, y pill) int {
		// Of a broadcast, prefer the longest link, which has the most room.
		return cmp.Or(cmp.Compare(y.rank, x.rank), cmp.Compare(b.reach(&y), b.reach(&x)),
			x.from-y.from, x.to-y.to)
	})
}

// reach returns the length of a pill's path in whole pixels, or 0 if it cannot arrive.
func (b *pen) reach(p *pill) int {
	if to := b.p.node(b.s, p.to); !to.Alive || !facts.Delivers(b.s, b.p.places[p.from].ID, to.ID) {
		return 0
	}
	return int(b.course(p.from, p.to).length + 0.5)
}

// worthShowing reports whether p should be shown in addition to the pills that are already placed.
func (b *pen) worthShowing(p *pill, placed []pill) bool {
	if p.rank == narration.RankPinned {
		return true
	}
	// The arrow of a message from before a cut would lead through that cut.
	crossesCut := b.p.net.isCut(p.from, p.to) && p.cut != stoppedByCut
	if crossesCut || (p.rank == narration.RankRoutine && b.reach(p) == 0) {
		return false
	}
	once := len(b.p.places) > narration.FewServers || b.reach(p) == 0 || b.p.lay.style == lanes
	return len(placed) < maxPills && !slices.ContainsFunc(placed, func(o pill) bool {
		return once && (o.text == p.text || p.rank == narration.RankRoutine)
	})
}

// pillOf returns the pill for a message that has arrived. ok is false if the message has no words.
func (b *pen) pillOf(f *trace.Flight, routine bool) (p pill, ok bool) {
	m := &f.Message
	p = pill{from: b.p.lay.find(m.From), to: b.p.lay.find(m.To), class: narration.ClassOf(m),
		target: targetOf(f), sentAt: f.SentAt, fate: trace.Arrived, t: 1, alpha: 1, term: m.Term}
	p.text, p.rank = b.say.MessageText(m, routine && !b.say.RaisesCommit(f))
	if text, rank := b.say.PurposeText(f); text != "" {
		p.text, p.rank = text, rank
	}
	if ok = p.text != "" && p.from >= 0 && p.to >= 0 && p.from != p.to; ok {
		p.cut = b.cutEffectOn(f, p.from, p.to)
	}
	return p, ok
}

// propose offers a message to be drawn as words. A link keeps only its newest message, so that a
// reply replaces its request. A pinned message is never replaced, and a routine one such as a
// heartbeat replaces only another routine one.
func (b *pen) propose(p pill) {
	for i := range b.p.pills {
		o := &b.p.pills[i]
		same, opposite := o.from == p.from && o.to == p.to, o.from == p.to && o.to == p.from
		if !same && (!opposite || p.rank == narration.RankPinned) {
			continue
		}
		if p.replaces(o) {
			*o = p
		}
		return
	}
	b.p.pills = append(b.p.pills, p)
}

// replaces reports whether p takes the place of the pill o on the same link.
func (p *pill) replaces(o *pill) bool {
	if o.rank == narration.RankPinned {
		return false
	}
	isNewer := p.sentAt > o.sentAt
	if o.rank == narration.RankRoutine {
		return isNewer || p.rank > narration.RankRoutine
	}
	return isNewer && p.rank > narration.RankRoutine
}

// wordless reports whether a message is drawn without words, unless the spotlight pins it. That
// includes the messages of an election that is over.
func (b *pen) wordless(f *trace.Flight, routine bool) bool {
	if b.fadeOf(f) > 0.5 {
		return true
	}

	class := narration.ClassOf(&f.Message)
	if m, ok := f.Message.Body.(*raft.AppendEntries); ok && !b.v.Hidden.Has(class) {
		// Entries that will be rejected do not land in the log, so the question replaces them.
		text, _ := b.say.PurposeText(f)
		if n := b.s.Node(f.Message.To); text != "" && n != nil &&
			!narration.Holds(n, m.PrevIndex, m.PrevTerm) {
			return false
		}
	}
	if _, _, cells := b.payload(f); cells || b.v.Hidden.Has(class) || (routine && class.Reply()) {
		return true
	}

	is := func(id raft.NodeID, role raft.Role) bool {
		n := b.s.Node(id)
		return n != nil && n.Role == role
	}
	switch class {
	// It must not be louder than the servers or entries that a text names.
	case trace.ClassHeartbeat:
		if b.v.Playing && routine && !b.say.RaisesCommit(f) &&
			float64(f.Due-f.SentAt) < b.v.span(theme.LabelTime) {
			return true // it arrives before its words could be read
		}
		return len(b.v.Spotlight.Servers)+len(b.v.Spotlight.Entries) > 0
	case trace.ClassAppend, trace.ClassAppendReply:
		return b.hides(HideLogs)
	case trace.ClassVote:
		return is(f.Message.From, raft.Leader)
	case trace.ClassPreVote:
		return !is(f.Message.From, raft.PreCandidate)
	case trace.ClassPreVoteReply:
		return !is(f.Message.To, raft.PreCandidate)
	}
	return false
}

// staysToken reports whether a message is a token, and has no special purpose that needs a pill.
func (b *pen) staysToken(f *trace.Flight) bool {
	if !b.isToken(f) {
		return false
	}
	purpose, _ := b.say.PurposeText(f)
	return purpose == ""
}

func (b *pen) proposeFlights() {
	for i := range b.s.Flights {
		f := &b.s.Flights[i]
		g, _, _, ok := b.visibleFlight(i)
		if !ok || g.fate != trace.Flying || f.Held || b.waits(f) || b.staysToken(f) ||
			b.wordless(f, b.say.Routine(f)) {
			continue
		}
		if p, ok := b.pillOf(f, b.say.Routine(f)); ok {
			p.t, p.fate = ease(g.t), trace.Flying
			b.propose(p)
		}
	}
}

// proposeArrivals lets a message stay for a moment at its receiver, because it is in flight too
// briefly to be read. It disappears at once if a later message on its link replaces it.
func (b *pen) proposeArrivals() {
	for i := range b.say.Past.Messages {
		m := &b.say.Past.Messages[i]
		if m.Fate != trace.Arrived || m.Faded || m.Routine || b.wordless(&m.Flight, false) ||
			b.staysToken(&m.Flight) || b.say.Past.Superseded(i) {
			continue
		}
		if reply, ok := m.Message.Body.(*raft.RequestVoteReply); ok && !reply.Granted &&
			!b.say.RefusalHolds(b.s.Node(m.Message.From), b.s.Node(m.Message.To), reply.Why) {
			continue
		}

		end := m.FateAt
		if m.Due <= m.SentAt {
			_, shownUntil := b.v.unplanned(&m.Flight)
			end = max(end, shownUntil)
		}
		if !b.v.Playing && b.v.Now-m.FateAt > maxPausedAge {
			continue
		}

		age := float32(float64(b.v.since(end)) / b.v.span(theme.LabelTime))
		m.Faded = age >= 1 && b.v.Playing
		if p, ok := b.pillOf(&m.Flight, false); ok && age >= 0 && age < 1 {
			if b.v.Playing && !b.v.ReducedMotion {
				p.alpha = clamp(4*(1-age), 0, 1)
			}
			b.propose(p)
		}
	}
}

// proposeRefusals keeps the refusals that a candidate has received until its election ends, or
// until their reasons no longer hold.
func (b *pen) proposeRefusals() {
	for i := 0; i < len(b.p.places) && !b.hides(HideVotes|HideRoles); i++ {
		n := b.p.node(b.s, i)
		for _, ballot := range n.Tally {
			voter := b.p.lay.find(ballot.Peer)
			if voter >= 0 && facts.Campaigns(n) &&
				b.say.RefusalHolds(facts.Refuser(b.s, n, ballot), n, ballot.Why) {
				b.propose(pill{from: voter, to: i, text: b.say.Refusal(ballot.Why),
					class: trace.ClassVoteReply,
					rank:  narration.RankRefusal, sentAt: b.v.Now, fate: trace.Arrived, t: 0.8,
					alpha: 1, term: n.Term})
			}
		}
	}
}

// pinExchanges keeps on the stage the messages that the "say:" tokens of the spotlight name.
func (b *pen) pinExchanges() {
	pin := func(m *narration.PastMessage, t float32) {
		if p, ok := b.pillOf(&m.Flight, m.Routine); ok {
			p.rank, p.fate, p.t = narration.RankPinned, m.Fate, t
			b.propose(p)
		}
	}
	for _, e := range b.v.Spotlight.Said {
		request, t := b.say.Past.LastOrDelayed(e.From, e.To, e.Classes), float32(0.5)
		if request == nil {
			continue
		}
		if class, answered := narration.ReplyClasses[request.Class]; e.Reply && answered &&
			request.Fate == trace.Arrived {
			if reply := b.say.Past.ReplyTo(request, class); reply != nil {
				t = 0.1 // each stays near its sender
				pin(reply, t)
			}
		}
		pin(request, t)
	}
}
