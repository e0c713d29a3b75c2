package server_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/internal/testhook"
	"github.com/raftarium/raftarium/store"
)

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	t.Cleanup(cancel)
	return ctx
}

func canceled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func inBackground[T any](f func() T) <-chan T {
	result := make(chan T, 1)
	go func() { result <- f() }()
	return result
}

func shutdownInBackground(ctx context.Context, s *server.Server) <-chan error {
	return inBackground(func() error { return s.Shutdown(ctx) })
}

func receive[T any](t *testing.T, what string, c <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-c:
	case <-time.After(patience):
		t.Fatalf("waited in vain until %s", what)
	}
	return value
}

// expectRefusals checks that Propose and Read are refused.
func expectRefusals(t *testing.T, s *server.Server) {
	t.Helper()
	ctx := within(t, patience/2)
	_, _, errPropose := s.Propose(ctx, []byte("+"))
	_, _, errRead := s.Read(ctx, nil)
	for _, err := range []error{errPropose, errRead} {
		p, ok := errors.AsType[*server.Problem](err)
		if !ok || p.Outcome != raft.OutcomeRefused || ctx.Err() != nil {
			t.Errorf("got %v, want a prompt refusal", err)
		}
	}
}

// newCountersWith starts n servers with counters. register is called before each one starts.
func newCountersWith(t *testing.T, n raft.NodeID, adjust func(*server.Config),
	register func(*server.Server) error) *cluster {
	c := newCluster(t, 0, func(cfg *server.Config) {
		fixedLeader(cfg)
		if cfg.Timeout = patience; adjust != nil {
			adjust(cfg)
		}
	})
	for i := range n {
		c.listenFor(i + 1)
	}
	for id := range c.members {
		s := c.build(id)
		err := errors.Join(s.RegisterStateMachine(&hookedCounter{hooks: &hooks{t: t}}), register(s),
			s.Start(context.Background()))
		if err != nil {
			t.Fatal(err)
		}
		c.servers[id] = s
	}
	c.leader()
	return c
}

// handleAndMount registers f as the handler "work", and mounts it at /work.
func handleAndMount(s *server.Server, f func(context.Context) ([]byte, error)) error {
	return errors.Join(
		s.Handle("work", func(ctx context.Context, _ []byte) ([]byte, error) { return f(ctx) }),
		s.Mount("POST /work", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			out, err := f(r.Context())
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			}
			_, _ = w.Write(out)
		})))
}

var workPaths = []string{"/v1/call/work", "/work"}

func (c *cluster) postInBackground(id raft.NodeID, path string) <-chan answer {
	return inBackground(func() answer { return c.ask(id, "POST", path, "") })
}

func TestARunningHandlerCanProposeAndReadAfterTheHandover(t *testing.T) {
	testenv.SkipIfShort(t)
	for _, path := range workPaths {
		for name, of := range map[string]struct{ size, id raft.NodeID }{
			"leader": {3, 1}, "follower": {3, 2}, "single server": {1, 1}} {
			t.Run(name+path, func(t *testing.T) {
				t.Parallel()
				entered, resume, draining := make(chan bool), make(chan bool), make(chan bool)
				c := newCountersWith(t, of.size, func(cfg *server.Config) {
					cfg.Groups, cfg.Store = []string{"other"}, store.KindMemory
					if cfg.ID == of.id {
						*cfg.Observer() = func(step testhook.Step) {
							if step == testhook.StepDrain {
								close(draining)
							}
						}
					}
				}, func(s *server.Server) error {
					return handleAndMount(s, func(ctx context.Context) ([]byte, error) {
						entered <- true
						<-resume
						_, _, first := s.Propose(ctx, []byte("+"))
						second := <-inBackground(func() error { // a worker has its own context
							_, _, err := s.Propose(context.Background(), []byte("+"))
							return err
						})
						_, out, err := s.Read(ctx, nil)
						return out, errors.Join(first, second, err)
					})
				})
				s, response := c.servers[of.id], c.postInBackground(of.id, path)
				<-entered
				result := shutdownInBackground(within(t, patience), s)
				<-draining
				c.until("only a single server still leads", func() bool {
					leads := (s.Status().Role == raft.Leader) == (of.size == 1)
					other := s.Groups()[1].Leader
					return leads && (other == nil || *other != of.id)
				})
				for _, path := range workPaths {
					if a := c.ask(of.id, "POST", path, ""); a.status != http.StatusServiceUnavailable {
						t.Errorf("a new call of %s got %d %s", path, a.status, a.body)
					}
				}
				close(resume)
				if a := <-response; a.status != http.StatusOK || a.body != "2" {
					t.Errorf("the running call got %d %s", a.status, a.body)
				}
				if err := <-result; err != nil {
					t.Error(err)
				}
				expectRefusals(t, s)
			})
		}
	}
}

