package server

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/raftarium/raftarium/server/internal/node/callbacks"
)

// defaultShutdownTimeout limits a call of Shutdown whose context has no deadline.
const defaultShutdownTimeout = 30 * time.Second

// Shutdown stops the server in these steps:
//
//   - New requests are refused, also those for mounted handlers. The context of a mounted handler
//     is canceled as soon as it has sent a part of its response, so that streams end. Other mounted
//     handlers are canceled after Config.Timeout, or after half of the time until the deadline if
//     that is shorter.
//   - Leadership is handed over. If no other server can take it, the server keeps it while handlers
//     are running.
//   - Shutdown waits for the running handlers. As long as there is one, Propose and Read work,
//     through the new leader. Then Raft stops, the port is closed, and Shutdown waits for the
//     leadership listeners.
//   - Shutdown waits for the store and the state machine, and releases the clones and views that it
//     has taken (see machine.CloneReleaser and machine.ReleasingViewer).
//   - The store is closed, but never during a call to it.
//
// Propose and Read keep waiting through a handover or an election. They fail once the server has
// been connected to neither a leader nor a quorum for one second of the shutdown, or for half of
// the time until the deadline if that is shorter. A command that was already sent then has an
// unknown outcome, and any other is refused.
//
// Shutdown returns nil only when none of the program's code is still running or will be called
// again. The exception is a handler or a leadership listener that calls Shutdown on its own
// goroutine: that call does not wait for it, and a handler can still respond. Other callbacks, such
// as Apply, must call Shutdown on a new goroutine.
//
// If ctx ends first, or 30 seconds pass and ctx has no deadline, Shutdown cancels the handlers,
// closes the port and stops Raft. It returns an error that names what is still running and wraps
// the context's error. The remaining steps continue in the background, as soon as the calls that
// block them return. If ctx has ended before the call, Shutdown still succeeds if there is nothing
// to wait for, and may take up to a second to flush the disk.
//
// Shutdown may be called repeatedly and concurrently. Each call waits for the same shutdown, but
// only the context of the first one can cut it short. During Start, Shutdown first waits for Start
// to return. Before Start, it only prevents a later Start, and closes nothing.
func (s *Server) Shutdown(ctx context.Context) error {
	if _, limited := ctx.Deadline(); !limited {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.shutdownTimeout)
		defer cancel()
	}
	inCallback, expired := s.callbacks.ExemptCaller(), ctx.Err() != nil
	stop, first := s.beginShutdown(ctx)
	if stop == nil {
		return nil
	}
	finished := stop.idle
	if inCallback {
		finished = stop.done
	}
	if err := stop.result(ctx, first, stop.await(ctx, finished, expired)); err != nil {
		return fmt.Errorf("server: shutting down %v: %w", s.cfg.ID, err)
	}
	return nil
}

// beginShutdown returns the server's shutdown, and whether this call has started it. It returns nil
// if Start was never called.
func (s *Server) beginShutdown(ctx context.Context) (stop *stopper, first bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	first = s.state == started
	if first {
		s.stopper = newStopper(s)
		go s.stopper.run(ctx)
	}
	s.state = stopped
	return s.stopper, first
}

// After its context has ended, Shutdown returns as soon as one stage takes longer than its grace
// period. If the context had ended before the call, the periods are longer, because all the work is
// still to be done, and the program expects a closed store.
const (
	shortGrace        = 50 * time.Millisecond
	expiredGrace      = 200 * time.Millisecond
	expiredOwnIOGrace = time.Second // for a stage that runs none of the program's code
)

// await waits until finished is closed, and reports whether it was. expired states that ctx had
// ended before Shutdown was called.
func (s *stopper) await(ctx context.Context, finished <-chan struct{}, expired bool) bool {
	select {
	case <-finished:
		return true
	case <-ctx.Done():
	}

	// Count ticks instead of elapsed time, so that time in which the process is suspended is
	// excluded.
	ticker := time.NewTicker(shutdownPollInterval)
	defer ticker.Stop()

	var current *stage
	for waited, grace := time.Duration(0), shortGrace; waited < grace; {
		select {
		case <-finished:
			return true
		case <-ticker.C:
		}

		if next := s.stage.Load(); next != current {
			current, waited = next, 0
		}
		waited += shutdownPollInterval
		if expired && current.own {
			grace = expiredOwnIOGrace
		} else if expired {
			grace = expiredGrace
		}
	}
	return false
}

// result returns the error of a call of Shutdown. first states that this call began the shutdown.
func (s *stopper) result(ctx context.Context, first, finished bool) error {
	switch handlers := s.interrupted.Load(); {
	case first && handlers != nil && finished:
		return errors.Join(timeoutError(ctx, *handlers), s.err)
	case first && handlers != nil && s.stage.Load().own:
		return timeoutError(ctx, *handlers) // they have left no time for the server's own work
	case finished:
		return s.err
	}
	return timeoutError(ctx, s.pending())
}

// pending describes what the shutdown is waiting for.
func (s *stopper) pending() []string {
	names := s.callbacks.Names(callbacks.Handlers)
	if what := s.stage.Load().what; what != "" {
		return append(names, what)
	}
	names = s.callbacks.Names(callbacks.All)
	if len(names) > 0 {
		return names
	}
	return []string{"a request, or a handler or listener that has called Shutdown"}
}

func timeoutError(ctx context.Context, pending []string) error {
	return fmt.Errorf("gave up waiting for %s: %w", strings.Join(pending, " and "), ctx.Err())
}
