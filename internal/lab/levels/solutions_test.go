package levels_test

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/testenv"
)

func mustPass(t *testing.T, l levels.Level, source string) {
	t.Helper()
	l.Runs = testenv.Size(l.Runs, min(l.Runs, 2))
	r, err := leveltest.Run(t.Context(), untraced{load(t, source)},
		leveltest.Test{Level: l, SkipExamples: !*everyRun})
	if err != nil {
		t.Errorf("level %s: %v", l.ID, err)
	} else if r.Failure != nil {
		t.Errorf("level %s: %s", l.ID, describe(source, failure(t, l, source, true)))
	} else if r.Totals.Runs != l.Runs {
		t.Errorf("level %s made %d runs, want %d", l.ID, r.Totals.Runs, l.Runs)
	}
}

func TestOurSolutionsPass(t *testing.T) {
	for _, l := range append(levels.All(), levels.Final()) {
		t.Run(l.ID, func(t *testing.T) {
			t.Parallel()
			if l.Optional || l.ID == levels.Final().ID {
				mustPass(t, l, l.Solution())
			} else {
				mustPassWithoutLaterLevels(t, l)
			}
		})
	}
}

// mustPassWithoutLaterLevels makes every run of a required level with our solution. A run in which
// a later level's placeholder breaks its rule is cut short, and replaced. The level's own scripts
// must avoid that, so all rules apply to their first runs.
func mustPassWithoutLaterLevels(t *testing.T, l levels.Level) {
	options := l.Options()
	tested, err := lab.New(t.Context(), untraced{load(t, l.Solution())}, options)
	if err != nil {
		t.Fatal(err)
	}
	pending, own := options.Exercise.Pending, shortened(l).Runs
	options.Exercise.Pending = nil
	for run := range testenv.Size(l.Runs, 3) {
		if run == own {
			options.Exercise.Pending = pending
		}
		switch o, err := tested.Try(t.Context(), uint64(run+1)); {
		case err != nil:
			t.Fatal(err)
		case o.Finding != nil:
			t.Errorf("seed %d %q: %s", o.Seed, o.Traps, o.Finding.Title)
		case o.Inconclusive:
			t.Errorf("seed %d %q exceeds its budget", o.Seed, o.Traps)
		}
	}
}

// shortened returns a level without the runs of the earlier levels' scripts, and all after them.
// The flag -every-run keeps them.
func shortened(l levels.Level) levels.Level {
	if before, ok := levels.Find(strconv.Itoa(l.Number - 1)); ok && !*everyRun {
		l.Runs = slices.IndexFunc(l.Options().Exercise.Scripts, func(name string) bool {
			return slices.Contains(before.Options().Exercise.Scripts, name)
		})
	}
	return l
}

func TestOtherAnswersPass(t *testing.T) {
	testenv.Slow(t)
	for _, l := range testenv.Sample(requiredLevels(), 4) {
		t.Run(l.ID, func(t *testing.T) {
			t.Parallel()
			for _, a := range readAnswers(t, "testdata/right/"+l.ID+".txt") {
				t.Run(a.name, func(t *testing.T) {
					mustPass(t, shortened(l), a.edit(t, l, l.Solution()))
				})
			}
		})
	}
}

// The placeholders of later levels are still in these files, and must not be blamed.
func TestOtherTimingsPass(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	for name, edits := range map[string][]string{
		"fast": {"300 + Math.random() * 300", "100 + Math.random() * 50", "Timer(100)", "Timer(50)"},
		"slow": {"300 + Math.random() * 300", "2000 + Math.random() * 3000", "Timer(100)",
			"Timer(900)"},
		"entries wait for a heartbeat": {"300 + Math.random() * 300", "150 + Math.random() * 150",
			"    for (const peer of this.peers) this.replicate(peer);\n    return", "    return"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, l := range requiredLevels() {
				source := l.Solution()
				for pair := range slices.Chunk(edits, 2) {
					if strings.Count(source, pair[0]) != 1 {
						t.Fatalf("the solution of %s does not have %q once", l.ID, pair[0])
					}
					source = strings.Replace(source, pair[0], pair[1], 1)
				}
				if l = shortened(l); !*everyRun {
					l.Runs /= 2 // only with three servers
				}
				mustPass(t, l, source)
			}
		})
	}
}

// Each file in testdata/complete is a whole Raft. The levels share most of their scripts, so each
// script runs only at the level that introduces it.
func TestCompleteRaftsPassEveryLevel(t *testing.T) {
	testenv.Slow(t)
	paths, _ := filepath.Glob("testdata/complete/*.js")
	if len(paths) == 0 {
		t.Fatal("testdata/complete has no files")
	}
	if paths = append(paths, "code/solution.js"); *everyRun {
		paths = append(paths, "../jsraft/testdata/other-style.js")
	}
	for _, path := range testenv.Sample(paths, 3) {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			source, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range testenv.Sample(requiredLevels(), 5) {
				mustPass(t, shortened(l), string(source))
			}
			if *everyRun {
				mustPass(t, levels.Final(), string(source))
			}
		})
	}
}
