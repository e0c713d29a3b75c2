package inference

import (
	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
)

// dialLifetime is how long a member that cannot dial is reported without new evidence. The
// keep-alives of other members can hide that evidence for up to four rounds.
const dialLifetime = 11 * raft.Second

// link holds the evidence about one direction of the connection between two members.
type link struct {
	down streak
	why  string // the latest evidence of the streak
	// works is set if this round has shown that messages arrive. It is false if that is not known.
	works bool

	cannotDial streak
	roundTrips roundTrips
}

func (l *link) isDown() bool { return l.down.rounds >= minRounds }

// fail adds evidence from the sender's interval that the link is down.
func (l *link) fail(sender *interval, why string) {
	l.why = why
	l.down.confirm(sender.was.At, sender.is.At)
}

// pass records that something has arrived over the link in this round.
func (l *link) pass() {
	l.works = true
	l.down.reset()
}

func (o *Observer) checkLinks() {
	o.eachLink(checkMessages)
	o.checkKeepAlives()
	o.eachLink(o.checkDialing)
	o.eachLink(o.reportLink)
}

// eachLink calls a function for both directions of each link.
func (o *Observer) eachLink(f func(from, to *member)) {
	for _, from := range o.members {
		for _, to := range o.peersOf(from) {
			f(from, to)
		}
	}
}

// checkMessages judges a link by its Raft messages, and by etcd's own view of the connection.
func checkMessages(from, to *member) {
	l, sender, receiver := from.links[to.ID], from.delta, to.delta
	l.works = false

	isAnswered := receiver == nil && sender.hears(to.ID)
	// If the receiver still has a stream to the sender, the sender can dial it when it needs to.
	isMutual := receiver == nil || receiver.sentBytes(from.ID) == 0

	switch {
	case receiver.hears(from.ID) || isAnswered:
		l.pass()
	case sender.hasReconnected(to.ID): // it then sends more keep-alives than usual
		l.down.reset()
	case sender.hasLost(to.ID) && isMutual:
		l.fail(sender, observation.NotConnected)
	case sender.isComparable() && receiver.isComparable() && sender.sentMessages(to.ID):
		l.fail(sender, observation.NotReceived)
	}
}

// checkDialing finds a member that cannot connect to a peer, although its messages arrive.
//
// Each member dials its peers, and receives their messages and keep-alives over those streams. If
// it cannot dial a peer, that peer sends it Raft messages in separate requests, and no keep-alives.
func (o *Observer) checkDialing(from, to *member) {
	l := from.links[to.ID]
	l.cannotDial.expire(o.now, dialLifetime)
	if from.delta == nil || !from.delta.isInactive(to.ID) || l.down.rounds > 0 {
		l.cannotDial.reset()
		return
	}

	// The peer's stream must be missing too. After an outage, a request that fails late can mark a
	// peer as inactive for as long as the streams stay open.
	lacksStream := to.delta != nil && to.delta.sentBytes(from.ID) == 0
	if from.delta.hears(to.ID) {
		lacksStream = from.keepAlives.isCounted && from.keepAlives.missing >= 0
	}

	if l.works && lacksStream {
		l.cannotDial.confirm(from.delta.was.At, from.delta.is.At)
	}

	// A Raft message proves that the link works. The balance of keep-alives needs a second round,
	// because the leader's extra ones can mask a loss.
	if l.cannotDial.rounds == 1 && to.delta.hears(from.ID) {
		l.cannotDial.rounds = minRounds
	}
}

func (o *Observer) reportLink(from, to *member) {
	l := from.links[to.ID]
	l.down.expire(o.now, maxUnconfirmed)

	failure := observation.Finding{Kind: condition.LinkDown, Peer: to.Node, Why: l.why}
	switch {
	case from.has(condition.NotResponding) || to.has(condition.NotResponding):
		l.down.reset()
	case l.isDown():
		o.report(from, &l.down, failure)
	case l.cannotDial.rounds >= minRounds:
		failure.Why = observation.OnlyInbound
		o.report(from, &l.cannotDial, failure)
	case l.works:
		from.result.Report.AddLink(to.Node)
	}
}
