// Package control translates a viewer's commands into requests to the servers of a live cluster. It
// is shared by 'raftarium run' and 'raftarium attach', which differ in how they find and reach the
// servers. Its errors are sentences for the viewer.
package control

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/raft/trace"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

const (
	// requestTimeout applies to a request whose context has no deadline.
	requestTimeout = 10 * time.Second
	// maxReplyBytes is the size of the largest value that a read can return.
	maxReplyBytes = machine.MaxValue
)

// ErrNoServer reports that a command needs a running server, and there is none.
var ErrNoServer = errors.New("no server is running")

// Sender sends an HTTP request with administrative rights to one server.
type Sender func(ctx context.Context, id raft.NodeID, method, path string,
	body []byte) (*http.Response, error)

// reply is a successful response.
type reply struct {
	text  string     // the body
	index raft.Index // the log position of the write or read
	term  raft.Term  // the term of the entry at index
}

// Post sends a POST request, and discards the body of a successful response. An error response
// becomes a *respond.Problem.
func (send Sender) Post(ctx context.Context, id raft.NodeID, path string, body []byte) error {
	_, err := send.call(ctx, id, http.MethodPost, path, body)
	return err
}

func (send Sender) call(ctx context.Context, id raft.NodeID, method, path string,
	body []byte) (reply, error) {
	if _, bounded := ctx.Deadline(); !bounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, requestTimeout)
		defer cancel()
	}
	res, err := send(ctx, id, method, path, body)
	if err != nil {
		return reply{}, fmt.Errorf("sending a request to %v: %w", id, err)
	}
	defer res.Body.Close()
	text, err := io.ReadAll(http.MaxBytesReader(nil, res.Body, maxReplyBytes))
	if err != nil && method == http.MethodGet { // for other requests, the status is enough
		return reply{}, fmt.Errorf("reading the response of %v: %w", id, err)
	}
	if res.StatusCode < http.StatusMultipleChoices {
		index, _ := strconv.ParseUint(res.Header.Get(wire.HeaderIndex), 10, 64) // 0 for none
		term, _ := strconv.ParseUint(res.Header.Get(wire.HeaderTerm), 10, 64)
		return reply{string(text), raft.Index(index), raft.Term(term)}, nil
	}
	if p := respond.ReadProblem(res, text); p != nil {
		return reply{}, p
	}
	return reply{}, fmt.Errorf("%v answered %s: %.200s", id, res.Status,
		strings.TrimSpace(string(text)))
}

// Unsupported returns the error for a command that works only in the simulation.
func Unsupported(kind trace.CommandKind) error {
	switch kind {
	case trace.CommandDisk, trace.CommandClock:
		return errors.New("the disks and clocks of a live cluster cannot be changed")
	case trace.CommandSet:
		return errors.New("the settings of a live cluster cannot be changed while it runs")
	case trace.CommandLink:
		return errors.New("the links of a live cluster can only be cut and healed")
	case trace.CommandMessage:
		return errors.New("individual messages of a live cluster cannot be changed")
	}
	return fmt.Errorf("a live cluster does not know the command %v", kind)
}
