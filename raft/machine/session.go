package machine

import (
	"encoding/binary"
	"slices"

	"github.com/raftarium/raftarium/raft"
)

// session is the stored state of a client session: its last sequence number, the log index of that
// request, and the cached result. The table and snapshots use the same encoding.
type session struct {
	seq    uint64
	used   raft.Index
	result []byte // an encoded Result
}

// append appends the encoded session to b.
func (s *session) append(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(b, s.seq), uint64(s.used))
	return appendText(b, s.result)
}

// decodeSession decodes the output of session.append. It returns the zero session if b is empty.
func decodeSession(b []byte) (s session) {
	if len(b) > 0 {
		r := reader{rest: b}
		s = session{seq: r.number(), used: raft.Index(r.number()), result: r.text()}
	}
	return s
}

// applyOnce calls do and returns its encoded result, unless the request is a retry. For a retry of
// the session's last request it returns the cached result, which may lack the value.
func (kv *KV) applyOnce(e *envelope, id [16]byte, seq uint64, do func() Result) []byte {
	if seq == 0 {
		return do().Encode()
	}

	b, known := kv.sessions.get(id[:])
	s := decodeSession(b)
	switch {
	case seq == s.seq:
		kv.firstApplied = s.used
		return slices.Clone(s.result)
	case seq < s.seq:
		return Result{Err: "the session has gone on; this request was answered before"}.Encode()
	case !known && e.guarded && kv.mayHaveEvicted(e.since):
		return SessionExpired().Encode()
	}

	// kv.eviction.oldest caches the log index at which the least recently used session was last
	// used. If this request uses that session again, invalidate the cache.
	if s.used == kv.eviction.oldest {
		kv.eviction.oldest = 0
	}

	result := do().Encode()
	s = session{seq: seq, used: kv.applied, result: withoutLongValue(result)}

	var memory [64]byte
	kv.sessions.set(id[:], s.append(memory[:0]))
	kv.evictSessions()
	return result
}

// SessionExpired returns the result of a write whose session may have been evicted.
func SessionExpired() Result {
	return Result{SessionExpired: true, Err: "the cluster no longer remembers the session, so it " +
		"cannot tell whether an earlier attempt of this write was applied"}
}

// IsSessionExpired reports whether an encoded Result has SessionExpired set.
func IsSessionExpired(result []byte) bool { return len(result) > 0 && result[0]&flagExpired != 0 }

// FirstApplied returns the log index of the original write if the last applied entry was a retry.
// Otherwise it returns 0.
func (kv *KV) FirstApplied() raft.Index { return kv.firstApplied }
