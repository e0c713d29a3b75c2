package main

// This file writes the pages of Ask into dist.

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/raftarium/raftarium/internal/learn/answers"
	"github.com/raftarium/raftarium/internal/learn/answers/pages"
	"github.com/raftarium/raftarium/internal/learn/course"
	"github.com/raftarium/raftarium/internal/learn/lesson"
	"github.com/raftarium/raftarium/internal/system/inuse"
)

const (
	askDir       = "dist/ask" // relative to static; it is served as ask/
	askLinksName = "ask-links.json"
)

// loadAnswers runs the scripts of the answers, once.
var loadAnswers = sync.OnceValues(answers.Load)

// writeAsk writes the pages and the links to them. The lessons, the course and the museum must be
// in dist already. It returns the translations that the main page needs for those links.
func writeAsk(static string) (records map[string][]byte, err error) {
	content, err := loadAnswers()
	if err != nil {
		return nil, err
	}
	items, err := readItems(os.DirFS(filepath.Join(static, "dist")))
	if err != nil {
		return nil, err
	}

	site, err := pages.New(content, items, os.DirFS(static))
	if err != nil {
		return nil, err
	}
	files, err := site.Generate()
	if err != nil {
		return nil, fmt.Errorf("generating the pages of Ask: %w", err)
	}

	if err := inuse.RemoveAll(filepath.Join(static, askDir)); err != nil {
		return nil, err
	}
	for name, body := range files {
		if strings.HasSuffix(name, ".html") {
			name += ".gz"
			if body, err = gzipped(body); err != nil {
				return nil, err
			}
		}
		if err := putFile(filepath.Join(static, askDir, name), body); err != nil {
			return nil, err
		}
	}

	links := site.Links()
	return site.Records(links), writeJSON(filepath.Join(static, "dist", askLinksName), links)
}

// isStoredPage reports whether a file is a page of Ask. The server binary embeds these pages in
// every language, so dist has only gzip copies, to save space.
func isStoredPage(name string) bool { return strings.HasSuffix(name, ".html.gz") }

// readUnpacked reads a file, and decompresses it if it is a page of Ask.
func readUnpacked(name string) ([]byte, error) {
	if isStoredPage(name) {
		return readGzip(name)
	}
	return os.ReadFile(name)
}

// readGzip returns the decompressed content of a gzip file.
func readGzip(name string) ([]byte, error) {
	body, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(body))
	if err != nil {
		return nil, fmt.Errorf("decompressing %s: %w", name, err)
	}
	return io.ReadAll(r)
}

// readItems returns the chapters, lessons and exhibits that the page has.
func readItems(dist fs.FS) ([]pages.Item, error) {
	var (
		c       course.Course
		library []lesson.Lesson
		museum  []exhibit
	)
	read := func(name string, v any) error {
		body, err := fs.ReadFile(dist, name)
		if err != nil {
			return err
		}
		return json.Unmarshal(body, v)
	}
	err := errors.Join(read("course.json", &c), read(scenariosName, &library),
		read(museumName, &museum))
	if err != nil {
		return nil, err
	}
	return itemsOf(&c, library, museum), nil
}

func itemsOf(c *course.Course, library []lesson.Lesson, museum []exhibit) []pages.Item {
	items := make([]pages.Item, len(c.Chapters))
	for _, step := range c.Steps {
		chapter := &items[step.Chapter]
		if chapter.Name == "" {
			*chapter = pages.Item{Kind: answers.KindChapter, Name: step.ID,
				Title: c.Chapters[step.Chapter], Summary: step.Title, Query: "?course=" + step.ID}
		}
		chapter.Aliases = append(chapter.Aliases, step.ID)
		chapter.Texts = append(chapter.Texts, step.Title)
		for i, part := range strings.Split(step.Text, "*") {
			if i%2 == 1 { // a term that the step defines
				chapter.Texts = append(chapter.Texts, part)
			}
		}
	}

	for _, l := range library {
		items = append(items, pages.Item{Kind: answers.KindLesson, Name: l.Name,
			Title: l.Title, Summary: l.Lesson, Query: "?scenario=" + l.Name + "&calm"})
	}

	for _, x := range museum {
		if slices.ContainsFunc(museum,
			func(staged exhibit) bool { return staged.Stages == x.Name }) {
			continue // the staged exhibit replaces it
		}
		item := pages.Item{Kind: answers.KindExhibit, Name: x.Name,
			Title: x.Heading, Summary: x.Title, Query: "?museum=" + x.Name + "&calm",
			Texts: []string{x.Rule, x.Risk}, Aliases: []string{x.Stages}}
		for _, report := range x.Seen {
			item.Texts = append(item.Texts, report.System, report.Issue)
		}
		items = append(items, item)
	}
	return items
}
