package judge

// This file finds the wrong decision behind state that is missing after a restart.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// storage holds what the judge has seen of a server's saved state. It only explains violations.
type storage struct {
	savedAt raft.Time // of the last save
	// snapshot is the newest snapshot that the server's state machine has taken or loaded.
	snapshot service
	// savedSnapshot is the last index of the saved snapshot. If a save replaced that snapshot by an
	// older or empty one, discardedAt is the time of that save.
	savedSnapshot int64
	discardedAt   raft.Time
	applied       service // the state machine; set only in server.crashed
}

// Saved records that a server has written its persistent state.
func (j *Judge) Saved(id raft.NodeID) { j.servers[id].storage.savedAt = j.now }

// SavedSnapshot records that a server has saved a snapshot up to an index, or none if that is 0.
func (j *Judge) SavedSnapshot(id raft.NodeID, holds int64) {
	st := &j.servers[id].storage
	if holds >= st.savedSnapshot {
		st.savedSnapshot, st.discardedAt = holds, 0
	} else if st.discardedAt == 0 {
		st.discardedAt = j.now
	}
}

// forgotten returns the steps in which s lost something in its last restart, with the wrong one
// marked. The step promise, which ended at the given time, is where s had to persist it. That step
// is the wrong one unless s saved its state later, when it had the thing in memory. In that case
// the saved state or its loading is incomplete.
func (j *Judge) forgotten(s *server, promise step, at raft.Time, what string) []step {
	restart := restartStep(s, "without "+what)
	restart.Inferred = true
	switch savedAt := s.crashed.savedAt; {
	case savedAt > at:
		restart.Wrong = true
	case int64(savedAt) < promise.At:
		promise.Text += " Its saved state does not change from here until it crashes."
		promise = wrong(promise)
	default:
		promise = neutral(promise)
	}
	return []step{promise, restart}
}

// reportSkipAfterRestart reports that the first entry that s applies after a restart, in the step
// shows, has the given index, although its state machine lacks the entry missing.
func (j *Judge) reportSkipAfterRestart(s *server, missing, index int64, shows step) {
	old, starts := &s.crashed, j.serviceStep(s)
	snapshot := s.lastSnapshot()
	resumes := old.applied.applies && index == old.applied.index+1
	if snapshot.index < missing || (resumes && snapshot.index < old.applied.index) {
		// No snapshot explains where the server continues.
		var story []step
		if old.applied.applies {
			story = append(story, stepAt(old.applied.at, s.id, "%v %s.", s.id, old.applied.how))
		}
		starts.Text += textf(" But it treats entry %d as applied.", missing)
		j.violation(&appliesAgain, s.id,
			textf("%v did not apply entry %d after its restart", s.id, missing),
			append(story, inferred(starts), shows)...)
		return
	}

	story := []step{stepAt(snapshot.at, s.id, "%v %s.", s.id, snapshot.how)}
	rule := snapshotSaved
	switch {
	case snapshot.at >= s.bootedAt:
		rule, shows = inOrder, wrong(shows)
	case old.discardedAt != 0:
		rule.Exhibit = ""
		story = append(story, j.discardStep(s, old.discardedAt,
			textf("%v saves its state without that snapshot, and so overwrites it.", s.id)))
	default:
		story[0].Text += " It has not saved that snapshot when it crashes."
		story[0] = wrong(story[0])
	}

	j.violation(&rule, s.id, textf("%v skipped entry %d", s.id, missing),
		append(story, starts, shows)...)
}

// lastSnapshot returns the newest snapshot that s has taken, loaded or received.
func (s *server) lastSnapshot() service {
	last := s.storage.snapshot
	for _, d := range slices.Backward(s.requests) {
		if d.Kind == dialect.Snapshot && d.HasLast && d.answer != dialect.No &&
			int64(d.Last.Index) >= last.index {
			last = service{index: int64(d.Last.Index), at: d.At,
				how: textf("gets a snapshot up to entry %d from %v", d.Last.Index, d.From)}
		}
	}
	return last
}

// DiscardedSnapshot reports whether a server replaced its saved snapshot by an older or empty one
// at the given time.
func (j *Judge) DiscardedSnapshot(id raft.NodeID, at raft.Time) bool {
	s := j.servers[id]
	return at != 0 && (at == s.storage.discardedAt || at == s.crashed.discardedAt)
}

// discardStep returns the wrong step in which s overwrote its saved snapshot. The step starts with
// the message that caused the save, if there is one.
func (j *Judge) discardStep(s *server, at raft.Time, text string) step {
	if cause, ok := j.ArrivalAt(s.id, at); ok {
		cause.Text += " " + text
		return wrong(cause)
	}
	return wrong(stepAt(at, s.id, "%s", text))
}

// reportMismatch reports that s, in the step loads, uses a snapshot whose bytes do not end at the
// given index. The bytes came from its own disk or from a leader, so loading them may be correct.
func (j *Judge) reportMismatch(s *server, index int64, loads step) {
	story, owner := []step{j.serviceStep(s)}, s
	if d := s.latest(requiredPrefix{at: s.bootedAt}, func(d *Delivery) bool {
		return d.Kind == dialect.Snapshot && int64(d.Last.Index) == index
	}); d != nil {
		owner = j.servers[d.From]
		story = append(story, sending(d, "%v sends %s to %v.", d.From, j.describe(d.Message), d.To))
	}
	if st := &owner.storage; st.discardedAt != 0 {
		story = append(story, j.discardStep(owner, st.discardedAt, textf("%v overwrites its saved "+
			"snapshot, which ends at entry %d, with an older or empty one.", owner.id,
			st.savedSnapshot)))
	} else {
		owner, loads = s, neutral(loads)
	}
	j.violation(&snapshotMatches, owner.id,
		textf("%v loaded a snapshot that does not match its index", s.id), append(story, loads)...)
}

// restartStep returns the step for the latest restart of s. how completes the sentence.
func restartStep(s *server, how string) step {
	restart := stepAt(s.bootedAt, s.id, "%v restarts %s.", s.id, how)
	restart.Restart = true
	return restart
}
