package receipts

// This file records which log entries and which clients are the visitor's.

import (
	"slices"

	"github.com/raftarium/raftarium/internal/explain/facts"
	"github.com/raftarium/raftarium/raft/trace"
)

// maxCopies limits the entries that are recorded for one write: the first, and the most recent.
const maxCopies = 6

// Copy is a log entry that a leader has appended for one attempt of a write.
type Copy struct {
	facts.Entry
	Retry bool // an earlier attempt had ended with an unknown outcome
}

// Copies returns the entries of a write, oldest first. The caller must not modify them.
func (r *Receipt) Copies() []Copy { return r.copies[:r.copyCount] }

// recordCopy adds the entry at r.Index, if it is new.
func (r *Receipt) recordCopy() {
	known := func(c Copy) bool { return c.Entry == r.Entry() }
	if !r.IsWrite() || r.Term == 0 || slices.ContainsFunc(r.Copies(), known) {
		return
	}
	if r.copyCount == maxCopies {
		r.copyCount = 1 + copy(r.copies[1:], r.copies[2:])
	}
	r.copies[r.copyCount] = Copy{r.Entry(), r.MayRepeat()}
	r.copyCount++
}

// CopyIn returns the write's first copy within a run of entries.
func (r *Receipt) CopyIn(run trace.Run) (Copy, bool) {
	for _, c := range r.Copies() {
		if c.Term == run.Term && run.From <= c.Index && c.Index <= run.To {
			return c, true
		}
	}
	return Copy{}, false
}

// Find returns the current state of the visitor's newest receipt that matches, or nil.
func (l *Log) Find(matches func(*Receipt) bool) *Receipt {
	for _, h := range slices.Backward(l.own()) {
		if r := h.latest(); matches(r) {
			return r
		}
	}
	return nil
}

// IsVisitor reports whether a request is the visitor's, given its ID and its client's number.
func (l *Log) IsVisitor(request trace.EventID, client uint32) bool {
	return request.Node == trace.Supervisor ||
		(l.visitor&(1<<(client-1)) != 0 && !l.isExample(request))
}