func TestNoProposalOfAHandlerIsLostInTheHandover(t *testing.T) {
	t.Parallel()
	const handlers = 16
	var started, proposed atomic.Int64
	c := newCountersWith(t, 5, nil, func(s *server.Server) error {
		return handleAndMount(s, func(ctx context.Context) ([]byte, error) {
			started.Add(1)
			for last := false; !last; proposed.Add(1) {
				last = s.Status().Role != raft.Leader
				if _, _, err := s.Propose(ctx, []byte("+")); err != nil {
					return nil, err
				}
			}
			return nil, nil
		})
	})
	var responses []<-chan answer
	for i := range handlers {
		responses = append(responses, c.postInBackground(1, workPaths[i%2]))
	}
	c.until("all handlers propose", func() bool { return started.Load() == handlers })
	c.shutdown(1)
	for _, response := range responses {
		if a := <-response; a.status != http.StatusOK {
			t.Errorf("a call got %d %s", a.status, a.body)
		}
	}
	if _, out, err := c.servers[2].Read(t.Context(), nil); string(out) != fmt.Sprint(proposed.Load()) {
		t.Errorf("%d commands were acknowledged, and the count is %s, %v", proposed.Load(), out, err)
	}
}

func TestAServerThatWaitsForAHandlerDoesNotLeadAgain(t *testing.T) {
	t.Parallel()
	entered, resume := make(chan bool), make(chan bool)
	// A stall can start an election at any time. S1 may win one, so it must not campaign while the
	// transfer is tested. The others must be able to, because S1 may lack their last entry.
	var firstAbstains, othersCampaign atomic.Bool
	var termsLed atomic.Int64
	c := newCountersWith(t, 3, func(cfg *server.Config) {
		rules := *raft.Standard()
		rules.Stands = func(bool) bool { return othersCampaign.Load() }
		if cfg.ID == 1 {
			rules.Stands = func(bool) bool { return !firstAbstains.Load() }
			rules.BeginsTerm = func() bool {
				termsLed.Add(1)
				return true
			}
		}
		cfg.AllowFaults, cfg.Raft.Rules = true, &rules
	}, func(s *server.Server) error {
		return handleAndMount(s, func(context.Context) ([]byte, error) {
			entered <- true
			<-resume
			return nil, nil
		})
	})
	defer close(resume)
	s := c.servers[1]
	c.postInBackground(1, "/work")
	<-entered
	firstAbstains.Store(true)
	othersCampaign.Store(true)
	shutdownInBackground(within(t, patience), s)
	follows := func() bool { return s.Status().Leader > 1 }
	c.until("another server leads", follows)

	// The leader refuses the transfer without asking S1 until S1 has saved the whole log.
	token, before := []string{"Authorization", "Bearer a token"}, termsLed.Load()
	c.until("it has ignored a transfer", func() bool {
		leader, term := c.leader(), s.Status().Term
		a := c.ask(leader, "POST", "/v1/admin/transfer", `{"node":1}`, token...)
		if a.status == http.StatusOK || termsLed.Load() != before {
			t.Fatalf("it has accepted a transfer, which got %d %s", a.status, a.body)
		}
		return a.status == http.StatusGatewayTimeout && s.Status().Term == term
	})

	firstAbstains.Store(false)
	c.until("it has won an election", func() bool {
		c.leader()
		if termsLed.Load() > before {
			return true
		}
		term := s.Status().Term
		c.ask(1, "POST", "/v1/admin/campaign", "", token...)
		c.until("it has campaigned", func() bool { return s.Status().Term > term })
		return false
	})
	c.until("it has handed over again", follows)
}

