package api

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/levels"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// The leader's host decides whether the members' versions allow a write (raft/host/level.go). This
// file explains its refusals.

// helloWait is how long writes wait for members to announce their feature level. Just after a
// cluster starts, some members have not connected yet. After one such wait, writes are refused at
// once for helloCooldown. A client that retries would otherwise spend its time in waits, and its
// deadline would leave it with an unknown outcome instead of the refusal.
const (
	helloWait     = time.Second
	helloCooldown = time.Minute
)

// helloDeadline returns the end of the current or latest wait for announcements. It starts a new
// wait if the cooldown is over.
func (s *Service) helloDeadline() time.Time {
	if end := s.helloEnd.Load(); end != nil && time.Since(*end) < helloCooldown {
		return *end
	}
	end := time.Now().Add(helloWait)
	s.helloEnd.Store(&end)
	return end
}

// levelOf returns the feature level that a server needs to apply a request. It ignores a
// machine.Guard prefix, because the prefix is removed if any member does not support it.
func (s *Service) levelOf(a *loop.Request) uint32 {
	if a.Kind != raft.InputPropose || !s.usesKVEncoding() {
		return 0
	}
	write, _, _ := machine.Unguard(a.Command)
	return machine.LevelOf(write)
}

// refusedForLevel reports whether the host refused a write because of a member's version, or
// because a new leader does not know the group's level yet.
func refusedForLevel(r *loop.Reply) bool {
	return r.Why == raft.WhyOldMember || r.Why == raft.WhyUnannounced ||
		r.Why == raft.WhyOwnTermFirst
}

// requestAtLevel is like request for a write. If the host refuses it because of a member's version,
// requestAtLevel returns an error that names the member. It first waits for a new leader to apply
// its log, and up to helloWait for members that have not announced their version.
func (s *Service) requestAtLevel(ctx context.Context, a *loop.Request) (loop.Reply, error) {
	for {
		r, err := s.request(ctx, a)
		switch {
		case err != nil || !refusedForLevel(&r):
			return r, err
		case r.Why != raft.WhyOwnTermFirst:
			err = s.awaitLevel(ctx, s.levelOf(a), s.helloDeadline())
		case !timeutil.Sleep(ctx, pollInterval):
			p := respond.Refused(r.Why, r.Leader)
			p.Text = "the leader has just been elected, and has not applied its log yet"
			err = p
		}
		if err != nil {
			return r, err
		}
	}
}

// awaitLevel waits until the group has reached a feature level or may rise to it. It returns an
// error if a member is too old, or has still not announced its level at the time end.
func (s *Service) awaitLevel(ctx context.Context, level uint32, end time.Time) error {
	for s.Node.Level() < level {
		id, why := host.Blocker(s.Node.Members(), level, s.Node.Announced)
		switch {
		case why == raft.WhyNone:
			return nil
		case why == raft.WhyOldMember, time.Now().After(end), !timeutil.Sleep(ctx, pollInterval):
			return levelError(id, why)
		}
	}
	return nil
}

// levelError returns the error for a write that a member blocks.
func levelError(member raft.NodeID, why raft.Reason) error {
	p := respond.Refused(why, 0)
	p.Text = levels.Refusal(member, why)
	if why == raft.WhyOldMember {
		p.Status, p.Retry = http.StatusConflict, false
	}
	return p
}

// checkNewVoters returns an error if a server would gain a vote although it is too old for one of
// the groups. The host refuses that too, but knows only the level of its own group.
func (s *Service) checkNewVoters(ids []raft.NodeID) error {
	conf, _ := s.Node.Status().Config.Unpack() // cannot fail: the core has validated it
	level := s.Node.Peers.RequiredLevel()
	id, why := host.Blocker(slices.DeleteFunc(slices.Clone(ids), conf.Voter), level,
		s.Node.Announced)
	if why != raft.WhyOldMember {
		return nil
	}
	return &respond.Problem{Status: http.StatusConflict, Why: why,
		Text: fmt.Sprintf("%v cannot become a voter: %s", id, levels.TooOld)}
}
