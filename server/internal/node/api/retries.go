package api

import (
	"encoding/binary"
	"net/http"
	"strconv"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// Guarded retries. A client names a committed index from before its first attempt, either in
// wire.HeaderSince or as a machine.Guard in front of an encoded write. With it the leader can tell
// whether the write's session may have been evicted since (raft/machine/eviction.go).

// MaxPrefixBytes is the most that a guard and a TTL add to an encoded write.
const MaxPrefixBytes = 2 * (1 + binary.MaxVarintLen64)

// IsKV reports whether a machine is a machine.KV or wraps one, as the host requires for guards and
// for keys that expire.
func IsKV(m machine.StateMachine) bool {
	if w, wraps := m.(host.Wrapper); wraps {
		return IsKV(w.Unwrap())
	}
	_, is := m.(*machine.KV)
	return is
}

// speaksKV reports whether the commands of this group are encoded as those of machine.KV.
func (s *Service) speaksKV() bool { return s.Node.Machine.Name() == "kv" }

// guarded reports whether a request is a write with a guard.
func (s *Service) guarded(a *loop.Request) bool {
	_, _, guarded := machine.Unguard(a.Command)
	return guarded && a.Kind == raft.InputPropose && s.speaksKV()
}

// withGuard adds the guard that the header of a request asks for to an encoded write, unless the
// write already has one.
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

// withoutGuard returns a copy of a request whose command has no guard.
func withoutGuard(a *loop.Request) *loop.Request {
	plain := *a
	plain.Command, _, _ = machine.Unguard(a.Command)
	return &plain
}

// unprefixedSize returns the size of an encoded write without its guard and TTL, which do not count
// towards the limits.
func unprefixedSize(write []byte) int {
	write, _, _ = machine.Unguard(write)
	if len(write) == 0 || machine.Op(write[0]) != machine.OpTTL {
		return len(write)
	}
	_, n := binary.Uvarint(write[1:])
	return len(write) - 1 - max(n, 0)
}

// sessionExpired is the problem of a write whose session may have been evicted. A client that has
// made no earlier attempt can send the write again, with applied as its guard.
func sessionExpired(applied raft.Index) *respond.Problem {
	return &respond.Problem{Status: http.StatusConflict, Outcome: raft.OutcomeUnknown,
		Code: wire.WhySessionExpired, Index: applied,
		Text: "this attempt was not applied: " + machine.SessionExpired().Err}
}
