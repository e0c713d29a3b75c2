package stream

// This file selects the log entries in a key frame. Events contain an entry's payload only when a
// leader creates it, so key frames are a viewer's only source for the contents of older entries.

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// entryOverhead is the number of bytes that an entry counts in a key frame, besides its payload.
const entryOverhead = 16

// cost returns how many bytes of a key frame's budget an entry uses. A payload that is too large to
// be streamed counts as the largest one that is, so that it does not hide all earlier entries.
func cost(e *raft.Entry) int { return min(e.Size(), maxBody) + entryOverhead }

// Restore keeps the newest entries of the log with which the node starts, as many as fit in one key
// frame. The core exposes only entries that it knows to be committed, and after a restart it knows
// of none until it hears from a leader. read returns an entry with its payload, from the log store.
// Restore must be called before the node loop starts, so that the loop never waits for these reads.
func (r *Recorder) Restore(log []raft.Entry, read func(raft.Entry) (raft.Entry, error)) error {
	if r.Withhold {
		return nil
	}

	first, budget := len(log), keyFrameBodies
	for first > 0 && budget > cost(&log[first-1]) {
		first--
		budget -= cost(&log[first])
	}

	r.restored = slices.Clone(log[first:])
	for i, e := range r.restored {
		if e.Size() > maxBody {
			r.restored[i] = e.Shed()
			continue
		}
		whole, err := read(e)
		if err != nil {
			return err
		}
		r.restored[i] = whole
	}
	return nil
}

// releaseRestored frees the restored entries as soon as the core provides all of those that are
// still in the log.
func (r *Recorder) releaseRestored() {
	if len(r.restored) == 0 {
		return
	}
	core := r.Core()
	status := core.Status()
	if status.Applied < r.restored[len(r.restored)-1].Index {
		return
	}

	for len(r.restored) > 0 && r.restored[0].Index <= status.Base.Index {
		r.restored = r.restored[1:]
	}

	// The core drops payloads from memory oldest first, so the oldest command decides.
	oldest := slices.IndexFunc(r.restored, func(e raft.Entry) bool {
		return e.Kind == raft.EntryCommand && len(e.Data) > 0
	})
	if oldest >= 0 {
		if held, _ := core.Entry(r.restored[oldest].Index); held.Away > 0 {
			return
		}
	}
	r.restored = nil
}

// newestEntries returns as many of the log's newest entries as fit in budget, newest first. budget
// is in bytes. It never reads from the log store.
func (r *Recorder) newestEntries(budget int) []raft.Entry {
	if r.Withhold || r.Core == nil {
		return nil
	}
	core := r.Core()
	status := core.Status()
	newest := status.Commit
	if len(r.restored) > 0 {
		newest = max(newest, r.restored[len(r.restored)-1].Index)
	}

	var entries []raft.Entry
	for i := newest; i > status.Base.Index; i-- {
		// An entry that is not available still counts, which bounds the length of this loop.
		e, ok := r.entry(core, i)
		budget -= cost(&e)
		if budget <= 0 {
			break
		}
		if ok && e.Away == 0 && !r.omitsPayload(e) {
			entries = append(entries, e)
		}
	}
	return entries
}

// entry returns the log's entry at an index, if it was loaded at startup or has been passed to the
// state machine. The result has no payload if Away is set.
func (r *Recorder) entry(core *raft.Node, index raft.Index) (raft.Entry, bool) {
	if len(r.restored) == 0 || index < r.restored[0].Index {
		return core.Entry(index)
	}

	offset := index - r.restored[0].Index
	if offset < raft.Index(len(r.restored)) {
		// A leader may have overwritten the entry since the start.
		mark, held := core.MarkAt(index)
		if e := r.restored[offset]; held && mark.Term == e.Term {
			return e, true
		}
	}
	return core.Entry(index)
}
