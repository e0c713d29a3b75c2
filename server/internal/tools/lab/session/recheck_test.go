package session

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/reference"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/server/internal/tools/lab/report"
)

func TestAFixIsAnnouncedOnce(t *testing.T) {
	var out, log strings.Builder
	s := &session{Options: &Options{Seeds: 3, ShardCount: 1}, out: &out, log: &log}
	s.progress = newProgress(s.log)
	for round, bug := range []string{"truncate-always", "truncate-always", "", ""} {
		program := reference.InProcess(reference.Variant{Bug: bug, NoNoop: true}, step.Course)
		l, err := lab.New(t.Context(), program, lab.Options{})
		if err != nil {
			t.Fatal(err)
		}
		out.Reset()
		s.program = program
		failure, err := s.search(t.Context(), l, &report.Report{})
		if err != nil || (failure != nil) != (bug != "") ||
			strings.Contains(out.String(), "now passes") != (round == 2) {
			t.Fatalf("round %d: %v, %+v: %s", round, err, failure, &out)
		}
	}
}
