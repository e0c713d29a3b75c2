package lab

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
)

// slowProgram reports a polling loop in every step. At slowStep it lets the time limit expire, and
// its process fails as a killed one does.
type slowProgram struct {
	step.Program
	steps  int
	isSlow func(step.Boot) bool
	expire context.CancelFunc
}

const slowStep = 20

func newSlowProgram(isSlow func(step.Boot) bool) *slowProgram {
	return &slowProgram{Program: reference.InProcess(reference.Variant{}, step.Course),
		isSlow: isSlow}
}

func (p *slowProgram) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, p.expire = context.WithCancel(ctx)
	return ctx, p.expire
}

func (p *slowProgram) Start(boot step.Boot) (step.Process, error) {
	process, err := p.Program.Start(boot)
	if p.isSlow(boot) {
		process = slowProcess{process, p, boot}
	}
	return process, err
}

type slowProcess struct {
	step.Process
	program *slowProgram
	boot    step.Boot
}

func (p slowProcess) Step(now raft.Time, messages [][]byte) step.Result {
	if p.program.steps++; p.program.steps == slowStep {
		p.program.expire()
	}
	if p.boot.Context.Err() != nil {
		return step.Result{Wake: step.Never, Failure: &step.Failure{Kind: step.Exited}}
	}
	result := p.Process.Step(now, messages)
	result.Polling = "raft.go:7"
	return result
}

func TestAnInterruptedTrialRunNamesThePollingLoop(t *testing.T) {
	for name, isSlow := range map[string]func(step.Boot) bool{
		"first":        func(step.Boot) bool { return true },
		"pause points": func(b step.Boot) bool { return b.ListPoints },
	} {
		p := newSlowProgram(isSlow)
		_, err := New(t.Context(), withGoroutines{p}, Options{RunLimit: p.limit})
		slow, ok := errors.AsType[*SlowRunError](err)
		if !ok || slow.Activity.Steps != slowStep || !strings.Contains(err.Error(),
			"The loop at raft.go:7 polls without sleeping, so the lab had to suspend it 19 times.") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

type withGoroutines struct{ step.Program }

func (p withGoroutines) Info() step.Info {
	info := p.Program.Info()
	info.ThreadNoun = "goroutine"
	return info
}

func TestAProgramThatIsSlowOnlyToRecordIsStillTested(t *testing.T) {
	p := newSlowProgram(func(b step.Boot) bool { return b.Trace })
	l, err := New(t.Context(), oneLiner{p}, Options{RunLimit: p.limit})
	if err != nil || !l.Fields.IsZero() ||
		!strings.Contains(strings.Join(l.Warnings, " "), "took too long") {
		t.Fatalf("%v, %+v", err, l)
	}
}

func TestAnInterruptedRunIsNeitherAPassNorACrash(t *testing.T) {
	l := labFor(t, reference.Variant{}, step.Course)
	p := newSlowProgram(func(step.Boot) bool { return true })
	ctx, cancel := p.limit(t.Context())
	defer cancel()
	l.Program = p
	failed, totals, err := l.Search(ctx, Search{Next: func() (uint64, bool) { return 2, true }})
	if failed != nil || err != nil || totals.Runs != 0 || totals.Interrupted != 1 ||
		totals.Unfinished.Loop != "raft.go:7" {
		t.Errorf("%+v, %+v, %v", failed, totals, err)
	}
}
