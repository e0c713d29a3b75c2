package inference

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/attach/etcd"
)

// Round is what the observer has seen of a cluster since the previous round. Times are microseconds
// since 1970 on the observer's clock.
type Round struct {
	At      raft.Time
	Members []Sample // of every member, also those that are not polled
}

// Sample is what the observer has seen of one member.
type Sample struct {
	ID   etcd.ID
	Node raft.NodeID

	// Raft is the member's latest state, or nil if it does not respond or is not polled.
	Raft *etcd.Raft `json:",omitzero"`
	// LeadsSince is when it was first seen as the leader, or 0 if it does not lead.
	LeadsSince raft.Time `json:",omitzero"`
	// Errors is the field of that name in its latest status, which lists the cluster's alarms.
	Errors []string `json:",omitzero"`
	// Latencies has the duration of each poll, including those that timed out.
	Latencies []raft.Time `json:",omitzero"`

	// Failure says why its polls cannot connect or time out, as a value of observation.Link.Why.
	Failure string `json:",omitzero"`
	// RespondedAt is the time of its last response to a poll, or 0 if there was none.
	RespondedAt raft.Time `json:",omitzero"`

	Metrics *Metrics `json:",omitzero"` // nil if the scrape failed or was not possible
}

// maxScrapeTime is the longest scrape whose counters are compared with those of other members. A
// slower scrape does not show when its counters were read.
const maxScrapeTime = 500 * raft.Millisecond

// interval holds the scrapes of one process in two consecutive rounds.
type interval struct {
	was, is *Metrics
	// keepAliveSize is the size in bytes with which this member counts a keep-alive, or 0 if that
	// is not known.
	keepAliveSize int64
}

// isComparable reports whether an interval, which may be nil, can be compared with those of other
// members.
func (v *interval) isComparable() bool {
	return v != nil && max(v.was.Took, v.is.Took) <= maxScrapeTime
}

func (v *interval) length() raft.Time { return v.is.At - v.was.At }

func (v *interval) sentBytes(to etcd.ID) int64 {
	return v.is.Peers[to].SentBytes - v.was.Peers[to].SentBytes
}

// hears reports whether a Raft message has arrived from a peer. The interval may be nil.
func (v *interval) hears(from etcd.ID) bool {
	return v != nil && v.is.Peers[from].ReceivedBytes > v.was.Peers[from].ReceivedBytes
}

// hearsAnyone reports whether a Raft message has arrived from any peer.
func (v *interval) hearsAnyone() bool {
	for id := range v.is.Peers {
		if v.hears(id) {
			return true
		}
	}
	return false
}

// isActive reports whether etcd considered a peer connected in both scrapes.
func (v *interval) isActive(peer etcd.ID) bool {
	return v.was.Peers[peer].Active && v.is.Peers[peer].Active
}

// isInactive reports whether etcd considered a peer disconnected in both scrapes.
func (v *interval) isInactive(peer etcd.ID) bool {
	return !v.was.Peers[peer].Active && !v.is.Peers[peer].Active
}

// hasReconnected reports whether a peer has become active. The interval may be nil.
func (v *interval) hasReconnected(peer etcd.ID) bool {
	return v != nil && !v.was.Peers[peer].Active && v.is.Peers[peer].Active
}

// hasLost reports whether a member has had no connection over which to send to a peer. The interval
// may be nil.
func (v *interval) hasLost(peer etcd.ID) bool {
	// A proxy may have filtered out the metrics of all peers.
	if v == nil || len(v.is.Peers) == 0 {
		return false
	}
	return v.isInactive(peer) && v.sentBytes(peer) == 0
}

// maxUnconfirmed is how long a condition is still reported if the rounds have no evidence for or
// against it.
const maxUnconfirmed = 5 * raft.Second

// streak counts the rounds that have shown a condition since it was last refuted.
type streak struct {
	rounds int
	// since is when the condition began as far as is known, and last the time of its latest
	// evidence.
	since, last raft.Time
}

// confirm adds a round in which the condition held between two times.
func (s *streak) confirm(from, to raft.Time) {
	if s.rounds == 0 {
		s.since = from
	}
	s.rounds++
	s.last = to
}

func (s *streak) reset() { *s = streak{} }

// expire resets a streak that has had no evidence for longer than limit.
func (s *streak) expire(now, limit raft.Time) {
	if now-s.last > limit {
		s.reset()
	}
}

// set confirms or resets a streak whose condition is known in every round.
func (s *streak) set(holds bool, now raft.Time) {
	if holds {
		s.confirm(now, now)
	} else {
		s.reset()
	}
}
