package verdict

import (
	"cmp"
	"fmt"
	"strings"
)

// Example describes a case in which one server, S1, did not do what Raft requires.
type Example struct {
	// Level is the number of the level whose rule the example tests. The mistake may be elsewhere.
	Level int `json:"level"`
	// Passed is the number of examples that ran before this one, and Total the number of all.
	Passed int `json:"passed"`
	Total  int `json:"total"`

	Given    []Row `json:"given"` // the state before, and then what happened to the server
	Required Row   `json:"required"`
	Actual   Row   `json:"actual"`

	// Calls are the calls of handlers that the example is about, in the order in which they ran.
	Calls []Call `json:"calls,omitempty"`
}

// Row is one line in the picture of an example. Only Label is always set.
type Row struct {
	Label string `json:"label"`
	// Entries is nil if the row shows no entries, and empty if it shows that there are none. A long
	// log is abbreviated: it has its first and last entry, but omits others, so its indexes jump.
	Entries []Entry `json:"entries,omitzero"`
	Message bool    `json:"message,omitempty"` // the row is a message, and not a server's state
	Fields  []Field `json:"fields,omitempty"`
	Note    string  `json:"note,omitempty"`
}

// Parts returns the row's entries, its fields and its note as text, and omits those that it lacks.
func (r Row) Parts() (parts []string) {
	var entries, fields []string
	for i, e := range r.Entries {
		if i > 0 && e.Index > r.Entries[i-1].Index+1 {
			entries = append(entries, "…")
		}
		entries = append(entries, e.String())
	}
	if r.Entries != nil {
		parts = append(parts, cmp.Or(strings.Join(entries, " "), "no entries"))
	}
	for _, f := range r.Fields {
		text := f.Name + ": " + f.Value
		if f.Wrong {
			text += " (wrong)"
		}
		fields = append(fields, text)
	}
	if len(fields) > 0 {
		parts = append(parts, strings.Join(fields, ", "))
	}
	if r.Note != "" {
		parts = append(parts, r.Note)
	}
	return parts
}

// String returns the row as one line of text.
func (r Row) String() string {
	return strings.TrimSuffix(r.Label+": "+strings.Join(r.Parts(), "; "), ": ")
}

// Entry is a log entry in a Row.
type Entry struct {
	Index int `json:"index"`
	Term  int `json:"term"` // 0 if the entry exists, but could not be observed
	// Command is a letter that stands for the command. It is empty for a no-op, or if unknown.
	Command   string `json:"command"`
	Committed bool   `json:"committed,omitempty"`
	Wrong     bool   `json:"wrong,omitempty"`
}

// String returns the entry as text, such as "[2: b, term 1]".
func (e Entry) String() string {
	switch {
	case e.Term == 0:
		return fmt.Sprintf("[%d: ?]", e.Index)
	case e.Command == "":
		return fmt.Sprintf("[%d: term %d]", e.Index, e.Term)
	}
	return fmt.Sprintf("[%d: %s, term %d]", e.Index, e.Command, e.Term)
}

// Field is a field of a message or of the server. Its name and value are not translated.
type Field struct {
	Name  string `json:"name"`
	Value string `json:"value"`
	Wrong bool   `json:"wrong,omitempty"`
}

// Call is one call of a handler, with the lines that ran in it.
type Call struct {
	Handler string      `json:"handler"`
	Lines   []ValueLine `json:"lines"`
}

// ValueLine is a line that ran, with the values that it computed.
type ValueLine struct {
	Number int    `json:"line"`
	Values string `json:"values,omitempty"`
	// Wrong is set only if the line threw the error, or set a field of a request to a wrong value.
	Wrong bool `json:"wrong,omitempty"`
}
