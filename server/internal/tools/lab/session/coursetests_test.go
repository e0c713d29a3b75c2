package session

import (
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
)

// withTwoTests is a checkout that has only two of the course's tests.
type withTwoTests struct{ step.Program }

func (p withTwoTests) Info() step.Info {
	info := p.Program.Info()
	info.Tester.Tests = []string{"TestInitialElection2A", "TestBasicAgree2B"}
	return info
}

// simulatedReport returns the report about a program whose no-op entries fail TestBasicAgree.
func simulatedReport(t *testing.T, o Options, api step.Interface) *report.Report {
	l, err := lab.New(t.Context(), withTwoTests{reference.InProcess(reference.Variant{}, api)},
		lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s, r := &session{Options: &o, progress: newProgress(io.Discard)}, &report.Report{}
	if _, err := s.simulateTests(t.Context(), l, r); err != nil {
		t.Fatal(err)
	}
	return r
}

func TestACourseWarningIsOnceInEachFormat(t *testing.T) {
	const want = "TestBasicAgree2B is likely to fail"
	r := simulatedReport(t, Options{}, step.Course)
	var text, junit, line strings.Builder
	r.WriteProgram(&text)
	r.WriteResult(&text)
	if err := r.WriteJUnit(&junit); err != nil || strings.Count(junit.String(), want) != 1 ||
		!strings.Contains(junit.String(), `failures="0"`) {
		t.Errorf("JUnit: %v\n%s", err, &junit)
	}
	if strings.Count(text.String(), "\nWarning: "+want) != 1 {
		t.Errorf("text:\n%s", &text)
	}
	var decoded report.Report
	if r.WriteJSON(&line) != nil || json.Unmarshal([]byte(line.String()), &decoded) != nil ||
		len(decoded.Warnings) != 1 || !strings.HasPrefix(decoded.Warnings[0], want) {
		t.Errorf("JSON: %s", &line)
	}
}

// crashing is a program whose servers panic when the course's tester starts them.
type crashing struct{ step.Program }

func (p crashing) Start(boot step.Boot) (step.Process, error) {
	process, err := p.Program.Start(boot)
	return crashingProcess{process}, err
}

type crashingProcess struct{ step.Process }

func (p crashingProcess) Step(now raft.Time, messages [][]byte) step.Result {
	result := p.Process.Step(now, messages)
	if len(messages) > 0 && strings.Contains(string(messages[0]), step.RouteOwnCalls) {
		result.Failure = &step.Failure{Kind: step.Panicked, Text: "nil map", Where: "raft.go:7"}
	}
	return result
}

func TestACrashInACourseTestIsTheVerdict(t *testing.T) {
	testenv.Slow(t)
	program := crashing{reference.InProcess(reference.Variant{}, step.Course)}
	l, err := lab.New(t.Context(), program, lab.Options{})
	if err != nil {
		t.Fatal(err)
	}
	s := &session{Options: &Options{}, progress: newProgress(io.Discard), program: program}
	r := &report.Report{Repeatable: true}
	if failure, err := s.simulateTests(t.Context(), l, r); err != nil || failure == nil {
		t.Fatalf("got %v and %v, want a failure", failure, err)
	}
	var text strings.Builder
	r.WriteResult(&text)
	for _, want := range []string{"A server failed: S", "crashed at raft.go:7: nil map",
		"the course's TestInitialElection", "cannot replay it", "--seed 1000000001"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("the report lacks %q:\n%s", want, &text)
		}
	}
}

func TestOnlyTheFirstShardOfAnMITSolutionSimulatesTheTests(t *testing.T) {
	for name, r := range map[string]*report.Report{
		"--seed":      simulatedReport(t, Options{OneSeed: true}, step.Course),
		"--shard 1/2": simulatedReport(t, Options{ShardIndex: 1, ShardCount: 2}, step.Course),
		"Maelstrom":   simulatedReport(t, Options{}, step.Maelstrom),
	} {
		if r.CourseWarnings != nil || r.NotChecked != nil {
			t.Errorf("%s: %q, %q", name, r.CourseWarnings, r.NotChecked)
		}
	}
}
