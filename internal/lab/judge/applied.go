package judge

import (
	"github.com/raftarium/raftarium/raft"
)

// The indexes in this file are the indexes that a program reports to its state machine. They can
// differ from the indexes in its messages, for example if the program hides no-op entries.

// firstApply records which server first applied an index, when, and with which value.
type firstApply struct {
	server raft.NodeID
	at     raft.Time
	value  int64
}

// service tracks a server's state machine since the server's last restart.
type service struct {
	index int64 // last index that was applied or loaded from a snapshot
	at    raft.Time
	how   string // verb phrase for explanations, such as "applies entry 3"
	// The applies field is false until the server applies its first entry.
	applies bool
	// loaded is true if index is that of a snapshot, after which the server must continue. At a
	// restart, it is set only if Config.ReadsSnapshots is true.
	loaded bool
	// rewind is set if a snapshot has lowered index, until the server applies the next entry.
	rewind *rewind
}

// rewind holds a state machine before and after a snapshot moved it backwards. That is not a
// violation yet, because the server may apply the lost entries again.
type rewind struct{ before, after service }

// Applied checks an entry that a server applies to its state machine. value is 0 for a no-op.
func (j *Judge) Applied(id raft.NodeID, index, value int64) {
	s := j.servers[id]
	if value == 0 && index <= 0 {
		return // a dummy entry
	}

	how := textf("applies entry %d", index)
	if value != 0 {
		how += textf(" (%d)", value)
		j.checkValueCommit(s, value, how)
	}
	applies := j.at(id, "%v %s.", id, how)
	j.checkOverwritten(index, value, applies)

	wrongStep := wrong(applies)
	first, seen := j.applied[index]
	// This is checked before the values, because a log may keep the snapshot's last entry without
	// its command.
	covered := s.service.loaded && index <= s.service.index
	switch {
	case covered && !s.service.applies:
		j.violation(&afterSnapshot, id, textf("%v applied entry %d, which its snapshot already "+
			"covers", id, index), j.serviceStep(s), wrongStep)
	case !covered && seen && first.value != value:
		if e, sent := j.History.Place(value); sent {
			if kept, _ := j.ignoredConflict(s, e); kept != nil {
				j.reportFollowerCommit(s, e, applies) // the mistake was made in that append
				break
			}
		}
		j.violation(&sameEntries, id, textf("%v and %v applied different entries at index %d",
			first.server, id, index), stepAt(first.at, first.server, "%v applies entry %d (%s).",
			first.server, index, valueText(first.value)), neutral(applies)) // either may be right
	case s.service.applies && index <= s.service.index:
		j.violation(&inOrder, id, textf("%v applied entry %d again, or out of order", id, index),
			j.serviceStep(s), wrongStep)
	case index > s.service.index+1:
		j.checkSkipped(s, index, value, applies)
	}

	if value != 0 {
		j.command(value).applied = &indexReport{id, index, j.now}
		j.checkStartIndex(value)
	}
	if !seen {
		j.applied[index] = firstApply{id, j.now, value}
		j.highestApplied = max(j.highestApplied, index)
	}
	s.service = service{index: index, at: j.now, how: how, applies: true}
	j.done(id, value, index)
}

func valueText(value int64) string {
	if value == 0 {
		return "empty"
	}
	return textf("%d", value)
}

func (j *Judge) serviceStep(s *server) step {
	if s.service.how == "" && s.bootedAt > 0 {
		return restartStep(s, "with an empty state machine")
	}
	if s.service.how == "" {
		return stepAt(s.bootedAt, s.id, "%v starts with an empty state machine.", s.id)
	}
	return stepAt(s.service.at, s.id, "%v %s.", s.id, s.service.how)
}

// checkSkipped checks a server that has skipped one or more indexes. Only no-ops may be skipped.
func (j *Judge) checkSkipped(s *server, index, value int64, applies step) {
	for i := s.service.index + 1; i < min(index, s.service.index+1000); i++ {
		skipped := j.applied[i].value
		if places := j.History.places[value]; skipped == 0 && len(places) == 1 &&
			places[0].Index == raft.Index(index) {
			e, _ := j.History.At(places[0], raft.Index(i))
			skipped = j.History.Value(e)
		}
		if skipped != 0 && !j.appliedBelow(skipped, i) {
			applies.Text += textf(" Its state machine does not have entry %d (%d).", i, skipped)
			switch {
			case s.service.rewind != nil && i <= s.service.rewind.before.index:
				j.reportRewind(s, i, applies)
			case s.bootedAt > 0 && !s.service.applies:
				j.reportSkipAfterRestart(s, i, index, applies)
			default:
				j.violation(&inOrder, s.id, textf("%v skipped entry %d", s.id, i), j.serviceStep(s),
					wrong(applies))
			}
			return
		}
	}
}

// reportRewind reports a skipped entry that a snapshot removed from the state machine. shows is the
// step that reveals it.
func (j *Judge) reportRewind(s *server, missing int64, shows step) {
	before, after := s.service.rewind.before, s.service.rewind.after
	loads := stepAt(after.at, s.id, "%v %s.", s.id, after.how)
	loads.Text += textf(" That moves its state machine back from entry %d.", before.index)
	f := j.violation(&inOrder, s.id, textf("%v skipped entry %d", s.id, missing),
		stepAt(before.at, s.id, "%v %s.", s.id, before.how), wrong(loads), shows)
	f.RewoundTo = after.index
}

// appliedBelow reports whether value was applied at an index lower than the given one. If so, the
// entry was not skipped: the program just uses different indexes when it applies entries than in
// its messages.
func (j *Judge) appliedBelow(value, index int64) bool {
	for i, a := range j.applied {
		if i < index && a.value == value {
			return true
		}
	}
	return false
}

// Installed checks a snapshot that a server loads into its state machine. The argument holds is the
// last index encoded in the snapshot's data, or -1 if the data is not a valid snapshot.
func (j *Judge) Installed(id raft.NodeID, index, holds int64) {
	s := j.servers[id]
	how := textf("gives its service a snapshot up to entry %d", index)
	if holds != index {
		has := "Its bytes are not a snapshot that any service made."
		if holds >= 0 {
			has = textf("Its bytes end at entry %d.", holds)
		}
		j.reportMismatch(s, index, j.at(id, "%v %s. %s", id, how, has))
	}
	before := s.service
	s.service = service{index: holds, at: j.now, how: how, applies: before.applies,
		loaded: holds > 0, rewind: before.rewind}
	if holds < before.index {
		s.service.rewind = &rewind{before, s.service}
	}
	s.storage.snapshot = s.service
	s.installed = installation{j.now, raft.Index(max(holds, 0))}
}

// Restored records that a restarted server loaded a snapshot into its state machine. The argument
// holds is the last index that the snapshot covers.
func (j *Judge) Restored(id raft.NodeID, holds int64) {
	holds = max(holds, 0)
	j.servers[id].service = service{index: holds, at: j.now, loaded: j.ReadsSnapshots && holds > 0,
		how: textf("restarts from its saved snapshot, which ends at entry %d", holds)}
}

// TookSnapshot records that a server's state machine has taken a snapshot.
func (j *Judge) TookSnapshot(id raft.NodeID) {
	s := j.servers[id]
	s.snapshotAt, s.storage.snapshot = j.now, service{index: s.service.index, at: j.now,
		how: textf("gets a snapshot up to entry %d from its service", s.service.index)}
}
