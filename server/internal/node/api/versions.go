package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/internal/transport/wsconn"
)

// hearTime is how long a write waits for a member that was not heard yet: soon after the start of a
// cluster the members are still connecting.
const hearTime = time.Second

// unheard is the problem that the version of a member is not known.
type unheard struct{ *respond.Problem }

// Unwrap returns the problem.
func (u unheard) Unwrap() error { return u.Problem }

// awaitVersions returns the error of tooNew. If a member was not heard yet, it waits a moment.
func (s *Service) awaitVersions(ctx context.Context, a *loop.Request) error {
	err := s.tooNew(a)
	if !errors.As(err, &unheard{}) {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, hearTime)
	defer cancel()
	for errors.As(err, &unheard{}) && ctx.Err() == nil {
		wsconn.Sleep(ctx, readPause)
		err = s.tooNew(a)
	}
	return err
}

// prefixLevel is the peers.Level from which a server can apply guards, TTLs and renewals.
const prefixLevel = 3

// levelOf returns the peers.Level that a server needs to apply a request. A guard does not count,
// because it is removed when a member does not know it.
func (s *Service) levelOf(a *loop.Request) uint32 {
	write, _, _ := machine.Unguard(a.Command)
	if a.Kind != raft.InputPropose || len(write) == 0 || !s.speaksKV() {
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

// tooNew returns why a command must not enter the log here yet; nil if it may. A member whose
// version does not know the command would skip it, and its data would differ from then on.
func (s *Service) tooNew(a *loop.Request) error {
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
		// An older leader does not check what is forwarded to it, so this server must.
		if err := s.tooNewFor(st.Leader, a); err != nil {
			return err
		}
	}
	for _, id := range conf.Members() {
		switch err := s.requireLevel(id, needed); {
		case err == nil:
		case st.Role != raft.Leader:
			return respond.Refused(raft.WhyNotLeader, st.Leader) // which may know more
		default:
			return err
		}
	}
	return nil
}

// tooNewFor returns why a command must not be forwarded to a leader; nil if it may. The first
// release refuses the writes of level 1 itself, because it lacks the paths that carry them.
func (s *Service) tooNewFor(leader raft.NodeID, a *loop.Request) error {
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
	switch level, heard := s.Book.Level(id); {
	case level >= needed:
		return nil
	case heard:
		return &respond.Problem{Status: http.StatusConflict, Text: id.String() + " has an " +
			"older version, which does not know this kind of write; upgrade it first"}
	}
	p := respond.Refused(0, 0)
	p.Text = id.String() + " was not heard yet, and it may have an older version " +
		"that does not know this kind of write"
	return unheard{p}
}

// keepsGuards reports whether a guard may enter the log: the host understands it, and so does every
// member. Otherwise it is removed, so that ordinary writes succeed during an upgrade or downgrade.
func (s *Service) keepsGuards() bool {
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
