package api

import (
	"context"
	"net/http"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/callbacks"
	"github.com/raftarium/raftarium/server/internal/protocol/respond"
)

// This file decides which requests a server still accepts while it shuts down.

// Drain makes the service reject new requests, and ends the streams of clients.
func (s *Service) Drain() {
	s.admission.Lock()
	defer s.admission.Unlock()
	if !s.draining.Swap(true) {
		close(s.stopping)
	}
}

// Idle reports whether no request is in progress.
func (s *Service) Idle() bool { return s.waiting.Load() == 0 }

type programKey struct{}

// FromProgram marks a request that the embedding program makes through Propose or Read. After
// Drain, such requests are accepted for as long as a handler is running. That includes those
// without the handler's context, because a handler may pass its work to another goroutine.
func FromProgram(ctx context.Context) context.Context {
	return context.WithValue(ctx, programKey{}, true)
}

// refuses reports whether the request of ctx must be rejected because of a shutdown.
func (s *Service) refuses(ctx context.Context) bool {
	return s.draining.Load() && (ctx.Value(programKey{}) == nil || s.Node.Quitting() ||
		!s.Callbacks.Running(callbacks.Handlers))
}

// beginRequest is like beginRequests for one request, but may also admit it after Drain.
func (s *Service) beginRequest(ctx context.Context) error {
	err := s.beginRequests(1)
	switch {
	case err == nil || !s.draining.Load() || s.refuses(ctx):
		return err
	case s.Node.Err() != nil:
		return s.failedError()
	case s.waiting.Add(1) > int64(s.MaxWaiting):
		s.endRequests(1)
		return respond.Refused(raft.WhyTooMany, 0)
	}
	return nil
}

// tracked returns the handler for a mounted route. It records the calls of the program's own
// handlers in s.Callbacks, and rejects them during a shutdown.
func (s *Service) tracked(m Mount) http.Handler {
	if m.Internal {
		return m.Handler
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		call := s.Callbacks.Begin(callbacks.Mounted, m.Pattern, r)
		if call == nil {
			s.Meter.WriteError(w, respond.Stopping())
			return
		}
		defer call.End()
		m.Handler.ServeHTTP(w, r)
	})
}
