package server_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

// stopLeaderWithoutSuccessor stops S1. With fixedLeader, no other server campaigns.
func (c *cluster) stopLeaderWithoutSuccessor() {
	c.cut(1, `{"to":[2,3]}`)
	c.shutdown(1)
	c.until("S3 has lost its connection to S1", func() bool {
		return c.servers[3].Metadata().Members[0].Unreachable != ""
	})
}

func TestShutdownLetsAHandlerWaitForAnElection(t *testing.T) {
	t.Parallel()
	entered := make(chan bool)
	c := newCountersWith(t, 3, func(cfg *server.Config) { cfg.AllowFaults = true },
		func(s *server.Server) error {
			return handleAndMount(s, func(context.Context) ([]byte, error) {
				entered <- true
				_, _, err := s.Propose(within(t, 1500*time.Millisecond), []byte("+"))
				if !errors.Is(err, context.DeadlineExceeded) {
					t.Errorf("Propose returned before its deadline: %v", err)
				}
				return nil, nil
			})
		})
	c.stopLeaderWithoutSuccessor()
	response := c.postInBackground(3, "/v1/call/work")
	<-entered
	c.shutdown(3)
	<-response
}

func TestShutdownEndsTheRequestsOfAHandlerWhileThereIsNoQuorum(t *testing.T) {
	testenv.SkipIfShort(t)
	for name, test := range map[string]struct {
		id   raft.NodeID
		cut  string // if empty, the other servers are stopped
		want raft.Outcome
	}{
		"last server":     {3, "", raft.OutcomeRefused},
		"isolated leader": {1, `{"from":[2,3],"to":[2,3]}`, raft.OutcomeUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			entered, resume, errs := make(chan bool), make(chan bool), make(chan error, 4)
			c := newCountersWith(t, 3, func(cfg *server.Config) { cfg.AllowFaults = true },
				func(s *server.Server) error {
					return handleAndMount(s, func(ctx context.Context) ([]byte, error) {
						entered <- true
						_, _, err := s.Propose(ctx, []byte("+"))
						errs <- err
						_, _, err = s.Propose(context.Background(), []byte("+"))
						errs <- err
						_, _, err = s.Read(ctx, nil)
						errs <- err
						_, err = s.Barrier(ctx)
						errs <- err
						<-resume
						return nil, nil
					})
				})
			s := c.servers[test.id]
			propose(t, c.servers[1], 1)
			c.until("the write is in the status", func() bool { return s.Status().Commit >= 2 })
			before := s.Status().Last.Index
			if test.cut == "" {
				c.stopLeaderWithoutSuccessor()
				c.shutdown(2)
			} else {
				c.cut(test.id, test.cut)
			}
			response := c.postInBackground(test.id, "/v1/call/work")
			<-entered
			c.until("a leader has appended the command", func() bool {
				return test.id != 1 || s.Status().Last.Index > before
			})
			result := shutdownInBackground(within(t, patience), s)
			for _, want := range []raft.Outcome{test.want, raft.OutcomeRefused, raft.OutcomeRefused, raft.OutcomeRefused} {
				err := receive(t, "the handler's request", errs)
				if p, ok := err.(*server.Problem); !ok || p.Outcome != want ||
					p.Why != raft.WhyStopping || errors.Is(err, context.Canceled) {
					t.Errorf("got %#v, want the outcome %v", err, want)
				}
			}
			if test.cut != "" {
				c.cut(test.id, "{}")
				c.until("reads work again", func() bool {
					_, _, err := s.Read(t.Context(), nil)
					return err == nil
				})
			}
			close(resume)
			<-response
			if err := <-result; err != nil {
				t.Error(err)
			}
		})
	}
}
