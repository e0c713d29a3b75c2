package target

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"

	"github.com/raftarium/raftarium/internal/lab/jsraft"
	"github.com/raftarium/raftarium/internal/lab/levels"
	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/runner/wazerohost"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

const (
	// maxScriptBytes is how much of a file is read to recognise it. It is more than
	// jsraft.MaxSource in any encoding.
	maxScriptBytes = 8 * jsraft.MaxSource
	// maxFileBytes is the limit of the page's import. Exported work holds many files.
	maxFileBytes = 32 << 20
)

const marker = "// raftarium api 1"

// Script is a Raft that is written against the API of the page's levels (package jsraft).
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

// Edited builds another source with the script's engine. The caller must close the result first.
func (s *Script) Edited(source string) (step.Program, error) {
	return jsraft.New(s.engine, s.Info().Name, source)
}

// Close releases the program and its JavaScript engine.
func (s *Script) Close() error { return errors.Join(s.Program.Close(), s.engine.Close()) }

// BuildScript is like Build, but fails unless the target is a Script. It accepts the same files as
// the page's import (transfer.js). The level selects the code if the file is exported work.
func (t *Target) BuildScript(ctx context.Context, level levels.Level) (step.Program, error) {
	text, err := readText(t.Path)
	if err != nil {
		return nil, err
	}

	code := string(text)
	name := filepath.Base(t.Path)
	location := t.Path
	if isExport(text) {
		if code, name, err = exportedCode(t.Path, text, level); err != nil {
			return nil, err
		}
		name += ".js" // line numbers refer to the level's code, and not to the JSON
		location += ": " + name
	} else if !hasMarkerLine(text) && !mentionsServer.Match(text) {
		return nil, fmt.Errorf("%s is neither a Raft from the page's levels nor exported work: "+
			"name a file that has the line %q", t.Path, marker)
	}

	engine, err := wazerohost.New(ctx)
	if err != nil {
		return nil, err
	}
	program, err := jsraft.New(engine, name, code)
	if err != nil {
		return nil, errors.Join(describe(location, err), engine.Close())
	}
	return &Script{Program: program, Text: code, path: t.Path, engine: engine}, nil
}

// markdownFence matches a text that was copied from a chat together with its fence.
var markdownFence = regexp.MustCompile("(?s)^(\\s*)```\\w*(\n.*\n)```\\s*$")

// readText returns the text of a file, without a Markdown fence around it. The lines keep their
// numbers.
func readText(path string) ([]byte, error) {
	content, err := readStart(path, maxFileBytes+1)
	if err != nil {
		return nil, err
	}
	if len(content) > maxFileBytes {
		return nil, fmt.Errorf("%s is too large: the code of a Raft is limited to %d KiB", path,
			jsraft.MaxSource>>10)
	}
	text, err := textfile.Decode(content)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	return markdownFence.ReplaceAll(text, []byte("$1$2")), nil
}

// describe adds the path and the line to an error in the source.
func describe(path string, err error) error {
	failure, ok := errors.AsType[*jsraft.SourceError](err)
	switch {
	case !ok:
		return fmt.Errorf("loading %s: %w", path, err)
	case failure.Line == 0:
		return fmt.Errorf("%s: %s", path, failure.Text)
	}
	return fmt.Errorf("%s:%d: %s", path, failure.Line, failure.Text)
}

var (
	mentionsServer = regexp.MustCompile(`\bextends\s+Server\b`)
	extendsServer  = regexp.MustCompile(`(?m)^\s*class\s+\w+\s+extends\s+Server\s*\{`)
	// providesServer matches a declaration or an import of Server, which a program for Node.js
	// needs if it has its own class of that name.
	providesServer = regexp.MustCompile(`\b(class|function|const|let|var|import)\s+Server\b|` +
		`\bServer\s*(,[\w\s,:]*)?\}\s*(=|from\b)`)
)

// isScript reports whether the file at path is meant to be a Script: it has the marker in any
// line, it is exported work, or it extends a class Server that Node.js would not find.
func isScript(path string) bool {
	content, err := readStart(path, maxScriptBytes)
	if err != nil {
		return false
	}
	text, err := textfile.DecodeTruncated(content)
	if err != nil {
		text = content // BuildScript will report the encoding
	}
	return hasMarkerLine(text) || isExport(text) ||
		(extendsServer.Match(text) && !providesServer.Match(text))
}

func hasMarkerLine(text []byte) bool {
	for line := range bytes.Lines(text) {
		if jsraft.HasMarker(line) {
			return true
		}
	}
	return false
}

// readStart returns at most limit bytes of a regular file.
func readStart(path string, limit int64) ([]byte, error) {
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
	return io.ReadAll(io.LimitReader(f, limit))
}
