package main

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/runs/scenario"
)

// scenariosName is the library as the page reads it, when it is first asked for.
const scenariosName = "scenarios.json"

// printoutsName is what all scenarios have on paper beside their words, in one file: their pictures
// are so much alike that together they have half the bytes.
const printoutsName = "printouts.json"

// lessons plays the library.
func lessons() ([]lesson.Lesson, error) {
	var ls []lesson.Lesson
	for _, g := range scenario.Groups() {
		for _, name := range g.Names {
			s, err := scenario.Named(name)
			if err != nil {
				return nil, err
			}
			l, err := lessonOf(s)
			if err != nil {
				return nil, fmt.Errorf("scenario %s: %w", name, err)
			}
			l.Group = g.Title
			ls = append(ls, l)
		}
	}
	return ls, nil
}

// lessonOf runs a scenario of the library, and measures how long its lesson plays.
func lessonOf(s *scenario.Scenario) (l lesson.Lesson, err error) {
	r, err := s.Run()
	if err != nil {
		return l, err
	}
	source, err := scenario.Source(s.Name)
	if err != nil {
		return l, err
	}
	if l, err = lesson.Of(r, source); err != nil {
		return l, err
	}
	l.Seconds, err = playbackSeconds(l.URI, l.Steps, lessonExcerpt)
	return l, err
}

// writeScenarios writes the library for the page, and for paper.
func writeScenarios(dist string) error {
	ls, err := lessons()
	if err != nil {
		return fmt.Errorf("playing the scenarios for the page: %w", err)
	}
	b, err := json.MarshalIndent(ls, "", "\t")
	if err != nil {
		return err
	}
	if err := writeChanged(filepath.Join(dist, scenariosName), append(b, '\n')); err != nil {
		return err
	}
	return writePrintouts(dist, ls)
}

// writePrintouts writes the scenarios for paper.
func writePrintouts(dist string, ls []lesson.Lesson) error {
	all := map[string]lesson.Printout{}
	for i := range ls {
		s, err := scenario.Named(ls[i].Name)
		if err != nil {
			return err
		}
		if all[s.Name], err = lesson.PrintoutOf(s, &ls[i]); err != nil {
			return fmt.Errorf("drawing the scenario %s: %w", s.Name, err)
		}
	}
	return writeJSON(filepath.Join(dist, printoutsName), all)
}

// diagramsName is the program that draws the sequence diagrams of a printed lesson.
const diagramsName = "diagrams"

// isDiagramsProgram reports whether base is the file name of that program.
func isDiagramsProgram(base string) bool {
	return strings.HasPrefix(base, diagramsName+"-") && strings.HasSuffix(base, ".wasm")
}
