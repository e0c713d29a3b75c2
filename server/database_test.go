package server_test

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
	"github.com/raftarium/raftarium/store"
)

// keptCounter is a hookedCounter that applies batches, and outlives its server as a database does.
type keptCounter struct {
	*hookedCounter
	position machine.Position
	resets   []machine.ResetReason
}

// Name returns "kv". A server calls Snapshot at startup to classify a machine with that name, and
// the tests check that it does not do so for a Resumer.
func (m *keptCounter) Name() string           { return "kv" }
func (m *keptCounter) Describe([]byte) string { return "" }

func (m *keptCounter) Clone() machine.StateMachine {
	_ = m.run("Clone")
	return m.hookedCounter.Clone()
}

func (m *keptCounter) ApplyBatch(entries []raft.Entry, last machine.Position) (results [][]byte) {
	if m.run("ApplyBatch") != nil {
		return nil
	}
	for _, e := range entries {
		results = append(results, slices.Clone(m.Apply(e)))
	}
	clear(entries)
	m.position = last
	return results
}

func (m *keptCounter) Restore(b []byte) error {
	m.position = ""
	return m.hookedCounter.Restore(b)
}

func (m *keptCounter) Position() (machine.Position, error) { return m.position, m.run("Position") }

func (m *keptCounter) Reset(reason machine.ResetReason) error {
	if err := m.run("Reset"); err != nil {
		return err
	}
	m.count, m.position, m.resets = 0, "", append(m.resets, reason)
	return nil
}

// newKeptCounters returns a cluster in which every server has applied the leader's first entry.
func newKeptCounters(t *testing.T, n int) (*counters, map[raft.NodeID]*keptCounter) {
	c, machines := prepareCounters(t, n, false), map[raft.NodeID]*keptCounter{}
	for id, hooks := range c.hooks {
		machines[id] = &keptCounter{hookedCounter: &hookedCounter{hooks: hooks}}
		c.mustStartWith(id, machines[id])
	}
	for id := range c.hooks {
		c.expect(id, "0")
	}
	return c, machines
}

func (c *counters) startWith(id raft.NodeID, m machine.StateMachine) error {
	s := c.build(id)
	err := errors.Join(s.RegisterStateMachine(m), s.Start(context.Background()))
	if err == nil {
		c.servers[id] = s
	}
	return err
}

func (c *counters) mustStartWith(id raft.NodeID, m machine.StateMachine) {
	c.t.Helper()
	if err := c.startWith(id, m); err != nil {
		c.t.Fatal(err)
	}
}

// stopAfterSnapshot adds 12 commands to a single server, and stops it once it has a snapshot.
func (c *counters) stopAfterSnapshot() {
	c.add(12)()
	c.until("S1 has a snapshot", func() bool { return c.servers[1].Status().Snapshot.Index > 0 })
	c.shutdown(1)
}

func TestAServerResumesWithoutReadingOrRebuildingTheState(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.stopAfterSnapshot()
	for _, method := range []string{"Apply", "Restore", "Reset", "Snapshot", "Clone"} {
		c.hooks[1].on.Store(method, func() error { t.Errorf("%s was called", method); return nil })
	}
	c.mustStartWith(1, machines[1])
	c.expect(1, "12")
	c.awaitLog(1, `resumes from its stored position" node=S1 index=13`)
}

func TestAServerRebuildsAStateThatItCannotTrust(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	m := machines[1]
	early := m.position
	c.stopAfterSnapshot()
	foreign := machine.Position(strings.Replace(string(m.position), c.uuid.String(), uuid.NewString(), 1))
	for _, position := range []machine.Position{early, "", foreign} {
		m.count, m.position = 99, position
		c.mustStartWith(1, m)
		c.expect(1, "12")
		c.shutdown(1)
	}
	want := []machine.ResetReason{machine.ResetEmptyLog, machine.ResetOutdated, machine.ResetNoPosition,
		machine.ResetOtherCluster}
	if !slices.Equal(m.resets, want) {
		t.Errorf("resets: %q", m.resets)
	}
}

func TestAMachineThatRefusesAResetKeepsItsState(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.stopAfterSnapshot()
	refusal, dir := errors.New("this is the last copy"), c.dir
	c.hooks[1].on.Store("Reset", func() error { return refusal })
	c.dir = t.TempDir()
	for range 2 {
		err := c.startWith(1, machines[1])
		if !errors.Is(err, refusal) || !strings.Contains(err.Error(), string(machine.ResetEmptyLog)) {
			t.Fatalf("Start returned %v", err)
		}
	}
	c.dir = dir
	c.mustStartWith(1, machines[1])
	c.expect(1, "12")
}

