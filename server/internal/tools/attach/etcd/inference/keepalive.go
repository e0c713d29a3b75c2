package inference

// Followers exchange no Raft messages, but each member sends keep-alives to every peer. etcd counts
// them as sent to that peer, and as received from the member "0". So a member's metrics show how
// many are missing, but not from whom. This file finds the senders from the other members' metrics.

import (
	"strings"

	"github.com/raftarium/raftarium/internal/explain/condition"
	"github.com/raftarium/raftarium/internal/explain/observation"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

const (
	// Once in each keepAlivePeriod, a member sends a keep-alive on both of its streams to a peer.
	// A round of 2 s spans two periods once in five rounds.
	keepAlivePeriod = 5 * raft.Second / 3
	streamsPerPeer  = 2

	// minLossyRounds is the number of rounds in which keep-alives must be missing, if only one end
	// of a link shows that. A keep-alive that is in flight during a scrape is missing too, but it
	// makes a surplus in a later round.
	minLossyRounds = 3
)

// keepAlives holds the evidence about the keep-alives that a member receives.
type keepAlives struct {
	size int64 // see interval.keepAliveSize

	// quiet has the peers that have sent only keep-alives in this round, and missing is the number
	// of keep-alives that have not arrived.
	quiet     []*member
	missing   int64
	isCounted bool // quiet and missing are known in this round

	lossy       streak
	unexplained streak // the rounds in which the senders of the missing ones could not be found
}

// confirmSize sets the size of a keep-alive once the member's counter agrees with its version. With
// a wrong size, keep-alives would look like lost Raft messages. So if a later version changes the
// size, the rules that need it stay off.
func (k *keepAlives) confirmSize(v *interval) {
	size := int64(2)
	switch version := v.is.Version; {
	case strings.HasPrefix(version, "3.4."), strings.HasPrefix(version, "3.5."):
		size = 30
	case strings.HasPrefix(version, "3.6."):
		size = 20
	}

	received := v.is.KeepAliveBytes - v.was.KeepAliveBytes
	maxReceived := size * v.maxKeepAlives() * int64(len(v.is.Peers))
	sendsOnlyThose := false // the only evidence of a member that is cut off
	for id := range v.is.Peers {
		sent := v.sentBytes(id)
		sendsOnlyThose = sendsOnlyThose || (sent > 0 && sent <= size*v.maxKeepAlives())
	}

	receivesThose := received > 0 && received <= maxReceived
	if v.is.KeepAliveBytes%size == 0 && (receivesThose || sendsOnlyThose) {
		k.size = size
	}
}

// maxKeepAlives returns the most keep-alives that a member sends to one peer in the interval.
func (v *interval) maxKeepAlives() int64 {
	return streamsPerPeer * int64(v.length()/keepAlivePeriod+1)
}

// sentOnlyKeepAlives reports whether keep-alives account for all bytes that were sent to a peer.
func (v *interval) sentOnlyKeepAlives(to etcd.ID) bool {
	sent, size := v.sentBytes(to), v.keepAliveSize
	return size > 0 && sent%size == 0 && sent/size <= v.maxKeepAlives()
}

// sentMessages reports whether Raft messages are known to have been sent to a peer.
func (v *interval) sentMessages(to etcd.ID) bool {
	return v.keepAliveSize > 0 && !v.sentOnlyKeepAlives(to)
}

// sentKeepAlives returns how many keep-alives a quiet peer has sent to a member.
func sentKeepAlives(peer, to *member) int64 {
	return peer.delta.sentBytes(to.ID) / peer.delta.keepAliveSize
}

func (o *Observer) checkKeepAlives() {
	for _, m := range o.members {
		o.countKeepAlives(m)
	}

	// The second pass uses the links that the first has found to be down.
	for range 2 {
		for _, m := range o.members {
			o.findLossyLinks(m)
		}
	}

	for _, m := range o.members {
		k := &m.keepAlives
		isExplained := o.anyPeer(m, func(peer *member) bool { return peer.links[m.ID].isDown() })
		if isExplained || k.lossy.rounds < minRounds {
			k.unexplained.reset()
		} else if k.missing > 0 {
			k.unexplained.confirm(k.lossy.since, o.now)
		}
		if k.unexplained.rounds >= minRounds {
			o.report(m, &k.unexplained, observation.Finding{Kind: condition.LosesKeepAlives})
		}
	}
}

// countKeepAlives compares the keep-alives that a member has received with a lower bound of those
// that were sent to it.
func (o *Observer) countKeepAlives(m *member) {
	k, v := &m.keepAlives, m.delta
	k.quiet, k.missing = nil, 0
	k.lossy.expire(o.now, maxUnconfirmed)
	k.isCounted = v.isComparable() && v.keepAliveSize > 0
	if !k.isCounted {
		return
	}

	var expected int64
	isComplete := true // no peer can have sent keep-alives that hide a loss
	for _, peer := range o.peersOf(m) {
		switch sender := peer.delta; {
		case v.hears(peer.ID):
			// Its keep-alives cannot be told from its Raft messages, so count the minimum.
			hasStreams := v.isActive(peer.ID) && (sender == nil || sender.isActive(m.ID))
			if hasStreams {
				expected += streamsPerPeer * int64(v.length()/keepAlivePeriod)
			}
		case !sender.isComparable():
			isComplete = isComplete && peer.has(condition.NotResponding)
		case sender.sentOnlyKeepAlives(m.ID) && sender.sentBytes(m.ID) > 0:
			k.quiet = append(k.quiet, peer)
			expected += sentKeepAlives(peer, m)
		}
	}

	k.missing = expected - (v.is.KeepAliveBytes-v.was.KeepAliveBytes)/v.keepAliveSize
	if k.missing > 0 {
		k.lossy.confirm(v.was.At, v.is.At)
		for _, peer := range k.quiet {
			// After a reset by a firewall, a member can go on writing to a half-open connection.
			if peer.delta.isInactive(m.ID) {
				peer.links[m.ID].fail(peer.delta, observation.NotConnected)
			}
		}
		return
	}

	// Extra keep-alives from the leader can mask a loss, so a balance of zero just after a lossy
	// round keeps the streak.
	if k.missing == 0 && k.lossy.last == v.was.At {
		return
	}
	k.lossy.reset()
	for _, peer := range k.quiet {
		if isComplete {
			peer.links[m.ID].pass()
		}
	}
}

// findLossyLinks marks the links to a member as down whose keep-alives add up to those that are
// missing. It tries the most likely sets first: a link usually fails in both directions.
func (o *Observer) findLossyLinks(m *member) {
	k := &m.keepAlives
	if k.lossy.rounds < minRounds || k.missing <= 0 {
		return
	}

	isKnownDown := func(peer *member) bool {
		return m.links[peer.ID].isDown() || peer.links[m.ID].isDown()
	}
	alsoLoses := func(peer *member) bool { return peer.keepAlives.lossy.rounds >= minRounds }
	isAny := func(*member) bool { return k.lossy.rounds >= minLossyRounds }

	for _, isSuspect := range []func(*member) bool{isKnownDown, alsoLoses, isAny} {
		var suspects []*member
		var sent int64
		for _, peer := range k.quiet {
			if isSuspect(peer) {
				suspects = append(suspects, peer)
				sent += sentKeepAlives(peer, m)
			}
		}
		if sent != k.missing {
			continue
		}

		for _, peer := range suspects {
			l := peer.links[m.ID]
			if !l.isDown() {
				l.down, l.why = k.lossy, observation.NotReceived
			}
			l.down.last = m.Metrics.At
		}
		return
	}
}
