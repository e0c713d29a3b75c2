package native

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
)

func TestTheStepProtocolCarriesTimeSeedAndDisk(t *testing.T) {
	testenv.Slow(t)
	p := mustOpen(t, script(t, "stepper.py"), Options{Step: true}, defaultLimits)
	s := boot(t, p, step.Boot{Seed: 7}).send("boot", "save").run(raft.Millisecond)
	s.send("timer").run(raft.Second).wantSent("0 boot [7 <nil>]", "6 woken 6000")

	restarted := boot(t, p, step.Boot{Seed: 1<<63 + 1, Disk: s.disk}).send("boot")
	restarted.wantSent("0 boot [1025 é\n]")
	if restarted.disk != nil {
		t.Errorf("a step without disk saved %q", restarted.disk)
	}
	if disk := restarted.send("erase").disk; disk == nil || len(disk) > 0 {
		t.Errorf("an empty disk was saved as %#v", disk)
	}
}

func TestOtherLinesArePrintsOfTheSameStep(t *testing.T) {
	p := mustOpen(t, script(t, "stepper.py"), Options{Step: true}, defaultLimits)
	s := boot(t, p, step.Boot{}).send("prints")
	s.wantSent("0 direct")
	total := len(s.prints)
	others := slices.DeleteFunc(s.prints, func(line string) bool { return line == "error" })
	if total != 20_003 || !slices.Equal(others, []string{"plain", `{"other": 1}`, "listed"}) {
		t.Errorf("%d prints, among them %q", total, others)
	}
}

func TestASteppedProgramThatMisbehavesFails(t *testing.T) {
	testenv.SkipIfShort(t)
	p := mustOpen(t, script(t, "stepper.py"), Options{Step: true}, tight())
	for _, c := range []struct {
		message    string
		kind       step.FailureKind
		text, mark string
	}{
		{"past", step.Protocol, "wake must be null or a later time", ""},
		{"mistyped", step.Protocol, "wrong type", ""},
		{"headless", step.Protocol, "without dest and body", ""},
		{"silent", step.Protocol, "flush standard output", ""},
		{"busy", step.BusyLoop, "without waiting", ""},
		{"flood", step.Output, "more than 1 MiB", ""},
		{"raises", step.Panicked, "JSONDecodeError", "raises"},
	} {
		t.Run(c.message, func(t *testing.T) {
			if p.limits = tight(); c.message == "silent" {
				p.limits.silent = 200 * time.Millisecond
			}
			s := boot(t, p, step.Boot{}).send(c.message)
			s.wantFailure(c.kind, c.text, "stepper.py", c.mark)
		})
	}
}

func TestAnInterruptEndsAStepBeforeAnyLimit(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	p := mustOpen(t, script(t, "stepper.py"), Options{Step: true}, defaultLimits)
	s := boot(t, p, step.Boot{Context: ctx})
	interrupt()
	if s.send("silent"); s.failure == nil || s.failure.Kind != step.Exited {
		t.Errorf("the failure is %+v", s.failure)
	}
}
