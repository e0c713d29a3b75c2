package server

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/raftarium/raftarium/internal/system/timeutil"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/node/callbacks"
	"github.com/raftarium/raftarium/server/internal/testhook"
)

const (
	// stepTimeout limits each wait for clients and other servers during a shutdown. Only the
	// context limits a wait for the program's code.
	stepTimeout = 2 * time.Second
	// quorumTimeout is how long Propose and Read keep waiting without a connected quorum.
	quorumTimeout = time.Second
	// handOverInterval is the time between attempts to hand over while handlers are running.
	handOverInterval = time.Second
	// shutdownPollInterval is how often a shutdown checks a condition that it is waiting for.
	shutdownPollInterval = 2 * time.Millisecond
)

// stopper runs the steps of a shutdown on a goroutine of its own. Any of them may call the
// program's code and block forever, so the callers of Shutdown only wait for that goroutine.
type stopper struct {
	*Server
	stage atomic.Pointer[stage]

	done chan struct{} // closed when only callbacks that have called Shutdown are left
	idle chan struct{} // closed when those have returned too

	err         error                    // from closing the stores; valid after done is closed
	interrupted atomic.Pointer[[]string] // the handlers that were canceled when the context ended

	interruptOnce sync.Once
}

// stage is what a stopper is doing at the moment.
type stage struct {
	what string // what it waits for; empty for the handlers and listeners
	own  bool   // it runs none of the program's code
}

func newStopper(server *Server) *stopper {
	s := &stopper{Server: server, done: make(chan struct{}), idle: make(chan struct{})}
	s.enter("Start", false)
	return s
}

func (s *stopper) enter(what string, own bool) { s.stage.Store(&stage{what, own}) }

// enterStore begins a stage that may wait for a call to the store.
func (s *stopper) enterStore(what string) { s.enter(what, s.cfg.CustomStore == nil) }

func (s *stopper) observe(step testhook.Step) {
	s.enter("the test's Observe function", false)
	s.cfg.observe(step)
}

// run shuts the server down. When ctx ends, it skips the waits that are not needed for safety.
func (s *stopper) run(ctx context.Context) {
	stopWatching := context.AfterFunc(ctx, s.interrupt)
	<-s.startDone
	if s.serving.Load() {
		s.refuse()
		s.stepDown(ctx)
		s.drain(ctx)
		s.flushAndClose(ctx)
	}
	if !stopWatching() {
		s.interrupt() // waits for the concurrent call
	}
	s.enter("", false)
	close(s.done)
	awaitCondition(context.Background(), s.callbacks.Idle)
	close(s.idle)
}

// interrupt stops as much of the server as it can without waiting for the program's code. It is
// called when the context ends, because run may be blocked in any step.
func (s *stopper) interrupt() {
	s.interruptOnce.Do(func() {
		s.cancelStart(errShutDown)
		<-s.startDone
		if !s.serving.Load() {
			return
		}
		s.callbacks.Refuse()
		if names := s.callbacks.Unanswered(); len(names) > 0 {
			s.interrupted.Store(&names)
		}
		s.groups.Drain()
		s.groups.Halt()
		s.closeListener()
		s.callbacks.CloseConnections()
	})
}

func (s *stopper) refuse() {
	s.enterStore("the Raft groups")
	if s.Err() == nil { // an exit after a fatal error is not a clean shutdown
		s.peers.AnnounceShutdown()
	}
	s.stopHandlers()
	s.stopBackground()
	s.background.Wait()
	s.observe(testhook.StepRefuse)
	s.callbacks.Refuse()
	s.groups.Drain()
	s.callbacks.CancelMounted(stepTimeout, false)
}

