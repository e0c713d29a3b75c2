package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/callbacks"
	"github.com/raftarium/raftarium/server/internal/protocol/errcode"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
	"github.com/raftarium/raftarium/server/wire"
)

// This file runs the handlers of an embedding program, and converts their errors into responses.

// serveCall handles POST /v1/call/NAME. The request is never forwarded.
func (s *Service) serveCall(w http.ResponseWriter, r *http.Request) {
	body, release, err := s.readBody(r)
	defer release()
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	out, err := s.callTracked(r, body)
	if err != nil {
		s.Meter.WriteError(w, err)
		return
	}
	respond.WriteBody(w, out)
}

// callTracked runs the handler that r names, unless the server is shutting down. It does not cover
// reading the request and writing the response, because a shutdown limits its wait for clients.
func (s *Service) callTracked(r *http.Request, body []byte) ([]byte, error) {
	name := r.PathValue("name")
	call := s.Callbacks.Begin(callbacks.Handler, name, r)
	if call == nil {
		return nil, respond.Stopping()
	}
	defer call.End()
	ctx, cancel := context.WithTimeout(r.Context(), s.Timeout)
	defer cancel()
	return s.Call(ctx, name, body)
}

// Call invokes a handler that was registered with Server.Handle.
func (s *Service) Call(ctx context.Context, name string, body []byte) (out []byte, err error) {
	h := s.Handlers[name]
	if h == nil {
		return nil, &respond.Problem{Status: http.StatusNotFound,
			Text: "no handler is registered under the name " + respond.Quote(name)}
	}
	ctx, call := s.proposals.beginCall(ctx)
	defer func() {
		call.end()
		if p := recover(); p != nil {
			s.Node.Log.Error("a handler panicked", "node", s.Node.Raft.ID.String(), "handler", name,
				"panic", fmt.Sprint(p), "stack", string(debug.Stack()))
			err = handlerFailed(fmt.Sprintf("the handler %s panicked: %v", respond.Quote(name), p))
		}
	}()
	if out, err = h(ctx, body); err != nil {
		return nil, handlerProblem(name, err, call)
	}
	// A slow client can delay the response for long after the handler has returned.
	return append([]byte(nil), out...), nil
}

// handlerProblem returns the response to a call whose handler has returned err.
func handlerProblem(name string, err error, call *trackedCall) *respond.Problem {
	returned, ok := errors.AsType[*respond.Problem](err)
	switch {
	case !ok:
		return handlerFailed(err.Error())
	case returned == nil:
		return handlerFailed("the handler " + respond.Quote(name) + " returned a nil *Problem as " +
			"its error; it must return a plain nil for success")
	}

	p := *returned // the handler may return the same Problem from many calls
	if p.Status < 300 || p.Status > 999 {
		p.Status = http.StatusInternalServerError // clients would see a success, or no response
	}

	switch {
	case !call.mayHaveCommitted(p.Outcome != raft.OutcomeUnknown):
		return &p
	case p.Outcome != raft.OutcomeUnknown || p.Code == wire.WhySessionExpired:
		// Released clients take sessionExpired on a first attempt for a refusal, and call again.
		p.Outcome, p.Why, p.Code = raft.OutcomeUnknown, raft.WhyNone, errcode.HandlerFailed
		p.Text += " (a command that was proposed during this call may have been applied)"
	}

	// Both Retry-After and status 503 tell clients that it is safe to repeat the request.
	p.Retry = false
	if p.Status == http.StatusServiceUnavailable {
		p.Status = http.StatusInternalServerError
	}
	return &p
}

// handlerFailed returns the error for a handler that failed without stating an outcome.
func handlerFailed(text string) *respond.Problem {
	return &respond.Problem{Status: http.StatusInternalServerError, Outcome: raft.OutcomeUnknown,
		Code: errcode.HandlerFailed, Text: text}
}