func TestShutdownDoesNotWaitForItsCallers(t *testing.T) {
	t.Parallel()
	var entered, returned sync.WaitGroup
	var otherFinished atomic.Bool
	entered.Add(4)
	returned.Add(3)
	finish := make(chan bool)
	stop := func(ctx context.Context, s *server.Server) error {
		entered.Done()
		entered.Wait()
		err := s.Shutdown(ctx)
		if !otherFinished.Load() {
			t.Errorf("Shutdown returned %v before another handler had finished", err)
		}
		returned.Done()
		<-finish
		return err
	}
	c := newCountersWith(t, 1, nil, func(s *server.Server) error {
		return errors.Join(
			handleAndMount(s, func(ctx context.Context) ([]byte, error) {
				return []byte("stopped"), errors.Join(stop(ctx, s), ctx.Err())
			}),
			s.Handle("other", func(ctx context.Context, _ []byte) ([]byte, error) {
				entered.Done()
				entered.Wait()
				time.Sleep(100 * time.Millisecond)
				defer otherFinished.Store(true)
				_, out, err := s.Propose(ctx, []byte("+"))
				return out, err
			}),
			s.OnLeadershipChange(func(l server.Leadership) {
				if l.Leader {
					if err := stop(context.Background(), s); err != nil {
						t.Error(err)
					}
				}
			}))
	})
	responses := map[<-chan answer]string{c.postInBackground(1, workPaths[0]): "stopped",
		c.postInBackground(1, workPaths[1]): "stopped", c.postInBackground(1, "/v1/call/other"): "1"}
	returned.Wait()
	if err := c.servers[1].Shutdown(within(t, time.Millisecond)); err == nil {
		t.Error("another caller got nil while the callbacks were still running")
	}
	close(finish)
	for response, want := range responses {
		if a := <-response; a.status != http.StatusOK || a.body != want {
			t.Errorf("a call got %d %s, want %s", a.status, a.body, want)
		}
	}
}

func TestShutdownWaitsForACallerThatBelongsToAnotherServer(t *testing.T) {
	t.Parallel()
	p := newProgram(t, setup{})
	p.alone()
	p.block("handler")
	p.send("POST", "/v1/call/work")
	<-p.entered
	c := newCountersWith(t, 1, nil, func(s *server.Server) error {
		return handleAndMount(s, func(context.Context) ([]byte, error) {
			return nil, p.s.Shutdown(within(t, shutdownLimit))
		})
	})
	if a := c.ask(1, "POST", "/v1/call/work", ""); !strings.Contains(a.body, "gave up waiting") {
		t.Errorf("got %d %s", a.status, a.body)
	}
}

func TestConcurrentCallsWaitForOneShutdown(t *testing.T) {
	t.Parallel()
	p := newProgram(t, setup{})
	p.alone()
	p.block("handler")
	response := p.c.postInBackground(1, "/v1/call/work")
	<-p.entered
	results := []<-chan error{shutdownInBackground(context.Background(), p.s)}
	p.c.until("it refuses", func() bool { return p.c.ask(1, "GET", "/healthz", "").status == 503 })
	results = append(results, shutdownInBackground(within(t, patience), p.s))
	if err := p.s.Shutdown(canceled()); !errors.Is(err, context.Canceled) {
		t.Errorf("an impatient call returned %v", err)
	}
	p.unblock()
	for _, result := range results {
		if err := <-result; err != nil {
			t.Error(err)
		}
		p.expectFinished()
	}
	if a := <-response; a.status != http.StatusOK {
		t.Errorf("the impatient call has cut the handler off: %d %s", a.status, a.body)
	}
}

