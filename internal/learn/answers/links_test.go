package answers_test

import (
	"os"
	"testing"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/answers/pages"
	"github.com/raftarium/raftarium/internal/learn/course"
	"github.com/raftarium/raftarium/internal/runs/museum/exhibits"
	"github.com/raftarium/raftarium/internal/runs/scenario"
	"github.com/raftarium/raftarium/internal/testenv"
	"github.com/raftarium/raftarium/raft/mutant"
)

// The page's build makes the same check, but only after it has played all lessons and exhibits.
func TestAnswersLinkToLessonsExhibitsAndChaptersThatExist(t *testing.T) {
	testenv.Slow(t)
	var items []pages.Item
	add := func(kind, name string) {
		items = append(items, pages.Item{Kind: kind, Name: name})
	}
	for _, name := range scenario.Names() {
		add(answers.KindLesson, name)
	}
	for _, m := range mutant.All() {
		add(answers.KindExhibit, m.Name)
	}
	staged, err := exhibits.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, x := range staged {
		add(answers.KindExhibit, x.Run.Name)
	}
	c, err := course.Build()
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range c.Steps {
		add(answers.KindChapter, step.ID)
	}
	if _, err := pages.New(answers.Loaded(t), items, os.DirFS("../../../static")); err != nil {
		t.Error(err)
	}
}
