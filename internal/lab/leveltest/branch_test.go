package leveltest

import (
	"fmt"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/raft/trace"
)

// played plays the finished Raft up to a time, as the page's worker does. It returns the source and
// the position that it has reached.
func played(t testing.TB, until raft.Time, yield func()) (trace.Source, trace.Position) {
	t.Helper()
	engine, err := sharedEngine()
	if err != nil {
		t.Fatal(err)
	}
	program, err := jsraft.New(Yielding(engine, yield), "raft.js", levels.Final().Solution())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { program.Close() })
	l, err := lab.New(t.Context(), program, levels.Final().Options())
	if err != nil {
		t.Fatal(err)
	}
	source, err := l.Play(1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { source.Close() })
	var at trace.Position
	for at.At < until {
		var events []trace.Event
		if events, at.At, err = source.Next(until, nil); err != nil {
			t.Fatal(err)
		}
		for _, ev := range events {
			if ev.Body.Kind().InRun() {
				at.Events++
			}
		}
	}
	return source, at
}

func branch(t testing.TB, source trace.Source, at trace.Position) {
	t.Helper()
	fork, err := source.(trace.Forker).Fork(at)
	if err != nil {
		t.Fatal(err)
	}
	fork.Close()
}

// The page's worker sends its heartbeats when the engine yields, so a replay that did not yield
// would look like a hang to the watchdog.
func TestTheReplayForABranchYieldsThroughout(t *testing.T) {
	yields := 0
	source, end := played(t, 3*raft.Second, func() { yields++ })
	messages := 0
	replay, err := source.(trace.Forker).Fork(trace.Position{})
	if err != nil {
		t.Fatal(err)
	}
	defer replay.Close()
	events, _, _ := replay.Next(end.At, make([]trace.Event, 0, 2*end.Events))
	for _, ev := range events {
		if _, ok := ev.Body.(trace.Delivered); ok {
			messages++
		}
	}
	yields = 0
	if branch(t, source, end); messages < 100 || yields < messages {
		t.Errorf("the replay of %d messages yields %d times", messages, yields)
	}
}

// BenchmarkBranch measures the replay that starts a branch at the end of a run.
func BenchmarkBranch(b *testing.B) {
	for _, seconds := range []raft.Time{20, 120} {
		b.Run(fmt.Sprintf("%ds", int(seconds)), func(b *testing.B) {
			source, at := played(b, seconds*raft.Second, func() {})
			for b.Loop() {
				branch(b, source, at)
			}
		})
	}
}
