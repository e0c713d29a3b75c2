package judge

// This file checks a follower's log and term after it has installed a leader's snapshot.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/lab/dialect"
	"github.com/raftarium/raftarium/raft"
)

// installation records that a server loaded a snapshot into its state machine.
type installation struct {
	at    raft.Time
	index raft.Index
}

// checkSuffix reports a candidate whose log continues after an installed snapshot with entries of
// an earlier term than the snapshot's last entry. No correct log does, because its terms never
// decrease. The vote request m must certainly have been created after the installation, so only a
// forced election in a new term counts.
func (j *Judge) checkSuffix(s *server, m *Message) {
	in := s.installed
	if in.at <= s.bootedAt || s.forcedAt <= in.at || m.Last.Index <= in.index {
		return
	}
	if m.Kind == dialect.Vote && m.Term <= s.floor().term {
		return
	}

	k := slices.IndexFunc(s.requests, func(d *Delivery) bool {
		l := j.leaders[d.Term]
		if d.Kind != dialect.Snapshot || !d.HasLast || d.Last.Index != in.index || l == nil ||
			d.At < s.bootedAt || d.At > in.at || !d.answered || d.answer == dialect.No {
			return false
		}
		e, known := j.History.At(l.last, in.index) // the leader may have mislabelled the snapshot
		return known && e == d.Last && m.Last.Term < e.Term
	})
	if k < 0 {
		return
	}

	d := s.requests[k]
	kept := inferred(j.arrival(d, "%v installs %v's snapshot, which ends at entry %d of "+
		"term %d. Its own entry %d has an earlier term, but it keeps the entries after it.",
		s.id, d.From,
		d.Last.Index, d.Last.Term, d.Last.Index))
	story := []step{kept, j.at(s.id, "The lab lets %v's election timeout expire. %v asks for "+
		"votes, and says that its log %s.", s.id, s.id, endsAt(m.Last))}
	story = append(story, j.creation(m.Last))
	story = append(story, j.leaderSteps(d.Term)...)
	j.violation(&dropsConflict, s.id,
		textf("%v kept entries that conflict with a snapshot", s.id), story...)
}

// checkSnapshotTerm reports a candidate that has installed a leader's snapshot without adopting
// that leader's term. The snapshot's reply does not show this, because a program may fill it in
// before it adopts the term. As in checkSuffix, only a forced election in a new term counts.
func (j *Judge) checkSnapshotTerm(s *server, m *Message) {
	in := s.installed
	if in.at <= s.bootedAt || s.forcedAt <= in.at || j.mayBeStale(s) || m.Term <= s.floor().term {
		return
	}

	var d *Delivery // of the requests that may have been installed, the one with the lowest term
	for _, r := range s.requests {
		mayHaveBeenInstalled := r.Kind == dialect.Snapshot && r.At >= s.bootedAt && r.At <= in.at
		if mayHaveBeenInstalled && (d == nil || r.Term < d.Term) {
			d = r
		}
	}
	if d == nil || !d.answered || d.answer == dialect.No || m.Term > d.Term ||
		s.reported.term >= d.Term {
		return
	}
	if m.Kind == dialect.PreVote && m.Term == d.Term && !j.Strict {
		return // a pre-vote may carry the current term, and GetState may lag behind
	}

	stays := j.Arrival(d)
	stays.Text += textf(" It stays in term %d.", s.reported.term)
	j.violation(&adoptsTerm, s.id, textf("%v ignored a later term", s.id),
		append(j.leaderSteps(d.Term), inferred(stays), j.at(s.id, "The lab lets %v's election "+
			"timeout expire. %v sends %s to %v.", s.id, s.id, j.describeWithTerm(m), m.To))...)
}

var snapshotUnchanged = safety("snapshotsTrue", "", "",
	"A server saves the bytes of a snapshot unchanged, because the course's tester decodes them "+
		"after a restart.")

// SavedUnreadableSnapshot reports a server that has saved a snapshot that no service can decode.
func (j *Judge) SavedUnreadableSnapshot(id raft.NodeID) {
	j.violation(&snapshotUnchanged, id, textf("%v saved a snapshot that cannot be decoded", id),
		j.discardStep(j.servers[id], j.now,
			textf("%v saves a snapshot. Its bytes are not a snapshot that any service made.", id)))
}
