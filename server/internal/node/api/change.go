package api

// This file changes the members, and waits until the change is complete in every Raft group.

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/groupsync"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/internal/transport/address"
	"github.com/raftarium/raftarium/server/wire"
)

// Groups checks a membership change against all Raft groups. An error names a group that the change
// must wait for, and the obstacle.
type Groups interface {
	// CheckReady returns an error if the first group should not make the change yet.
	CheckReady(ctx context.Context, change *raft.Change) error
	// CheckCommitted returns an error unless every group has committed the change. appended is
	// true if the first group has just committed a new entry for it.
	CheckCommitted(ctx context.Context, change *raft.Change, appended bool) error
}

const (
	// briefWait is how long a request with the parameter brief waits for the groups. Its client
	// reports the obstacle, and repeats the request.
	briefWait = 700 * time.Millisecond
	// groupsInterval is how often a pending membership change polls the groups.
	groupsInterval = 100 * time.Millisecond
)

// serveChange handles POST /v1/admin/change. It responds once every group has committed the change.
// The addresses in the request take effect immediately.
func (s *Service) serveChange(w http.ResponseWriter, r *http.Request) {
	var c wire.ChangeRequest
	body, err := ReadJSON(r, "the change", &c)
	for id, addr := range c.Addresses {
		if bad := address.CheckServer(id, addr); bad != nil && err == nil {
			err = respond.BadRequest("the change is malformed: " + bad.Error())
		}
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}

	if s.Group != "" {
		s.Meter.WriteError(w, &respond.Problem{Status: http.StatusConflict,
			Text: "all groups have the members of the first one; repeat the request without " +
				"naming a group"})
		return
	}
	s.Book.Learn(c.Addresses, address.FromAdmin)

	// A new member may take longer to catch up than the server's read timeout allows.
	_ = http.NewResponseController(w).SetReadDeadline(time.Time{})
	wait := s.catchUpTime()
	if r.URL.Query().Has("brief") {
		wait = briefWait
	}

	s.serveOrForward(w, r, body, func(ctx context.Context) error {
		place, err := s.change(ctx, &raft.Change{Vote: c.Vote, Learn: c.Learn, Remove: c.Remove,
			Joint: c.Joint}, wait)
		if err == nil {
			respond.WriteJSON(w, http.StatusOK, wire.Accepted{Accepted: true, Index: place.Index,
				Term: place.Term, Leader: s.Node.Status().Leader})
		}
		return err
	})
}

// Change proposes a membership change, and waits until every Raft group has committed it. If that
// takes longer than Raft.CatchUp, the outcome is unknown, and the call may be repeated.
func (s *Service) Change(ctx context.Context, change raft.Change) (Place, error) {
	return s.change(ctx, &change, s.catchUpTime())
}

// catchUpTime returns how long a membership change waits for a new member.
func (s *Service) catchUpTime() time.Duration {
	return time.Duration(s.Node.Raft.CatchUp) * time.Microsecond
}

// change implements Change. It waits for the additional groups for about the given time.
func (s *Service) change(ctx context.Context, change *raft.Change, wait time.Duration) (Place,
	error) {
	st, deadline := s.Node.Status(), time.Now().Add(wait)
	if st.Role == raft.Leader {
		if err := s.checkNewMembers(change); err != nil {
			return Place{}, err
		}
		if err := s.awaitGroups(ctx, deadline, func() error {
			return s.Groups.CheckReady(ctx, change)
		}); err != nil {
			return Place{}, err
		}
	}
	place, err := s.administer(ctx, &loop.Request{Kind: raft.InputChange, Change: *change},
		"the configuration was not changed")
	if err != nil && !s.wasRemovedBy(change, err) {
		return place, err
	}
	return place, s.awaitGroups(ctx, deadline, func() error {
		return s.Groups.CheckCommitted(ctx, change, place.Index > st.Last.Index)
	})
}

// checkNewMembers returns an error if a change adds a server without an address, or one that is too
// old to vote.
func (s *Service) checkNewMembers(change *raft.Change) error {
	for _, id := range slices.Concat(change.Vote, change.Learn) {
		if s.Book.Address(id) == "" {
			return &respond.Problem{Status: http.StatusConflict,
				Why: raft.WhyUnreachable, Text: fmt.Sprintf("the configuration was not "+
					"changed: the address of %v is not known; name it in addresses", id)}
		}
	}
	return s.checkNewVoters(change.Vote)
}

// wasRemovedBy reports whether the core has refused a repeated change only because that change has
// removed this server. The server may then know no leader, but it can still check the groups.
func (s *Service) wasRemovedBy(change *raft.Change, refusal error) bool {
	own := s.Metadata()
	return respond.ProblemOf(refusal).Why == raft.WhyNotLeader && own.Nodes[0].LastIndex > 0 &&
		slices.Contains(change.Remove, own.ID) && groupsync.Includes(&own.Configuration, change)
}

// awaitGroups repeats check until it succeeds. After the deadline, it returns an unknown outcome
// with the last obstacle.
func (s *Service) awaitGroups(ctx context.Context, deadline time.Time, check func() error) error {
	obstacle := check()
	for obstacle != nil {
		if time.Now().After(deadline) || s.draining.Load() || !timeutil.Sleep(ctx, groupsInterval) {
			return &respond.Problem{Status: http.StatusGatewayTimeout, Code: errcode.GroupsPending,
				Outcome: raft.OutcomeUnknown,
				Text:    "the change is not complete: " + obstacle.Error()}
		}
		// A check that was interrupted would blame the servers that had not responded yet.
		if err := check(); err == nil || ctx.Err() == nil {
			obstacle = err
		}
	}
	return nil
}
