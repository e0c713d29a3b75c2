package main

// This file splits the translation catalogue by language, so that visitors download only their own.

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/system/inuse"
)

// Both directories are relative to static.
const (
	catalogDir = "features/languages/texts" // the source, with all languages in each record
	textsDir   = "dist/texts"               // holds page.txt and lab.txt in a folder per language
)

var recordField = regexp.MustCompile(`^\s+([\w-]+): `)

// writeTranslations replaces the files in textsDir. It appends extra, by language, to page.txt.
func writeTranslations(static string, extra map[string][]byte) error {
	if err := inuse.RemoveAll(filepath.Join(static, textsDir)); err != nil {
		return err
	}
	source := os.DirFS(filepath.Join(static, catalogDir))
	for part, pattern := range map[string]string{"page.txt": "*.txt", "lab.txt": "lab/*.txt"} {
		languages, err := splitCatalog(source, pattern)
		if err != nil {
			return fmt.Errorf("reading the translations in %s: %w", catalogDir, err)
		}
		for code, body := range languages {
			if part == "page.txt" {
				body = append(body, extra[code]...)
			}
			if err := putFile(filepath.Join(static, textsDir, code, part), body); err != nil {
				return err
			}
		}
	}
	return nil
}

// splitCatalog returns the records of the matching files for each language. A record keeps its
// English wordings and one translation.
func splitCatalog(source fs.FS, pattern string) (map[string][]byte, error) {
	names, err := fs.Glob(source, pattern)
	if err != nil {
		return nil, err
	}
	languages := map[string][]byte{}
	for _, name := range names {
		body, err := fs.ReadFile(source, name)
		if err != nil {
			return nil, err
		}
		var english string
		for line := range strings.Lines(string(body) + "\n") {
			switch field := recordField.FindStringSubmatch(line); {
			case field == nil: // an ID or a comment
			case field[1] == "en":
				english = line
			case field[1] == "was":
				english += line
			default:
				languages[field[1]] = append(languages[field[1]], english+line...)
			}
		}
	}
	return languages, nil
}

// languageOf returns the language of a file in textsDir, and "" for any other file.
func languageOf(name string) string {
	if rest, ok := strings.CutPrefix(name, textsDir+"/"); ok {
		return path.Dir(rest)
	}
	return ""
}
