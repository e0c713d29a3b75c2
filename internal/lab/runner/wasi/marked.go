package wasi

import (
	"bytes"
	_ "embed"
	"maps"
	"os"
	"path/filepath"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/runner/wasi/markers"
	"github.com/raftarium/raftarium/internal/lab/step"
)

//go:embed guest/markers.go
var markersSource []byte

// markedCode describes the line markers of a build.
type markedCode struct {
	*markers.Table
	packages []string          // the import paths of the user's packages
	texts    map[string]string // the user's files as they were on disk, by Site.File
}

// source implements step.Info.Source.
func (m *markedCode) source(file string) (string, bool) {
	text, ok := m.texts[file]
	return text, ok
}

// mark returns a copy of the overlay in which the user's files have line markers.
func (b *builder) mark(packages []listedPackage,
	overlay map[string][]byte) (*markedCode, map[string][]byte) {
	code := &markedCode{texts: map[string]string{}}
	var files []*markers.File
	var paths []string
	for _, p := range packages {
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			original, err := os.ReadFile(path)
			// A file that exists only in the overlay is not the user's, nor is the course's
			// persister.
			if err != nil || b.Support[path] != nil ||
				(b.Interface == step.Course && name == "persister.go") {
				continue
			}

			f := &markers.File{Name: filepath.ToSlash(b.relative(path)), Package: p.ImportPath,
				Text: original}
			if overlay[path] != nil {
				f.Text = overlay[path]
			}
			files, paths = append(files, f), append(paths, path)
			code.texts[f.Name] = string(bytes.TrimPrefix(original, byteOrderMark))
		}
		if len(files) > 0 && files[len(files)-1].Package == p.ImportPath {
			code.packages = append(code.packages, p.ImportPath)
		}
	}

	code.Table = markers.Insert(markers.Config{Hooks: b.hooksPath, Constructor: b.Constructor},
		files)

	overlay = maps.Clone(overlay)
	for i, f := range files {
		overlay[paths[i]] = f.Text
	}
	return code, overlay
}

// isMarker reports whether a function of the module belongs to the line markers. These consume no
// fuel, so that neither the markers nor recording bring a program closer to the limit of a step.
func isMarker(function string) bool {
	_, name, _ := strings.Cut(function, hooksPackage+".")
	return name == "Begin" || name == "Note" || name == "mark"
}
