package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/raftarium/raftarium/internal/testenv"
)

func TestAStepRunsAgainOnlyIfItsInputsOrOutputsChange(t *testing.T) {
	testenv.Slow(t)
	dist := t.TempDir()
	output := filepath.Join(dist, "ask", "index.html")
	runs := func(inputs string) (ran bool) {
		s, err := readStamps(dist)
		if err == nil {
			err = s.run("ask", inputs, []string{"ask"}, func() error {
				ran = true
				return putFile(output, []byte("page"))
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		return ran
	}
	if first, second, changed := runs("a"), runs("a"), runs("b"); !first || second || !changed {
		t.Errorf("it ran at first: %v, again: %v, with other inputs: %v", first, second, changed)
	}
	if err := os.WriteFile(output, []byte("edit"), 0o644); err != nil || !runs("b") {
		t.Errorf("an edited output was kept: %v", err)
	}
	if err := os.Remove(output); err != nil || !runs("b") {
		t.Errorf("a deleted output was not written again: %v", err)
	}
}
