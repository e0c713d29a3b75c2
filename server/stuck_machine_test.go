package server_test

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

func (c *counters) awaitLog(id raft.NodeID, text string) {
	c.t.Helper()
	c.until(id.String()+" has logged "+text, func() bool { return c.hooks[id].logged(text) })
}

func (c *counters) isReady(id raft.NodeID) bool {
	return c.ask(id, http.MethodGet, "/readyz", "").status == http.StatusOK
}

func TestALeaderWhoseApplyHangsHandsOverAndSaysWhy(t *testing.T) {
	c := newCounters(t, 3, false)
	_, release := c.hooks[1].block("Apply", 1)
	_, _, err := c.servers[1].Propose(t.Context(), []byte("+"))
	if p, ok := errors.AsType[*server.Problem](err); !ok || p.Outcome != raft.OutcomeUnknown ||
		p.Why != raft.WhySlowMachine {
		t.Errorf("the hung Propose returned %#v", err)
	}
	if _, out, err := c.servers[1].Propose(t.Context(), []byte("+")); string(out) != "2" {
		t.Errorf("the next Propose returned %q, %v", out, err)
	}
	c.awaitLog(1, `much slower than that of another voter" node=S1 to=S`)
	c.awaitLog(1, `until it does" node=S1 method=Apply index=2 took=`)
	stuck := c.servers[1].Metadata().Nodes[0].MachineStuck
	if !strings.HasPrefix(stuck, "Apply has been running for ") || !strings.HasSuffix(stuck, "(index 2)") {
		t.Errorf("the status has %q", stuck)
	}
	const idle = "\nraftarium_machine_stuck_seconds 0\n"
	metrics := c.must(1, http.MethodGet, "/metrics", "").body
	if !strings.Contains(metrics, "\nraftarium_machine_stuck_seconds ") ||
		strings.Contains(metrics, idle) || c.isReady(1) {
		t.Error("the metric or the readiness probe does not show that the machine is stuck")
	}

	release()
	c.awaitLog(1, "a long call to the state machine has returned")
	c.until("S1 is ready", func() bool { return c.isReady(1) })
	if !strings.Contains(c.must(1, http.MethodGet, "/metrics", "").body, idle) {
		t.Error("the metric has not returned to 0")
	}
}

func TestALeaderWithALongReadWarnsButStays(t *testing.T) {
	c := newCounters(t, 3, false)
	leader := c.servers[1]
	blocked, release := c.hooks[1].block("Read", 1)
	go leader.Read(t.Context(), nil)
	c.until("Read is blocked", blocked)
	proposed := inBackground(func() error {
		_, _, err := leader.Propose(t.Context(), []byte("+"))
		return err
	})
	c.awaitLog(1, `until it does" node=S1 method=Read`)
	c.until("Read has run for longer than Apply may", func() bool {
		return !strings.Contains(leader.Metadata().Nodes[0].MachineStuck, "for 2 s")
	})
	release()
	if err := receive(t, "Propose", proposed); err != nil || c.hooks[1].logged("transferring") {
		t.Errorf("S1 has handed over, or Propose has failed: %v", err)
	}
}

func TestAFollowerIsNotReadyUntilItHasCaughtUpAfterASnapshot(t *testing.T) {
	c := newCounters(t, 3, false)
	c.compactWithout(3)
	blocked, release := c.hooks[3].block("Restore", 1)
	c.start(3)
	c.until("the trial restore is blocked", blocked)
	for range 4 {
		// Wait for a snapshot after each batch. Entries that are applied while a snapshot is being
		// saved do not trigger another one, so S1 might otherwise take a single snapshot in total.
		previous := c.servers[1].Status().Snapshot.Index
		c.add(10)()
		c.until("S1 has saved the next snapshot", func() bool {
			return c.servers[1].Status().Snapshot.Index > previous
		})
	}
	c.until("S1 has taken later snapshots", func() bool { return c.servers[1].Status().Snapshot.Index > 30 })
	if base := c.servers[1].Status().Base.Index; base > 13 || c.isReady(3) {
		t.Errorf("the log of S1 starts after %d, or S3 is ready", base)
	}
	release()
	c.expect(3, "52")
	c.until("S3 is ready", func() bool { return c.isReady(3) })
	c.until("S1 has compacted its log", func() bool { return c.servers[1].Status().Base.Index > 30 })
	if c.hooks[1].logged("another snapshot") || c.hooks[3].logged("another snapshot") {
		t.Error("there was a second install")
	}
}

func TestBothServersWarnAboutRepeatedInstalls(t *testing.T) {
	c := newCounters(t, 3, false, func(cfg *server.Config) { cfg.Raft.CatchUpBytes = 1 })
	c.compactWithout(3)
	blocked, release := c.hooks[3].block("Restore", 1)
	c.start(3)
	c.until("the trial restore is blocked", blocked)
	c.add(10)()
	c.until("S1 has compacted its log again", func() bool { return c.servers[1].Status().Base.Index > 13 })
	release()
	c.awaitLog(1, "a member needs another snapshot before it has caught up")
	c.awaitLog(3, "has installed another snapshot before it had caught up")
}

func TestARequestWhoseContextHasEndedIsDropped(t *testing.T) {
	c := newCounters(t, 3, false)
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	for id, s := range c.servers {
		for _, command := range []string{"+", strings.Repeat("+", 1<<20)} {
			_, _, proposeErr := s.Propose(canceled, []byte(command))
			_, _, readErr := s.Read(canceled, nil)
			for _, err := range []error{proposeErr, readErr} {
				p, ok := err.(*server.Problem)
				if !ok || p.Outcome == raft.OutcomeUnknown || p.Why != raft.WhyAbandoned ||
					!errors.Is(err, context.Canceled) {
					t.Errorf("%v returned %#v", id, err)
				}
			}
		}
	}
	c.expect(1, "0")
}

func TestAReadWhoseCallerHasLeftDoesNotRun(t *testing.T) {
	c := newCounters(t, 1, false)
	s := c.servers[1]
	blocked, release := c.hooks[1].block("Apply", 1)
	added := c.add(1)
	c.until("Apply is blocked", blocked)
	c.hooks[1].on.Store("Read", func() error { t.Error("an abandoned read ran"); return nil })
	ctx, cancel := context.WithCancel(t.Context())
	failed := make(chan error)
	go func() { _, _, err := s.Read(ctx, nil); failed <- err }()
	c.until("the read is confirmed", func() bool {
		return strings.Contains(c.must(1, http.MethodGet, "/metrics", "").body,
			`raftarium_read_proofs_total{by="round"} 1`)
	})
	cancel()
	if err := <-failed; !errors.Is(err, context.Canceled) {
		t.Errorf("Read returned %v", err)
	}
	release()
	added()
	c.add(1)()
}
