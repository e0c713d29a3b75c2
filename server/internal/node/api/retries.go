package api

import (
	"encoding/binary"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// This file supports safe retries of writes. The state machine deduplicates retries by session, but
// it evicts old sessions, and would then apply a late retry a second time. A client therefore sends
// a retry guard with each write: a log index that was committed before its first attempt. From that
// index, the state machine can detect that the session may have been evicted since the first
// attempt (raft/machine/eviction.go). The guard is sent either in wire.HeaderSince or as a
// machine.Guard prefix on an encoded write.

// MaxPrefixBytes is the maximum number of bytes that the machine.Guard and TTL prefixes add to an
// encoded write.
const MaxPrefixBytes = 2 * (1 + binary.MaxVarintLen64)

// IsKV reports whether m is a machine.KV or wraps one. Retry guards (machine.Guard) and TTLs are
// supported only for such a state machine.
func IsKV(m machine.StateMachine) bool {
	if w, wraps := m.(host.Wrapper); wraps {
		return IsKV(w.Unwrap())
	}
	_, is := m.(*machine.KV)
	return is
}

// usesKVEncoding reports whether this group's commands use the encoding of machine.KV.
func (s *Service) usesKVEncoding() bool { return s.Node.MachineType.Name == "kv" }

// guarded reports whether the request is a write with a retry guard (a machine.Guard prefix).
func (s *Service) guarded(a *loop.Request) bool {
	_, _, guarded := machine.Unguard(a.Command)
	return guarded && a.Kind == raft.InputPropose && s.usesKVEncoding()
}

// withGuard prefixes an encoded write with a retry guard (machine.Guard) that holds the index from
// the wire.HeaderSince header. It does nothing if the header is missing or the write already has
// the prefix.
func withGuard(h http.Header, write []byte) ([]byte, error) {
	text := h.Get(wire.HeaderSince)
	if _, _, guarded := machine.Unguard(write); guarded || text == "" {
		return write, nil
	}
	since, err := strconv.ParseUint(text, 10, 63)
	if err != nil {
		return nil, respond.BadRequest(wire.HeaderSince + " is not an index of the log")
	}
	if _, seq := sessionOf(write); seq == 0 && h.Get(wire.HeaderForwarded) == "" {
		return nil, respond.BadRequest(
			wire.HeaderSince + " has no effect without a session; send " +
				wire.HeaderSession + " and " + wire.HeaderSeq + " too")
	}
	return machine.Guard(raft.Index(since), write), nil
}

// withoutGuard returns a copy of the request whose command has no machine.Guard prefix.
func withoutGuard(a *loop.Request) *loop.Request {
	plain := *a
	plain.Command, _, _ = machine.Unguard(a.Command)
	return &plain
}

// unprefixedSize returns the size of an encoded write without its machine.Guard and TTL prefixes,
// which do not count towards size limits.
func unprefixedSize(write []byte) int {
	write, _, _ = machine.Unguard(write)
	if len(write) == 0 || machine.Op(write[0]) != machine.OpTTL {
		return len(write)
	}
	_, n := binary.Uvarint(write[1:])
	return len(write) - 1 - max(n, 0)
}

// sessionExpired returns the error for a write whose session may have been evicted. The error
// carries the server's applied index. If this was the client's first attempt, the client can safely
// resend the write with that index in wire.HeaderSince.
func sessionExpired(applied raft.Index) *respond.Problem {
	return &respond.Problem{Status: http.StatusConflict, Outcome: raft.OutcomeUnknown,
		Code: wire.WhySessionExpired, Index: applied,
		Text: "this attempt was not applied: " + machine.SessionExpired().Err}
}
