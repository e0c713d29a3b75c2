package levels_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/runner/wazerohost"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/lab/verdict"
)

var sharedEngine = sync.OnceValues(func() (quickjs.Engine, error) {
	return wazerohost.New(context.Background())
})

func requiredLevels() []levels.Level {
	return slices.DeleteFunc(levels.All(), func(l levels.Level) bool { return l.Optional })
}

func load(t *testing.T, source string) step.Program {
	t.Helper()
	engine, err := sharedEngine()
	if err != nil {
		t.Fatal(err)
	}
	program, err := jsraft.New(engine, "raft.js", source)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { program.Close() })
	return program
}

// untraced hides a program's source. The lab then makes the same runs, but saves the time in which
// it would identify the program's variables.
type untraced struct{ step.Program }

func (p untraced) Info() step.Info {
	info := p.Program.Info()
	info.Source = nil
	return info
}

// failure returns the failing run of a source at a level. Shrinking takes most of the time of a
// test, so it is optional.
func failure(t *testing.T, l levels.Level, source string, shrink bool) (f *leveltest.Failure) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	r, err := leveltest.Run(ctx, load(t, source), leveltest.Test{Level: l, Source: source,
		SkipExamples: true, Failed: func(r *leveltest.Result) {
			if f = r.Failure; !shrink {
				cancel()
			}
		}})
	switch {
	case f == nil:
		t.Fatalf("level %s finds no bug; the error is %v", l.ID, err)
	case err == nil:
		return r.Failure
	case shrink:
		t.Fatal(err)
	}
	return f
}

// mainLine returns the number of the line that a verdict opens on, or 0.
func mainLine(v *verdict.Verdict) int {
	for _, s := range v.Story {
		for _, line := range s.Lines {
			if line.Main {
				return line.Number
			}
		}
	}
	return 0
}

func textAt(source string, line int) string {
	if line == 0 {
		return "no line"
	}
	return strings.TrimSpace(strings.Split(source, "\n")[line-1])
}

// levelAt returns the level whose section has a line, or 0.
func levelAt(source string, line int) int {
	before := strings.Join(strings.Split(source, "\n")[:line], "\n")
	headings := regexp.MustCompile(`// Level (\d+):`).FindAllStringSubmatch(before, -1)
	if len(headings) == 0 {
		return 0
	}
	number, _ := strconv.Atoi(headings[len(headings)-1][1])
	return number
}

// describe returns the story of a failure with its lines.
func describe(source string, f *leveltest.Failure) string {
	v := &f.Verdict
	text := fmt.Sprintf("%s (seed %d, %s)", v.Title, v.Seed, strings.Join(f.Traps, ", "))
	mark := map[bool]string{false: " ", true: ">"}
	for _, s := range v.Story {
		text += fmt.Sprintf("\n%s %.3f %s", mark[s.Marked()], float64(s.At)/1e6, s.Text)
		for _, line := range s.Lines {
			text += fmt.Sprintf("\n    %s %d: %s  %s", mark[line.Main], line.Number,
				textAt(source, line.Number), line.Effect)
		}
	}
	return text
}
