package backup

// This file chooses the index at which a restored key-value group continues.
//
// Clients use log indexes as fencing tokens and as watch positions, so the new cluster must not
// reuse an index of any earlier cluster with the same data. A backup knows neither how far its
// cluster got, nor whether it was restored before. The index therefore comes from the clock: it is
// the number of microseconds since indexEpoch. A group that writes at most a million entries a
// second never overtakes that clock, so every restore starts above all earlier indexes, whichever
// backup it uses.
//
// A group can be ahead of the clock, after a large --bump-index or a restore with a fast clock. It
// then keeps its lead, rounded up to a multiple of leadStep. Because of the rounding, different
// backups of that group and of its restored copies nearly always get the same lead, so that the
// clock orders their restores too.

import (
	"fmt"
	"time"

	"github.com/raftarium/raftarium/raft"
)

// MaxBumpedIndex is the limit below which a restore keeps an index. It leaves the new cluster 8e15
// indexes below 2^53, the limit for exact integers in JavaScript and many JSON parsers. The clock
// reaches it in September 2057.
const MaxBumpedIndex = 1_000_000_000_000_000

const (
	// indexEpoch is the time that corresponds to log index 0: 2026-01-01 00:00 UTC, in Unix
	// microseconds. It must never change, or restores by different releases could reuse indexes.
	indexEpoch = 1_767_225_600_000_000
	// leadStep is the multiple to which a group's lead over the clock is rounded up. It equals 11.6
	// days of microseconds.
	leadStep = 1_000_000_000_000
	// maxClockSkew is how far a backup's timestamp may be ahead of this machine's clock. Beyond
	// that, a restore fails unless --bump-index is set.
	maxClockSkew = time.Hour
)

// HasKeys reports whether the part is a key-value group. Only such a group can skip indexes. A
// ledger's entries are addressed by index, and a custom state machine may store indexes.
func (p *Part) HasKeys() bool { return p.Machine == "kv" }

// BumpIndex makes Restore continue every key-value group above all indexes that can have been used
// until now. If atLeast is not 0, it also advances each group by at least that number, and accepts
// a clock that is evidently behind.
func (plan *Plan) BumpIndex(now time.Time, atLeast uint64) error {
	for i := range plan.Parts {
		p := &plan.Parts[i]
		if !p.HasKeys() {
			continue
		}

		if atLeast == 0 && p.Time.Sub(now) > maxClockSkew {
			return fmt.Errorf("%s was written at %s, but this machine's clock shows %s, and the "+
				"new log index comes from that clock: correct it. If it is right, add "+
				"--bump-index with more than the number of entries written since, such as "+
				"1000000000000", p.From.Name, formatTime(p.Time), formatTime(now))
		}

		index, err := p.bumpedIndex(now, atLeast)
		if err != nil {
			return err
		}
		p.BumpedIndex = raft.Index(index)
	}
	return nil
}

func (p *Part) bumpedIndex(now time.Time, atLeast uint64) (int64, error) {
	clock, last := indexClock(now), int64(min(p.Last, MaxBumpedIndex))

	// A backup's time is rounded down to a second.
	saved := min(indexClock(p.Time.Add(time.Second)), clock)
	if saved < 0 && clock >= 0 {
		saved = clock // the time is missing, or the server's clock was not set
	}

	lead := max(last+1-saved, 0)
	if last < MaxBumpedIndex-2*leadStep { // otherwise rounding up could pass the limit
		lead = (lead + leadStep - 1) / leadStep * leadStep
	}

	index := clock + lead
	if index >= MaxBumpedIndex {
		return 0, fmt.Errorf("the group %s is at index %d, and would continue at %d, which is not "+
			"below the limit of %d: check that this machine's clock (%s) is right. Otherwise "+
			"restore with --bump-index 0, and reset what depends on fencing tokens or watch "+
			"positions", p.Name, p.Last, index, MaxBumpedIndex, formatTime(now))
	}
	if atLeast == 0 {
		return index, nil
	}

	if room := uint64(MaxBumpedIndex - 1 - last); atLeast > room {
		return 0, fmt.Errorf("the group %s is at index %d, and can be advanced by at most %d",
			p.Name, p.Last, room)
	}

	// Add the microseconds since the backup, unless that would reach MaxBumpedIndex, so that two
	// restores with the same --bump-index get different indexes. They are counted from the backup's
	// rounded-down time, so that this also holds within a second of the backup.
	requested, elapsed := last+int64(atLeast), clock-saved
	if start := indexClock(p.Time); start >= 0 {
		elapsed = max(clock-start, 0)
	}
	if requested+elapsed < MaxBumpedIndex {
		requested += elapsed
	}
	return max(index, requested), nil
}

// indexClock converts a time to a log index. It is negative before indexEpoch.
func indexClock(t time.Time) int64 { return t.UnixMicro() - indexEpoch }

func formatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 MST") }
