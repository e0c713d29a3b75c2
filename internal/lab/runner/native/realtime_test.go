package native

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

func TestAProgramWithoutAShimRunsInRealTime(t *testing.T) {
	p := mustOpen(t, script(t, "server.sh"), Options{}, tight())
	if info := p.Info(); !info.RealTime || !info.Native || !strings.Contains(info.Mode, "because") {
		t.Errorf("%+v", info)
	}
	s := boot(t, p, step.Boot{}).send("ping").await(1)
	if !strings.HasSuffix(s.sent[0], " pong") || !slices.Equal(s.prints, []string{"a print"}) {
		t.Errorf("sent %q, printed %q", s.sent, s.prints)
	}
	s.send("exit").await(2).wantFailure(step.Exited, "exit status 3", "", "")
	if !strings.Contains(s.failure.Detail, "giving up") {
		t.Errorf("detail %q", s.failure.Detail)
	}
	boot(t, p, step.Boot{}).send("flood").await(1).wantFailure(step.Output, "1 MiB", "", "")
}

func TestAnInterruptEndsAWaitForTheRealClock(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	p := mustOpen(t, script(t, "server.sh"), Options{}, defaultLimits)
	s := boot(t, p, step.Boot{Context: ctx})
	interrupt()
	if r := s.process.Step(20*raft.Second, nil); r.Failure == nil {
		t.Errorf("the process survived: %+v", r)
	}
}

// This test checks only lower bounds on wall time, so it also passes on a heavily loaded machine.
func TestSimulatedTimeNeverRunsFasterThanTheProgramsTime(t *testing.T) {
	p := mustOpen(t, script(t, "server.sh", "0.2"), Options{}, defaultLimits)
	// The helper boot expects the reply to init in the first step, even though the program starts
	// slowly. While the second server starts, the first server is not stepped, so its simulated
	// time falls behind the wall clock.
	first, second := boot(t, p, step.Boot{}), boot(t, p, step.Boot{Node: 1})
	for name, s := range map[string]*server{"stalled": first, "slow to start": second} {
		start := time.Now()
		s.run(100 * raft.Millisecond).wantSent()
		if took := time.Since(start); took < 100*time.Millisecond-maxLag-2*time.Millisecond {
			t.Errorf("%s: 100 ms of simulated time took %v", name, took)
		}
	}
}

func TestCrashesOfOtherRuntimesAreRecognized(t *testing.T) {
	for _, c := range []struct{ printed, text, where string }{
		{"thread 'main' panicked at src/log.rs:41:9:\nindex out of bounds",
			"log.rs:41:9: index out of bounds", "log.rs:41"},
		{"Exception in thread \"main\" java.lang.IndexOutOfBoundsException: Index 3\n" +
			"\tat java.base/java.util.ArrayList.get(ArrayList.java:427)\n" +
			"\tat app.Log.get(Log.java:12)",
			"Index 3", "Log.java:12"},
		{"log.rb:7:in `get': undefined method `[]' for nil (NoMethodError)\n" +
			"\tfrom main.rb:3:in `<main>'",
			"undefined method", "log.rb:7"},
		{"panic: bad index\n\ngoroutine 1 [running]:\nmain.get()\n\t/home/u/log.go:9 +0x1d",
			"panic: bad index", "log.go:9"},
	} {
		f := exitFailure(exitStatus{text: "exit status 1"},
			strings.Split("debug x.py:1\n"+c.printed, "\n"), tight())
		if f.Kind != step.Panicked || !strings.Contains(f.Text, c.text) || f.Where != c.where {
			t.Errorf("%+v, want %q at %s", f, c.text, c.where)
		}
	}
}
