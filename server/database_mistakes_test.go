package server_test

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/raft/machine"
	"github.com/raftarium/raftarium/server"
)

func TestASecondCopyOfAServerDoesNotResetItsDatabase(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.add(3)()
	cfg := c.config(1)
	cfg.Dir, cfg.Listener = t.TempDir(), nil
	second, err := server.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(second.RegisterStateMachine(machines[1]), second.Start(t.Context()))
	if err == nil || !strings.Contains(err.Error(), "listening on") || len(machines[1].resets) != 1 {
		t.Fatalf("Start returned %v after the resets %q", err, machines[1].resets)
	}
	c.expect(1, "3")
}

// streamedCounter restores its state from a reader.
type streamedCounter struct{ *keptCounter }

func (streamedCounter) Stream() func(io.Writer) error { return nil }

func (m streamedCounter) RestoreFrom(r io.Reader) error {
	_ = m.run("RestoreFrom")
	b, err := io.ReadAll(r)
	if err != nil {
		return errors.New("an error that does not wrap its cause")
	}
	return m.Restore(b)
}

func TestTheContextOfStartEndsARebuild(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.stopAfterSnapshot()
	m := machines[1]
	// Each key is the method during which the context ends. With "", it ends before Start.
	for method, untouched := range map[string]string{"": "Reset", "RestoreFrom": "Restore", "Restore": "Apply"} {
		m.position = ""
		ctx, cancel := context.WithCancel(t.Context())
		c.hooks[1].on.Store(method, func() error { cancel(); return nil })
		c.hooks[1].on.Store(untouched, func() error { t.Errorf("%s was called", untouched); return nil })
		_ = m.run("")
		s := c.build(1)
		err := errors.Join(s.RegisterStateMachine(streamedCounter{m}), s.Start(ctx))
		if !errors.Is(err, context.Canceled) {
			t.Fatalf("cancelled in %q: Start returned %v", method, err)
		}
		c.hooks[1].on.Clear()
	}
	c.mustStartWith(1, m)
	c.expect(1, "12")
}

func TestAServerStopsIfSomethingElseChangesItsPosition(t *testing.T) {
	for want, change := range map[string]func(*keptCounter){
		`is "" instead of "p1:`:        func(m *keptCounter) { m.position = "" },
		`is "another" instead of "p1:`: func(m *keptCounter) { m.position = "another" },
		"Position panicked: a bug":     func(m *keptCounter) { m.on.Store("Position", machineBug) },
	} {
		t.Run(want, func(t *testing.T) {
			c, machines := newKeptCounters(t, 1)
			change(machines[1])
			if _, _, err := c.servers[1].Propose(t.Context(), []byte("+")); err == nil {
				t.Fatal("the write succeeded")
			}
			<-c.servers[1].Failed()
			if err := c.servers[1].Err(); !strings.Contains(err.Error(), want) || machines[1].count != 0 {
				t.Errorf("the count is %d, and the error is %v; want %q", machines[1].count, err, want)
			}
		})
	}
}

// cachedPosition reads its position only once, which was enough for release 0.9.
type cachedPosition struct {
	*keptCounter
	atOpen machine.Position
}

func (m cachedPosition) Position() (machine.Position, error) { return m.atOpen, nil }

func TestAMachineMayKeepReportingThePositionOfItsStart(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.shutdown(1)
	c.mustStartWith(1, cachedPosition{machines[1], machines[1].position})
	c.expect(1, "0")
	c.add(3)()
	c.expect(1, "3")
}

func TestAPositionMayLagButNotMoveBackwards(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.shutdown(1)
	m := &cachedPosition{machines[1], machines[1].position}
	c.mustStartWith(1, m)
	var committed []machine.Position
	for _, want := range []string{"3", "6", "9"} {
		c.add(3)()
		c.expect(1, want)
		committed, m.atOpen = append(committed, m.position), m.position
	}
	m.atOpen = committed[0]
	if _, _, err := c.servers[1].Propose(t.Context(), []byte("+")); err == nil {
		t.Fatal("the write succeeded")
	}
	<-c.servers[1].Failed()
	if err := c.servers[1].Err(); !strings.Contains(err.Error(), "another process") {
		t.Errorf("the error is %v", err)
	}
}

func TestADatabaseWithoutAPositionMayBeTheLastCopyUnlessThereIsASnapshot(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.shutdown(1)
	machines[1].position = ""
	c.mustStartWith(1, machines[1])
	if reason := machines[1].resets[1]; reason != machine.ResetUnknownOrigin || !reason.MayLoseData() {
		t.Errorf("the reason is %q", reason)
	}
}

// holder is a machine with another value in an unexported field.
type holder[T any] struct {
	*hookedCounter
	inner T
}

func TestAHiddenResumerWithAPositionFailsTheStart(t *testing.T) {
	c, machines := newKeptCounters(t, 1)
	c.shutdown(1)
	m := machines[1]
	plain := m.hookedCounter
	type decorator struct{ machine.StateMachine }
	type pair struct{ first, second *keptCounter }
	for _, wrapper := range []machine.StateMachine{
		decorator{m}, &decorator{decorator{m}},
		holder[machine.StateMachine]{plain, m}, &holder[machine.Resumer]{plain, m},
		&holder[*keptCounter]{plain, m}, &holder[keptCounter]{plain, *m},
		holder[pair]{plain, pair{&keptCounter{hookedCounter: plain}, m}},
	} {
		if err := c.startWith(1, wrapper); err == nil || !strings.Contains(err.Error(), "has a stored position") {
			t.Fatalf("%T: Start returned %v", wrapper, err)
		}
	}
	c.mustStartWith(1, holder[pair]{hookedCounter: plain}) // nil pointers hide nothing
}
