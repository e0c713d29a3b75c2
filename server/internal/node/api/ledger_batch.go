package api

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"net/http"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/node/writeparams"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// serveAppendAll handles POST /v1/ledger/batch. The body has one JSON line per entry to append.
func (s *Service) serveAppendAll(w http.ResponseWriter, r *http.Request) {
	body, release, err := s.readBody(r)
	defer release()
	var bodies [][]byte
	if err == nil {
		bodies, err = parseBodies(body)
	}
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	s.serveOrForward(w, r, body, func(ctx context.Context) error {
		places, err := s.AppendAll(ctx, bodies)
		if err != nil {
			return err
		}
		all := wire.LedgerEntries{Entries: make([]wire.LedgerEntry, len(places))}
		for i, p := range places {
			all.Entries[i] = wire.LedgerEntry{Index: p.Index, Term: p.Term, Pos: p.Pos}
		}
		respond.WriteJSON(w, http.StatusOK, all)
		return nil
	})
}

// parseBodies parses the JSON lines of a batch append, and returns the data of each entry.
func parseBodies(lines []byte) (all [][]byte, err error) {
	if !utf8.Valid(lines) {
		return nil, respond.BadRequest(
			"the JSON is not valid UTF-8; send other bytes as bodyBase64")
	}

	// parseLine reports duplicate fields, in the words of the other routes.
	d := jsontext.NewDecoder(bytes.NewBuffer(lines), jsontext.AllowDuplicateNames(true))
	for {
		line, err := d.ReadValue()
		if errors.Is(err, io.EOF) {
			return all, nil
		}

		var body []byte
		if syntax, ok := errors.AsType[*jsontext.SyntacticError](err); ok {
			err = fmt.Errorf("invalid JSON: %w", syntax.Err)
		} else if err == nil {
			body, err = parseLine(line)
		}
		if err != nil {
			p := respond.BadRequest(fmt.Sprintf("line %d: %v", len(all)+1, err))
			if invalid, ok := errors.AsType[*respond.Problem](err); ok {
				p.Status, p.Why = invalid.Status, invalid.Why
			}
			return nil, p
		}
		all = append(all, body)
	}
}

// parseLine returns the data of one line of a batch append. The line may also have an entry's
// index, term and position, so that the output of one ledger can be appended to another.
func parseLine(line []byte) ([]byte, error) {
	var e wire.LedgerEntry
	err := writeparams.DecodeJSON(line, &e)
	if _, unknown := errors.AsType[*writeparams.UnknownFieldError](err); unknown {
		return nil, fmt.Errorf(`%w; an entry has "body" or "bodyBase64"`, err)
	}
	if err != nil {
		return nil, err
	}

	text, _, err := textOrBase64("body", e.Body, e.BodyBase64)
	if err != nil {
		return nil, err
	}
	body := []byte(text)
	return body, checkBody(body)
}

// AppendAll appends each body to the ledger as one entry, in order. The batch is not atomic: only
// an error with raft.OutcomeRefused guarantees that nothing was appended.
func (s *Service) AppendAll(ctx context.Context, bodies [][]byte) ([]Place, error) {
	switch {
	case len(bodies) == 0:
		return nil, respond.BadRequest("there is no body to append")
	case len(bodies) > machine.MaxBatch:
		return nil, respond.BadRequest(fmt.Sprintf("there are %d bodies; at most %d are allowed "+
			"at once", len(bodies), machine.MaxBatch))
	}
	if err := s.requireMachine("ledger"); err != nil {
		return nil, err
	}

	if err := s.beginRequests(len(bodies)); err != nil {
		return nil, err
	}
	defer s.endRequests(len(bodies))

	requests := make([]loop.Request, len(bodies))
	for i, body := range bodies {
		requests[i] = loop.Request{Kind: raft.InputPropose, Op: "append", Command: body,
			Value: string(body[:min(len(body), loop.MaxTracedValue)]), Tag: uint64(i)}
	}
	replies := &batchReplies{all: make([]loop.Reply, len(bodies)), remaining: len(bodies),
		done: make(chan struct{})}
	if !s.Node.SubmitAll(requests, replies) {
		return nil, respond.Stopping()
	}

	select {
	case <-replies.done:
	case <-ctx.Done():
		pending := make([]*loop.Request, len(requests))
		for i := range requests {
			pending[i] = &requests[i]
		}
		s.Node.Abandon(pending...)
	}

	// Even if ctx has ended, every append may have a reply by now, because Abandon normally replies
	// with a refusal to the appends that have not reached the Raft core.
	select {
	case <-replies.done:
		return replies.places()
	default:
		return nil, &respond.Problem{Status: http.StatusGatewayTimeout,
			Outcome: raft.OutcomeUnknown, Leader: s.Node.Status().Leader, Text: "the outcome is " +
				"unknown: no answer came in time, and some of the bodies may still be appended"}
	}
}

// batchReplies collects the replies to a batch of requests. The node loop owns it until done is
// closed.
type batchReplies struct {
	all       []loop.Reply // indexed by Request.Tag
	remaining int
	done      chan struct{}
}

// OnReply implements loop.Replier.
func (g *batchReplies) OnReply(r *loop.Request, reply loop.Reply) {
	g.all[r.Tag] = reply
	g.remaining--
	if g.remaining == 0 {
		close(g.done)
	}
}

// Flush implements loop.Replier.
func (*batchReplies) Flush() {}

// places returns the log positions of the appended entries, or the first error. If only some
// appends failed, the error's outcome is unknown.
func (g *batchReplies) places() ([]Place, error) {
	places := make([]Place, len(g.all))
	var problem error
	refused := 0
	for i := range g.all {
		reply := &g.all[i]
		if reply.Outcome == raft.OutcomeRefused {
			refused++
		}
		if err := problemOf(reply); err != nil && problem == nil {
			problem = err
		}
		places[i] = placeOf(reply)
		places[i].Pos, _ = binary.Uvarint(reply.Result)
	}
	if problem != nil && refused < len(g.all) {
		p := respond.ProblemOf(problem)
		problem = &respond.Problem{Status: http.StatusGatewayTimeout, Outcome: raft.OutcomeUnknown,
			Why: p.Why, Leader: p.Leader, Text: "some of the bodies may have been appended, and " +
				"others not: " + p.Text}
	}
	if problem != nil {
		return nil, problem
	}
	return places, nil
}
