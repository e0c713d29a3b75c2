package main

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/raftarium/raftarium/raft/scenario"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

// startersName is the file with the pictures for the "Start here" section of the museum's index
// page.
const startersName = "starters.json"

// starter is an exhibit of the bug museum that is recommended to beginners, with an SVG of its
// final state in each theme.
type starter struct {
	Name  string `json:"name"`
	Light string `json:"light"`
	Dark  string `json:"dark"`
}

// starterNames lists exhibits that need little knowledge of Raft and have an obvious outcome.
var starterNames = [...]string{"votes-for-everyone", "log-compared-by-length",
	"empty-disk-trusted", "commit-old-term-by-counting"}

// starters draws the last step of each exhibit in starterNames.
func starters(all []exhibit) ([]starter, error) {
	var drawn []starter
	for _, name := range starterNames {
		i := slices.IndexFunc(all, func(x exhibit) bool { return x.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("the museum has no exhibit %s to start with", name)
		}
		s, err := drawStarter(&all[i])
		if err != nil {
			return nil, fmt.Errorf("drawing the exhibit %s: %w", name, err)
		}
		drawn = append(drawn, s)
	}
	return drawn, nil
}

func drawStarter(x *exhibit) (starter, error) {
	l := lesson{URI: x.URI, Steps: x.Steps, Layout: x.Layout}
	if x.Scenario != "" {
		s, err := scenario.Named(x.Scenario)
		if err != nil {
			return starter{}, err
		}
		if l, err = lessonOf(s); err != nil {
			return starter{}, err
		}
	}
	p, err := openAtFirstStep(l.URI, l.Steps[len(l.Steps)-1:])
	if err != nil {
		return starter{}, err
	}
	view := still.View{Width: 380, Height: 280, Bodies: p.Bodies(), Layout: scene.LayoutRing,
		Hidden: scene.HideValues | scene.HideLogs}
	view.Header.URI = l.URI
	if l.Layout == "rows" {
		view.Layout, view.Hidden = scene.LayoutRows, scene.HideValues
	}
	light := still.Paper(p.State(), view)
	view.Dark = true
	return starter{Name: x.Name, Light: light, Dark: still.Paper(p.State(), view)}, nil
}

// writeStarters renders the recommended exhibits and writes them to dist.
func writeStarters(dist string, all []exhibit) error {
	drawn, err := starters(all)
	if err != nil {
		return err
	}
	return writeJSON(filepath.Join(dist, startersName), drawn)
}