// stepDown gives up the leadership, and waits for the running handlers.
func (s *stopper) stepDown(ctx context.Context) {
	watching, stopWatching := context.WithCancel(ctx)
	watched := background(func() { s.api.WatchQuorum(watching, share(ctx, quorumTimeout)) })
	defer func() { stopWatching(); <-watched }()

	if !s.callbacks.Running(callbacks.Handlers) {
		s.awaitRequests(ctx)
		s.observe(testhook.StepStepDown)
		s.limited(ctx, s.groups.StepDown)
		s.observe(testhook.StepDrain)
		return
	}

	// The handlers need a node that serves requests, so it can step down for good only after them.
	grace := share(ctx, stepTimeout)
	timeout := time.Now().Add(share(ctx, s.cfg.Timeout))
	s.observe(testhook.StepStepDown)
	s.limited(ctx, s.groups.HandOver)

	s.observe(testhook.StepDrain)
	s.enter("", false)
	handedOver := time.Now()
	awaitCondition(ctx, func() bool {
		// A leader that refuses requests stops the cluster. The handover may have failed, or the
		// node may have won an election since.
		if time.Since(handedOver) >= handOverInterval && s.Status().Role == raft.Leader {
			s.limited(ctx, s.groups.HandOver)
			s.enter("", false)
			handedOver = time.Now()
		}
		s.callbacks.CancelMounted(grace, time.Now().After(timeout))
		return !s.callbacks.Running(callbacks.Handlers)
	})

	s.awaitRequests(ctx)
	s.limited(ctx, s.groups.StepDown)
}

func (s *stopper) awaitRequests(ctx context.Context) {
	s.limited(ctx, func(ctx context.Context) { awaitCondition(ctx, s.groups.Idle) })
}

// drain stops Raft, lets responses and event streams finish, and closes all connections. It then
// waits until the listeners have handled the loss of leadership.
func (s *stopper) drain(ctx context.Context) {
	s.limited(ctx, s.groups.Stop)
	s.enter("Config.Listener", s.cfg.Listener == nil)
	s.closeListener()
	s.limited(ctx, func(ctx context.Context) {
		awaitCondition(ctx, func() bool { return !s.callbacks.Connected() })
		awaitClosed(ctx, background(s.groups.AwaitStreams))
	})
	if ctx.Err() != nil {
		s.interrupt()
	}
	s.callbacks.CloseConnections()
	s.enterStore("the connections to other servers")
	s.sockets.Close()
	s.peers.Forward.CloseIdleConnections()
	s.enter("", false)
	awaitCondition(ctx, func() bool { return !s.callbacks.Running(callbacks.Listener) })
}

// closeListener closes the port and the idle connections. Each other connection is closed after its
// current response.
func (s *stopper) closeListener() {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = s.http.Shutdown(ctx) // the error says that there are other connections
	<-s.served
}

// flushAndClose closes the stores, and waits for the rest of the program's code. Once ctx has
// ended, the stores are closed without waiting for code that does not use them.
func (s *stopper) flushAndClose(ctx context.Context) {
	const machine = "the state machine"
	node := s.node.Load()
	s.observe(testhook.StepFlush)
	s.enterStore("the store")
	if node.HoldsResources() {
		s.enter("the store or a snapshot of "+machine, false)
	}
	s.groups.Flush()
	s.enter(machine, s.machine == nil)
	released := background(func() {
		node.Release()
		s.describer.Close()
	})
	awaitClosed(ctx, released)
	s.observe(testhook.StepClose)
	s.enterStore("the store")
	s.err = s.groups.Close()
	s.enter(machine, s.machine == nil)
	<-released
	s.enter("", false)
	awaitCondition(context.Background(), func() bool {
		return !s.callbacks.Running(callbacks.All) && !s.callbacks.Connected()
	})
}

// limited calls wait with a context that ends after at most stepTimeout.
func (s *stopper) limited(ctx context.Context, wait func(context.Context)) {
	s.enterStore("the Raft loop") // which calls the store, and a wrapper of a built-in machine
	ctx, cancel := context.WithTimeout(ctx, share(ctx, stepTimeout))
	defer cancel()
	wait(ctx)
}

// share returns the time that one wait may take. It is at most half of the time until the deadline
// of ctx, so that a slow client or peer leaves time for the later steps.
func share(ctx context.Context, limit time.Duration) time.Duration {
	deadline, _ := ctx.Deadline()
	return min(limit, time.Until(deadline)/2)
}

// background calls f on a new goroutine, and returns a channel that is closed when f returns.
func background(f func()) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		defer close(done)
		f()
	}()
	return done
}

func awaitClosed(ctx context.Context, c <-chan struct{}) {
	select {
	case <-c:
	case <-ctx.Done():
	}
}

// awaitCondition polls until the condition holds or ctx ends. It backs off during a long wait.
func awaitCondition(ctx context.Context, holds func() bool) {
	const maxInterval = 100 * time.Millisecond
	for begun := time.Now(); !holds(); {
		interval := min(shutdownPollInterval/4+time.Since(begun)/64, maxInterval)
		if !timeutil.Sleep(ctx, interval) {
			return
		}
	}
}
