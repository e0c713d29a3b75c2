package main

import (
	"path/filepath"

	"github.com/raftarium/raftarium/internal/lab/levels"
)

// level is a level of "Build your own Raft", as the page reads it from levels.json.
type level struct {
	ID           string   `json:"id"`
	Number       int      `json:"number"`
	Optional     bool     `json:"optional"`
	Title        string   `json:"title"`
	Task         string   `json:"task"`
	Hints        []string `json:"hints"`
	CourseStep   string   `json:"courseStep"`
	PaperSection string   `json:"paperSection"`
	Runs         int      `json:"runs"`
	Starter      string   `json:"starter"`
	Solution     string   `json:"solution"`
	Section      string   `json:"section"`
	Addition     string   `json:"addition"`
}

func levelOf(l levels.Level) level {
	return level{ID: l.ID, Number: l.Number, Optional: l.Optional, Title: l.Title, Task: l.Task,
		Hints: append([]string{}, l.Hints...), CourseStep: l.CourseStep,
		PaperSection: l.PaperSection, Runs: l.Runs, Starter: l.Starter(), Solution: l.Solution(),
		Section: l.Section(), Addition: l.Addition()}
}

// writeLevels writes levels.json.
func writeLevels(dist string) error {
	file := struct {
		Levels []level `json:"levels"`
		Final  level   `json:"final"`
	}{Final: levelOf(levels.Final())}
	for _, l := range levels.All() {
		file.Levels = append(file.Levels, levelOf(l))
	}
	return writeJSON(filepath.Join(dist, "levels.json"), file)
}
