package membership

// This file repeats a change until it is complete in every Raft group.

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/wire"
)

// IncompleteError reports that a change was still waiting for a group when the wait ended. A part
// of the change may be in effect, and it is safe to repeat.
type IncompleteError struct {
	Obstacle string // the last one that a server has reported; it names the group
	Err      error  // why the wait ended; nil if the context was cancelled or timed out
}

// Error implements error.
func (e *IncompleteError) Error() string {
	if e.Err == nil {
		return e.Obstacle
	}
	return fmt.Sprintf("%s; after that: %v", e.Obstacle, e.Err)
}

// Unwrap returns why the wait ended.
func (e *IncompleteError) Unwrap() error { return e.Err }

// obstacleOf returns the obstacle if err is a response that a change waits for a group, or else "".
func obstacleOf(err error) string {
	r, ok := errors.AsType[*endpoint.StatusError](err)
	if !ok || r.Why != errcode.GroupsPending {
		return ""
	}
	_, obstacle, _ := strings.Cut(r.Error(), ": ")
	return obstacle
}

// complete submits a change, and repeats it for as long as the servers report an obstacle.
func (m *Changer) complete(ctx context.Context, what string, c wire.ChangeRequest) error {
	err := m.change(ctx, what, c, nil)
	for obstacleOf(err) != "" {
		if m.obstacle != "" { // a healthy cluster may also need one repetition
			m.Progress.WaitingForGroup(obstacleOf(err))
		}
		m.obstacle = obstacleOf(err)
		timeutil.Sleep(ctx, 200*time.Millisecond)
		// A repetition must not add a server that another administrator has removed meanwhile.
		err = m.change(ctx, what, c, slices.Concat(c.Vote, c.Learn))
	}
	switch {
	case err == nil || m.obstacle == "":
		return err
	case ctx.Err() != nil:
		return &IncompleteError{Obstacle: m.obstacle}
	}
	return &IncompleteError{Obstacle: m.obstacle, Err: err}
}

// ConfirmVoter waits until a voter of the first group is a voter in every group, because an earlier
// attempt may have ended before that. If there was nothing to wait for, it returns the error that
// the caller passed as redundant.
func (m *Changer) ConfirmVoter(ctx context.Context, id raft.NodeID, redundant error) error {
	if err := m.vote(ctx, id, nil); err != nil || m.obstacle != "" {
		return err
	}
	return redundant
}
