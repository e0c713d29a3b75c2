package control

// This file sends a viewer's write or read, and describes it as the events from which the web UI
// makes a receipt.

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/cluster/endpoint"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// maxWaiting limits how many of the viewers' writes and reads can wait for a response.
const maxWaiting = 256

// Request is a viewer's write or read.
type Request struct {
	cmd                trace.Command
	method, path, body string
}

// NewRequest converts a propose or read command for a group that runs the named state machine.
func NewRequest(cmd trace.Command, machine string) (*Request, error) {
	keyPath, reads := "/v1/kv/"+pathOfKey(cmd.Key), cmd.Kind == trace.CommandRead
	switch {
	case !AcceptsRequests(machine):
		return nil, errors.New("the page cannot send writes or reads, because this " +
			"cluster runs a custom state machine")
	case cmd.Key == "" && reads:
		return nil, errors.New("a read needs a key")
	case cmd.Key == "":
		return nil, errors.New("a write needs a key")
	case reads && machine != "kv":
		return nil, fmt.Errorf("the %s machine has no keys to read", machine)
	case reads:
		return &Request{cmd, http.MethodGet, keyPath, ""}, nil
	case machine == "ledger":
		return &Request{cmd, http.MethodPost, "/v1/ledger", cmd.Key + "=" + cmd.Value}, nil
	}
	return &Request{cmd, http.MethodPut, keyPath, cmd.Value}, nil
}

// AcceptsRequests reports whether viewers can write to and read from the named state machine. Only
// the built-in machines support that.
func AcceptsRequests(machine string) bool { return machine == "kv" || machine == "ledger" }

// CheckWaiting returns an error if the number of pending requests has reached maxWaiting.
func CheckWaiting(waiting int) error {
	if waiting >= maxWaiting {
		return fmt.Errorf("%d requests are already waiting for answers; try again later", waiting)
	}
	return nil
}

// pathOfKey escapes a key, so that no part of it is taken for a segment of the path.
func pathOfKey(key string) string {
	return strings.ReplaceAll(url.PathEscape(key), ".", "%2E")
}

// Invocation returns the event for sending the request to a server.
func (r *Request) Invocation(to raft.NodeID) trace.Invoked {
	if r.cmd.Kind == trace.CommandRead {
		return trace.Invoked{Node: to, Op: "get", Key: r.cmd.Key}
	}
	return trace.Invoked{Node: to, Op: "put", Key: r.cmd.Key, Value: r.cmd.Value}
}

// Execute sends a request once, and returns the event for the response. If it was sent and the
// server does not respond, the outcome is unknown.
func (send Sender) Execute(ctx context.Context, to raft.NodeID, r *Request) trace.Returned {
	got, err := send.call(ctx, to, r.method, r.path, []byte(r.body))
	reads := r.cmd.Kind == trace.CommandRead
	p, responded := errors.AsType[*respond.Problem](err)
	switch {
	case err == nil && reads:
		return trace.Returned{Outcome: raft.OutcomeOK, Index: got.index, Value: got.text}
	case err == nil:
		return trace.Returned{Outcome: raft.OutcomeOK, Index: got.index, Term: got.term}
	case responded && reads && p.Status == http.StatusNotFound && p.Code == "":
		return trace.Returned{Outcome: raft.OutcomeOK, Index: p.Index} // the key has no value
	}
	return Result(err)
}

// Result returns the event for a request that has ended with an error, or with nil.
func Result(err error) trace.Returned {
	switch p, responded := errors.AsType[*respond.Problem](err); {
	case err == nil:
		return trace.Returned{Outcome: raft.OutcomeOK}
	case notSent(err):
		return trace.Returned{Outcome: raft.OutcomeRefused}
	case !responded:
		return trace.Returned{Outcome: raft.OutcomeUnknown}
	case p.Outcome == raft.OutcomeUnknown:
		return trace.Returned{Outcome: raft.OutcomeUnknown, Why: p.Why}
	default:
		return trace.Returned{Outcome: raft.OutcomeRefused, Why: p.Why}
	}
}

// notSent reports whether err shows that a request has not reached the server.
func notSent(err error) bool {
	op, ok := errors.AsType[*net.OpError](err)
	return (ok && op.Op == "dial") || errors.As(err, new(*endpoint.UnsentError))
}
