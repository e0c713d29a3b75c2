//go:build !js

package panel

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/raft/trace"
)

func TestAViolationOutsideThePropertiesHasATitle(t *testing.T) {
	for name, want := range map[string]string{
		"broken":        "A server can run and restart",
		"retention":     "Old data is removed in time",
		"leaderElected": "A leader is elected",
	} {
		var c Checks
		c.broke(&trace.Violation{Check: name})
		if got := c.List[0].Title; got != want {
			t.Errorf("%s has the title %q, want %q", name, got, want)
		}
	}
}

func TestATitleClaimsNoMoreThanTheViolation(t *testing.T) {
	for _, c := range []struct{ lesson, name, want string }{
		{"vote-twice", "votesKept", "A vote is saved before it counts"},
		{"vote-twice", "electionSafety", "One leader per term"},
		{"figure8-bug", "commitRule", "A majority does not commit an old entry"},
		{"figure10-bug", "configsOverlap", "Old and new majorities overlap"},
	} {
		s, err := scenario.Named(c.lesson)
		if err != nil {
			t.Fatal(err)
		}
		r, err := s.Run()
		if err != nil {
			t.Fatal(err)
		}
		var state trace.State
		for _, result := range r.Checks {
			if result.First != nil {
				state.Broken = append(state.Broken, *result.First)
			}
		}
		var view View
		Build(&view, &Input{State: &state})
		i := slices.IndexFunc(view.Checks.List, func(k Check) bool { return k.Name == c.name })
		if got := view.Checks.List[i]; got.Status != Broken || got.Title != c.want {
			t.Errorf("%s: %s is %+v, want it broken with the title %q", c.lesson, c.name, got, c.want)
		}
	}
}

// A reworded violation would otherwise get the title of its check again without notice.
func TestThePhrasesOfRuleTitlesAreInTheChecks(t *testing.T) {
	files, _ := filepath.Glob("../../raft/check/*.go")
	var sources []string
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil && !strings.HasSuffix(file, "_test.go") {
			sources = append(sources, string(regexp.MustCompile(`"\+\s+"`).ReplaceAll(text, nil)))
		}
	}
	for _, r := range ruleTitles {
		// The text follows in the call, or in a helper in the same file.
		reports := regexp.MustCompile(`(?s)violate\(` + r.check + `, .*"[^"\n]*` + r.phrase)
		if !slices.ContainsFunc(sources, reports.MatchString) {
			t.Errorf("no violation of %s says %q", r.check, r.phrase)
		}
	}
}
