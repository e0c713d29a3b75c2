package main

// This file draws the still pictures that the first screen shows while the simulation loads.
// static/start/opening-picture.js chooses one of them.

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/playback"
	"github.com/raftarium/raftarium/internal/learn/translation"
	"github.com/raftarium/raftarium/internal/system/inuse"
	"github.com/raftarium/raftarium/raft"
	"github.com/raftarium/raftarium/viz/scene"
	"github.com/raftarium/raftarium/viz/still"
)

// openingDir holds the pictures, named LANGUAGE-THEME-WIDTHxHEIGHT.svg. It is relative to static.
const openingDir = "dist/opening"

// The declarations of the page that determine the picture. The build reads them from the page's
// source, so that the picture cannot differ from what the simulation then shows.
var (
	openingRun = declaration{"addresses/opening.js",
		regexp.MustCompile(`OPENING_URI =\s*"(sim:[^"]*&at=(\d+)[^"]*)"`)}
	openingLook = declaration{"page/welcome.js",
		regexp.MustCompile(`hidden = \[([^\]]*)\];\s*spotlight = "([^"]*)"`)}
	openingSizes = declaration{"start/opening-picture.js", regexp.MustCompile(`SIZES = (\[.*\]);`)}
)

var sizePair = regexp.MustCompile(`(\d+), (\d+)`)

// declaration is a pattern in a file of static.
type declaration struct {
	file    string
	pattern *regexp.Regexp
}

// read returns the submatches of the declaration.
func (d declaration) read(static string) ([]string, error) {
	source, err := os.ReadFile(filepath.Join(static, d.file))
	if err != nil {
		return nil, err
	}
	match := d.pattern.FindStringSubmatch(string(source))
	if match == nil {
		return nil, fmt.Errorf("%s has nothing that matches %s", d.file, d.pattern)
	}
	return match, nil
}

// writeOpening writes the pictures to openingDir, unless their inputs are unchanged.
func writeOpening(static string, steps *stamps) error {
	inputs, err := hashFiles(os.DirFS(static), openingRun.file, openingLook.file, openingSizes.file,
		catalogDir+"/*.txt")
	if err != nil {
		return err
	}
	dir := filepath.Join(static, openingDir)
	return steps.run("opening", hashOfAll(inputs), []string{filepath.Base(dir)}, func() error {
		pictures, err := drawOpening(static)
		if err != nil {
			return fmt.Errorf("drawing the first screen: %w", err)
		}
		err = inuse.RemoveAll(dir)
		for name, svg := range pictures {
			err = errors.Join(err, putFile(filepath.Join(dir, name), []byte(svg)))
		}
		return err
	})
}

// drawOpening draws the first screen's cluster for each language, theme and size. It returns the
// SVGs, keyed by their names in openingDir.
func drawOpening(static string) (map[string]string, error) {
	run, runErr := openingRun.read(static)
	look, lookErr := openingLook.read(static)
	sizes, sizesErr := openingSizes.read(static)
	languages, err := answers.ReadTranslations(os.DirFS(filepath.Join(static, catalogDir)), "*.txt")
	if err := errors.Join(runErr, lookErr, sizesErr, err); err != nil {
		return nil, err
	}
	languages["en"] = nil

	p, err := playback.Open(run[1], raft.Time(digits(run[2])))
	if err != nil {
		return nil, err
	}
	hidden := strings.NewReplacer(`"`, "", " ", "").Replace(look[1])
	view := playback.StillView(p, still.View{Hidden: scene.ParseHidden(hidden)})
	if view.Spotlight, err = scene.ParseSpotlight(look[2]); err != nil {
		return nil, err
	}

	pictures := map[string]string{}
	for code, records := range languages {
		view.Translate = translation.New(records).Translate
		// An image inherits neither the font nor the language of the page.
		root := `<svg font-family='system-ui, sans-serif' xml:lang='` + code + `' `
		for _, size := range sizePair.FindAllStringSubmatch(sizes[1], -1) {
			view.Width, view.Height = float32(digits(size[1])), float32(digits(size[2]))
			for _, theme := range []string{"light", "dark"} {
				view.Dark = theme == "dark"
				name := fmt.Sprintf("%s-%s-%sx%s.svg", code, theme, size[1], size[2])
				pictures[name] = root + strings.TrimPrefix(still.Paper(p.State(), view), "<svg ")
			}
		}
	}
	return pictures, nil
}

// digits parses a number that a regular expression has matched.
func digits(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}
