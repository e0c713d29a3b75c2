package target

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/quickjs"
	"github.com/raftarium/raftarium/internal/quickjs/wazerohost"
	"github.com/raftarium/raftarium/raft/textfile"
)

// maxScriptBytes is how much of a file is read. It is more than jsraft.MaxSource in any encoding.
const maxScriptBytes = 8 * jsraft.MaxSource

const marker = "// raftarium api 1"

// Script is a Raft that is written against the API of the page's levels (package jsraft). It is
// recognised by the marker in the first line of its file.
type Script struct {
	step.Program
	Text   string // the source, as UTF-8
	path   string
	engine quickjs.Engine
}

// Info returns the program's information, with its file as the source to watch.
func (s *Script) Info() step.Info {
	info := s.Program.Info()
	info.Sources = []string{s.path}
	return info
}

// Close releases the program and its JavaScript engine.
func (s *Script) Close() error { return errors.Join(s.Program.Close(), s.engine.Close()) }

// BuildScript is like Build, but fails unless the target is a Script. It never starts a program
// outside the sandbox.
func (t *Target) BuildScript(ctx context.Context) (step.Program, error) {
	content, err := readStart(t.Path)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(content)
	switch {
	case len(content) == maxScriptBytes:
		return nil, fmt.Errorf("%s is larger than the limit of %d KiB: shorten it", t.Path,
			jsraft.MaxSource>>10)
	case err != nil:
		return nil, fmt.Errorf("reading %s: %w", t.Path, err)
	case !jsraft.HasMarker(content):
		if line := markerLine(text); line > 0 {
			return nil, fmt.Errorf("%s has the marker %q in line %d: move it to the first line",
				t.Path, marker, line)
		}
		return nil, fmt.Errorf("%s lacks the marker of a Raft from the page's levels: add %q as "+
			"its first line", t.Path, marker)
	}
	engine, err := wazerohost.New(ctx)
	if err != nil {
		return nil, err
	}
	program, err := jsraft.New(engine, filepath.Base(t.Path), string(text))
	if err != nil {
		return nil, errors.Join(t.describe(err), engine.Close())
	}
	return &Script{Program: program, Text: string(text), path: t.Path, engine: engine}, nil
}

// describe adds the path and the line to an error in the source.
func (t *Target) describe(err error) error {
	failure, ok := errors.AsType[*jsraft.SourceError](err)
	switch {
	case !ok:
		return fmt.Errorf("loading %s: %w", t.Path, err)
	case failure.Line == 0:
		return fmt.Errorf("%s: %s", t.Path, failure.Text)
	}
	return fmt.Errorf("%s:%d: %s", t.Path, failure.Line, failure.Text)
}

var (
	extendsServer = regexp.MustCompile(`(?m)^\s*class\s+\w+\s+extends\s+Server\s*\{`)
	// providesServer matches what a program for Node.js needs if it has its own class Server.
	providesServer = regexp.MustCompile(
		`(?m)\b(class|function|const|let|var)\s+Server\b|\brequire\s*\(|^\s*import\b`)
)

// isScript reports whether the file at path is meant to be a Script: it has the marker in any
// line, or it extends a class Server that Node.js would not find.
func isScript(path string) bool {
	content, err := readStart(path)
	if err != nil {
		return false
	}
	text, err := textfile.Decode(textfile.Whole(content))
	if err != nil {
		text = content // BuildScript will report the encoding
	}
	return markerLine(text) > 0 || extendsServer.Match(text) && !providesServer.Match(text)
}

// markerLine returns the number of the first line that is a marker, or 0 if there is none.
func markerLine(text []byte) int {
	for i, line := range strings.Split(string(text), "\n") {
		if jsraft.HasMarker([]byte(line)) {
			return i + 1
		}
	}
	return 0
}

// readStart returns at most maxScriptBytes of a regular file.
func readStart(path string) ([]byte, error) {
	if info, err := os.Stat(path); err != nil {
		return nil, fmt.Errorf("%s was not found: name the JavaScript file with the Raft", path)
	} else if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a file: name the JavaScript file with the Raft", path)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, maxScriptBytes))
}
