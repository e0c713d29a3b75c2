package levels_test

import (
	"strings"
	"testing"

	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/leveltest"
	"github.com/raftarium/raftarium/internal/testenv"
)

// withSections returns our finished Raft with further sections.
func withSections(sections ...string) string {
	return strings.TrimSuffix(levels.Final().Solution(), "}\n") + "\n" +
		strings.Join(sections, "\n") + "}\n"
}

func optionalLevels() (snapshots, reads levels.Level) {
	snapshots, _ = levels.Find("snapshots")
	reads, _ = levels.Find("reads")
	return snapshots, reads
}

func TestAnOptionalLevelDoesNotDependOnTheOther(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	t.Parallel()
	snapshots, reads := optionalLevels()
	for _, pair := range [][2]levels.Level{{snapshots, reads}, {reads, snapshots}} {
		l, other := pair[0], pair[1]
		if l.Starter() != withSections(l.Addition()) {
			t.Errorf("the starter of %s is not the finished Raft with its addition", l.ID)
		}
		// Another correct answer passes, even beside the other level's unsolved section.
		l.Runs /= 3
		for _, a := range readAnswers(t, "testdata/right/"+l.ID+".txt") {
			mustPass(t, l, a.edit(t, l, withSections(l.Section(), other.Addition())))
		}
	}
}

func TestBothOptionalSolutionsPassTheLastTest(t *testing.T) {
	t.Parallel()
	snapshots, reads := optionalLevels()
	final := levels.Final()
	if !*everyRun {
		final.Runs = 58 // each script once
	}
	mustPass(t, final, withSections(snapshots.Section(), reads.Section()))
}

func TestAnOptionalLevelDoesNotPassWithoutItsSection(t *testing.T) {
	snapshots, reads := optionalLevels()
	for method, l := range map[string]levels.Level{"onSnapshot": snapshots, "onRead": reads} {
		_, err := leveltest.Run(t.Context(), load(t, levels.Final().Solution()),
			leveltest.Test{Level: l, SkipExamples: true})
		if err == nil || !strings.Contains(err.Error(), method) {
			t.Errorf("%s: the error is %v, want one that names %s", l.ID, err, method)
		}
	}
}

func TestWrongArgumentsOfTheOptionalCallsAreExplainedAtTheirLine(t *testing.T) {
	testenv.SkipIfShort(t) // runs many Rafts in QuickJS
	t.Parallel()
	snapshots, reads := optionalLevels()
	for _, c := range []struct {
		level          levels.Level
		old, new, want string
	}{
		{snapshots, "applySnapshot(lastIncludedIndex, data)", "applySnapshot(data)", "The first argument"},
		{snapshots, "applySnapshot(lastIncludedIndex, data)", "applySnapshot(lastIncludedIndex)",
			"data is `undefined`"},
		{snapshots, "saveSnapshot(this.snapshot)", "saveSnapshot(data)", "Pass an object"},
		{reads, "answerRead(r.read)", "answerRead(r.index)", "which is not a read"},
	} {
		source := strings.Replace(c.level.Solution(), c.old, c.new, 1)
		v := &failure(t, c.level, source, false).Verdict
		if !strings.Contains(textAt(source, mainLine(v)), c.new) ||
			!strings.Contains(v.Story[len(v.Story)-1].Text, c.want) {
			t.Errorf("%s: the verdict is %+v", c.new, v)
		}
	}
}
