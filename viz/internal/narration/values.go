package narration

import (
	"slices"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
)

// Events do not include the contents of state machines. To show a server's applied values, the page
// replays the server's log through the real key-value machine, and verifies the result against the
// log's digest. If a body is missing or the digest differs, no values are shown.

// Limits of the replay.
const (
	maxReplay      = 20_000 // entries; no values are shown for longer logs
	replayPerFrame = 200    // entries; limited so that a seek does not stall the page
	// maxHistories limits the number of distinct logs. Servers apply different entries only if a
	// Raft rule is switched off.
	maxHistories = 4
	maxValues    = 3 // keys shown per server
)

// Values summarizes a state machine for display by its most recently written keys, in sorted order.
type Values struct {
	Texts   []string     // "x = 5"
	Keys    int          // the total number of keys in the machine
	skipped []raft.Index // the most recent entries that were retries, and had no effect
}

// history is the result of replaying a log from its first entry. Servers with the same log share
// one history.
type history struct {
	steps  []step // by index; step 0 is the empty log
	kv     *machine.KV
	words  Words
	recent []string // existing keys, with the most recently written one last
}

type step struct {
	digest raft.Digest
	values *Values
}

// replay caches the applied values of the servers.
type replay struct {
	histories []*history
	servers   map[replayOf]replayed
	rivals    rivals
	budget    int  // the number of entries that may still be replayed in this frame
	behind    bool // the budget was exhausted, so the replay continues in the next frame
}

// replayOf is a cache key. It selects a server's applied values, or those of its compacted entries.
type replayOf struct {
	server    raft.NodeID
	compacted bool
}

// replayed caches the result of replaying one server's log, until its replayKey changes.
type replayed struct {
	key    replayKey
	values *Values     // nil if unknown
	terms  []raft.Term // terms of the compacted entries, from base backwards
	base   raft.Mark   // the last compacted entry
}

// replayKey identifies the entries that a server has applied. It holds the applied index, and a log
// position at or after that index whose digest covers the applied entries.
type replayKey struct {
	applied raft.Index
	end     raft.Mark
}

// valuesOf returns the values that a server has applied, or nil if they are not known.
func (r *replay) valuesOf(n *trace.NodeState, bodies *trace.Bodies) *Values {
	if !n.Alive || n.Applied > n.Log.Last().Index {
		return nil
	}
	key := replayKey{n.Applied, n.Log.Base}
	for _, run := range n.Log.Runs {
		if run.From <= n.Applied {
			key.end = raft.Mark{Index: run.To, Term: run.Term, Digest: run.Digest}
		}
	}
	return r.valuesAt(n, bodies, replayOf{server: n.ID}, key)
}

// CompactedValuesOf returns the values after a server's last compacted entry, or nil if they are
// not known.
func (t *Narrator) CompactedValuesOf(n *trace.NodeState) *Values {
	return t.replay.valuesAt(n, t.Bodies, replayOf{n.ID, true}, replayKey{n.Log.Base.Index,
		n.Log.Base})
}

// LacksCompactedValues reports whether the values in a key-value server's snapshot cannot be shown.
// Events never contain a snapshot's data, so this is the case if the viewer has not seen all the
// entries that the snapshot covers.
func (t *Narrator) LacksCompactedValues(n *trace.NodeState) bool {
	if t.Bodies == nil || !n.Known || !isKV(n.Machine) || t.TermsOnly {
		return false
	}
	// The replay may still be running, so Pending is read after CompactedValuesOf has advanced it.
	return t.CompactedValuesOf(n) == nil && !t.Pending()
}

func (r *replay) valuesAt(n *trace.NodeState, bodies *trace.Bodies, of replayOf,
	key replayKey) *Values {
	if !n.Known || !isKV(n.Machine) || max(key.applied, n.Log.Base.Index) > maxReplay {
		return nil
	}
	got, ok := r.servers[of]
	if ok && got.key == key {
		return got.values
	}
	if r.servers == nil {
		r.servers = map[replayOf]replayed{}
	}
	log := logReader{n: n, bodies: bodies, cache: &got, rivals: &r.rivals}
	got.key, got.values = key, r.find(&log, key)
	if got.values == nil && r.behind {
		got.key.applied = maxReplay + 1 // invalidate the key, so that the next frame continues
	}
	r.servers[of] = got
	return got.values
}

// find returns the values of the history that matches a log. It starts a new history if none does.
func (r *replay) find(log *logReader, key replayKey) *Values {
	for k := range maxHistories {
		if k == len(r.histories) {
			r.histories = append(r.histories, &history{steps: []step{{values: &Values{}}},
				kv: machine.NewKV()})
		}
		h := r.histories[k]
		known := min(key.applied, raft.Index(len(h.steps)-1))
		// Verifying that a log matches the history takes as long as replaying the log. A history
		// that is far behind therefore first catches up over several frames, without verification.
		// If the log turns out to diverge from the history, verification fails in a later frame.
		if key.applied-known > raft.Index(r.budget) {
			r.behind = r.extend(h, log, known+raft.Index(r.budget)) || r.behind
			return nil
		}
		if log.continues(h, known, key) && r.extend(h, log, key.applied) {
			return h.steps[key.applied].values
		}
		if len(h.steps) == 1 {
			break // the log cannot be replayed from its start, so other histories would fail too
		}
	}
	return nil
}

