package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/timeutil"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
)

// helloWait is how long a write waits to learn which commands a member supports. A member announces
// that in its handshake (peers.Level), and just after a cluster starts, some members have not
// connected yet.
const helloWait = time.Second

// unknownVersion is the error for a member that has not announced its feature level yet.
type unknownVersion struct{ *respond.Problem }

// Unwrap returns the underlying Problem.
func (u unknownVersion) Unwrap() error { return u.Problem }

// awaitVersions is like checkVersions, but waits up to helloWait for members that have not
// announced their feature level (peers.Level) yet.
func (s *Service) awaitVersions(ctx context.Context, a *loop.Request) error {
	err := s.checkVersions(a)
	if !errors.As(err, &unknownVersion{}) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, helloWait)
	defer cancel()
	for errors.As(err, &unknownVersion{}) && ctx.Err() == nil {
		timeutil.Sleep(ctx, pollInterval)
		err = s.checkVersions(a)
	}
	return err
}

// prefixLevel is the first peers.Level that supports retry guards (machine.Guard), TTLs and TTL
// renewals.
const prefixLevel = 3

// levelOf returns the peers.Level that a server needs to apply a request. It ignores a
// machine.Guard prefix, because the prefix is stripped if any member does not support it.
func (s *Service) levelOf(a *loop.Request) uint32 {
	write, _, _ := machine.Unguard(a.Command)
	if a.Kind != raft.InputPropose || len(write) == 0 || !s.usesKVEncoding() {
		return 0
	}
	switch machine.Op(write[0]) {
	case machine.OpCreate, machine.OpBatch:
		return 1
	case machine.OpGuard, machine.OpTTL, machine.OpRenew, machine.OpExpire:
		return prefixLevel
	}
	return 0
}

// checkVersions returns an error unless every member can apply the command. An older member would
// skip a command that it does not recognize, and its state would diverge.
func (s *Service) checkVersions(a *loop.Request) error {
	needed := s.levelOf(a)
	if needed == 0 {
		return nil
	}
	if needed == prefixLevel {
		if err := s.checkExpiring(a.Command); err != nil {
			return err
		}
	}
	st := s.Node.Status()
	conf, err := st.Config.Unpack()
	if err != nil {
		return err
	}
	if st.Leader != 0 {
		// An older leader does not check the members' versions for a command that is forwarded to
		// it, so this server must check before forwarding.
		if err := s.checkLeaderVersion(st.Leader, a); err != nil {
			return err
		}
	}
	for _, id := range conf.Members() {
		switch err := s.requireLevel(id, needed); {
		case err == nil:
		case st.Role != raft.Leader:
			// Have the request forwarded to the leader, which may know the member's version even if
			// this server does not.
			return respond.Refused(raft.WhyNotLeader, st.Leader)
		default:
			return err
		}
	}
	return nil
}

// checkLeaderVersion returns an error if the leader's version is too old for the command. Commands
// below prefixLevel need no check. A leader that is too old for those lacks the HTTP routes on
// which they are forwarded, and so rejects them by itself.
func (s *Service) checkLeaderVersion(leader raft.NodeID, a *loop.Request) error {
	if s.levelOf(a) < prefixLevel {
		return nil
	}
	return s.requireLevel(leader, prefixLevel)
}

// requireLevel returns an error unless a server has announced at least the given level.
func (s *Service) requireLevel(id raft.NodeID, needed uint32) error {
	if id == s.Node.Raft.ID {
		return nil
	}
	switch level, known := s.Book.Level(id); {
	case level >= needed:
		return nil
	case known:
		return &respond.Problem{Status: http.StatusConflict, Text: id.String() + " has an " +
			"older version, which does not know this kind of write; upgrade it first"}
	}
	p := respond.Refused(0, 0)
	p.Text = id.String() + " was not heard yet, and it may have an older version " +
		"that does not know this kind of write"
	return unknownVersion{p}
}

// guardsSupported reports whether the state machine and all members support the machine.Guard
// prefix. If not, the prefix is stripped from writes, so that they still succeed during an upgrade
// or downgrade.
func (s *Service) guardsSupported() bool {
	conf, err := s.Node.Status().Config.Unpack()
	if err != nil || !s.hostsKV {
		return false
	}
	for _, id := range conf.Members() {
		if level, _ := s.Book.Level(id); level < prefixLevel && id != s.Node.Raft.ID {
			return false
		}
	}
	return true
}
