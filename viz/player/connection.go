package player

// This file settles the visitor's requests that were in flight when the connection to a live
// cluster was lost.

import "github.com/raftarium/raftarium/raft"

// interruptible is a running source whose connection can be lost and made again.
type interruptible interface {
	// LostAt returns the time up to which events had arrived at the last loss, or 0.
	LostAt() raft.Time
}

// watchConnection reports the outcome of those requests as unknown. It compares times instead of
// asking whether the source is connected, because a hidden page may miss a whole outage.
func (p *Player) watchConnection() {
	source, ok := p.src.(interruptible)
	if !ok {
		return
	}
	lostAt := source.LostAt()
	if lostAt <= p.lostAt || lostAt > p.reached { // events that are still queued may have answers
		return
	}
	p.lostAt = lostAt
	p.auto.cancel() // an election after the outage is not an effect of the visitor's last action

	for _, w := range p.open {
		p.desk.Settle(w.ticket, false,
			"the connection was lost before an answer came: the outcome is unknown")
	}
	p.open = p.open[:0]

	if n := p.line.Len(); n > 0 {
		p.yours.Interrupt(n-1, lostAt)
	}
}

// AwaitsEvents reports whether a lost connection has not been followed by any newer event.
func (p *Player) AwaitsEvents() bool { return p.lostAt > 0 && p.reached <= p.lostAt }