func TestShutdownReportsAHandlerThatItHadToCancel(t *testing.T) {
	t.Parallel()
	entered := make(chan bool)
	c := newCountersWith(t, 1, nil, func(s *server.Server) error {
		return handleAndMount(s, func(ctx context.Context) ([]byte, error) {
			entered <- true
			<-ctx.Done()
			return nil, ctx.Err()
		})
	})
	c.postInBackground(1, "/v1/call/work")
	<-entered
	if err := c.servers[1].Shutdown(within(t, shutdownLimit)); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Shutdown returned %v", err)
	}
}

// None of these handlers returns by itself, and their client neither reads nor sends.
func TestShutdownEndsMountedHandlersThatWaitForTheirClient(t *testing.T) {
	t.Parallel()
	handlers := map[string]http.HandlerFunc{
		"poll":   func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"upload": func(_ http.ResponseWriter, r *http.Request) { _, _ = io.ReadAll(r.Body) },
		"download": func(w http.ResponseWriter, _ *http.Request) {
			for err := error(nil); err == nil; {
				_, err = w.Write(make([]byte, 1<<20))
			}
		},
		"hijack": func(w http.ResponseWriter, _ *http.Request) {
			conn, _, _ := w.(http.Hijacker).Hijack()
			_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\n\r\n")
			_, _ = io.ReadAll(conn)
		},
	}
	var entered sync.WaitGroup
	entered.Add(len(handlers))
	c := newCountersWith(t, 1, func(cfg *server.Config) { cfg.Timeout = 100 * time.Millisecond },
		func(s *server.Server) error {
			return s.Mount("/wait/{for}", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				entered.Done()
				handlers[r.PathValue("for")](w, r)
			}))
		})
	for name := range handlers {
		conn, err := net.Dial("tcp", c.members[1])
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		length := map[string]int{"upload": 10}[name]
		fmt.Fprintf(conn, "POST /wait/%s HTTP/1.1\r\nHost: %s\r\nContent-Length: %d\r\n\r\n", name,
			c.members[1], length)
	}
	entered.Wait()
	if err := c.servers[1].Shutdown(within(t, patience/3)); err != nil {
		t.Error(err)
	}
}

func TestAContinueResponseDoesNotMakeAHandlerAStream(t *testing.T) {
	t.Parallel()
	var draining atomic.Bool
	c := newCountersWith(t, 1, func(cfg *server.Config) {
		*cfg.Observer() = func(step testhook.Step) { draining.Store(step == testhook.StepDrain) }
	}, func(s *server.Server) error {
		return s.Mount("POST /upload", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.ReadAll(r.Body)
			fmt.Fprint(w, r.Context().Err())
		}))
	})
	conn, err := net.Dial("tcp", c.members[1])
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "POST /upload HTTP/1.1\r\nHost: %s\r\nContent-Length: 1\r\n"+
		"Expect: 100-continue\r\n\r\n", c.members[1])
	from := bufio.NewReader(conn)
	_, _ = from.ReadString('\n')
	shutdownInBackground(within(t, patience), c.servers[1])
	c.until("the server drains", draining.Load)
	fmt.Fprint(conn, "x")
	if rest, _ := io.ReadAll(from); !strings.HasSuffix(string(rest), "<nil>") {
		t.Errorf("the response is %q", rest)
	}
}

func TestAnIdleServerShutsDownCompletelyWithACanceledContext(t *testing.T) {
	t.Parallel()
	var steps []testhook.Step
	c := newCluster(t, 1, func(cfg *server.Config) {
		cfg.Store = store.KindMemory
		*cfg.Observer() = func(step testhook.Step) { steps = append(steps, step) }
	})
	c.leader()
	steps = nil
	want := []testhook.Step{testhook.StepRefuse, testhook.StepStepDown, testhook.StepDrain, testhook.StepFlush,
		testhook.StepClose}
	if err := c.servers[1].Shutdown(canceled()); err != nil || !slices.Equal(steps, want) {
		t.Errorf("Shutdown returned %v after the steps %v", err, steps)
	}
}