// extend replays the entries of log up to index to into h. It returns false if the body of an entry
// is not known.
func (r *replay) extend(h *history, log *logReader, to raft.Index) bool {
	for i := raft.Index(len(h.steps)); i <= to; i++ {
		e, ok := log.entry(i)
		if !ok {
			return false
		}
		h.apply(e)
		r.budget--
	}
	return true
}

func (h *history) apply(e raft.Entry) {
	s := h.steps[len(h.steps)-1]
	s.digest = s.digest.Append(e.Term, e.Kind, e.Data)
	h.kv.Apply(e)
	if e.Kind == raft.EntryCommand {
		if c, err := machine.DecodeCommand(e.Data); err == nil && c.Op != machine.OpGet {
			h.touch(c.Key)
		} else if batch, err := machine.DecodeBatch(e.Data); err == nil {
			for _, w := range batch.Writes {
				h.touch(w.Key)
			}
		}
		skipped := s.values.skipped
		if h.kv.FirstApplied() > 0 {
			skipped = append(slices.Clip(skipped[max(len(skipped)-maxScannedEntries, 0):]), e.Index)
		}
		s.values = h.values()
		s.values.skipped = skipped
	}
	h.steps = append(h.steps, s)
}

// touch records that a key was written or deleted.
func (h *history) touch(key string) {
	h.recent = slices.DeleteFunc(h.recent, func(k string) bool { return k == key })
	if _, ok := h.kv.Get(key); ok {
		h.recent = append(h.recent[max(len(h.recent)-4*maxValues, 0):], key)
	}
}

func (h *history) values() *Values {
	v := &Values{Keys: h.kv.Len(), Texts: slices.Clone(h.recent[max(len(h.recent)-maxValues, 0):])}
	slices.Sort(v.Texts)
	for i, key := range v.Texts {
		value, _ := h.kv.Get(key)
		v.Texts[i] = h.words.assignment(key, value)
	}
	return v
}

// logReader returns the entries of a server's log, including those that it has compacted.
type logReader struct {
	n      *trace.NodeState
	bodies *trace.Bodies
	cache  *replayed
	rivals *rivals
}

func (l *logReader) entry(i raft.Index) (raft.Entry, bool) {
	log := &l.n.Log
	term, ok := log.TermAt(i)
	if !ok && i < log.Base.Index {
		c := l.cache
		if c.base != log.Base {
			c.base, c.terms = log.Base, append(c.terms[:0], log.Base.Term)
		}
		for at := log.Base.Index - raft.Index(len(c.terms)); at >= i; at-- {
			c.terms = append(c.terms, termBefore(l.bodies, at+1, c.terms[len(c.terms)-1]))
		}
		term = c.terms[log.Base.Index-i]
	}
	if i <= log.Base.Index {
		return Body(l.bodies, i, term)
	}
	return l.rivals.body(l.bodies, l.n, i, term)
}

// continues reports whether the log matches history h up to index from, and whether the bodies of
// all later entries up to key.end are known. For engines that report no digests, it relies on the
// Log Matching Property.
func (l *logReader) continues(h *history, from raft.Index, key replayKey) bool {
	if key.end.Index > 2*maxReplay {
		return false
	}
	digest := h.steps[from].digest
	if key.end.Digest == 0 && from > 0 {
		e, ok := l.entry(from)
		if !ok || h.steps[from-1].digest.Append(e.Term, e.Kind, e.Data) != digest {
			return false
		}
	}
	for i := from + 1; i <= key.end.Index; i++ {
		e, ok := l.entry(i)
		if !ok {
			return false
		}
		digest = digest.Append(e.Term, e.Kind, e.Data)
	}
	return digest == key.end.Digest || key.end.Digest == 0
}

// termBefore returns the term of the entry that precedes entry i of the given term, or 0 if it is
// not known. Several leaders may have created an entry at index i-1, so it chooses the one whose
// body ends at the byte position where entry i starts.
func termBefore(bodies *trace.Bodies, i raft.Index, term raft.Term) raft.Term {
	const maxFailedElections = 1000
	next, ok := Body(bodies, i, term)
	for t := term; ok && t > 0 && term-t < maxFailedElections; t-- {
		e, found := Body(bodies, i-1, t)
		if found && (t == term || next.Pos == 0 || e.Pos+uint64(len(e.Data)) == next.Pos) {
			return t
		}
	}
	return 0
}
