package client

// This file lists and changes the cluster's members, and transfers leadership.

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/cluster/membership"
	"github.com/raftarium/raftarium/server/internal/cluster/survey"
	"github.com/raftarium/raftarium/server/wire"
)

// Member is a server in the cluster's configuration.
type Member struct {
	ID      raft.NodeID
	Address string // the host:port at which the other servers reach it; empty if it is unknown
	Learner bool   // it receives the log, but does not vote
}

// Members returns the voters and the learners, ordered by ID. The list comes from the leader, or
// from another server if no leader responds. It includes a change that is not committed yet.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	var members []Member
	err := c.administer(ctx, c.opt.Give, func(ctx context.Context, a *adminCall) error {
		s, err := survey.Take(ctx, a)
		if err != nil {
			return err
		}
		for i := range s.Servers {
			if r := &s.Servers[i]; r.Member != "none" {
				members = append(members, Member{r.ID, r.Address, r.Member == "learner"})
			}
		}
		return nil
	})
	slices.SortFunc(members, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return members, err
}

// AddMember adds a server as a learner, waits until it has caught up, and promotes it to a voter,
// as 'raftarium members add' does. Start the server before or during the call, with an ID that no
// server had before, an empty directory, the same server.Config.Members as the others, and its own
// address in server.Config.Joined. For a cluster of 'raftarium run', which starts the server
// itself, address must be empty.
//
// AddMember is refused if another server runs at the address, or if id is a member at another
// address. If id is a member at this address, AddMember performs the remaining steps, if any.
//
// To correct a mistyped address, start the server and call AddMember again. A learner gets the new
// address if it responds there, and not at its previous one.
//
// Catching up can take long, so a deadline of ctx applies instead of Options.Give. If the call adds
// the learner but cannot promote it, the error is an *UnknownError that names the cause. Call
// AddMember again to continue, or RemoveMember to undo it.
func (c *Client) AddMember(ctx context.Context, id raft.NodeID, address string) error {
	return c.changeMembers(ctx, c.catchUpTimeout(ctx), id,
		func(ctx context.Context, m *membership.Changer) error {
			return m.EnsureVoter(ctx, id, address)
		})
}

// AddLearner is like AddMember, but returns as soon as the server is a learner, whether it runs or
// not. It is refused if the server is a voter.
func (c *Client) AddLearner(ctx context.Context, id raft.NodeID, address string) error {
	return c.changeMembers(ctx, c.opt.Give, id,
		func(ctx context.Context, m *membership.Changer) error {
			return m.EnsureLearner(ctx, id, address)
		})
}

// PromoteMember waits until a learner has caught up, and makes it a voter. It returns nil if the
// server is a voter already, and an error that wraps ErrNotFound if it is not a member. As in
// AddMember, a deadline of ctx applies instead of Options.Give.
func (c *Client) PromoteMember(ctx context.Context, id raft.NodeID) error {
	return c.changeMembers(ctx, c.catchUpTimeout(ctx), id,
		func(ctx context.Context, m *membership.Changer) error {
			return m.EnsurePromoted(ctx, id)
		})
}

// RemoveMember removes a voter or a learner. Stop that server afterwards, and do not use its ID
// again. A leader that is removed hands over leadership. The call is refused unless a quorum of the
// remaining voters is running. It returns an error that wraps ErrNotFound if the server is not a
// member, as after an earlier call.
//
// Like the other changes, RemoveMember returns nil only when every Raft group has committed the new
// members. After an *UnknownError, keep the server and its data, and repeat the call.
func (c *Client) RemoveMember(ctx context.Context, id raft.NodeID) error {
	return c.changeMembers(ctx, c.opt.Give, id,
		func(ctx context.Context, m *membership.Changer) error {
			return m.EnsureRemoved(ctx, id)
		})
}

// TransferLeadership makes a voter the leader of the client's Raft group. If to is 0, the leader
// chooses another voter. It returns the new leader once that is known.
func (c *Client) TransferLeadership(ctx context.Context, to raft.NodeID) (raft.NodeID, error) {
	var first, leader raft.NodeID
	err := c.administer(ctx, c.opt.Give, func(ctx context.Context, a *adminCall) error {
		s, err := survey.Take(ctx, a)
		switch {
		case err != nil:
			return err
		case s.Leader == 0:
			return membership.ErrNoLeader
		case first == 0:
			first = s.Leader
		}
		// If leadership has moved since an earlier attempt, another transfer could move it back.
		if to != 0 || s.Leader == first {
			if s, err = membership.Transfer(ctx, a, s, to); err != nil {
				return err
			}
		}
		leader = s.Leader
		return nil
	})
	return leader, err
}

// catchUpTimeout returns the time limit of a call that waits for a learner.
func (c *Client) catchUpTimeout(ctx context.Context) time.Duration {
	if _, ok := ctx.Deadline(); ok {
		return 0
	}
	return c.opt.Give
}

// changeMembers runs a change of the server id, which must be safe to repeat.
func (c *Client) changeMembers(ctx context.Context, timeout time.Duration, id raft.NodeID,
	change func(context.Context, *membership.Changer) error) error {
	m := &membership.Changer{Progress: membership.Silent{}}
	return c.administer(ctx, timeout, func(ctx context.Context, a *adminCall) error {
		if id == 0 || id >= raft.FirstOutsider {
			return fmt.Errorf("%d is not a valid server ID", id)
		}
		if group := c.opt.Group; group != "" && group != wire.FirstGroup {
			return fmt.Errorf("all groups have the same members, so those of the group %s cannot "+
				"be changed alone; use a client without Options.Group", group)
		}
		m.Cluster = a
		if err := change(ctx, m); err != nil {
			return err
		}
		// The change is committed, whatever this returns. Polling until the servers report it also
		// updates the client's addresses, so the caller may now stop the servers that it gave New.
		_, _ = m.Result(ctx)
		return nil
	})
}
