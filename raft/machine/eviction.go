package machine

import (
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// Session eviction. The session table is bounded, so the session of a late retry may have been
// evicted, and the retry would then look like a new write. Two mechanisms prevent it from being
// applied twice:
//
//   - A guarded write (see Guard) includes a log index from before its first attempt. Sessions are
//     evicted in LRU order, so if the table still has a session that was last used at or before
//     that index, the write's own session cannot have been evicted since. This check is exact and
//     needs only replicated state.
//   - For writes without a guard, each server keeps tombstones with the last sequence numbers of
//     recently evicted sessions, and the leader rejects their retries before they enter the log
//     (see Admit). Tombstones are not replicated, and are lost when the server restarts.
//
// A guard is logged only when it can matter, because any write would otherwise prevent a downgrade.
// Registering sessions, as in section 6.3 of the thesis, would cost each short-lived client an
// extra commit, and an idle client's next write would fail once its session had expired.

// maxTombstones is the capacity of one generation of tombstones. A server keeps two generations, so
// it remembers between this many and twice as many evicted sessions.
const maxTombstones = 1 << 16

// eviction is the local, unreplicated state that a server needs for evicting sessions.
type eviction struct {
	limit int // maximum number of sessions
	// oldest caches the log index at which the least recently used session was last used. It is 0
	// if it must be recomputed.
	oldest raft.Index
	// tombstones maps the ID of an evicted session to its last sequence number. Element 0 is the
	// newer generation.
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

// LimitSessions lowers the maximum number of sessions from maxSessions to n, so that a short
// simulation exercises eviction. All servers of a cluster must use the same limit from their first
// entry on.
func (kv *KV) LimitSessions(n int) { kv.eviction.limit = max(n, 1) }

// sessionsKept returns the number of sessions that remain after an eviction. Each log entry uses at
// most one session, so a session can be evicted only after at least that many entries have followed
// its last use.
func (kv *KV) sessionsKept() int { return kv.eviction.limit + 1 - max(kv.eviction.limit/8, 1) }

// evictSessions removes the least recently used eighth of the sessions if the table is over its
// limit. The choice is deterministic, so all servers evict the same sessions.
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
	slices.SortStableFunc(uses, func(a, b use) int { return cmp.Compare(a.at, b.at) })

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

// mayHaveEvicted reports whether a session that was last used at a log index greater than since
// could have been evicted.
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

// Admit is called by the leader before it proposes a write, and returns the bytes to propose.
// pending is an upper bound on the number of entries that will be applied before the write. If
// expired is true, the write must not be proposed, because an earlier attempt may have been applied
// and its session has been evicted.
//
// Admit removes the retry-protection prefix (see Guard) whenever the prefix cannot affect the
// result, which is nearly always. The write then does not raise the group's feature level.
func (kv *KV) Admit(write []byte, pending int) (proposal []byte, expired bool) {
	plain, since, guarded := Unguard(write)
	kept := kv.sessionsKept()
	switch {
	case !guarded && kv.eviction.tombstones[0] == nil:
		return write, false
	case guarded && kv.sessions.len()+pending < kept,
		guarded && since+raft.Index(kept) > kv.applied+raft.Index(pending):
		return plain, false // the session cannot be evicted before this write is applied
	}
	id, seq := sessionOf(plain)
	b, known := kv.sessions.get(id[:])
	switch {
	case seq == 0:
		return plain, false
	case !known && guarded && kv.mayHaveEvicted(since),
		!known && kv.tombstoned(id, seq):
		return nil, true
	case guarded && pending < kept && decodeSession(b).seq < seq:
		// The Guard prefix is not needed. No earlier attempt of this write has been applied. If one
		// is still pending, it will refresh the session too recently for an eviction before this
		// attempt.
		return plain, false
	}
	return write, false
}

// tombstoned reports whether the tombstone of an evicted session shows that request seq was already
// applied.
func (kv *KV) tombstoned(id [16]byte, seq uint64) bool {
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

// sessionOf returns the session ID and sequence number of an encoded write. seq is 0 if the write
// has no session or is malformed.
func sessionOf(write []byte) (id [16]byte, seq uint64) {
	if OpOf(write) == OpBatch {
		b, _ := DecodeBatch(write)
		return b.Session, b.Seq
	}
	c, _ := readCommand(write)
	return c.session, c.seq
}
