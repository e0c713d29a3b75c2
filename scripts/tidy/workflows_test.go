package tidy

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// GitHub rejects a job without runs-on, and lets one without a time limit hang for six hours.
func TestEveryGitHubJobHasARunnerAndATimeLimit(t *testing.T) {
	files, err := filepath.Glob("../../.github/workflows/*.yml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no workflows: %v", err)
	}
	jobName := regexp.MustCompile(`(?m)^  [\w-]+:`)
	for _, file := range append(files, "../../docs/examples/grade-workflow.yaml") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		_, jobs, _ := strings.Cut(string(text), "\njobs:\n")
		if !jobName.MatchString(jobs) {
			t.Errorf("%s has no jobs", file)
		}
		for i, job := range jobName.Split(jobs, -1)[1:] {
			for _, key := range []string{"runs-on", "timeout-minutes"} {
				if !strings.Contains(job, "\n    "+key+": ") {
					t.Errorf("%s: job %d lacks %s", file, i+1, key)
				}
			}
		}
	}
}
