package judge

// This file follows a write that is stuck from the leader's log to the state machines, and finds
// the first stage that it does not pass.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// replicationOmissions returns the possible reasons why a write is not committed, or why a server
// does not apply it.
func (j *Judge) replicationOmissions(since raft.Time) []Omission {
	w, followers := j.stuckWrite()
	if w.server == 0 {
		return nil
	}

	leader := j.servers[w.server]
	if j.Commits() && followers[0] != leader {
		if all := j.followerOmissions(followers[0], w, since); all != nil {
			return all
		}
		return j.commitOmissions(followers[0], w)
	}

	if d := j.majorityAck(leader, w); d != nil {
		return []Omission{{Action: CommitEntry, Step: j.majorityAckStep(d, w)}}
	}

	all := []Omission{{Action: AppendCommand, Step: stepAt(w.at, w.server, "%v takes the write %d.",
		w.server, w.value)}}
	if d := j.unreadMajorityAck(leader, w); d != nil {
		all = append(all, Omission{Action: CommitEntry, Step: j.Arrival(d), Unread: w.value})
	}
	for _, s := range followers {
		if s != leader {
			all = append(all, j.followerOmissions(s, w, since)...)
		}
	}
	return all
}

// unreadMajorityAck returns the reply that completes a majority for appends that the leader sent
// after it accepted the write w, and whose entries the lab could not decode. It returns nil if
// there is no such majority.
func (j *Judge) unreadMajorityAck(leader *server, w offer) *Delivery {
	holders := map[raft.NodeID]bool{leader.id: true}
	for _, d := range leader.replies {
		if r := d.Request; r != nil && r.Opaque && r.SentAt >= w.at && r.Accepted() {
			holders[d.From] = true
			if len(holders) >= j.majority() {
				return d
			}
		}
	}
	return nil
}

// stuckWrite returns the write that makes no progress, and the servers that it has yet to reach.
func (j *Judge) stuckWrite() (offer, []*server) {
	p := &j.progress
	switch offers := j.outage.offers; {
	case len(offers) > 0:
		return offers[len(offers)-1], j.reachableServers()
	case j.Commits() && j.straggler() != nil:
		return offer{server: p.leader, at: j.offeredAt[p.commit.value], value: p.commit.value,
			term: p.term}, []*server{j.straggler()}
	case j.Commits():
		return offer{}, nil
	}
	w := p.first
	w.term = p.offered[w.value]
	return w, j.reachableServers()
}

// followerOmissions returns the possible reasons why a follower has not accepted the write w. It
// returns nil if the follower has accepted it.
func (j *Judge) followerOmissions(s *server, w offer, since raft.Time) (all []Omission) {
	requests := receivedSince(s, since, dialect.Append, dialect.Snapshot)
	if slices.ContainsFunc(requests, func(d *Delivery) bool { return d.delivers(w.value) }) {
		return nil
	}
	all = append(j.snapshotOmissions(s), j.storeOmissions(s)...)
	if same := repetition(withoutRoutine(requests)); same != nil {
		steps := j.repetitionSteps(same)
		o := Omission{Action: AcceptEntries, Step: steps[len(steps)-1]}
		if len(steps) > 1 && same[0].answer == dialect.No {
			o.Action = Backtrack
		} else if len(steps) > 1 {
			o.Action = Advance
		}
		return append(all, o, j.sendOmission(same[1], w))
	}
	k := slices.IndexFunc(requests, func(d *Delivery) bool {
		return d.From == w.server && d.SentAt > w.at
	})
	if k < 0 {
		return append(all, Omission{Action: SendEntry, Step: stepAt(w.at, w.server,
			"%v takes the write %d.", w.server, w.value)})
	}
	return append(all, j.sendOmission(requests[k], w))
}

// sendOmission returns the sending of a request that does not bring the follower any closer.
func (j *Judge) sendOmission(d *Delivery, w offer) Omission {
	sends := sending(d, "%v sends %s to %v.", d.From, j.describe(d.Message), d.To)
	if j.Strict && d.Kind == dialect.Append && len(d.Entries) == 0 && d.SentAt >= w.at {
		sends.Text += textf(" The write %d is not in it.", w.value)
	}
	return Omission{Action: SendEntry, Step: sends}
}

// snapshotOmissions returns the first snapshot that s received from the current leader, and whose
// entries its state machine still lacks. If there is none, it returns the last one that s
// installed, after which its log may not have the snapshot's last entry.
func (j *Judge) snapshotOmissions(s *server) []Omission {
	for _, d := range s.requests {
		if j.Applies && d.Kind == dialect.Snapshot && d.Term == j.progress.term &&
			d.At >= s.bootedAt && int64(d.Last.Index) > s.service.index {
			return []Omission{{Action: InstallSnapshot, Step: j.Arrival(d)}}
		}
	}
	if d := s.latest(requiredPrefix{at: s.bootedAt}, func(d *Delivery) bool {
		return d.Kind == dialect.Snapshot && d.At == s.installed.at
	}); d != nil && s.service.index == int64(d.Last.Index) {
		return []Omission{{Action: ResetLog, Step: j.Arrival(d)}}
	}
	return nil
}

// storeOmissions returns the first append with entries that s accepted, which had to change its
// log. Only the server's variables can show whether it did.
func (j *Judge) storeOmissions(s *server) []Omission {
	k := slices.IndexFunc(s.requests, func(d *Delivery) bool {
		return d.Kind == dialect.Append && d.Accepted() && len(d.Entries) > 0
	})
	if k < 0 || s.maySnapshot {
		return nil
	}
	d := s.requests[k]
	if l := j.leaders[d.End().Term]; l == nil || l.id == s.id {
		return nil // the server may have created these entries itself
	}
	return []Omission{{Action: StoreEntries, Step: j.Arrival(d)}}
}

// commitOmissions returns the possible reasons why a follower does not apply the committed write w,
// which it has accepted.
func (j *Judge) commitOmissions(s *server, w offer) []Omission {
	all := append(j.snapshotOmissions(s), j.storeOmissions(s)...)
	place, known := j.History.Place(w.value)
	later := slices.DeleteFunc(receivedSince(s, j.progress.commit.at, dialect.Append),
		func(d *Delivery) bool { return d.SentAt <= j.progress.commit.at })
	if !known || len(later) == 0 {
		return all
	}

	announced := false
	for _, d := range later {
		announced = announced || d.Commit >= place.Index
		if d.Commit >= place.Index && d.End().Index >= place.Index && d.Accepted() {
			return append(all, Omission{Action: FollowCommit,
				Step: j.arrival(d, "%v has entry %d, "+
					"and learns from %v that it is committed, but does not apply it.", s.id,
					place.Index, d.From)})
		}
	}

	if same := repetition(withoutRoutine(later)); same != nil && same[0].answer == dialect.No {
		return append(all, Omission{Action: AcceptEntries, Step: j.repetitionSteps(same)[0]})
	}
	if d := later[0]; !announced {
		return append(all, Omission{Action: AnnounceCommit, Step: sending(d,
			"%v sends %s to %v, which does not say that entry %d is committed.", d.From,
			j.describe(d.Message), d.To, place.Index)})
	}
	return all
}