func TestAServerCanBeUsedBeforeStart(t *testing.T) {
	t.Parallel()
	p := newProgram(t, setup{builtIn: "ledger"})
	programCluster(p, 1, 1)
	p.useServer()
	expectRefusals(t, p.s)
	failed := p.s.Failed()
	p.start()
	if failed != p.s.Failed() {
		t.Error("Failed returns another channel after Start")
	}

	p = newProgram(t, setup{})
	programCluster(p, 1, 1)
	if err := p.s.Shutdown(context.Background()); err != nil {
		t.Error(err)
	}
	if err := p.s.Start(context.Background()); !errors.Is(err, server.ErrStarted) {
		t.Errorf("Start after Shutdown returned %v", err)
	}
	p.useServer()
	expectRefusals(t, p.s)
	if len(p.held) > 0 {
		t.Errorf("a server that never started has taken %v", p.held)
	}
}

// silentListener accepts no connections, and does not block a fake clock.
type silentListener struct{ closed chan struct{} }

func (l silentListener) Accept() (net.Conn, error) { <-l.closed; return nil, net.ErrClosed }
func (l silentListener) Close() error              { close(l.closed); return nil }
func (l silentListener) Addr() net.Addr            { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func TestShutdownWithoutADeadlineGivesUpAfter30Seconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		l, hang := silentListener{make(chan struct{})}, make(chan struct{})
		s, err := server.New(server.Config{ID: 1, Members: map[raft.NodeID]string{1: l.Addr().String()},
			Listener: l, Cluster: uuid.New(), Secret: "members only", Store: store.KindMemory,
			New: true, Log: slog.New(slog.DiscardHandler)})
		if err == nil {
			err = errors.Join(s.OnLeadershipChange(func(server.Leadership) { <-hang }),
				s.Start(context.Background()))
		}
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		begun := time.Now()
		err = s.Shutdown(context.Background())
		if took := time.Since(begun); !errors.Is(err, context.DeadlineExceeded) ||
			took < 30*time.Second || took > 30100*time.Millisecond {
			t.Errorf("Shutdown returned %v after %v", err, took)
		}
		close(hang)
		if err := s.Shutdown(context.Background()); err != nil {
			t.Error(err)
		}
	}) // fails if a goroutine of the server is left
}

func TestABackupWaitsForASnapshotThatOutlastsTheRequestTimeout(t *testing.T) {
	t.Parallel()
	const timeout = 50 * time.Millisecond
	p := newProgram(t, setup{})
	c := newCluster(t, 0, func(cfg *server.Config) { p.configure(cfg); cfg.Timeout = timeout })
	c.listenFor(1)
	p.build(c, 1)
	p.start()
	<-p.leads
	p.block("Snapshot")
	time.AfterFunc(4*timeout, p.unblock)
	if a := c.ask(1, "GET", "/v1/backup", "", "Authorization", "Bearer a token"); a.status != 200 {
		t.Errorf("got %d %s", a.status, a.body)
	}
}

func TestTheViewOfAnAbortedBackupIsReleased(t *testing.T) {
	t.Parallel()
	p := newProgram(t, withViews)
	p.alone()
	p.block("View")
	conn, err := net.Dial("tcp", p.s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintf(conn, "GET /v1/backup HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer a token\r\n\r\n",
		p.s.Addr())
	<-p.entered
	_ = conn.(*net.TCPConn).CloseWrite()
	_, _ = io.ReadAll(conn) // the server has given up
	_ = conn.Close()
	p.unblock()
	p.c.until("the view is released", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		held, taken := p.held["view"]
		return taken && held == 0
	})
}
