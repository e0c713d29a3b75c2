package server_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/server/client"
	"github.com/raftarium/raftarium/server/wire"
)

// withCalls starts one server with a journal and the given handlers.
func withCalls(t *testing.T, handlers func(*server.Server) map[string]server.Handler) *cluster {
	return newEmbedded(t, 1, nil, func(s *server.Server) error {
		err := s.RegisterStateMachine(&journal{})
		for name, h := range handlers(s) {
			err = errors.Join(err, s.Handle(name, h))
		}
		return err
	})
}

func TestACallIsRefusedOnlyIfItHadNoEffect(t *testing.T) {
	t.Parallel()
	busy := &server.Problem{Status: http.StatusServiceUnavailable, Retry: true, Text: "busy"}
	errs := map[string]error{"plain": errors.New("no"), "busy": busy,
		"wrapped": fmt.Errorf("paying: %w", busy), "nil": (*server.Problem)(nil),
		"missing":  &server.Problem{Status: http.StatusNotFound, Text: "no account"},
		"noStatus": &server.Problem{Text: "no"}, "tooLong": &http.MaxBytesError{},
		"expired": &server.Problem{Status: http.StatusConflict, Text: "expired",
			Outcome: raft.OutcomeUnknown, Code: wire.WhySessionExpired}}
	c := withCalls(t, func(s *server.Server) map[string]server.Handler {
		after := func(do func(context.Context)) server.Handler {
			return func(ctx context.Context, body []byte) ([]byte, error) {
				do(ctx)
				return nil, errs[string(body)]
			}
		}
		propose := func(ctx context.Context) { _, _, _ = s.Propose(ctx, []byte("x")) }
		return map[string]server.Handler{
			"nothing": after(func(context.Context) {}),
			"panic":   after(func(context.Context) { panic("no") }),
			"commit":  after(propose),
			"oversize": after(func(ctx context.Context) {
				_, _, _ = s.Propose(ctx, make([]byte, 2*machine.MaxValue))
			}),
			"detached": after(func(context.Context) {
				var worker sync.WaitGroup
				worker.Go(func() { propose(context.Background()) })
				worker.Wait()
			}),
		}
	})
	cl := callClient(t, c.members[1])
	for _, test := range []struct {
		handler, err string
		status       int
		unknown      bool
	}{
		{"nothing", "plain", 500, true}, {"nothing", "tooLong", 500, true},
		{"nothing", "nil", 500, true}, {"panic", "", 500, true},
		{"commit", "plain", 500, true}, {"commit", "busy", 500, true},
		{"commit", "wrapped", 500, true}, {"commit", "missing", 404, true},
		{"commit", "expired", 409, true}, {"detached", "busy", 500, true},
		{"nothing", "busy", 503, false}, {"nothing", "wrapped", 503, false},
		{"nothing", "missing", 404, false}, {"nothing", "noStatus", 500, false},
		{"oversize", "busy", 503, false},
	} {
		resp, err := c.api.HTTP.Post("http://"+c.members[1]+"/v1/call/"+test.handler, "",
			strings.NewReader(test.err))
		if err != nil {
			t.Fatalf("%+v: %v", test, err)
		}
		var body wire.ErrorBody
		if err := errors.Join(json.NewDecoder(resp.Body).Decode(&body), resp.Body.Close()); err != nil {
			t.Fatal(err)
		}
		if resp.StatusCode != test.status || (body.Outcome == "unknown") != test.unknown ||
			(body.Why == "handlerFailed") != test.unknown ||
			(resp.Header.Get("Retry-After") != "") != (test.status == 503) {
			t.Errorf("%+v: got %d, %+v, %v", test, resp.StatusCode, body, resp.Header)
		}
		_, err = cl.Call(t.Context(), test.handler, []byte(test.err))
		if errors.As(err, new(*client.UnknownError)) != test.unknown ||
			errors.As(err, new(*client.RefusedError)) == test.unknown {
			t.Errorf("%+v: the client returned %v", test, err)
		}
	}
}

func TestARefusalIsNotAffectedByOtherCallsAndStaysTrue(t *testing.T) {
	t.Parallel()
	entered, leave := make(chan context.Context, 1), make(chan struct{})
	c := withCalls(t, func(s *server.Server) map[string]server.Handler {
		return map[string]server.Handler{
			"refuse": func(ctx context.Context, _ []byte) ([]byte, error) {
				entered <- context.WithoutCancel(ctx)
				<-leave
				return nil, &server.Problem{Status: http.StatusBadRequest, Text: "no"}
			},
			"commit": func(ctx context.Context, body []byte) ([]byte, error) {
				defer close(leave)
				_, out, err := s.Propose(ctx, body)
				return out, err
			}}
	})
	cl, refused := callClient(t, c.members[1]), make(chan error, 1)
	go func() {
		_, err := cl.Call(t.Context(), "refuse", nil)
		refused <- err
	}()
	late := <-entered
	if _, err := cl.Call(t.Context(), "commit", []byte("x")); err != nil {
		t.Fatal(err)
	}
	if err := <-refused; !errors.As(err, new(*client.RefusedError)) {
		t.Errorf("got %v, want a refusal", err)
	}
	if _, _, err := c.servers[1].Propose(late, []byte("y")); err == nil {
		t.Error("a refused call committed a command afterwards")
	}
}

func TestALongResultIsNotTruncated(t *testing.T) {
	t.Parallel()
	c := withCalls(t, func(*server.Server) map[string]server.Handler {
		return map[string]server.Handler{"long": func(context.Context, []byte) ([]byte, error) {
			return make([]byte, 4<<20+1), nil
		}}
	})
	out, err := callClient(t, c.members[1]).Call(t.Context(), "long", nil)
	if !errors.As(err, new(*client.UnknownError)) {
		t.Errorf("got %d bytes and %v, want an unknown outcome", len(out), err)
	}
}

func TestProposeAndReadWaitForTheNextLeader(t *testing.T) {
	t.Parallel()
	c := newEmbedded(t, 3, func(cfg *server.Config) { cfg.Timeout = patience }, withJournal)
	leader := c.leader()
	s, done := c.servers[leader%3+1], make(chan struct{})
	var callers sync.WaitGroup
	for _, call := range []func(context.Context, []byte) (server.Place, []byte, error){
		s.Propose, s.Propose, s.Propose, s.Read} {
		callers.Go(func() {
			for {
				_, _, err := call(t.Context(), []byte("x"))
				if p, ok := errors.AsType[*server.Problem](err); ok && p.Outcome != raft.OutcomeUnknown {
					t.Errorf("refused during a failover: %v", err)
					return
				}
				select {
				case <-done:
					return
				default:
				}
			}
		})
	}
	c.shutdown(leader)
	c.until("another server leads", func() bool {
		next := s.Status().Leader
		return next != 0 && next != leader
	})
	close(done)
	callers.Wait()
}
