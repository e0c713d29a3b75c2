package logstore

import (
	"bytes"

	"github.com/raftarium/raftarium/raft"
)

// minStateBatch is the minimum size of a batch that changes the term or the vote, excluding
// padding: two state records and an end record.
const minStateBatch = 2*(recordHead+stateSize) + recordHead + (endSize+7)/8*8

// tailDamage classifies the unreadable tail of the newest segment, which starts at offset at. It
// returns DamageTornBatch only if the tail cannot contain a term or vote that the server has acted
// on. stateFound is true if the tail contains a valid state record (term and vote).
//
// tailDamage walks the record headers, which have their own checksums. Filler bytes (from
// preallocation) in place of a header prove that the write never completed, so the batch was never
// acknowledged. Otherwise the batch may have been fsynced and corrupted later. In that case the
// batch changed the term or the vote only if it starts with a state record.
func (d *reader) tailDamage(segment []byte, at int, stateFound bool) raft.Damage {
	stateLost := false
	for p := at; p+recordHead <= len(segment); {
		head := segment[p : p+recordHead]
		// Check both halves, because a sector boundary can fall inside a header.
		if allFiller(head[:8]) || allFiller(head[8:]) {
			return raft.DamageTornBatch
		}
		if !d.validHead(head) {
			return tornUnless(stateLost || mayHideState(segment, p))
		}
		stateLost = stateLost || (head[4] == recordState && !stateFound)
		end := int64(p) + recordHead + (int64(le.Uint32(head))+7)/8*8
		if end > int64(len(segment)) {
			break
		}
		p = int(end)
		if head[4] == recordEnd {
			return tornUnless(stateLost || !allFiller(segment[p:]))
		}
	}
	// The file ends within the batch. The cause may be a torn write that was extending the file.
	// But the file may also have been truncated, and have lost any number of later batches, so
	// assume the worse case.
	return raft.DamageShortened
}

func tornUnless(moreMayBeLost bool) raft.Damage {
	if moreMayBeLost {
		return raft.DamageShortened
	}
	return raft.DamageTornBatch
}

// mayHideState reports whether the bytes between offset from and the trailing filler could be the
// remains of a complete batch that changed the term or the vote. Such a batch spans at least two
// sectors, because it stores the term and vote twice, in different sectors.
func mayHideState(segment []byte, from int) bool {
	end := len(segment)
	for end > from && segment[end-1] == filler {
		end--
	}
	return end-from >= minStateBatch && from/sector != (end-1)/sector
}

func allFiller(b []byte) bool { return bytes.Count(b, []byte{filler}) == len(b) }

// addDamage sets the doubtful and forgot flags as raft.Damage.Classify requires for d.
func (s *hardState) addDamage(d raft.Damage) {
	doubtful, forgot := d.Classify()
	s.doubtful, s.forgot = s.doubtful || doubtful, s.forgot || forgot
}

// classify adds the damage found during recovery to the stored hard state. keepsCause comes from
// the meta file. If it is false, an earlier release may have opened the directory and found more
// damage without recording the cause. The stored cause of an earlier data loss is then not trusted.
func (r *recovery) classify(keepsCause bool) {
	stored := r.state
	if stored.doubtful && !keepsCause {
		r.damage |= raft.DamageUnknown
	}
	r.state.addDamage(r.damage)
	r.changed = r.state != stored
}
