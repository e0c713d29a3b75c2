package store

import (
	"bytes"

	"github.com/raftarium/raftarium/raft"
)

// minStateBatch is the smallest size of a batch that changes the term or the vote, without its pad:
// two state records and a batch end.
const minStateBatch = 2*(recordHead+stateSize) + recordHead + (endSize+7)/8*8

// tailDamage classifies the unreadable end of the newest segment, which starts at offset at. It
// returns DamageTornBatch only if those bytes cannot hide a term or a vote that the server has
// acted on. stateFound says that a valid state record was found in them.
//
// It follows the record heads, which have their own checksum. Filler in place of a head proves that
// the write never completed, so nobody was told about it. Otherwise the batch may have been synced
// and damaged later. It then changed the term or the vote only if it begins with a state record.
func (d *reader) tailDamage(segment []byte, at int, stateFound bool) raft.Damage {
	stateLost := false
	for p := at; p+recordHead <= len(segment); {
		head := segment[p : p+recordHead]
		if allFiller(head[:8]) || allFiller(head[8:]) { // a sector can end within a head
			return raft.DamageTornBatch
		}
		if !d.validHead(head) {
			return tornUnless(stateLost || mayHideState(segment, p))
		}
		stateLost = stateLost || head[4] == recordState && !stateFound
		end := int64(p) + recordHead + (int64(le.Uint32(head))+7)/8*8
		if end > int64(len(segment)) {
			break
		}
		if p = int(end); head[4] == recordEnd {
			return tornUnless(stateLost || !allFiller(segment[p:]))
		}
	}
	// The file ends within the batch. A write that extends the file can tear in this way, but a
	// truncated file looks the same, and may have had any number of later batches.
	return raft.DamageShortened
}

func tornUnless(moreMayBeLost bool) raft.Damage {
	if moreMayBeLost {
		return raft.DamageShortened
	}
	return raft.DamageTornBatch
}

// mayHideState reports whether the bytes from an offset up to the filler could be the remains of a
// whole batch that changed the term or the vote. Such a batch spans at least two sectors.
func mayHideState(segment []byte, from int) bool {
	end := len(segment)
	for end > from && segment[end-1] == filler {
		end--
	}
	return end-from >= minStateBatch && from/sector != (end-1)/sector
}

func allFiller(b []byte) bool { return bytes.Count(b, []byte{filler}) == len(b) }

// addDamage puts the state in doubt, by the same classification that the simulator uses.
func (s *hardState) addDamage(d raft.Damage) {
	doubtful, forgot := d.Classify()
	s.doubtful, s.forgot = s.doubtful || doubtful, s.forgot || forgot
}

// classify adds the damage that was found to the stored state. keepsCause is meta.keepsCause:
// without it an earlier release may have opened the directory and found more damage without
// changing the state, so a stored cause is not reliable.
func (r *recovery) classify(keepsCause bool) {
	stored := r.state
	if stored.doubtful && !keepsCause {
		r.damage |= raft.DamageUnknown
	}
	r.state.addDamage(r.damage)
	r.changed = r.state != stored
}
