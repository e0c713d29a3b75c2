package session

import (
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
)

// pollingProgram has a polling loop, and needs the given time for each step.
type pollingProgram struct {
	step.Program
	stepTime time.Duration
}

func (p pollingProgram) Start(boot step.Boot) (step.Process, error) {
	process, err := p.Program.Start(boot)
	return pollingProcess{process, p.stepTime}, err
}

type pollingProcess struct {
	step.Process
	stepTime time.Duration
}

func (p pollingProcess) Step(now raft.Time, messages [][]byte) step.Result {
	time.Sleep(p.stepTime)
	result := p.Process.Step(now, messages)
	result.Polling = "raft.go:7"
	return result
}

// testSlowly returns the text of the result or error of a round with --seconds.
func testSlowly(t *testing.T, bug string, stepTime time.Duration, seconds uint64) (text string) {
	synctest.Test(t, func(t *testing.T) {
		s := &session{Options: &Options{Seconds: seconds, Timed: true, ShardCount: 1},
			progress: newProgress(io.Discard), program: pollingProgram{
				reference.InProcess(reference.Variant{Bug: bug, NoNoop: true}, step.Course),
				stepTime}}
		s.Target.Path = "p"
		r := &report.Report{Program: "p"}
		l, err := lab.New(t.Context(), s.program, s.withLimits(lab.Options{}))
		if err == nil {
			_, err = s.search(t.Context(), l, r)
		}
		if err != nil {
			text = s.explainSlowTrial(err).Error()
			return
		}
		var out strings.Builder
		r.WriteResult(&out)
		text = strings.Join(strings.Fields(out.String()), " ")
	})
	return text
}

func TestSecondsInterruptsRunsAndSaysWhyTheyAreSlow(t *testing.T) {
	for _, c := range []struct {
		stepTime time.Duration
		seconds  uint64
		want     string
	}{
		{time.Second, 1, "the trial run of p did not end within 10 s"},
		{time.Second, 20, "the trial run of p did not end within 20 s"},
		{13 * time.Millisecond, 1, "no run of p ended within 1 s"},
		{13 * time.Millisecond, 20, "Inconclusive: --seconds interrupted 1 further run."},
	} {
		got := testSlowly(t, "", c.stepTime, c.seconds)
		if !strings.Contains(got, c.want) || !strings.Contains(got, "raft.go:7 polls") {
			t.Errorf("want %q and the loop, got %q", c.want, got)
		}
	}
}

func TestSecondsDoesNotChangeHowARunIsShrunk(t *testing.T) {
	fast := testSlowly(t, "truncate-always", 0, 20)
	if slow := testSlowly(t, "truncate-always", 13*time.Millisecond, 20); slow != fast ||
		!strings.Contains(fast, "broke a rule") {
		t.Errorf("the fast machine reports\n%s\nand the slow one\n%s", fast, slow)
	}
}
