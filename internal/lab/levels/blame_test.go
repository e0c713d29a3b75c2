package levels_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/testenv"
)

// blamed tests a source at a level, and returns the ID of the earlier level that is blamed, or "".
func blamed(t *testing.T, l levels.Level, source string) string {
	t.Helper()
	engine, _ := sharedEngine() // load reports the error
	r, err := leveltest.Run(t.Context(), load(t, source), leveltest.Test{Level: l, Source: source,
		Build: func(edited string) (step.Program, error) {
			return jsraft.New(engine, "raft.js", edited)
		}})
	if err != nil || r.Failure == nil {
		t.Fatalf("level %s finds no bug; the error is %v", l.ID, err)
	}
	f := r.Failure
	t.Log(describe(source, f))
	if f.EarlierLevel == nil {
		return ""
	}
	return f.EarlierLevel.ID
}

func find(t *testing.T, id string) levels.Level {
	t.Helper()
	l, ok := levels.Find(id)
	if !ok {
		t.Fatalf("there is no level %q", id)
	}
	return l
}

func TestBugsOfEarlierLevelsAreReportedAsSuch(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	for _, c := range []struct{ level, earlier, old, new string }{
		{"terms", "heartbeats", "this.resetElectionTimer();\n    const", "const"},
		{"append", "grant-votes", "this.votedFor = from;", ""},
		{"commit", "repair", "this.log.push(entry);", "this.log.puhs(entry);"},
		{"who-may-lead", "grant-votes", " || !this.isUpToDate(request)", ""},
		{"save", "grant-votes", "this.persist();\n    return { term", "return { term"},
		{"final", "who-may-lead", "return lastLogIndex >= this.log.length", "return true"},
	} {
		t.Run(c.level, func(t *testing.T) {
			t.Parallel()
			l := find(t, c.level)
			if got := blamed(t, l, strings.Replace(l.Solution(), c.old, c.new, 1)); got != c.earlier {
				t.Errorf("the bug is blamed on %q, want %q", got, c.earlier)
			}
		})
	}
}

func TestALevelIsBlamedOnlyIfItAloneCuresTheFailure(t *testing.T) {
	testenv.Slow(t)
	for _, c := range testenv.Sample([]struct {
		name, level, want string
		edits             []string
	}{
		{"the bug is in the current level", "figure-8", "",
			[]string{"this.termAt(index) !==", "this.termAt(index - 1) !=="}},
		{"the bug is in the given code", "terms", "", []string{"count > (", "count + 1 > ("}},
		{"the bug is in one earlier level", "terms", "grant-votes",
			[]string{"this.votedFor = from;", ""}},
		{"another example still fails", "terms", "",
			[]string{"this.votedFor = from;", "", "this.votedFor = this.id;", ""}},
		{"the current level cures it too", "grant-votes", "", []string{
			"this.votedFor = this.id;", "this.votedFor = 0;", "this.votedFor === null", "!this.votedFor"}},
	}, 4) {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			// A visitor's other sections are correct, but differ from ours.
			l, edits := find(t, c.level), append(c.edits, "\n  }\n", "\n  };\n")
			if got := blamed(t, l, strings.NewReplacer(edits...).Replace(l.Solution())); got != c.want {
				t.Errorf("the bug is blamed on %q, want %q", got, c.want)
			}
		})
	}
}

func TestFileWithoutSectionsNamesNoLevel(t *testing.T) {
	testenv.Slow(t)
	l := find(t, "append")
	source := strings.Replace(l.Solution(), "this.votedFor = from;", "", 1)
	source = regexp.MustCompile(`// Level.*`).ReplaceAllString(source, "")
	if got := blamed(t, l, source); got != "" {
		t.Errorf("the bug is blamed on %q, want no level", got)
	}
}

// The trial run of these programs shows no elections, no entries, no commits or no saves. That must
// not switch the checks off.
func TestLeavingAFeatureOutDoesNotPass(t *testing.T) {
	testenv.Slow(t)
	for _, c := range testenv.Sample([]struct{ level, removed string }{
		{"heartbeats", `this\.setElectionTimer\(300.*`},
		{"ask-for-votes", `for .* this\.askForVote.*`},
		{"append", `(?s)this\.log\.push\(\{ term.*?return this\.log\.length;`},
		{"commit", `this\.apply\(.*`},
		{"final", `this\.save\(\{.*`},
		{"final", `this\.apply\(.*`},
	}, 3) {
		t.Run(c.level, func(t *testing.T) {
			t.Parallel()
			l := find(t, c.level)
			source := regexp.MustCompile(c.removed).ReplaceAllString(l.Solution(), "")
			t.Log(describe(source, failure(t, l, source, false)))
		})
	}
}
