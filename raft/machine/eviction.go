package machine

import (
	"encoding/binary"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Eviction of sessions. The session table is bounded, so a late retry may find its session gone,
// and would look like a new write. Two mechanisms prevent it from being applied again:
//
//   - A guarded write (see Guard) names an index from before its first attempt. Sessions are
//     evicted in the order of their last use, so if the table still has a session that is as old
//     as that index, the write's own session cannot have been evicted since. This needs only the
//     replicated state, and is exact.
//   - For writes without a guard, each server remembers the last sequence numbers of recently
//     evicted sessions, and the leader rejects their retries before they enter the log (see Admit).
//     These tombstones are not replicated, and are lost when the server restarts.

// maxTombstones is how many evicted sessions a server remembers at least, and half of the maximum.
const maxTombstones = 1 << 16

// eviction is what a server knows about its session table beyond the replicated state.
type eviction struct {
	limit  int        // of sessions
	oldest raft.Index // caches the smallest index of last use in the table; 0 if not computed
	// tombstones map a session's ID to its last sequence number. The first has the newer ones.
	tombstones [2]*sorted
}

func (e *eviction) clone() eviction {
	c := *e
	for i, t := range e.tombstones {
		if t != nil {
			c.tombstones[i] = t.copy()
		}
	}
	return c
}

// LimitSessions lowers the number of sessions from MaxSessions to n, so that a simulation reaches
// evictions. All servers of a cluster must use the same limit from their first entry on.
func (kv *KV) LimitSessions(n int) { kv.eviction.limit = max(n, 1) }

// sessionsKept is how many sessions remain after an eviction. A session is therefore evicted only
// when that many entries have followed its last use.
func (kv *KV) sessionsKept() int { return kv.eviction.limit + 1 - max(kv.eviction.limit/8, 1) }

// evictSessions keeps the table bounded: when it is full, the eighth that was used least recently
// is removed, identically on every server.
func (kv *KV) evictSessions() {
	if kv.sessions.len() <= kv.eviction.limit {
		return
	}
	type use struct {
		id  string
		seq uint64
		at  raft.Index
	}
	var uses []use
	kv.sessions.ascend(nil, func(id, b []byte) bool {
		s := decodeSession(b)
		uses = append(uses, use{string(id), s.seq, s.used})
		return true
	})
	slices.SortStableFunc(uses, func(a, b use) int { return int(int64(a.at) - int64(b.at)) })
	t := &kv.eviction.tombstones
	if t[0] == nil || t[0].len() >= maxTombstones {
		t[0], t[1] = newSorted(), t[0]
	}
	evicted := len(uses) - kv.sessionsKept()
	for _, u := range uses[:evicted] {
		kv.sessions.delete([]byte(u.id))
		t[0].set([]byte(u.id), binary.AppendUvarint(nil, u.seq))
	}
	kv.eviction.oldest = uses[evicted].at
}

// mayHaveEvicted reports whether a session that was last used after the index since may be gone.
func (kv *KV) mayHaveEvicted(since raft.Index) bool {
	kept := kv.sessionsKept()
	if kv.sessions.len() < kept || since+raft.Index(kept) > kv.applied {
		return false
	}
	if e := &kv.eviction; e.oldest == 0 {
		e.oldest = kv.applied
		kv.sessions.ascend(nil, func(_, b []byte) bool {
			e.oldest = min(e.oldest, decodeSession(b).used)
			return true
		})
	}
	return since+1 < kv.eviction.oldest
}

// Admit decides, at a leader, in which form a write enters the log. pending is an upper bound on
// the number of entries that will be applied before it. If expired is true, the write must not be
// proposed: an earlier attempt may have been applied, and its session is gone.
//
// Admit removes the guard whenever it cannot matter, which is nearly always. The log then has only
// commands that earlier releases know, so a server can still be downgraded.
func (kv *KV) Admit(write []byte, pending int) (proposal []byte, expired bool) {
	plain, since, guarded := Unguard(write)
	kept := kv.sessionsKept()
	switch {
	case !guarded && kv.eviction.tombstones[0] == nil:
		return write, false
	case guarded && kv.sessions.len()+pending < kept,
		guarded && since+raft.Index(kept) > kv.applied+raft.Index(pending):
		return plain, false // nothing that the write depends on can be evicted in time
	}
	id, seq := sessionOf(plain)
	b, known := kv.sessions.get(id[:])
	switch {
	case seq == 0:
		return plain, false
	case !known && (guarded && kv.mayHaveEvicted(since) || kv.buried(id, seq)):
		return nil, true
	case guarded && pending < kept && decodeSession(b).seq < seq:
		return plain, false // an earlier attempt is at most pending, and too recent to be evicted
	}
	return write, false
}

// buried reports whether a tombstone proves that a session has already sent the request seq.
func (kv *KV) buried(id [16]byte, seq uint64) bool {
	for _, t := range kv.eviction.tombstones {
		if t == nil {
			break
		}
		if b, ok := t.get(id[:]); ok {
			last, _ := binary.Uvarint(b)
			return seq <= last
		}
	}
	return false
}

// sessionOf returns the session of an encoded write. seq is 0 if it has none or is malformed.
func sessionOf(write []byte) (id [16]byte, seq uint64) {
	if OpOf(write) == OpBatch {
		b, _ := DecodeBatch(write)
		return b.Session, b.Seq
	}
	c, _ := readCommand(write)
	return c.session, c.seq
}
