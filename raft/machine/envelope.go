package machine

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/raftarium/raftarium/raft"
)

// An encoded Command or Batch can have two prefixes, in this order.
//
//	OpGuard  index          see Guard
//	OpTTL    microseconds   see Command.TTL
//	the write itself

var errTTL = errors.New("its TTL is not between one microsecond and ten years")

// envelope is an encoded write, split into its prefixes and the rest.
type envelope struct {
	guarded bool
	since   raft.Index
	ttl     raft.Time
	write   []byte
}

// openEnvelope splits the OpGuard and OpTTL prefixes off an encoded write.
func openEnvelope(b []byte) (e envelope, err error) {
	if len(b) > 0 && Op(b[0]) == OpGuard {
		b, e.since, e.guarded = Unguard(b)
		if !e.guarded {
			return e, fmt.Errorf("reading the guard: %w", errShort)
		}
	}
	if len(b) > 0 && Op(b[0]) == OpTTL {
		ttl, n := binary.Uvarint(b[1:])
		if n <= 0 || ttl == 0 || ttl > uint64(MaxTTL) {
			return e, errTTL
		}
		e.ttl, b = raft.Time(ttl), b[1+n:]
	}
	e.write = b
	return e, nil
}

// is reports whether the enclosed write has the operation op.
func (e *envelope) is(op Op) bool { return len(e.write) > 0 && Op(e.write[0]) == op }

// appendTTL adds the prefix for a TTL, unless ttl is 0.
func appendTTL(b []byte, ttl raft.Time) []byte {
	if ttl == 0 {
		return b
	}
	return binary.AppendUvarint(append(b, byte(OpTTL)), uint64(ttl))
}

// Guard adds a prefix to an encoded write, which prevents a retry from being applied twice even if
// the write's client session has been evicted. The since argument is a committed index that the
// client saw before its first attempt, and must be the same in every retry. If the machine cannot
// tell whether an earlier attempt was applied, it changes nothing and returns a Result with
// SessionExpired set.
func Guard(since raft.Index, write []byte) []byte {
	b := append(make([]byte, 0, 1+binary.MaxVarintLen64+len(write)), byte(OpGuard))
	return append(binary.AppendUvarint(b, uint64(since)), write...)
}

// Unguard removes the prefix that Guard adds. It returns a write without that prefix unchanged.
func Unguard(b []byte) (write []byte, since raft.Index, guarded bool) {
	if len(b) == 0 || Op(b[0]) != OpGuard {
		return b, 0, false
	}
	index, n := binary.Uvarint(b[1:])
	if n <= 0 {
		return b, 0, false
	}
	return b[1+n:], raft.Index(index), true
}

// OpOf returns the operation of an encoded request, skipping any OpGuard and OpTTL prefixes. It
// returns 0 if the request is empty or its prefixes are malformed.
func OpOf(b []byte) Op {
	e, err := openEnvelope(b)
	if err != nil || len(e.write) == 0 {
		return 0
	}
	return Op(e.write[0])
}
