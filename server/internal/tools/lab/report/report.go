// Package report writes the result of the lab as text, as JSON and as JUnit XML.
package report

import (
	"encoding/json"
	"encoding/xml"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/raftarium/raftarium/internal/lab/verdict"
)

// Report is the result of testing one build of a program.
type Report struct {
	Program string `json:"program"` // the path or the command, as the user typed it
	// Package is the directory of the MIT lab that was found under Program, such as "src/raft".
	Package string `json:"-"`
	Verbose bool   `json:"-"` // write all details in the text
	// The Error field is set if the program could not be tested. Other fields may then be empty.
	Error string `json:"error,omitempty"`

	Mode       string   `json:"mode"`
	Repeatable bool     `json:"repeatable"`
	Stage      string   `json:"stage"`
	Recognised []string `json:"recognised"`
	// Fields says from which of the program's variables a replay draws the servers.
	Fields   []string `json:"fields,omitempty"`
	Unsure   []string `json:"unsure,omitempty"`
	Warnings []string `json:"warnings,omitempty"`     // from the trial run
	Draft    string   `json:"mappingDraft,omitempty"` // path of the draft mapping file
	// PackageWarning is set if Program has several Raft packages. In JSON it is the first warning.
	PackageWarning string `json:"-"`
	// CourseWarnings are about the MIT course's tests. In JSON they are part of the warnings.
	CourseWarnings []string `json:"-"`

	Shard            string         `json:"shard"`
	Runs             int            `json:"runs"`
	Inconclusive     int            `json:"inconclusive"` // runs that exceeded their budget
	SimulatedSeconds float64        `json:"simulatedSeconds"`
	Messages         int            `json:"messages"`
	Tried            map[string]int `json:"tried"` // number of runs of each fault script, by name
	NotChecked       []string       `json:"notChecked"`
	// Hash is a hash of the events of all runs. In virtual time the same seeds produce the same
	// hash.
	Hash          string  `json:"hash"`
	SearchSeconds float64 `json:"searchSeconds"`
	Seconds       float64 `json:"seconds"`
	// Interrupted is the number of runs that --seconds ended. They are not counted in Runs.
	Interrupted int `json:"interrupted,omitempty"`
	// Polling is a sentence about a loop that slowed down an unfinished run, or empty.
	Polling string `json:"-"`

	// Level is set if the runs are those of the page's test of a level.
	Level *LevelTest `json:"level,omitempty"`
	// EarlierLevel is the level in whose code the verdict's bug is, if that is an earlier one.
	EarlierLevel *Level `json:"earlierLevel,omitempty"`

	Verdict *verdict.Verdict `json:"verdict,omitempty"` // nil if nothing was found
	// CourseTest names the test of the MIT course in whose simulation the verdict was found, if
	// any.
	CourseTest string `json:"courseTest,omitempty"`
	// NoReplay is set if the verdict has no run that the page can show.
	NoReplay bool `json:"-"`
	// Source is the program's step.Info.Source. Only WriteResult shows source text.
	Source func(file string) (text string, ok bool) `json:"-"`
	// ExampleFile is the name under which Source finds the lines of the verdict's example.
	ExampleFile string `json:"-"`
	// InSection reports whether a line of that file belongs to the tested or the blamed level.
	InSection func(line int) bool `json:"-"`
	// The Repeat field holds the command line that reproduces the verdict. It is empty if the
	// run was not generated from its seed, but taken over from an earlier build.
	Repeat    string `json:"repeat,omitempty"`
	Recording string `json:"recording,omitempty"`
}

// WriteJSON writes the report as one line of JSON.
func (r Report) WriteJSON(w io.Writer) error {
	r.Warnings = slices.Concat(r.Warnings, r.CourseWarnings)
	if r.PackageWarning != "" {
		r.Warnings = slices.Insert(r.Warnings, 0, r.PackageWarning)
	}
	return json.NewEncoder(w).Encode(r)
}

type junitSuite struct {
	XMLName  xml.Name  `xml:"testsuite"`
	Name     string    `xml:"name,attr"`
	Tests    int       `xml:"tests,attr"`
	Failures int       `xml:"failures,attr"`
	Errors   int       `xml:"errors,attr"`
	Time     float64   `xml:"time,attr"`
	Case     junitCase `xml:"testcase"`
}

type junitCase struct {
	Class   string        `xml:"classname,attr"`
	Name    string        `xml:"name,attr"`
	Time    float64       `xml:"time,attr"`
	Failure *junitProblem `xml:"failure"`
	Error   *junitProblem `xml:"error"`
	Output  string        `xml:"system-out,omitempty"`
}

type junitProblem struct {
	Type    string `xml:"type,attr"`
	Message string `xml:"message,attr"`
	Text    string `xml:",chardata"`
}

// WriteJUnit writes the report as a JUnit suite with one test case, which has all details.
func (r Report) WriteJUnit(w io.Writer) error {
	r.Verbose = true
	suite := junitSuite{Name: "raftarium lab", Tests: 1, Time: r.Seconds,
		Case: junitCase{Class: r.Program, Name: "shard " + r.Shard, Time: r.Seconds}}
	if r.Level != nil {
		suite.Case.Name = "level " + r.Level.ID
	}

	var text strings.Builder
	r.WritePackageWarning(&text)
	switch v := r.Verdict; {
	case r.Error != "":
		text.WriteString(r.Error)
		suite.Errors, suite.Case.Error = 1, &junitProblem{"error", headline(r.Error), text.String()}
	case v != nil:
		// Without r.Source, WriteResult omits the source text, as docs/lab.md specifies for JUnit.
		r.Source = nil
		r.WriteResult(&text)
		suite.Failures, suite.Case.Failure = 1, &junitProblem{v.Check, v.Title, text.String()}
	default:
		r.WriteProgram(&text)
		r.WriteResult(&text)
		suite.Case.Output = text.String()
	}

	document, err := xml.MarshalIndent(suite, "", "  ")
	if err != nil {
		return err
	}
	_, err = io.WriteString(w, xml.Header+string(document)+"\n")
	return err
}

// diagnostic matches the line with which the Go compiler, Python or Node.js reports an error.
var diagnostic = regexp.MustCompile(`^(\S.*\.go:\d+:|[\w.]*(Error|Exception)\b)`)

// headline summarizes an error in one line. If the error's first line introduces the output of a
// compiler or of the program, the first diagnostic in that output is added.
func headline(text string) string {
	first, rest, _ := strings.Cut(strings.TrimSpace(text), "\n")
	if !strings.HasSuffix(first, ":") || rest == "" {
		return first
	}
	lines := strings.Split(rest, "\n")
	i := slices.IndexFunc(lines, diagnostic.MatchString)
	if i < 0 { // the go command starts with the name of the package
		i = slices.IndexFunc(lines, func(line string) bool {
			return !strings.HasPrefix(line, "# ")
		})
	}
	return first + " " + strings.TrimSpace(lines[max(i, 0)])
}
