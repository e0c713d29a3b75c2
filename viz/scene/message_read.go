package scene

import "github.com/raftarium/raftarium/raft/trace"

// proposeReadRounds keeps the messages of a round on the stage while the round is explained, even
// if other heartbeats are hidden.
func (b *pen) proposeReadRounds() {
	for i := range b.say.Past.Messages {
		m := &b.say.Past.Messages[i]
		leader := b.p.lay.find(m.Checks)
		if leader < 0 || !b.say.AmongVoters(&m.Message) {
			continue
		}
		round, shown := b.say.ReadRound(b.p.node(b.s, leader))
		p, ok := b.pillOf(&m.Flight, false)
		if !ok || !shown || m.SentAt < round.At || round.ConfirmedAt == round.At {
			continue
		}
		p.fate = m.Fate
		if m.Fate == trace.Died && round.ConfirmedAt > 0 {
			continue
		} else if m.Fate == trace.Died {
			p.t = 0.2
		} else if g, visible := progress(&m.Flight, b.v); visible && g.fate == trace.Flying {
			p.t = ease(g.t)
		}
		b.propose(p)
	}
}
