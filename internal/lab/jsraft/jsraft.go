// Package jsraft runs a Raft server that is written in JavaScript for the API in
// docs/build-api.md, as a step.Program with the Course interface.
//
// The file gets line markers (package jsmark) and guards (guards.go), and runs in QuickJS after a
// prelude that provides the API. The prelude only reports what the program did, as records. The Go
// code distrusts and checks them (records.go, messages.go), keeps the timers and the requests, and
// writes the messages for the lab (process.go). Traces come from a second VM (shadow.go),
// which also records values (values.go).
//
// Mistakes are explained in plain words, at their line. All such texts are in texts.go.
//
// Some mistakes that JavaScript accepts silently are reported too, but not correct code that
// resembles them:
//
//   - Reported: reading a misspelling of an existing field, such as this.votedfor. Accepted: a
//     field that some line creates later, as in this.votes ??= new Set().
//   - Reported: using a field of this that nothing in the file sets. Accepted: testing such a
//     field, as in if (this.debug).
//   - Reported: reading a field of a message or entry that nothing in the file sends. Accepted:
//     reading it with ?? or ?., or comparing it with undefined.
//   - Reported: saving a field under one name, and reading a similar name from saved. Accepted: a
//     field that saved lacks because it was saved as undefined.
//   - Reported: assigning to a misspelling of another field. Accepted: a new field whose name is
//     unlike the others.
//   - Reported: a misspelled handler, a method that is defined twice in one level, or one that
//     hides a method of Server. Accepted: other methods that are never called.
//   - Reported: if (this.role = "leader"), and a method that is named but not called, as in if
//     (this.isLeader). Accepted: an assignment in double parentheses, and a method that is passed
//     as an argument.
package jsraft

import (
	"fmt"
	"regexp"
	"strconv"
	"sync"

	"github.com/raftarium/raftarium/internal/lab/quickjs"
	"github.com/raftarium/raftarium/internal/lab/step"
	"github.com/raftarium/raftarium/internal/text/textfile"
)

// MaxSource is the size in bytes of the largest file that New accepts.
const MaxSource = 64 << 10

// Version is the version of the API, which the first line of a file names.
const Version = 1

var marker = regexp.MustCompile(`(?i)^\s*//+ *raftarium +api *(\d+)`)

// version returns the version in the marker at the start of a text, and whether there is a marker.
func version(text string) (int, bool) {
	const searched = 1000
	m := marker.FindStringSubmatch(textfile.Spaces(text[:min(len(text), searched)]))
	if m == nil {
		return 0, false
	}
	n, _ := strconv.Atoi(m[1])
	return n, true
}

// HasMarker reports whether a decoded text starts with a marker comment such as
// "// raftarium api 1", in upper or lower case. HasMarker accepts any version number; the function
// New rejects an unsupported version.
func HasMarker(text []byte) bool {
	_, ok := version(string(text))
	return ok
}

// SourceError is a mistake that prevents a program from starting.
type SourceError struct {
	Line, Column int // from 1; Column counts characters, and is 0 if it is unknown
	Text         string
}

// Error implements error.
func (e *SourceError) Error() string { return fmt.Sprintf("line %d: %s", e.Line, e.Text) }

// program implements step.Program.
type program struct {
	name  string
	code  *code
	image quickjs.Image

	engine     quickjs.Engine
	loadValues sync.Once // the first traced process sets values
	values     *valueImage
}

// New prepares the source of a file for the lab. The name appears in verdicts and traces. If the
// source is the cause of an error, the error is a *SourceError.
func New(engine quickjs.Engine, name, source string) (step.Program, error) {
	c, err := analyze(engine, source)
	if err != nil {
		return nil, err
	}
	image, err := engine.Load(c.scripts(c.marked.Code, nil)...)
	if err != nil {
		return nil, c.loadError(err)
	}
	p := &program{name: name, code: c, image: image, engine: engine}
	if err := p.probe(); err != nil {
		image.Close()
		return nil, err
	}
	return p, nil
}

// probe runs the file's top-level code and the constructor, without calling a handler.
func (p *program) probe() error {
	s, err := p.start(step.Boot{Quiet: true})
	if err != nil {
		return err
	}
	defer s.Close()
	s.create(3)
	if s.result.Failure != nil {
		return &SourceError{Line: s.result.Failure.Line, Text: s.result.Failure.Text}
	}
	return nil
}

// Info implements step.Program.
func (p *program) Info() step.Info {
	return step.Info{Name: p.name, Interface: step.Course, Handlers: true,
		Reads: p.code.onServer["onRead"],
		Mode:  "in QuickJS in virtual time", Sources: []string{p.name},
		Source: func(file string) (string, bool) {
			if file != p.name {
				return "", false
			}
			return p.code.text, true
		}}
}

// Start implements step.Program.
func (p *program) Start(boot step.Boot) (step.Process, error) {
	s, err := p.start(boot)
	if err != nil {
		return nil, err
	}
	return s, nil
}

// Close implements step.Program. It does not close the engine.
func (p *program) Close() error {
	p.image.Close()
	p.loadValues.Do(func() {}) // waits for a load that is in progress
	if p.values != nil {
		p.values.Close()
	}
	return nil
}
