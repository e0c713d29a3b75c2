package levels

import (
	"fmt"
	"strings"
	"testing"
)

func TestTextsAreShort(t *testing.T) {
	for _, l := range append(All(), Final()) {
		if n := len(strings.Fields(l.Task)); n == 0 || n > 60 {
			t.Errorf("the task of %s has %d words, want 1 to 60", l.ID, n)
		}
		if len(l.Hints) > 3 || len(l.Hints) == 0 && l.ID != "final" {
			t.Errorf("%s has %d hints, want 1 to 3", l.ID, len(l.Hints))
		}
	}
}

func TestFindTakesAnIDOrANumber(t *testing.T) {
	for name, want := range map[string]string{"1": "heartbeats", " 06 ": "repair",
		"Figure-8": "figure-8", "final": "final", "0": "", "": "", "-1": "", "99": "", "x": ""} {
		if l, ok := Find(name); l.ID != want || ok != (want != "") {
			t.Errorf("Find(%q) = %q, %v, want %q", name, l.ID, ok, want)
		}
	}
}

func TestEachLevelChangesOnlyItsSection(t *testing.T) {
	for i, l := range All()[:required] {
		if i > 0 && l.Starter() != all[i-1].Solution() {
			t.Errorf("the starter of %s is not the solution of the level before", l.ID)
		}
		placeholder := placeholders[l.Number]
		if strings.Replace(l.Starter(), placeholder, l.Section(), 1) != l.Solution() {
			t.Errorf("the starter and the solution of %s differ outside its section", l.ID)
		}
		if want := fmt.Sprintf("  // Level %d: %s\n", i+1, l.Title); l.Number != i+1 ||
			!strings.HasPrefix(placeholder, want) || !strings.HasPrefix(l.Section(), want) {
			t.Errorf("the sections of %s do not start with %q", l.ID, want)
		}
		if !strings.Contains(placeholder, "// Write") || strings.Contains(l.Section(), "// Write") {
			t.Errorf("the placeholder of %s, and only that, must say where to write", l.ID)
		}
	}
}

func TestCodeFitsBesideTheStage(t *testing.T) {
	for _, l := range All() {
		for line := range strings.Lines(l.Starter() + l.Solution()) {
			if len(strings.TrimSuffix(line, "\n")) > 80 {
				t.Errorf("%s has a line of more than 80 columns: %s", l.ID, line)
			}
		}
	}
	if n := strings.Count(Final().Solution(), "\n"); n < 180 || n > 225 {
		t.Errorf("the finished Raft has %d lines, want about 200", n)
	}
}
