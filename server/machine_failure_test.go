package server_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server"
)

func machineBug() error     { panic("a bug") }
func lockedDatabase() error { return errors.New("database is locked") }

func (c *counters) machineError(id raft.NodeID) string {
	return c.servers[id].Metadata().Nodes[0].MachineError
}

func (c *counters) awaitFailure(id raft.NodeID, status, log string) {
	c.t.Helper()
	c.until("the status has "+status, func() bool { return strings.HasPrefix(c.machineError(id), status) })
	c.until("the log has "+log, func() bool { return c.hooks[id].logged(log) })
}

func TestAPanicInApplyStopsTheServer(t *testing.T) {
	c := newCounters(t, 1, false)
	s, gained := c.servers[1], <-c.hooks[1].changes
	c.hooks[1].on.Store("Apply", machineBug)
	for _, unknown := range []bool{true, false} {
		_, _, err := s.Propose(t.Context(), []byte("+"))
		p, ok := errors.AsType[*server.Problem](err)
		if !ok || p.Why != raft.WhyMachineFailed || (p.Outcome == raft.OutcomeUnknown) != unknown {
			t.Errorf("Propose returned %#v", err)
		}
	}
	<-s.Failed()
	if st := s.Status(); st.Role == raft.Leader || st.Leader != 0 || !st.Stopped {
		t.Errorf("the stopped server has the status %+v", st)
	}
	c.awaitFailure(1, "Apply panicked: a bug (index 2,", "server_test.machineBug")
	if lost := <-c.hooks[1].changes; lost != (server.Leadership{Term: gained.Term}) {
		t.Errorf("%+v was followed by %+v", gained, lost)
	}
}

func TestAPanicInReadFailsOnlyThatRead(t *testing.T) {
	c := newCounters(t, 1, false)
	c.hooks[1].on.Store("Read", machineBug)
	_, _, err := c.servers[1].Read(t.Context(), nil)
	if p, ok := errors.AsType[*server.Problem](err); !ok || p.Why != raft.WhyMachineFailed || p.Retry {
		t.Errorf("Read returned %#v", err)
	}
	c.awaitFailure(1, "Read panicked: a bug (index 1,", "server_test.machineBug")
	c.hooks[1].on.Clear()
	c.expect(1, "0")
}

func TestAFailedSnapshotIsRetried(t *testing.T) {
	testenv.SkipIfShort(t)
	for status, fault := range map[string]func() error{"Snapshot panicked: a bug": machineBug,
		"Stream panicked: a bug": machineBug, "Stream failed: database is locked": lockedDatabase} {
		t.Run(status, func(t *testing.T) {
			method, _, _ := strings.Cut(status, " ")
			c := newCounters(t, 1, method == "Stream")
			c.hooks[1].on.Store(method, fault)
			c.add(12)()
			c.awaitFailure(1, status, "method="+method+" index=10")
			if st := c.servers[1].Status(); st.Base.Index != 0 {
				t.Errorf("the log was compacted up to %d", st.Base.Index)
			}
			c.hooks[1].on.Clear()
			c.until("the snapshot exists, without a further write", func() bool {
				return c.servers[1].Status().Snapshot.Index == 13 && c.machineError(1) == ""
			})
			c.shutdown(1)
			c.start(1)
			c.expect(1, "12")
		})
	}
}

func TestAFollowerReportsAnErrorFromRestore(t *testing.T) {
	c := newCounters(t, 3, false)
	c.compactWithout(3)
	c.hooks[3].on.Store("Restore", lockedDatabase)
	c.start(3)
	c.awaitFailure(3, "Restore failed: database is locked (index 10,", "method=Restore")
	c.hooks[3].on.Clear()
	c.expect(3, "12")
	if text := c.machineError(3); text != "" {
		t.Errorf("the status still has %q", text)
	}
}
