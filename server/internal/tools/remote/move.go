package remote

// If the server that delivers the events is cut off from its peers, its hub reports them as silent,
// although they may form a working majority. This file moves a viewer to a server that reaches more
// members. The relay and Watcher.Run both use it.

import (
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

const (
	// moveDelay is how long another server must reach more members before a viewer moves. It is
	// longer than the time by which two servers differ in noticing that a third one hangs.
	moveDelay = 2 * time.Second
	// moveBackoff is the pause after a move in which no other server has delivered the stream.
	moveBackoff = 10 * time.Second
	// keyFrameWait is how long the next hub has to send a key frame by itself. A hub sends none
	// while the viewer is ahead of it for any server. After a move, the viewer is ahead for the
	// isolated server.
	keyFrameWait = time.Second
)

// Mover decides when a viewer's Watcher reconnects.
type Mover struct {
	betterSince map[raft.NodeID]time.Time // since when each server has outranked the current one
	left        raft.NodeID               // the previous server, until the next frame arrives
	notBefore   time.Time                 // earlier rounds are ignored
	keyFrameDue time.Time                 // zero unless a move still lacks its key frame
}

// Observe notes the events that have arrived from the current server.
func (m *Mover) Observe(current raft.NodeID, events []trace.Event) {
	if m.left == current && m.left != 0 {
		m.notBefore = time.Now().Add(moveBackoff)
	} else if m.left != 0 {
		m.notBefore, m.keyFrameDue = time.Now(), time.Now().Add(keyFrameWait)
	}
	m.left = 0
	if slices.ContainsFunc(events, isKeyFrame) {
		m.keyFrameDue = time.Time{}
	}
}

// IgnoreEarlierRounds is called while the servers are not polled. When polling starts again, the
// last round may be minutes old, and must not count towards moveDelay.
func (m *Mover) IgnoreEarlierRounds() {
	if now := time.Now(); now.After(m.notBefore) {
		m.notBefore = now
	}
}

// Decide returns ErrMove or ErrKeyFrame if the Watcher should reconnect, and
// otherwise nil. r is empty while the servers are not polled.
func (m *Mover) Decide(current raft.NodeID, r Ranking) error {
	if !m.keyFrameDue.IsZero() && time.Now().After(m.keyFrameDue) {
		m.keyFrameDue = time.Time{}
		return ErrKeyFrame
	}

	previous := m.betterSince
	m.betterSince = nil
	own, responded := r.Ranks[current]
	if !responded || r.Begun.Before(m.notBefore) {
		return nil
	}

	better := map[raft.NodeID]time.Time{}
	for id, rank := range r.Ranks {
		if rank <= own {
			continue
		}
		since, found := previous[id]
		if !found {
			since = r.Begun
		}
		if r.Begun.Sub(since) >= moveDelay {
			m.left = current
			return ErrMove
		}
		better[id] = since
	}

	m.betterSince = better
	return nil
}

// AllRunning reports whether the events of all members arrive, according to a viewer's state. The
// servers need to be polled only while they do not.
func AllRunning(s *trace.State) bool {
	var config raft.Configuration
	newest := facts.NewestConfigured(s)
	if newest != nil {
		config = facts.ConfigFor(s, newest)
	}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		if !facts.Running(n) && (newest == nil || config.Member(n.ID)) {
			return false
		}
	}
	return true
}

func isKeyFrame(ev trace.Event) bool { return ev.Body.Kind() == trace.KindKeyFrame }
