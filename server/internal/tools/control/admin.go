package control

// This file has the administrative commands: elections, snapshots and requests to the leader.

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"net/url"
	"sync"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/host"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// TransferPath is the route for a leadership transfer, whose body is a wire.TransferRequest.
const TransferPath = "/v1/admin/transfer"

// refusalWait is how long Start waits for a slow command to fail before treating it as accepted.
const refusalWait = 500 * time.Millisecond

// Campaign makes a server start an election.
func (send Sender) Campaign(ctx context.Context, id raft.NodeID) error {
	return send.Post(ctx, id, "/v1/admin/campaign", []byte("{}"))
}

// Snapshot makes each of the servers take a snapshot and compact its log. It asks all of them, and
// returns the first error.
func (send Sender) Snapshot(ctx context.Context, ids ...raft.NodeID) (first error) {
	if len(ids) == 0 {
		return ErrNoServer
	}
	for _, id := range ids {
		first = cmp.Or(first, send.Post(ctx, id, "/v1/admin/snapshot", nil))
	}
	return first
}

// AdminInvocation returns the event for sending a wire.TransferRequest or a wire.ChangeRequest to a
// leader. It describes the request as that leader will.
func AdminInvocation(leader raft.NodeID, body any) trace.Invoked {
	if c, ok := body.(wire.ChangeRequest); ok {
		change := raft.Change{Vote: c.Vote, Learn: c.Learn, Remove: c.Remove}
		return trace.Invoked{Node: leader, Op: "change", Value: host.ChangeText(&change)}
	}
	return trace.Invoked{Node: leader, Op: "transfer",
		Key: body.(wire.TransferRequest).Node.String()}
}

// PostToLeader posts body as JSON. Its error says whether the request may have taken effect.
func (send Sender) PostToLeader(ctx context.Context, leader raft.NodeID, path string,
	body any) error {
	text, err := json.Marshal(body)
	if err != nil {
		return err
	}
	sent := false
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { sent = true }})
	switch err := send.Post(ctx, leader, path, text); {
	case !errors.As(err, new(*url.Error)): // the leader has responded
		return err
	case !sent, notSent(err):
		return LeaderDown(leader)
	}
	// The leader may have replicated the change before it failed.
	return &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
		Text: fmt.Sprintf("the outcome is unknown: the request was sent to %v, which has not "+
			"responded; it may still be applied", leader)}
}

// LeaderDown returns the error for a request that could not be sent to the leader.
func LeaderDown(leader raft.NodeID) error {
	return NoLeader(fmt.Sprintf("the leader %v is down or paused", leader))
}

// NoLeader returns the error for a request that no leader has received. Clients may retry it.
func NoLeader(text string) error {
	return &respond.Problem{Status: http.StatusServiceUnavailable, Retry: true,
		Why: raft.WhyNotLeader, Text: text}
}

// Start runs a slow command in a goroutine of running. The function that it returns waits briefly,
// and returns the command's error if it has failed by then. A later error is passed to failed.
func Start(running *sync.WaitGroup, command func() error, failed func(error)) (wait func() error) {
	done, late := make(chan error), make(chan struct{})
	running.Go(func() {
		err := command()
		select {
		case done <- err:
		case <-late:
			if err != nil {
				failed(err)
			}
		}
	})
	return func() error {
		select {
		case err := <-done:
			return err
		case <-time.After(refusalWait):
			close(late)
			return nil
		}
	}
}
