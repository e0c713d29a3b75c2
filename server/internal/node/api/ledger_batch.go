package api

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"unicode/utf8"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server/internal/node/loop"
	"github.com/raftarium/raftarium/server/internal/transport/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// serveAppendAll answers POST /v1/ledger/batch: JSON lines, each with a body.
func (s *Service) serveAppendAll(w http.ResponseWriter, r *http.Request) {
	body, release, err := s.body(r)
	defer release()
	var bodies [][]byte
	if err == nil {
		bodies, err = bodiesOf(body)
	}
	if err != nil {
		s.Meter.Refuse(w, err)
		return
	}
	s.answer(w, r, body, func(ctx context.Context) error {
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

// bodiesOf reads JSON lines with bodies for the ledger.
func bodiesOf(lines []byte) (all [][]byte, err error) {
	if !utf8.Valid(lines) {
		return nil, respond.BadRequest(
			"the JSON is not valid UTF-8; send other bytes as bodyBase64")
	}
	for d := json.NewDecoder(bytes.NewReader(lines)); ; {
		var e wire.LedgerEntry
		err := d.Decode(&e)
		if errors.Is(err, io.EOF) {
			return all, nil
		}
		var body string
		if err == nil {
			body, _, err = bytesOf("body", e.Body, e.BodyBase64)
		}
		if err == nil {
			err = checkBody([]byte(body))
		}
		if err != nil {
			return nil, respond.BadRequest(fmt.Sprintf("line %d: %v", len(all)+1, err))
		}
		all = append(all, []byte(body))
	}
}

// AppendAll appends bodies to the ledger, each as an entry, in their order. An error whose outcome
// is refused says that none was appended.
func (s *Service) AppendAll(ctx context.Context, bodies [][]byte) ([]Place, error) {
	switch {
	case len(bodies) == 0:
		return nil, respond.BadRequest("there is no body to append")
	case len(bodies) > machine.MaxBatch:
		return nil, respond.BadRequest(fmt.Sprintf("there are %d bodies; at most %d are allowed "+
			"at once", len(bodies), machine.MaxBatch))
	}
	if err := s.runs("ledger"); err != nil {
		return nil, err
	}
	if err := s.enter(len(bodies)); err != nil {
		return nil, err
	}
	defer s.leave(len(bodies))
	requests := make([]loop.Request, len(bodies))
	for i, body := range bodies {
		requests[i] = loop.Request{Kind: raft.InputPropose, Op: "append", Command: body,
			Value: string(body[:min(len(body), loop.MaxShown)]), Tag: uint64(i)}
	}
	replies := &gathered{all: make([]loop.Reply, len(bodies)), left: len(bodies),
		done: make(chan struct{})}
	if !s.Node.SubmitAll(requests, replies) {
		return nil, respond.Stopping()
	}
	select {
	case <-replies.done:
		return replies.places()
	case <-ctx.Done():
		return nil, &respond.Problem{Status: http.StatusGatewayTimeout,
			Outcome: raft.OutcomeUnknown, Leader: s.Node.Status().Leader, Text: "the outcome is " +
				"unknown: no answer came in time, and some of the bodies may still be appended"}
	}
}

// gathered takes the replies to requests that were submitted together. Only the node loop changes
// it until done is closed.
type gathered struct {
	all  []loop.Reply // by Tag
	left int
	done chan struct{}
}

// Answer implements loop.Answers.
func (g *gathered) Answer(r *loop.Request, reply loop.Reply) {
	g.all[r.Tag] = reply
	if g.left--; g.left == 0 {
		close(g.done)
	}
}

// Flush implements loop.Answers.
func (*gathered) Flush() {}

// places returns where the bodies were appended. The error is that of the first that was not.
func (g *gathered) places() ([]Place, error) {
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
