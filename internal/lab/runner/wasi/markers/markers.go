// Package markers inserts line markers into the source files of a user's Go program. A marker is a
// call of the hooks package (wasi/guest) that reports a statement to the host. The package also
// inserts the calls that register the server's variables. It adds no lines, so stack traces keep
// their line numbers.
package markers

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
)

// Event is the argument of a marker. It combines the index of a Site with a Kind.
type Event int32

// Kind is what has happened to a statement.
type Kind int32

// The kinds of event.
const (
	Begins   Kind = iota // the statement is about to run
	Finished             // the statement has finished; only some statements report this
	True                 // the condition was true, or the case was chosen
	False                // the condition was false
	Sends                // the statement is about to send on the MIT lab's apply channel
	MaySend              // like Sends, but for a case of a select statement
	kinds
)

// Split returns the index of the event's site, and its kind.
func (e Event) Split() (site int, kind Kind) { return int(Kind(e) / kinds), Kind(e) % kinds }

// Site is a statement that has a marker.
type Site struct {
	File string
	Line int
	// Function is a number that identifies the enclosing function or function literal.
	Function int
	// Returns is true for a return statement whose results are not calls.
	Returns bool
}

// File is a source file of the user's program.
type File struct {
	Name    string // the value of Site.File
	Package string // the import path
	// Text is the Go source to instrument. It may contain calls that other passes have inserted.
	// Those start with "raftarium" or "if raftarium", and get no marker.
	Text []byte
}

// Config describes the program to mark.
type Config struct {
	Hooks string // the import path of the hooks package
	// Constructor is the name of the MIT lab's function Make. Its result is the only watched
	// variable. If Constructor is empty, the variables are found as described in roots.go.
	Constructor string
}

// Table describes the markers of a program.
type Table struct {
	Sites []Site
	// Roots are the names of the watched variables, by the index that the program passes to the
	// hooks. The fields of a root with an empty name have no prefix.
	Roots []string
}

// hooks is the name under which a marked file imports the hooks package.
const hooks = "raftariumMarkers"

// Insert replaces the Text of each file with its marked version. It skips files with syntax errors.
func Insert(cfg Config, files []*File) *Table {
	p := &program{Config: cfg, Table: &Table{}}
	for _, f := range files {
		fset := token.NewFileSet()
		syntax, err := parser.ParseFile(fset, f.Name, f.Text, parser.SkipObjectResolution)
		if err == nil {
			p.files = append(p.files,
				&editor{program: p, File: f, syntax: syntax, positions: fset.File(syntax.Package)})
		}
	}
	p.findRoots()
	for _, e := range p.files {
		e.markFunctions()
		e.apply()
	}
	return p.Table
}

// program holds the state of one call of Insert.
type program struct {
	Config
	*Table
	files     []*editor
	functions int
}

// editor collects the insertions into one file.
type editor struct {
	*program
	*File
	syntax       *ast.File
	positions    *token.File
	insertions   []insertion
	declarations []ast.Stmt // the statements that declare a watched variable
}

type insertion struct {
	offset int
	text   string
}

// insert adds text at a position. Texts at the same position appear in the order of the calls.
func (e *editor) insert(at token.Pos, format string, args ...any) {
	e.insertions = append(e.insertions,
		insertion{e.positions.Offset(at), fmt.Sprintf(format, args...)})
}

func (e *editor) source(node ast.Node) []byte {
	return e.Text[e.positions.Offset(node.Pos()):e.positions.Offset(node.End())]
}

func (e *editor) apply() {
	if len(e.insertions) == 0 {
		return
	}
	e.insert(e.syntax.Name.End(), "; import %s %q", hooks, e.Hooks)
	slices.SortStableFunc(e.insertions, func(a, b insertion) int { return a.offset - b.offset })
	var out []byte
	done := 0
	for _, i := range e.insertions {
		out = append(append(out, e.Text[done:i.offset]...), i.text...)
		done = i.offset
	}
	e.Text = append(out, e.Text[done:]...)
}
