package narration

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// When a Raft rule is switched off, two leaders can create different entries with the same index
// and term (rivals). Only the digest of a server's log shows which of them the server has.

// maxRivalSteps limits the backtracking steps of one searchRun.
const maxRivalSteps = 4096

// rivals caches, for each range of same-term entries (trace.Run), the entries that produce its
// digest. The value is nil if none were found.
type rivals map[trace.Run][]raft.Entry

// body returns the entry that a server has at an index, if its contents are known.
func (r *rivals) body(bodies *trace.Bodies, n *trace.NodeState, i raft.Index,
	term raft.Term) (raft.Entry, bool) {
	if bodies == nil || len(bodies.Rivals(i, term)) == 0 {
		return Body(bodies, i, term)
	}
	before := n.Log.Base.Digest
	for _, run := range n.Log.Runs {
		if i < run.From || i > run.To || run.Term != term {
			before = run.Digest
			continue
		}
		found, ok := (*r)[run]
		if !ok {
			if *r == nil || len(*r) >= maxCached {
				*r = rivals{}
			}
			steps := maxRivalSteps
			found = searchRun(bodies, run, before, nil, &steps)
			(*r)[run] = found
		}
		if found != nil {
			return found[i-run.From], true
		}
	}
	return raft.Entry{}, false
}

// searchRun searches by backtracking for the entries that produce run.Digest. chosen are the
// entries selected so far, and digest is their digest. It returns nil if no combination matches, or
// if steps is exhausted.
func searchRun(bodies *trace.Bodies, run trace.Run, digest raft.Digest, chosen []raft.Entry,
	steps *int) []raft.Entry {
	i := run.From + raft.Index(len(chosen))
	if i > run.To && digest == run.Digest {
		return chosen
	}
	first, ok := bodies.Get(i, run.Term)
	*steps--
	if i > run.To || !ok || *steps < 0 {
		return nil
	}
	for _, e := range append([]raft.Entry{first}, bodies.Rivals(i, run.Term)...) {
		next := digest.Append(e.Term, e.Kind, e.Data)
		if found := searchRun(bodies, run, next, append(chosen, e), steps); found != nil {
			return found
		}
	}
	return nil
}
