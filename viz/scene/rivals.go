package scene

import (
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// When a rule is switched off, two leaders can create different entries with the same index and
// term. Only the digest of a server's log shows which of them it has.

// maxRivalSteps bounds the search for the bodies of one run.
const maxRivalSteps = 4096

// rivals caches, for each run of a log, the bodies that give its digest; nil if none were found.
type rivals map[trace.Run][]raft.Entry

// body returns the entry that a server has at an index, if its contents are known.
func (r *rivals) body(bodies *trace.Bodies, n *trace.NodeState, i raft.Index,
	term raft.Term) (raft.Entry, bool) {
	if bodies == nil || len(bodies.Rivals(i, term)) == 0 {
		return body(bodies, i, term)
	}
	before := n.Log.Base.Digest
	for _, run := range n.Log.Runs {
		if i < run.From || i > run.To || run.Term != term {
			before = run.Digest
			continue
		}
		found, ok := (*r)[run]
		if !ok {
			if *r == nil || len(*r) >= tooMany {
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

// searchRun extends the chosen bodies, whose digest is given, to those of a whole run. It returns
// nil if no choice has the run's digest, or if it runs out of steps.
func searchRun(bodies *trace.Bodies, run trace.Run, digest raft.Digest, chosen []raft.Entry,
	steps *int) []raft.Entry {
	i := run.From + raft.Index(len(chosen))
	if i > run.To && digest == run.Digest {
		return chosen
	}
	first, ok := bodies.Get(i, run.Term)
	if *steps--; i > run.To || !ok || *steps < 0 {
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