func TestKeptStateDoesNotEndADoubt(t *testing.T) {
	c, machines := newKeptCounters(t, 3)
	for id := range machines {
		c.shutdown(id)
	}
	// Put S3 in doubt, but keep its log, so that its machine can resume.
	f, err := store.OpenFile(c.config(3).Dir, store.Identity{Cluster: c.uuid, Node: 3}, store.OS())
	if err != nil {
		t.Fatal(err)
	}
	im, err := f.Load()
	doubt := raft.Write{HardState: true, Term: im.Term, Vote: im.Vote, Doubtful: true, Forgot: true}
	if err := errors.Join(err, f.Write([]raft.Write{doubt}), f.Close()); err != nil {
		t.Fatal(err)
	}
	c.mustStartWith(3, machines[3])
	if st := c.servers[3].Status(); !st.Doubtful || st.Commit != 0 || len(machines[3].resets) != 1 {
		t.Errorf("with an intact log: status %+v after the resets %q", st, machines[3].resets)
	}
	c.shutdown(3)

	if err := os.RemoveAll(c.config(3).Dir); err != nil {
		t.Fatal(err)
	}
	c.mustStartWith(3, machines[3])
	if st := c.servers[3].Status(); !st.Doubtful || st.Last.Index != 0 || len(machines[3].resets) != 2 {
		t.Errorf("status %+v after the resets %q", st, machines[3].resets)
	}
}

type (
	incompleteReset struct{ *keptCounter }
	mistypedReset   struct{ *keptCounter }
	keptKV          struct {
		*keptCounter
		KV *machine.KV
	}
)

func (incompleteReset) Reset(machine.ResetReason) error { return nil }
func (mistypedReset) Reset() error                      { return nil }

func TestStartNamesTheMistakeOfAKeptMachine(t *testing.T) {
	c := prepareCounters(t, 1, false)
	m := &keptCounter{hookedCounter: &hookedCounter{hooks: c.hooks[1]}, position: "damaged"}
	panicking := &keptCounter{hookedCounter: &hookedCounter{hooks: &hooks{}}}
	panicking.on.Store("Position", machineBug)
	for want, m := range map[string]machine.StateMachine{
		"did not delete the stored position": incompleteReset{m},
		"does not implement that interface":  mistypedReset{m},
		"wraps machine.KV":                   keptKV{m, machine.NewKV()},
		"Position panicked: a bug":           panicking,
	} {
		if err := c.startWith(1, m); err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("Start returned %v, want %q", err, want)
		}
	}
}

func TestAServerWarnsAboutAWrapperThatHidesKeptState(t *testing.T) {
	c := prepareCounters(t, 1, false)
	c.mustStartWith(1, struct{ machine.StateMachine }{&keptCounter{hookedCounter: &hookedCounter{hooks: c.hooks[1]}}})
	c.awaitLog(1, "wraps a machine.Resumer, but is not one itself")
}

func TestAFailedBatchStopsTheServer(t *testing.T) {
	for status, fault := range map[string]func() error{"ApplyBatch panicked: a bug": machineBug,
		"ApplyBatch failed: the number of results is 0, but must be 1": lockedDatabase} {
		t.Run(status, func(t *testing.T) {
			c, _ := newKeptCounters(t, 1)
			c.hooks[1].on.Store("ApplyBatch", fault)
			_, _, err := c.servers[1].Propose(t.Context(), []byte("+"))
			p, ok := errors.AsType[*server.Problem](err)
			if !ok || p.Why != raft.WhyMachineFailed || p.Outcome != raft.OutcomeUnknown {
				t.Fatalf("Propose returned %#v", err)
			}
			<-c.servers[1].Failed()
			c.awaitFailure(1, status, "method=ApplyBatch index=2")
			if _, err := c.servers[1].Barrier(t.Context()); err == nil {
				t.Error("Barrier succeeded on a stopped server")
			}
		})
	}
}

func TestALeaderWhoseBatchHangsHandsOver(t *testing.T) {
	c, _ := newKeptCounters(t, 3)
	c.add(8)() // the next job also has a snapshot, which is allowed more time than a batch
	c.hooks[1].block("ApplyBatch", 1)
	_, _, err := c.servers[1].Propose(t.Context(), []byte("+"))
	if p, ok := errors.AsType[*server.Problem](err); !ok || p.Why != raft.WhySlowMachine {
		t.Errorf("the hung Propose returned %#v", err)
	}
	c.awaitLog(1, `until it does" node=S1 method=ApplyBatch index=10`)
}

func TestABarrierWaitsForTheMachineOfItsOwnServer(t *testing.T) {
	c, machines := newKeptCounters(t, 3)
	blocked, release := c.hooks[2].block("ApplyBatch", 1)
	c.add(1)()
	c.until("the batch is blocked on S2", blocked)
	waiting := inBackground(func() error {
		_, err := c.servers[2].Barrier(t.Context())
		if count := machines[2].count; count != 1 {
			t.Errorf("the count on S2 is %d after the barrier", count)
		}
		return err
	})
	reading, _ := c.hooks[3].block("Read", 1)
	c.until("S3 has applied the command", func() bool { return c.servers[3].Status().Applied == 2 })
	go c.servers[3].Read(t.Context(), nil)
	c.until("Read is blocked on S3", reading)
	for _, id := range []raft.NodeID{1, 3} {
		if place, err := c.servers[id].Barrier(t.Context()); err != nil || place.Index != 2 {
			t.Errorf("Barrier on %v returned %+v, %v", id, place, err)
		}
	}
	release()
	if err := receive(t, "Barrier", waiting); err != nil {
		t.Error(err)
	}
}
