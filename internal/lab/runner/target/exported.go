package target

// This file reads the JSON file that the page's "Export all work" writes.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
)

const exportFormat, exportVersion = "raftarium-work", 1

var exportMarker = regexp.MustCompile(`"format"\s*:\s*"` + exportFormat + `"`)

// exportedWork has the fields of an exported file that the lab needs. The format is described in
// static/testdata/work/README.md.
type exportedWork struct {
	Format  string            `json:"format"`
	Version float64           `json:"version"`
	Code    map[string]string `json:"code"` // by the level's ID
	Passed  []string          `json:"passed"`
}

func isExport(text []byte) bool {
	return bytes.Contains(text, []byte(exportFormat)) && exportMarker.Match(text) &&
		!jsraft.HasMarker(text)
}

// exportedCode returns the code to test at a level, and the ID of the level that it was saved for.
func exportedCode(path string, text []byte, level levels.Level) (code, id string, err error) {
	var work exportedWork
	err = json.Unmarshal(bytes.TrimSpace(text[max(bytes.IndexByte(text, '{'), 0):]), &work)
	switch {
	case work.Version > exportVersion:
		return "", "", fmt.Errorf("%s was exported by a later version of the page: update "+
			"raftarium", path)
	case err != nil || work.Format != exportFormat || work.Version != exportVersion:
		return "", "", fmt.Errorf("%s is exported work, but is incomplete or damaged: export it "+
			"again", path)
	case len(work.Code) == 0:
		return "", "", fmt.Errorf("%s is exported work without any code: edit a level, and "+
			"export it again", path)
	}
	id = work.savedLevel(level)
	if id == "" {
		return "", "", fmt.Errorf("%s is exported work without code for the level %s: set "+
			"--level to one of %.200q", path, level.ID,
			strings.Join(slices.Sorted(maps.Keys(work.Code)), ", "))
	}
	return work.Code[id], id, nil
}

// savedLevel returns the ID of the saved file that applies to a level, or "". The page saves no
// file for a level until it is edited, and uses that of the last earlier level that was passed.
func (w *exportedWork) savedLevel(level levels.Level) (id string) {
	if _, saved := w.Code[level.ID]; saved {
		return level.ID
	}
	order := levels.All()
	order = slices.Insert(order, slices.IndexFunc(order, func(l levels.Level) bool {
		return l.Optional
	}), levels.Final())
	for _, l := range order {
		if l.ID == level.ID {
			break
		}
		if _, saved := w.Code[l.ID]; saved && slices.Contains(w.Passed, l.ID) {
			id = l.ID
		}
	}
	return id
}
