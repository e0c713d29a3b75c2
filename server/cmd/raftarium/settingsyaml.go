package main

// This file parses the text of a settings file.

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"

	"go.yaml.in/yaml/v2"
)

// parseSettings returns the settings in the text of the file at path.
func parseSettings(path string, text []byte) (map[string]setting, error) {
	if err := checkSpaces(path, text); err != nil {
		return nil, err
	}

	// Empty documents may come before or after the one with the settings.
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	decoder.SetStrict(true)
	line := secondDocument(text)
	var settings map[string]setting
	for {
		var document map[string]setting
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return settings, nil
		}

		hasMore := len(settings) > 0 && (err != nil || len(document) > 0)
		if hasMore && line > 0 {
			return nil, fmt.Errorf("--config %s: line %d starts a second YAML document, but a "+
				"settings file has only one: remove that line, or split the file", path, line)
		}

		switch {
		case err != nil:
			return nil, fmt.Errorf("--config %s: it must have lines such as 'log-level: debug': %w",
				path, err)
		case hasMore: // its marker follows one of YAML's Unicode line breaks
			return nil, fmt.Errorf("--config %s has a second YAML document: remove the --- "+
				"before it, or split the file", path)
		case len(document) > 0:
			settings = document
		}
	}
}

// documentMarker matches the "---" that starts a YAML document, and the "..." that ends one. Either
// is a marker wherever it starts a line, even within a multi-line value.
var documentMarker = regexp.MustCompile(`^(---|\.\.\.)(\s|$)`)

// secondDocument returns the line number of the marker between two documents that are not empty, or
// 0 if there is none. The YAML parser does not report where a document starts.
func secondDocument(text []byte) (markerLine int) {
	number, hasSettings := 0, false
	for line := range bytes.Lines(text) {
		number++
		marker := documentMarker.Find(line)
		if marker != nil && hasSettings {
			markerLine = number
		}

		rest := bytes.TrimSpace(line[len(marker):])
		isCommentOrDirective := bytes.HasPrefix(rest, []byte("#")) || line[0] == '%'
		if len(rest) == 0 || isCommentOrDirective {
			continue
		}
		if markerLine > 0 {
			return markerLine
		}
		hasSettings = true
	}
	return 0
}
